import { isAgentForUnit } from '../../../checks/agents/index.ts';
import { normalizeUnitName } from '../../../checks/agents/service.ts';
import type { ClusterState } from '../../../cluster/state.ts';
import type { Shell } from '../../../lab/state/machine.ts';
import { usageError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { shellQuote } from '../../../util/quote.ts';
import { createGuestInjector, revertInGuest } from '../guest-script.ts';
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
    await assertRunning(labName, shell, machine, unit);
    return { unit };
  },
  inject: createGuestInjector('stop-service', scripts),
  async revert(fault) {
    const { unit = '' } = fault.parameters;
    await revertInGuest('stop-service', scripts, fault);
    // Do not start a managed service, because the cluster may run it on another node by now.
    await fault.waitForRecovery(isManagedUnit(await fault.observe(), unit) ? [] : [unit]);
  },
  expectedOutcomes: ['restarted'],
} as const satisfies FaultKind;

/**
 * Checks that a systemd unit is running on a machine. The fault "stop-service" calls this function
 * first, because stopping an inactive unit would have no effect.
 * @throws HalabError (exit code 2) if the unit is not running.
 */
async function assertRunning(
  labName: string,
  shell: Shell,
  machine: string,
  unit: string,
): Promise<void> {
  const result = await shell.runAsRoot(machine, `systemctl is-active --quiet ${shellQuote(unit)}`);
  if (result.exitCode === 0) return;
  throw usageError(
    `Cannot stop ${unit} on ${machine}: it is not running there.`,
    halabCommand(labName, `shell ${machine} -- systemctl status ${unit}`),
  );
}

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
