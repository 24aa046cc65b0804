// Tests the classroom on a real Kubernetes cluster with two nodes, in a real browser. As root:
//
//   halab image build virtual-ip
//   deploy/build-image.sh /var/tmp/halab.tar virtual-ip
//   node test/e2e/kubernetes/classroom.ts /var/tmp/halab.tar [--keep]
//
// The script creates the cluster with cluster.sh, and removes it afterwards. With --keep, it uses a
// cluster that exists and leaves it running. Set WEB_SCREENSHOT_DIR to save screenshots.
// It needs Chromium, and the programs that the header of cluster.sh lists.

import assert from 'node:assert/strict';
import { join as joinPath } from 'node:path';
import { parseArgs } from 'node:util';
import type { Page } from 'playwright-core';
import { $ } from 'zx';
import { loadSeatCourse } from '../../../src/classroom/hub/catalog.ts';
import { packageRoot } from '../../../src/util/paths.ts';
import { waitFor } from '../../../src/util/wait.ts';
import { log } from '../log.ts';
import { openBrowser } from '../web/browser.ts';
import {
  act,
  getButton,
  join,
  openPage,
  pageErrors,
  STEP_TIMEOUT_MS,
  typeCommand,
  typeSolution,
  waitForRow,
} from '../web/classroom-pages.ts';
import { takeScreenshot } from '../web/screenshots.ts';

const cluster = joinPath(import.meta.dirname, 'cluster.sh');
const chart = joinPath(packageRoot, 'deploy', 'helm', 'halab');
/** A port of node1, where the hub's volume is. */
const HUB_URL = 'https://192.0.2.11:30443';

const kubectl = async (...args: string[]): Promise<string> =>
  (await $`kubectl --namespace class ${args}`).stdout.trim();
const readPod = (name: string, path: string) =>
  kubectl('get', 'pod', name, '-o', `jsonpath={${path}}`);

async function installChart(command: 'install' | 'upgrade', ...extraValues: string[]) {
  const values = [
    `url=${HUB_URL},service.type=NodePort,service.nodePort=30443,hub.storageClassName=hub`,
    'classroom.seats=2,classroom.warmSeats=0,classroom.firstLesson=virtual-ip',
    'seat.storageClassName=seat',
    ...extraValues,
  ];
  await $`helm ${command} class ${chart} --namespace class --wait --timeout 10m --set ${values.join(',')}`;
}

/** Creates a namespace that enforces Pod Security, and one volume for a seat on each node. */
async function prepareNamespace(): Promise<void> {
  const describeVolume = (storageClassName: string, node: string) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `${storageClassName}-${node}` },
    spec: {
      storageClassName,
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '12Gi' },
      local: { path: `/var/lib/volumes/${storageClassName}` },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            {
              matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }],
            },
          ],
        },
      },
    },
  });
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  const items = [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'class', labels } },
    describeVolume('hub', 'node1'),
    describeVolume('seat', 'node1'),
    describeVolume('seat', 'node2'),
  ];
  await $({ input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) })`kubectl apply -f -`;
}

async function step(title: string, work: () => Promise<unknown>): Promise<void> {
  const startedAtMs = performance.now();
  await work();
  log(`ok: ${title} (${Math.round((performance.now() - startedAtMs) / 1000)} s)`);
}

interface Learner {
  readonly name: string;
  readonly page: Page;
  readonly pod: string;
}

async function suspendSeat(board: Page, { name, pod }: Learner): Promise<void> {
  await act(board, name, 'Suspend');
  await kubectl('wait', '--for=delete', 'pod', pod, '--timeout=10m');
}

async function resumeSeat({ page }: Learner): Promise<void> {
  await getButton(page, 'Resume').click();
  await typeCommand(page, 'node1', 'true');
}

/** Tries from inside a seat's pod what a learner who has broken out of a VM would try. */
async function attackFromPod(attacker: Learner, victim: Learner): Promise<void> {
  const runNode = (script: string) => kubectl('exec', attacker.pod, '--', 'node', '-e', script);
  const request = (url: string) =>
    runNode(`https.get('${url}', { rejectUnauthorized: false }, (r) => console.log(r.resume().statusCode))
      .on('error', (error) => console.log(error.code))`);
  assert.equal(await runNode(`console.log(fs.existsSync('/var/run/secrets'))`), 'false');
  // This cluster does not enforce NetworkPolicy, so both connections are established.
  assert.equal(await request('https://203.0.113.1/api/v1/namespaces/class/secrets'), '403');
  assert.equal(
    await request(`https://${await readPod(victim.pod, '.status.podIP')}:8615/`),
    'EPROTO',
  );
}

async function passDrill(board: Page, { name, page }: Learner): Promise<void> {
  const lesson = (await loadSeatCourse('pacemaker')).lessons.find(({ id }) => id === 'virtual-ip');
  assert.ok(lesson);
  for (const [index, task] of lesson.tasks.entries()) {
    // The address starts on node1, so that node is "active" before its standby and "idle" after it.
    const steps = task.solution.crmsh.map(({ run }) => ({ on: ['node1'], run }));
    await typeSolution(page, steps);
    // A drill that follows this task would move the address, so it runs after the last task.
    if (lesson.drills.some(({ follows }) => follows === task.id))
      await getButton(page, 'Run it later').click();
    await waitForRow(board, name, index + 1 < lesson.tasks.length ? `${index + 2}/` : 'Drills');
  }
  const responded = page.waitForResponse('**/api/actions/drill');
  const drillIndex = lesson.drills.findIndex(({ id }) => id === 'power-cut');
  await getButton(page, 'Run the drill').nth(drillIndex).click();
  const { result, error } = await (await responded).json();
  await takeScreenshot(page, 'kubernetes-drill');
  assert.equal(result?.passed, true, JSON.stringify(result ?? error));
  assert.equal(result.drill, 'power-cut');
}

