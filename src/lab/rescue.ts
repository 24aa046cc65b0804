import { existsSync, renameSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parse } from 'yaml';
import * as z from 'zod';
import { HalabError } from '../util/errors.ts';
import {
  assertOwn,
  brokenLabs,
  contentOf,
  createStubLab,
  getLabDir,
  isRecord,
  type Lab,
  newRecord,
  readLab,
  writeLab,
} from './lab.ts';
import { qemuArch } from './providers/qemu/hardware.ts';
import { folderOfMachine } from './providers/qemu/machines.ts';

const portsSchema = z.record(z.string(), z.number().int());

/** What of a lab's record is also in the configuration that was written for Vagrant. */
const configSchema = z.object({
  machines: z.union([z.literal(2), z.literal(3)]),
  memory: z.number().int().positive(),
  cpus: z.number().int().positive(),
  network: z.string(),
  box: z.string(),
  accelerator: z.enum(['kvm', 'hvf', 'qemu']).optional(),
  /** In the lab's folder: it tells whose configuration it is. */
  ssh_key: z.string().optional(),
  rootless: z.object({ ports: portsSchema }).optional(),
  qemu: z.object({ ports: portsSchema, arch: z.enum(qemuArch), machine: z.string() }).optional(),
});

/**
 * Rebuilds the records of labs that can no longer be read from what was written for Vagrant. The
 * broken file is kept beside. A record for which there is nothing to rebuild from is left alone.
 * @returns what was done, a sentence for each lab.
 */
export function rescueRecords(): string[] {
  return brokenLabs().flatMap((name) => {
    const file = join(getLabDir(name), 'lab.json');
    const config = join(getLabDir(name), 'lab.yaml');
    const found = configSchema.safeParse(contentOf(config, parse));
    const own = found.data?.rootless ?? found.data?.qemu;
    // Other providers' records cannot be told from each other there.
    if (!found.success || own === undefined || isCopy(name)) return [];
    const kept = `${file}.corrupt-${new Date().toISOString().replaceAll(/[:.]/g, '-')}`;
    renameSync(file, kept);
    const { machines, memory, cpus, network, box, accelerator, qemu } = found.data;
    writeLab(
      newRecord(name, {
        provider: qemu === undefined ? 'rootless' : 'qemu',
        arch: qemu?.arch === qemuArch.arm64 ? 'arm64' : 'amd64',
        machineCount: machines,
        memory,
        cpus,
        network,
        box,
        hardware: /-(\d+\.\d+),/.exec(qemu?.machine ?? '')?.[1] ?? '',
        accelerator: accelerator ?? 'qemu',
        ports: own.ports,
        complete: true,
      }),
    );
    return [
      `The record of the lab "${name}" could not be read. It was rebuilt from the configuration of its machines; the broken file was kept as ${kept}.`,
    ];
  });
}

/**
 * The lab, or where its record cannot be read and was not rebuilt, one of that name as if it were new: enough to remove it.
 * @throws HalabError when what is in its folder belongs to another lab, whose machines would be removed.
 */
export function labToRemove(name: string): Lab {
  const file = join(getLabDir(name), 'lab.json');
  const content = contentOf(file, JSON.parse);
  if (isRecord(content)) return readLab(name);
  assertOwnRemains(name, content);
  const lab = createStubLab(name);
  // Their QEMUs would run on, and nobody would know of them.
  const byQemu = lab.machines.some((machine) => existsSync(folderOfMachine(lab, machine.name)));
  return byQemu ? createStubLab(name, { provider: 'qemu' }) : lab;
}

/** As assertOwn, by what is left of a broken record and by the configuration that was written for Vagrant. */
function assertOwnRemains(name: string, record: unknown): void {
  const noted = z.looseObject({ name: z.string() }).safeParse(record);
  if (noted.success) assertOwn(name, { name: noted.data.name, folder: '' });
  const config = configSchema.safeParse(contentOf(join(getLabDir(name), 'lab.yaml'), parse));
  const key = config.data?.ssh_key;
  if (key === undefined) return;
  const folder = dirname(key);
  assertOwn(name, { name: basename(folder), folder });
}

function isCopy(name: string): boolean {
  try {
    assertOwnRemains(name, contentOf(join(getLabDir(name), 'lab.json'), JSON.parse));
    return false;
  } catch (error) {
    if (error instanceof HalabError) return true;
    throw error;
  }
}
