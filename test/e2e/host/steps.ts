// What a walk through halab inside another root is made of: steps that are counted, and commands with a limit.

import { appendFileSync } from 'node:fs';
import { describeProcess, Failed, runInside } from './namespace.ts';

export const clone = '/root/halab';
export const minute = 60;

const started = performance.now();
export const say = (text) =>
  console.log(`[${((performance.now() - started) / 1000).toFixed(0).padStart(5)} s] ${text}`);

/** The titles of the steps so far. */
export const tally = { passed: [], failed: [] };

/** A step: counted, timed, told with what it returns. @returns whether it went well. */
export async function step(title, work) {
  const from = performance.now();
  const seconds = () => `${((performance.now() - from) / 1000).toFixed(1)} s`;
  try {
    const told = await work();
    tally.passed.push(title);
    say(`ok   ${title} (${seconds()})${told ? `: ${told}` : ''}`);
    return true;
  } catch (error) {
    if (!(error instanceof Failed)) throw error;
    tally.failed.push(title);
    say(`FAIL ${title} (${seconds()})\n${error.message.replaceAll(/^/gm, '       ')}`);
    return false;
  }
}

export class Stopped extends Error {}

/** A step without which those after it make no sense. */
export async function needed(title, work) {
  if (!(await step(title, work))) throw new Stopped();
}

export const find = (text, pattern) => pattern.exec(text)?.[0] ?? '';

/**
 * Somebody at a keyboard inside the root.
 * `through`: the words that lead to their shell, as another user or in another network. `command`: how they call halab.
 */
export function keyboard(inside, { through = [], command = 'npm start --silent --' } = {}) {
  /**
   * Runs a line of shell and expects its exit code. Each has a limit: a hang is what must be found.
   * @returns what it said. @throws Failed with the end of it.
   */
  async function run(line, { code: wanted = 0, limit = 2 * minute, says = null } = {}) {
    const from = performance.now();
    const { code, output } = await runInside(inside.pid, [...through, 'bash', '-c', line], {
      ...inside,
      limit,
      folder: clone,
    });
    const seconds = ((performance.now() - from) / 1000).toFixed(1);
    appendFileSync(inside.log, `$ ${line}\n${output}\n(exit code ${code}, ${seconds} s)\n\n`);
    const wrong =
      code === 124 || code === 137
        ? `did not end within ${limit} s`
        : code !== wanted
          ? `ended with exit code ${code}, not ${wanted}`
          : says !== null && !says.test(output)
            ? `did not say ${says}`
            : null;
    if (wrong === null) return output;
    const end = output.trimEnd().split('\n').slice(-40).join('\n');
    throw new Failed(`\`${line}\` ${wrong}:\n${end}`);
  }

  const halab = (words, how) => run(`${command} ${words}`, how);
  return {
    run,
    halab,
    /** A step of one command of halab's, of which nothing is told but how long it took. */
    quietly: (words, how) => async () => {
      await halab(words, how);
    },
  };
}

/** @throws Failed unless so many machines run and answer. */
export async function assertRunning({ halab }, count = 3) {
  const { machines } = JSON.parse(await halab('status --json'));
  const running = machines.filter(({ power, answers }) => power === 'running' && answers);
  if (running.length !== count) throw new Failed(`status says: ${JSON.stringify(machines)}`);
}

/** Plays a lesson as a learner does: learn, check (not yet), the solution, check; then its drills. */
export async function lesson({ halab, quietly }, id) {
  const found = JSON.parse(await halab('lessons --json')).find((one) => one.id === id);
  await needed(`learn ${id}`, quietly(`learn ${id}`, { limit: 5 * minute }));
  for (const task of found.tasks) {
    await needed(`${id}: ${task}: refused, solved, passed`, async () => {
      await halab(`check ${task} --lesson ${id}`, { code: 1, limit: 5 * minute });
      await halab(`solution ${task} --run --flavour crmsh`, { limit: 5 * minute });
      await halab(`check ${task} --lesson ${id}`, { limit: 8 * minute });
    });
  }
  for (const drill of found.drills) {
    await step(`${id}: drill ${drill}`, async () =>
      find(await halab(`drill ${drill} --lesson ${id}`, { limit: 8 * minute }), /Outage: [\d.]+ s/),
    );
  }
}

