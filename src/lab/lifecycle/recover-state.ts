import { existsSync, renameSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parse } from 'yaml';
import * as z from 'zod';
import { HalabError } from '../../util/errors.ts';
import { providers } from '../providers/index.ts';
import { qemuArch } from '../providers/qemu/hardware.ts';
import {
  assertNotCopied,
  createLabState,
  createStubLab,
  getLabDir,
  hasValidState,
  type Lab,
  labFiles,
  listCorruptLabs,
  parseFileIfValid,
  purposeSchema,
  readLab,
  writeLab,
} from '../state/lab.ts';
import { type ProviderName, providerNames } from '../state/provider-names.ts';
import { defaultTopology } from '../state/topology.ts';
import { topologySchema } from '../state/topology-schema.ts';

const portsSchema = z.record(z.string(), z.number().int());

/** The part of the lab state that is also stored in the Vagrant configuration (lab.yaml). */
const configSchema = z.object({
  purpose: purposeSchema,
  course: z.string(),
  topology: topologySchema,
  machines: z.number().int().positive(),
  memory: z.number().int().positive(),
  cpus: z.number().int().positive(),
  network: z.string(),
  box: z.string(),
  accelerator: z.enum(['kvm', 'hvf', 'qemu']),
  rootless: z.object({ ports: portsSchema }).optional(),
  qemu: z.object({ ports: portsSchema, arch: z.enum(qemuArch), machine: z.string() }).optional(),
});

/** The fields of lab.json that are needed to remove a lab's machines, whatever its format. */
const removalSchema = z.object({
  provider: z.enum(providerNames),
  topology: z.catch(topologySchema, defaultTopology),
  machineCount: z.number().int().positive(),
  box: z.string().catch(''),
});

/**
 * Repairs every lab whose state file (lab.json) is corrupt. The file is rebuilt from the lab's
 * Vagrant configuration, and the corrupt file is kept as a backup. A lab is skipped if its Vagrant
 * configuration is unusable too.
 * @returns One message for each repaired lab.
 */
export function recoverCorruptStates(): string[] {
  return listCorruptLabs().flatMap((name) => {
    const file = join(getLabDir(name), 'lab.json');
    const config = join(getLabDir(name), 'lab.yaml');
    const parsedConfig = configSchema.safeParse(parseFileIfValid(config, parse));
    const providerConfig = parsedConfig.data?.rootless ?? parsedConfig.data?.qemu;
    // The configuration does not distinguish the other providers.
    if (!parsedConfig.success || providerConfig === undefined || isCopiedLab(name)) return [];
    const backupFile = `${file}.corrupt-${new Date().toISOString().replaceAll(/[:.]/g, '-')}`;
    renameSync(file, backupFile);
    const { course, topology, machines, memory, cpus, network, box, accelerator, qemu } =
      parsedConfig.data;
    writeLab(
      createLabState(name, {
        provider: qemu === undefined ? 'rootless' : 'qemu',
        arch: qemu?.arch === qemuArch.arm64 ? 'arm64' : 'amd64',
        purpose: parsedConfig.data.purpose,
        course,
        topology,
        machineCount: machines,
        memory,
        cpus,
        network,
        box,
        qemuVersion: /-(\d+\.\d+),/.exec(qemu?.machine ?? '')?.[1] ?? '',
        accelerator,
        ports: providerConfig.ports,
        complete: true,
      }),
    );
    return [
      `The state file of lab "${name}" was corrupt and has been rebuilt from the Vagrant configuration. The corrupt file was saved as ${backupFile}.`,
    ];
  });
}

/**
 * Loads a lab in order to destroy it. If the state file is corrupt or comes from another
 * halab version, returns a minimal lab with just enough state to remove the machines.
 * @throws HalabError if the lab directory was copied or renamed from another lab. Destroying such a
 * copy would remove the original lab's machines.
 */
export function loadLabForRemoval(name: string): Lab {
  if (hasValidState(name)) return readLab(name);
  const content = parseFileIfValid(join(getLabDir(name), 'lab.json'), JSON.parse);
  assertFilesNotCopied(name, content);
  const essentials = removalSchema.safeParse(content);
  if (essentials.success) return createStubLab(name, essentials.data);
  const config = parseFileIfValid(join(getLabDir(name), 'lab.yaml'), parse);
  const { topology = defaultTopology } = configSchema.safeParse(config).data ?? {};
  return createStubLab(name, {
    topology,
    provider: inferProvider(createStubLab(name, { topology })),
  });
}

/**
 * Determines a lab's provider when the lab's state file is unreadable. The provider is inferred
 * from the directories that Vagrant keeps for each machine. The default is the "rootless" provider.
 * halab needs the correct provider to destroy the lab, because otherwise the machines would keep
 * running.
 */
function inferProvider(lab: Lab): ProviderName {
  // Only a rootless lab has a private libvirt directory.
  if (existsSync(join(lab.dir, 'libvirt'))) return 'rootless';
  const hasMachines = (name: ProviderName): boolean => {
    const { provider } = providers[name].getVagrantInvocation(lab);
    return lab.machines.some((machine) =>
      existsSync(join(labFiles.vagrantState(lab), 'machines', machine.name, provider)),
    );
  };
  return providerNames.find((name) => name !== 'rootless' && hasMachines(name)) ?? 'rootless';
}

/**
 * Throws if a lab's directory was copied or renamed from another lab. This check works even if the
 * state file is invalid. It tests whether the name in lab.json or the SSH key path in lab.yaml
 * refers to a different lab.
 * @param rawState The parsed but unvalidated content of lab.json.
 */
function assertFilesNotCopied(name: string, rawState: unknown): void {
  const parsedState = z.looseObject({ name: z.string() }).safeParse(rawState);
  if (parsedState.success) assertNotCopied(name, { name: parsedState.data.name });
  const config = parseFileIfValid(join(getLabDir(name), 'lab.yaml'), parse);
  // The key is in the lab directory, so its path identifies the lab that the file was written for.
  const key = z.object({ ssh_key: z.string() }).safeParse(config).data?.ssh_key;
  if (key === undefined) return;
  const dir = dirname(key);
  assertNotCopied(name, { name: basename(dir), dir });
}

function isCopiedLab(name: string): boolean {
  try {
    assertFilesNotCopied(name, parseFileIfValid(join(getLabDir(name), 'lab.json'), JSON.parse));
    return false;
  } catch (error) {
    if (error instanceof HalabError) return true;
    throw error;
  }
}
