import { usageError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { loadShellScript } from '../../../util/shell-script.ts';
import { buildNftablesScripts } from '../firewall.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

const buildRules = (): string => loadShellScript('trial/faults/scripts/block-port.sh');

export const blockPort = {
  name: 'block-port',
  description: 'Drops incoming packets to one TCP or UDP port. Name it with --port NUMBER.',
  expectation:
    'The service still answers on localhost, so a monitor that connects there detects nothing.',
  parameters: { port: { description: 'a port number' } },
  durationSeconds: 120,
  async prepare({ labName, machine }, { port = '' }) {
    if (/^[1-9]\d*$/.test(port) && Number(port) <= 65_535) return { port };
    throw usageError(
      'The fault block-port needs a port number from 1 to 65535.',
      halabCommand(labName, `fault block-port ${machine} --port 80`),
    );
  },
  ...defineGuestFault('block-port', buildNftablesScripts('port_$port', buildRules)),
  expectedOutcomes: [],
} as const satisfies FaultKind;
