import { createGuestInjector } from './guest-script.ts';
import type { FaultKind } from './kind.ts';

/**
 * Defines a type of fault that kills the given daemon with SIGKILL. The process is found by its
 * full command line, because the kernel truncates process names.
 */
export const defineKillFault = <Name extends string>(
  name: Name,
  daemon: string,
  {
    expectation,
    expectedOutcomes,
  }: Pick<FaultKind, 'expectation' | 'expectedOutcomes'> = RESPAWNED,
) =>
  ({
    name,
    description: `Kills ${daemon} with SIGKILL.`,
    expectation,
    durationSeconds: null,
    inject: createGuestInjector(name, {
      buildInject: () => `pkill -KILL -f '/${daemon}( |$)'`,
      revert: 'true',
    }),
    revert: ({ units, waitForRecovery }) => waitForRecovery(units),
    expectedOutcomes,
  }) as const satisfies FaultKind;

const RESPAWNED: Pick<FaultKind, 'expectation' | 'expectedOutcomes'> = {
  expectation:
    'pacemakerd restarts the killed daemon within seconds; see pacemakerd(8). To read the log, run: journalctl -u pacemaker',
  expectedOutcomes: ['rejoined'],
};
