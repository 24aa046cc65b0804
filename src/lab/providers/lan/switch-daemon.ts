// The virtual switch daemon of a lab: `node switch-daemon.js PIDFILE SOCKET ...`. It outlives the
// halab process that started it, and runs until it is killed or the lab is removed.

import { createDirRemovalCheck, writePidFile } from '../daemon-runtime.ts';
import { startSwitch } from './switch.ts';

const [pidFile = '', ...sockets] = process.argv.slice(2);
const virtualSwitch = startSwitch(sockets, createDirRemovalCheck(pidFile));
await virtualSwitch.ready;
// Write the pid file last, because callers take it to mean that running machines are connected.
writePidFile(pidFile);
