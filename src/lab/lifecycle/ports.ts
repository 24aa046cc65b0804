import type { Runner } from '../../util/run.ts';
import { createEngine } from '../engine/create-engine.ts';
import type { Engine } from '../engine/engine.ts';
import { findFreePorts, isPortFree } from '../ssh/ports.ts';
import { writeSshConfig } from '../ssh/ssh.ts';
import { type Lab, readLab, writeLab } from '../state/lab.ts';
import { writeVagrantConfig } from '../vagrant/config.ts';
import { type BringUpStep, getEngine } from './step.ts';

/**
 * Assigns a free SSH port on 127.0.0.1 to each machine that needs one. A machine needs a port if it
 * has none yet, or if another program is now using its port.
 */
export const chooseSshPorts: BringUpStep = (lab, options) =>
  assignPorts(lab, getEngine(lab, options));

async function assignPorts(lab: Lab, engine: Engine): Promise<Lab> {
  const states = Object.keys(lab.state.ports).length === 0 ? {} : await engine.getStates();
  const needingPort: string[] = [];
  for (const { name } of lab.machines) {
    const port = lab.state.ports[name];
    const isUsedByMachine = states[name] === 'running' || states[name] === 'paused';
    if (port === undefined || (!isUsedByMachine && !(await isPortFree(port))))
      needingPort.push(name);
  }
  if (needingPort.length === 0) return lab;
  const freePorts = await findFreePorts(needingPort.length);
  const ports = {
    ...lab.state.ports,
    ...Object.fromEntries(needingPort.map((name, index) => [name, freePorts[index] ?? 0])),
  };
  return writeLab({ ...lab.state, ports });
}

/**
 * Ensures that the SSH port of each stopped machine is still free. If another program is using the
 * port, this function assigns a new port and updates the Vagrant and SSH configuration.
 */
export async function ensureFreePorts(lab: Lab, run: Runner): Promise<void> {
  const current = readLab(lab.state.name);
  const updated = await assignPorts(current, createEngine(current, run));
  if (updated !== current) writeVagrantConfig(updated);
  // The file also depends on the lab's path and the user ID, which may differ in a restored backup.
  writeSshConfig(updated);
}
