import type { Runner } from '../../util/run.ts';
import { type Lab, writeLab } from '../lab.ts';
import { freePorts, isFree } from '../ports.ts';
import { providerOf } from '../providers/index.ts';
import type { MachineProvider } from '../providers/provider.ts';
import { writeSshConfig } from '../ssh.ts';
import { writeVagrantConfig } from '../vagrant-config.ts';
import { type BringUpStep, providerIn } from './work.ts';

/** Gives each machine a free loopback port for ssh; ports that somebody else has taken meanwhile are changed. */
export const choosePorts: BringUpStep = (lab, options) => withPorts(lab, providerIn(lab, options));

async function withPorts(lab: Lab, provider: MachineProvider): Promise<Lab> {
  if (provider.changePort === null) return lab;
  const states = Object.keys(lab.record.ports).length === 0 ? {} : await provider.states();
  const wanting: string[] = [];
  for (const { name } of lab.machines) {
    const port = lab.record.ports[name];
    const ownUse = states[name] === 'running' || states[name] === 'paused';
    if (port === undefined || (!ownUse && !(await isFree(port)))) wanting.push(name);
  }
  if (wanting.length === 0) return lab;
  const found = await freePorts(wanting.length);
  const ports = {
    ...lab.record.ports,
    ...Object.fromEntries(wanting.map((name, index) => [name, found[index] ?? 0])),
  };
  for (const name of wanting) {
    const old = lab.record.ports[name];
    if (old !== undefined && states[name] === 'off')
      await provider.changePort(name, { from: old, to: ports[name] ?? 0 });
  }
  return writeLab({ ...lab.record, ports });
}

/** Gives machines that are off other ports for ssh where theirs were taken meanwhile: they could not be started. */
export async function assurePorts(lab: Lab, run: Runner): Promise<void> {
  const assured = await withPorts(lab, providerOf(lab, run));
  if (assured === lab) return;
  writeVagrantConfig(assured);
  writeSshConfig(assured, await providerOf(assured, run).addresses());
}
