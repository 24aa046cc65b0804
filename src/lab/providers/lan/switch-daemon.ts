// The program of a lab's switch: `node switch-daemon.js PIDFILE SOCKET ...`. It lives as long as the lab, whatever
// becomes of the halab that started it; `kill` ends it.

import { endWithFolder, noteAtWork } from '../own-program.ts';
import { startSwitch } from './switch.ts';

const [pidFile = '', ...sockets] = process.argv.slice(2);
const running = startSwitch(sockets, endWithFolder(pidFile));
await running.triedAll;
// Last, since whoever waits for the file wants the machines that run to be connected.
noteAtWork(pidFile);
