import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bootFiles, wantedBox } from '../../src/lab/box.ts';
import type { Reach } from '../../src/lab/bring-up/work.ts';
import { getLabFiles, type Lab, newRecord, writeLab } from '../../src/lab/lab.ts';
import { cableFolder } from '../../src/lab/providers/lan/switch-process.ts';
import type { ProcessControl } from '../../src/lab/providers/own-process.ts';
import { poolFolder } from '../../src/lab/providers/rootless/folders.ts';
import { domainName } from '../../src/lab/providers/rootless/libvirt.ts';
import { type OwnProcesses, rootlessProvider } from '../../src/lab/providers/rootless/provider.ts';
import type { runVagrant } from '../../src/lab/vagrant.ts';
import { removeRunFolder } from '../../src/util/own-folder.ts';
import { makeDir, vagrantHome } from '../../src/util/paths.ts';
import type { Runner } from '../../src/util/run.ts';
import { writeSmallBox } from './small-box.ts';

/**
 * A computer for a rootless lab in memory: its libvirt, its Vagrant, its switch and its machines are this object; the
 * lab's records, keys, disks and Vagrant's notes are real files in a folder of their own. Each moment in which halab may
 * die is a point: before and after each command, and between all that Vagrant does.
 */
export interface ComputerInMemory {
  readonly lab: Lab;
  readonly run: Runner;
  readonly reach: Reach;
  /** Power of the domains that libvirt knows. */
  readonly domains: Map<string, 'running' | 'shut off'>;
  /** How often each machine was made. */
  readonly made: Map<string, number>;
  readonly setUp: Set<string>;
  /** Machines that run and answer nobody; their power cut cures them, unless they are in `dead` too. */
  readonly hung: Set<string>;
  readonly dead: Set<string>;
  isSwitchOn: boolean;
  isPowerSwitchOn: boolean;
  /** Called at each point with what is about to be or was done. */
  at: (point: string) => void;
  disks(): string[];
  remove(): void;
}

const result = (command: readonly string[], stdout = '', exitCode = 0) => ({
  command,
  exitCode,
  stdout,
  stderr: exitCode === 0 ? '' : 'refused',
  timedOut: false,
  milliseconds: 1,
});

export async function makeComputerInMemory(): Promise<ComputerInMemory> {
  const home = mkdtempSync(join(tmpdir(), 'halab-computer-'));
  const homeBefore = process.env.HALAB_HOME;
  process.env.HALAB_HOME = home;
  const lab = writeLab(newRecord('test', { machineCount: 2 }));
  const domains = new Map<string, 'running' | 'shut off'>();
  const computer: ComputerInMemory = {
    lab,
    run: async (command) => {
      computer.at(`before ${command.join(' ')}`);
      const answer = result(command, ...answerTo(computer, command));
      computer.at(`after ${command.join(' ')}`);
      return answer;
    },
    reach: {
      providerOf: (of, run) =>
        rootlessProvider(of, { run, vagrant: vagrantOf(computer) }, processesOf(computer)),
      shellOf: () => ({
        async runAsRoot(machine, script) {
          computer.at(`on ${machine}: ${script}`);
          const reached =
            domains.get(domainName(machine)) === 'running' && !computer.hung.has(machine);
          if (script.startsWith('systemctl poweroff') && reached)
            domains.set(domainName(machine), 'shut off');
          const exitCode = script.startsWith('test') && !computer.setUp.has(machine) ? 1 : 0;
          return { reached, exitCode, stdout: '', stderr: '', milliseconds: 1 };
        },
      }),
    },
    domains,
    made: new Map(),
    setUp: new Set(),
    hung: new Set(),
    dead: new Set(),
    isSwitchOn: false,
    isPowerSwitchOn: false,
    at: () => {},
    disks: () => (existsSync(poolFolder(lab)) ? readdirSync(poolFolder(lab)).sort() : []),
    remove() {
      if (homeBefore === undefined) delete process.env.HALAB_HOME;
      else process.env.HALAB_HOME = homeBefore;
      rmSync(home, { recursive: true });
      removeRunFolder(lab.runFolder);
    },
  };
  const box = wantedBox();
  writeSmallBox(box.file, { madeFrom: box.hash });
  return computer;
}

/** What a command says, after it has done what it does. */
function answerTo(computer: ComputerInMemory, command: readonly string[]): [string, number?] {
  const at = command.indexOf('virsh');
  if (at >= 0) return virsh(computer, command.slice(at + 4));
  const [program = '', ...words] = command;
  const last = words.at(-1) ?? '';
  if (program === 'ssh-keygen' && words.includes('-t')) {
    writeFileSync(last, 'key');
    writeFileSync(`${last}.pub`, 'key');
  }
  return [''];
}