/** The first three lessons with their drills, and the way back to the start of the third. */
export async function firstLessons(at) {
  await lesson(at, 'meet-your-machines');
  await lesson(at, 'first-cluster');
  await lesson(at, 'virtual-ip');
  await step('reset virtual-ip', async () => {
    await at.halab('reset virtual-ip --yes', { limit: 8 * minute });
    const cluster = await at.halab('shell node1 -- sudo crm_mon -1');
    if (!/Online: \[ node1 node2 \]/.test(cluster) || !/0 resource instances/.test(cluster))
      throw new Failed(`That is not the lesson's start:\n${cluster}`);
  });
}

/** From a system just installed to a halab that is built, and says what is missing. */
export async function unpack({ run, halab }, provider = 'rootless') {
  await needed('the certificates of this computer', async () => {
    await run('update-ca-certificates');
  });
  await needed('who is host', async () => {
    const told = await run(
      '. /etc/os-release; echo "$PRETTY_NAME $(cat /etc/debian_version), Node $(node --version), npm $(npm --version), process 1 is $(cat /proc/1/comm)"',
    );
    return told.trim();
  });
  await needed('npm start -- doctor, with npm ci and the build: says what is missing', async () => {
    const how = { code: 3, limit: 5 * minute, says: /apt-get install/ };
    const said = await halab(`doctor --provider ${provider}`, how);
    return [...said.matchAll(/^✗ ([^:]+):/gm)].map(([, title]) => title).join(', ');
  });
}

/** Has halab install what is missing. `outcome`: how that is to end. */
export async function install(
  { run, quietly },
  { provider = 'rootless', outcome = { code: 0, says: /This computer can run a lab/ } } = {},
) {
  await needed(
    'doctor --fix --yes',
    quietly(`doctor --provider ${provider} --fix --yes`, { ...outcome, limit: 10 * minute }),
  );
  await step('versions', async () => {
    const told = await run(
      'echo "libvirt $(virsh --version), $(qemu-system-x86_64 --version | head -n 1), $(vagrant --version)"',
    );
    return told.trim();
  });
}

/** Builds a box, unless it is there; the base box is kept for the next run. */
export const buildBox = (inside, { halab }, provider = 'rootless') =>
  needed(`box build --for ${provider}`, async () => {
    await halab(`box build --for ${provider}`, { limit: 20 * minute });
    inside.keepBox();
  });

/** Makes a network namespace that has nothing but its loopback. @returns the words that lead into it. */
export async function ownNetwork({ run }) {
  await needed('a network of its own, without a way out', async () => {
    await run('ip netns add own && ip -netns own link set lo up');
    await run('ip -netns own -brief link && ip -netns own route', { says: /^lo .*\n$/ });
  });
  return ['ip', 'netns', 'exec', 'own'];
}

/** Removes the lab, and looks for what is left of it. `stays`: which processes are not the lab's. */
export async function takeDown(inside, { run, quietly }, { stays = () => false } = {}) {
  await step('destroy --all --yes', quietly('destroy --all --yes', { limit: 5 * minute }));
  await step('nothing is left: no process, no folder in /tmp, no lab', async () => {
    const folders = await run('ls -d /tmp/halab-* ~/.local/share/halab/labs/* 2>/dev/null; true');
    const processes = inside.others().map(describeProcess);
    const left = [...processes.filter((told) => !stays(told)), folders.trim()];
    if (left.join('') !== '') throw new Failed(left.join('\n'));
  });
}

/** Installs halab as a package, and makes an ordinary user with an empty home. @returns their keyboard, in that network. */
export async function newUser(inside, { run }, { network, groups = [] }) {
  await needed('halab as a package, and a new user', async () => {
    await run('npm install --global --offline "./$(npm pack --ignore-scripts --silent)"');
    await run(`useradd --create-home --groups '${groups.join(',')}' pupil`);
  });
  const user = ['setpriv', '--reuid=pupil', '--regid=pupil', '--init-groups', '--reset-env'];
  return keyboard(inside, {
    through: [...network, ...user, 'env', '--chdir=/home/pupil', 'LANG=C.UTF-8'],
    command: 'halab',
  });
}