async function testFaults(board: Page, onNode1: Learner, onNode2: Learner): Promise<void> {
  await step('the hub pod is deleted: the browsers reconnect to the same shells', async () => {
    await typeCommand(onNode1.page, 'node1', 'kept=42');
    await kubectl('delete', 'pod', '--selector', 'app.kubernetes.io/component=hub');
    await onNode1.page.locator('.connection-lost').waitFor();
    await onNode1.page.locator('.connection-lost').waitFor({ state: 'detached' });
    await typeCommand(onNode1.page, 'node1', '[ "$kept" = 42 ]');
  });
  await step("a seat's pod is deleted: the VMs resume with their memory", async () => {
    await typeCommand(onNode2.page, 'node1', 'touch /dev/shm/in-memory ~/on-disk && sync');
    await kubectl('delete', 'pod', onNode2.pod, '--wait=false');
    await onNode2.page.getByText('This seat does not respond').waitFor();
    await typeCommand(onNode2.page, 'node1', 'ls /dev/shm/in-memory && sync');
  });
  await step('a node is killed: its learner is told, and the other learner works on', async () => {
    await $`${cluster} kill node2`;
    await onNode2.page.getByText('The server that runs the seat does not respond').waitFor();
    await takeScreenshot(onNode2.page, 'kubernetes-node-lost');
    await takeScreenshot(board, 'kubernetes-board');
    await typeCommand(onNode1.page, 'node1', '[ "$kept" = 42 ]');
  });
  await step('the node is back: the VMs boot from their disks', async () => {
    await $`${cluster} boot node2`;
    await typeCommand(onNode2.page, 'node1', 'ls ~/on-disk && ! ls /dev/shm/in-memory');
  });
  await step('helm upgrade: the hub restarts, and the seats keep running', async () => {
    await installChart('upgrade', 'classroom.seats=3,seat.resources.limits.cpu=2');
    await board.getByText('Learners: 2 of 3').waitFor();
    await typeCommand(onNode1.page, 'node1', '[ "$kept" = 42 ]');
  });
  await step('a suspended seat has no pod, and resumes with the upgraded template', async () => {
    await suspendSeat(board, onNode1);
    await resumeSeat(onNode1);
    assert.equal(await readPod(onNode1.pod, '.spec.containers[0].resources.limits.cpu'), '2');
  });
}

async function testClassroom(): Promise<void> {
  await prepareNamespace();
  await step('helm install, with a node selector that no node matches', () =>
    installChart('install', 'seat.nodeSelector.pool=missing'),
  );
  const links = JSON.parse(
    await kubectl('exec', 'deployment/class-hub', '--', 'halab', 'classroom', 'links', '--json'),
  );
  const browser = await openBrowser();
  try {
    const board = await openPage(browser, links.instructor);
    const learners: Learner[] = [];
    await step('two learners join, and are told why their seats are pending', async () => {
      for (const [index, name] of ['Ada', 'Ben'].entries())
        learners.push({
          name,
          page: await join(browser, links.join, name),
          pod: `class-seat-${index + 1}-0`,
        });
      for (const { page } of learners)
        await page.getByText('Kubernetes has no server for the seat').waitFor();
    });
    await step('helm upgrade repairs the pending seats', async () => {
      await installChart('upgrade');
      for (const { page } of learners) await typeCommand(page, 'node1', 'sudo crm_mon -1');
    });
    const nodes = await Promise.all(learners.map(({ pod }) => readPod(pod, '.spec.nodeName')));
    const [onNode1, onNode2] = ['node1', 'node2'].map((node) => learners[nodes.indexOf(node)]);
    assert.ok(onNode1 && onNode2, `The seats are on ${nodes}.`);
    await step('a seat reaches neither the API nor another seat', () =>
      attackFromPod(onNode1, onNode2),
    );
    await step('a learner solves a lesson and passes its failover drill', async () => {
      // Two emulated labs saturate two cores, and a resource agent then misses its timeout.
      await suspendSeat(board, onNode2);
      await passDrill(board, onNode1);
      await resumeSeat(onNode2);
    });
    await testFaults(board, onNode1, onNode2);
    assert.deepEqual(pageErrors, []);
  } catch (error) {
    const pages = browser.contexts().flatMap((context) => context.pages());
    for (const [index, page] of pages.entries())
      await takeScreenshot(page, `kubernetes-failure-${index}`);
    throw error;
  } finally {
    await browser.close();
  }
  await step('helm uninstall: no pod, volume claim or secret is left', async () => {
    await $`helm uninstall class --namespace class`;
    const isEmpty = async () =>
      (await kubectl('get', 'all,pvc,secrets', '-o', 'name')) === '' || null;
    assert.ok(await waitFor(isEmpty, { timeoutMs: STEP_TIMEOUT_MS, intervalMs: 2000 }));
  });
}

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { keep: { type: 'boolean' }, inside: { type: 'boolean' } },
});
const [image] = positionals;
if (values.inside) await testClassroom();
else if (image === undefined && !values.keep) {
  console.error('Usage: node test/e2e/kubernetes/classroom.ts IMAGE.tar | --keep');
  process.exitCode = 2;
} else {
  const run = $({ stdio: 'inherit' });
  try {
    if (!values.keep) await run`${cluster} up ${image}`;
    // The browser must be on the cluster's network, so the test starts itself again there.
    await run`${cluster} run ${process.execPath} ${process.execArgv} ${import.meta.filename} --inside`;
  } finally {
    if (!values.keep) await run`${cluster} down`;
  }
}
