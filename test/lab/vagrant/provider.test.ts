import '../engine/dist-mocks.ts';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { getMachineDir, getSocket } from '../../../src/lab/engine/files.ts';
import { findQemuPids } from '../../../src/lab/engine/processes.ts';
import { writeSshConfig } from '../../../src/lab/ssh/ssh.ts';
import { type Lab, labFiles, updateLab } from '../../../src/lab/state/lab.ts';
import { createVagrantError, runVagrant } from '../../../src/lab/vagrant/cli.ts';
import { writeVagrantConfig } from '../../../src/lab/vagrant/config.ts';
import { until } from '../../support/wait.ts';
import { addTinyBox, defineTinyLab, hasQemu, startTinyLab } from '../engine/tiny-lab.ts';
import { decodeScript, serveQmp } from '../qemu/fake-server.ts';
import { isInstalled } from '../temp-lab.ts';

// Runs the real Vagrant with the Vagrantfile, provider.rb, the bridge and QEMU.

/** Runs Vagrant, and returns a function that lists the data of its output lines of one type. */
async function vagrant(lab: Lab, ...args: string[]): Promise<(type: string) => string[]> {
  for (const suffix of ['', '.pub'])
    writeFileSync(labFiles.key(lab) + suffix, 'a key\n', { mode: 0o600 });
  writeVagrantConfig(lab);
  writeSshConfig(lab);
  const outcome = await runVagrant(lab, args, { log: 'test.log' });
  if (outcome.exitCode !== 0)
    throw new Error(createVagrantError(lab, '', args, 'test.log', outcome).reason);
  return (type) => outcome.lines.flatMap((line) => (line.type === type ? line.data : []));
}

const scriptResult = { pid: 1, exited: true, exitcode: 0 };

/** Returns the scripts that `vagrant up` sends. The guest has no agent, so the test answers. */
async function startNode2(lab: Lab): Promise<string> {
  const socket = getSocket(lab, 'node2', 'agent');
  const [, requests] = await Promise.all([
    vagrant(lab, 'up', 'node2'),
    until(() => {
      expect(existsSync(socket)).toBe(true);
      return serveQmp(socket, () => scriptResult);
    }),
  ]);
  return requests.map(decodeScript).join();
}

const hasHugePages = (pid: number): boolean =>
  process.platform === 'linux' &&
  readFileSync(`/proc/${pid}/status`, 'utf8').includes('THP_enabled:\t1');

describe.skipIf(!hasQemu || !isInstalled('vagrant'))(
  'the provider (needs QEMU, Vagrant)',
  { tags: 'slow' },
  () => {
    it('shows, halts and destroys machines that Vagrant did not create', async () => {
      const tiny = await startTinyLab(['node1']);
      // A clone has no box.
      const lab = updateLab(tiny.lab, { box: '' });
      expect((await vagrant(lab, 'status'))('state')).toEqual(['running', 'poweroff']);
      const [config] = (await vagrant(lab, 'ssh-config', 'node1'))('ssh-config');
      expect(config).toContain(`Port ${lab.state.ports.node1}`);
      expect(config).toContain(labFiles.key(lab));
      const requests = serveQmp(getSocket(lab, 'node1', 'agent'), (request) => {
        if (request.execute === 'guest-exec') tiny.node1.signal('SIGTERM');
        return scriptResult;
      });
      await vagrant(lab, 'halt');
      expect(requests.map(decodeScript).join()).toContain('systemctl poweroff');
      expect(await tiny.listStates()).toEqual(['off', 'off']);
      await tiny.engine.start('node1');
      const messages = (await vagrant(lab, 'destroy', '--force', 'node1'))('ui');
      expect(messages.join()).toContain('loses all its checkpoints');
      expect(await tiny.listStates()).toEqual(['absent', 'off']);
      expect(existsSync(getMachineDir(lab, 'node1'))).toBe(false);
      await expect(vagrant(lab, 'up', 'node1')).rejects.toThrow(
        "the lab's box or image is missing",
      );
    });

    it('provisions each new machine, and no existing one', async () => {
      const { lab, engine, listStates } = await defineTinyLab();
      addTinyBox(lab);
      await engine.prepare();
      const socket = getSocket(lab, 'node2', 'agent');
      const up = async (): Promise<string> => {
        const scripts = await startNode2(lab);
        expect(await listStates()).toEqual(['absent', 'running']);
        return scripts;
      };
      const provisioning = /NAME=node2.*ADDRESSES=192.168.56.12\/24.*KEY=a key.*authorized_keys/s;
      expect(await up()).toMatch(provisioning);
      expect(await up()).not.toMatch(provisioning);
      await vagrant(lab, 'destroy', '--force', 'node2');
      rmSync(socket, { force: true });
      expect(await up()).toMatch(provisioning);
    });

    it.runIf(hasHugePages(process.pid))('lets QEMU use transparent huge pages', async () => {
      const { lab, engine } = await defineTinyLab();
      addTinyBox(lab);
      await engine.prepare();
      await startNode2(lab);
      expect(findQemuPids(lab).map(hasHugePages)).toEqual([true]);
    });
  },
);
