import { getMachine, type Lab } from '../../state/lab.ts';

/**
 * Returns the QEMU monitor commands that set a machine's links up or down. The links' netdevs have
 * the ids c0, c1 and so on.
 * @param devices The interfaces, such as "eth1". The default is all links of the machine.
 */
export const formatLinkCommands = (
  lab: Lab,
  machine: string,
  isUp: boolean,
  devices?: readonly string[],
): string[] =>
  getMachine(lab, machine).links.flatMap(({ device }, index) =>
    devices === undefined || devices.includes(device)
      ? [`set_link c${index} ${isUp ? 'on' : 'off'}`]
      : [],
  );
