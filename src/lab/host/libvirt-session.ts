import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRunningProgram } from '../../util/command-line.ts';
import { readProcessEnv } from '../../util/linux-processes.ts';
import { getLibvirtCacheDir, makeDir } from '../../util/paths.ts';
import { terminateProcess } from '../../util/process.ts';
import type { CommandResult, Runner } from '../../util/run.ts';
import { makeTempDir } from '../../util/temp-dir.ts';
import { readPid } from '../providers/pid-file.ts';
import {
  sessionDaemons,
  wrapAsSessionUser,
  writeDaemonConfig,
} from '../providers/rootless/libvirt.ts';
import { ensureCacheDir } from './cache.ts';

/**
 * On its first start, libvirt probes all of QEMU's capabilities, which is slow on a busy host or
 * with broken KVM.
 */
const VIRSH_TIMEOUT_MS = 180_000;

/**
 * Starts a temporary libvirt session daemon and queries its version, storage pools and networks
 * with virsh. If a libvirt driver is missing, virsh reports it in the result's `stderr`.
 */
export const querySessionDaemon = (run: Runner, dataDir: string): Promise<CommandResult> =>
  runInTemporarySession(run, dataDir, () => ['version; pool-list --all; net-list --all']);

/**
 * Runs `virsh cpu-compare` to test whether the host can provide a guest CPU model. libvirt makes
 * the same comparison before it starts a KVM guest.
 * @param cpuXml The `cpu` element of a libvirt domain XML.
 */
export const compareGuestCpu = (
  run: Runner,
  dataDir: string,
  cpuXml: string,
): Promise<CommandResult> =>
  runInTemporarySession(run, dataDir, (dir) => {
    const file = join(dir, 'cpu.xml');
    writeFileSync(file, cpuXml);
    return ['cpu-compare', '--error', file];
  });

/**
 * Runs virsh against a temporary libvirt session daemon, then stops the daemon. Its sockets are in
 * a new directory, so it cannot interfere with the daemon of any lab.
 */
async function runInTemporarySession(
  run: Runner,
  dataDir: string,
  buildArgs: (dir: string) => readonly string[],
): Promise<CommandResult> {
  // Keep the path short, because a socket path is limited to 107 bytes (unix(7)).
  const dir = makeTempDir('doctor');
  try {
    // libvirt caches QEMU's capabilities here, which makes later runs fast.
    const cache = getLibvirtCacheDir(ensureCacheDir(dataDir) === null ? dir : dataDir);
    const config = join(dir, 'c');
    for (const path of [cache, config, join(dir, 'd')]) makeDir(path);
    writeDaemonConfig(config);
    return await run(
      wrapAsSessionUser(['virsh', '--quiet', '--connect', 'qemu:///session', ...buildArgs(dir)]),
      {
        env: {
          XDG_RUNTIME_DIR: dir,
          XDG_CONFIG_HOME: config,
          XDG_DATA_HOME: join(dir, 'd'),
          XDG_CACHE_HOME: cache,
        },
        timeoutMs: VIRSH_TIMEOUT_MS,
      },
    );
  } finally {
    await stopDaemons(dir);
    rmSync(dir, { recursive: true, force: true });
  }
}

/**
 * Terminates the libvirt session daemons whose PID files are in `runDir` or its subdirectories. An
 * unrelated process may have reused a daemon's PID. A process is therefore terminated only if its
 * XDG_RUNTIME_DIR environment variable equals `runDir`.
 */
async function stopDaemons(runDir: string): Promise<void> {
  await Promise.all(
    sessionDaemons.map(async (daemon) => {
      const pid = readPid(join(runDir, 'libvirt', `${daemon}.pid`));
      if (pid === null || !isRunningProgram(pid, daemon)) return;
      if (readProcessEnv(pid).includes(`XDG_RUNTIME_DIR=${runDir}`)) await terminateProcess(pid);
    }),
  );
}