function virsh(
  { domains, hung, dead, lab }: ComputerInMemory,
  [verb = '', ...words]: readonly string[],
): [string, number?] {
  if (verb === 'list') {
    const lines = [...domains].map(([name, state]) =>
      words.includes('--name') ? name : ` -   ${name}   ${state}`,
    );
    return [lines.join('\n')];
  }
  if (verb === 'pool-refresh') return [''];
  const domain = words.at(-1) ?? '';
  if (!domains.has(domain)) return ['', 1];
  if (verb === 'start') domains.set(domain, 'running');
  if (verb === 'destroy') {
    domains.set(domain, 'shut off');
    const machine = domain.replace('halab_', '');
    if (!dead.has(machine)) hung.delete(machine);
  }
  if (verb === 'undefine') domains.delete(domain);
  return [`path=${join(cableFolder(lab), domain.replace('halab_', ''))}`];
}

/** The lab's own processes, of which halab may die at each start and end. */
const processesOf = (computer: ComputerInMemory): OwnProcesses => {
  const controlOf = (name: string, isOn: 'isSwitchOn' | 'isPowerSwitchOn'): ProcessControl => ({
    async start() {
      computer.at(`before ${name} starts`);
      computer[isOn] = true;
      computer.at(`after ${name} started`);
    },
    isAtWork: () => computer[isOn],
    async end() {
      computer.at(`before ${name} ends`);
      computer[isOn] = false;
      computer.at(`after ${name} ended`);
    },
  });
  return {
    lan: controlOf('the switch', 'isSwitchOn'),
    fencer: controlOf('the power switch', 'isPowerSwitchOn'),
  };
};

const vagrantId = (lab: Lab, machine: string): string =>
  join(getLabFiles.vagrantState(lab), 'machines', machine, 'libvirt', 'id');
const diskOf = (lab: Lab, machine: string): string =>
  join(poolFolder(lab), `${domainName(machine)}.img`);

/** A Vagrant that does one thing after another, and stops between two when it is asked to. */
function vagrantOf(computer: ComputerInMemory): typeof runVagrant {
  const { lab } = computer;
  return async (_lab, _way, args, { signal }) => {
    const [verb = ''] = args;
    const names = args.filter((word) => lab.machines.some(({ name }) => name === word));
    for (const [index, act] of actsOf(computer, verb, names).entries()) {
      computer.at(`vagrant ${verb}, ${index} done`);
      if (signal?.aborted === true || !act()) return { exitCode: 1, lines: [], errorClass: null };
    }
    computer.at(`vagrant ${verb} done`);
    return { exitCode: 0, lines: [], errorClass: null };
  };
}

/** What Vagrant does, each false where it is refused. */
function actsOf(
  { lab, domains, made, setUp }: ComputerInMemory,
  verb: string,
  names: readonly string[],
): (() => boolean)[] {
  const always = (act: () => void) => (): boolean => {
    act();
    return true;
  };
  const acts: Record<string, () => (() => boolean)[]> = {
    box: () => [
      always(() =>
        mkdirSync(join(vagrantHome(), ...bootFiles(wantedBox().name)), {
          recursive: true,
        }),
      ),
    ],
    up: () =>
      names.flatMap((name) => [
        () => {
          // libvirt refuses a disk or a domain of a name that there is.
          if (existsSync(diskOf(lab, name)) || domains.has(domainName(name))) return false;
          writeFileSync(diskOf(lab, name), '');
          return true;
        },
        always(() => {
          domains.set(domainName(name), 'shut off');
          made.set(name, (made.get(name) ?? 0) + 1);
        }),
        always(() => {
          makeDir(join(vagrantId(lab, name), '..'));
          writeFileSync(vagrantId(lab, name), name);
        }),
        always(() => domains.set(domainName(name), 'running')),
        always(() => setUp.add(name)),
      ]),
    provision: () => names.map((name) => always(() => setUp.add(name))),
    destroy: () =>
      lab.machines.flatMap(({ name }) =>
        existsSync(vagrantId(lab, name))
          ? [
              always(() => domains.delete(domainName(name))),
              always(() => rmSync(diskOf(lab, name), { force: true })),
              always(() => rmSync(vagrantId(lab, name))),
            ]
          : [],
      ),
  };
  return acts[verb]?.() ?? [];
}
