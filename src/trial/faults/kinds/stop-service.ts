import { isAgentForUnit } from '../../../checks/agents/index.ts';
import { normalizeUnitName } from '../../../checks/agents/service.ts';
import type { ClusterState } from '../../../cluster/state.ts';
import { usageError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { shellQuote } from '../../../util/quote.ts';
import { createGuestInjector } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

const scripts = { buildInject: () => 'systemctl stop "$unit"', revert: 'true' };

export const stopService = {
  name: 'stop-service',
  description: 'Stops a service without telling the cluster. Name the service with --unit NAME.',
  expectation:
    "The resource's next monitor operation fails, and the cluster restarts or moves the resource.",
  parameters: { unit: { description: 'the name of a systemd unit' } },
  durationSeconds: null,
  describe: (machine, { unit }) => ({
    inProgress: `Stopping ${unit} on ${machine}`,
    completed: `${unit} was stopped on ${machine}.`,
  }),
  async prepare({ labName, machine, shell }, { unit: name = '' }) {
    if (name === '')
      throw usageError(
        'The fault stop-service needs the name of a service.',
        halabCommand(labName, `fault stop-service ${machine} --unit apache2`),
      );
    // The name is passed to a shell in the guest.
    if (!/^[A-Za-z0-9:_.\\@-]+$/.test(name))
      throw usageError(
        `"${name}" is not a valid service name.`,
        'Use the name that systemctl uses, such as apache2.',
      );
    const unit = normalizeUnitName(name);
    // Stopping an inactive unit would have no effect.
    const test = await shell.runAsRoot(machine, `systemctl is-active --quiet ${shellQuote(unit)}`);
    if (test.exitCode !== 0)
      throw usageError(
        `Cannot stop ${unit} on ${machine}: it is not running there.`,
        halabCommand(labName, `shell ${machine} -- systemctl status ${unit}`),
      );
    return { unit };
  },
  inject: createGuestInjector('stop-service', scripts),
  async revert(fault) {
    const { unit = '' } = fault.parameters;
    // The cluster may have fenced the machine.
    await fault.waitForRecovery([]);
    // Do not start a managed service, because the cluster may run it on another node by now.
    await fault.waitForRecovery(isManagedUnit(await fault.observe(), unit) ? [] : [unit]);
  },
  expectedOutcomes: ['restarted'],
} as const satisfies FaultKind;

/**
 * Returns true if a cluster resource manages the systemd unit. For example, a resource with the
 * agent "systemd:cups" manages cups.service.
 */
export const isManagedUnit = (state: ClusterState, unit: string): boolean =>
  Object.values(state.machines).some(
    (machine) =>
      machine.reachable &&
      machine.pacemaker?.resources.some(({ agent }) => isAgentForUnit(agent, unit)) === true,
  );
