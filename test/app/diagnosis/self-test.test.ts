import { afterEach, beforeEach, expect, it } from 'vitest';
import { runSelfTest } from '../../../src/app/diagnosis/self-test.ts';
import { ensureImage } from '../../../src/app/images/build.ts';
import { renderSelfTest } from '../../../src/cli/terminal/render/self-test.ts';
import type { Engine } from '../../../src/lab/engine/engine.ts';
import { listImages } from '../../../src/lab/image/store.ts';
import { createLabState, writeLab } from '../../../src/lab/state/lab.ts';
import { listLabNames } from '../../../src/lab/state/layout.ts';
import { machineMemoryMiB } from '../../../src/lab/state/topology.ts';
import { createImageLab, type ImageLab } from '../images/in-memory-images.ts';

let imageLab: ImageLab;
/** The commands that fail on the nodes. */
let failing: RegExp | null;
let isFenceConnected: boolean;

/** Simulates a node. The marker is stored as an executed script, because restores undo those. */
function simulateNode(node: string, script: string): boolean {
  const { executedScripts, power } = imageLab.memory;
  if (failing?.test(script)) return false;
  const [, written] = /^echo (\w+) \| tee/.exec(script) ?? [];
  if (written !== undefined) executedScripts[node] = [written];
  const [, action] = /^fence_virt -D \/dev\/ttyS1 .*-n halab_node2 -o (\w+)$/.exec(script) ?? [];
  if (action !== undefined && isFenceConnected) power.node2 = action === 'on' ? 'running' : 'off';
  const [, expected] = /^grep -x (\w+)/.exec(script) ?? [];
  return expected === undefined || executedScripts[node]?.[0] === expected;
}

beforeEach(() => {
  imageLab = createImageLab({ memory: machineMemoryMiB.small });
  failing = null;
  isFenceConnected = true;
  const { respond } = imageLab.memory;
  imageLab.memory.respond = (node, script) => ({
    ...respond(node, script),
    exitCode: simulateNode(node, script) ? 0 : 1,
  });
});
afterEach(() => imageLab.memory.remove());

function overrideEngine(override: (engine: Engine) => Partial<Engine>): void {
  const { handleDeps } = imageLab.context;
  const { createEngine } = handleDeps;
  handleDeps.createEngine = (lab) => ({ ...createEngine(lab), ...override(createEngine(lab)) });
}

function expectNothingLeft(): void {
  expect(listLabNames()).toEqual(['test']);
  expect(listImages()).toEqual([]);
}

it("passes on a working host, and keeps the learner's lab and image", async () => {
  const { id } = await ensureImage('test', { lesson: null }, imageLab.context);
  const report = await runSelfTest(imageLab.context);
  const text = renderSelfTest(report, { version: '1.0', cpu: '2 CPUs', hostResults: [] });
  expect(text.replaceAll(/ +[\d.]+ s$/gm, '')).toBe(
    [
      'halab 1.0 self-test: passed',
      '  2 CPUs',
      `  ${report.arch} VMs with software emulation`,
      '',
      '  boot        passed',
      '  network     passed',
      '  clone       passed',
      '  checkpoint  passed',
      '  fence       passed',
    ].join('\n'),
  );
  expect(listLabNames()).toEqual(['test']);
  expect(listImages().map((image) => image.id)).toEqual([id]);
});

it.each<[string, () => unknown]>([
  [
    'boot',
    () =>
      Object.assign(imageLab.context.deps, {
        runVagrant: async () => ({ exitCode: 1, lines: [] }),
      }),
  ],
  ['network', () => (failing = /^ping/)],
  ['clone', () => (failing = /^grep .* \/run\//)],
  [
    'checkpoint',
    () => overrideEngine(() => ({ restoreCheckpoint: async () => ({ bootReason: null }) })),
  ],
  ['fence', () => (isFenceConnected = false)],
])('reports a broken %s, skips the rest and cleans up', async (name, breakHost) => {
  breakHost();
  const { results, logArchive } = await runSelfTest(imageLab.context);
  expect(results.map(({ status }) => status).join()).toMatch(/^(passed,)*failed(,skipped)*$/);
  expect(results.find(({ status }) => status === 'failed')?.name).toBe(name);
  expect(logArchive).toMatch(/self-test-failed\.tar\.gz$/);
  expectNothingLeft();
});

it('passes and says so if the VMs boot from their disks', async () => {
  failing = /^grep .* \/run\//;
  const boot = () => ({ bootReason: 'HVF cannot migrate.' });
  overrideEngine(({ images, restoreCheckpoint }) => ({
    images: { ...images, restore: (image) => images.restore(image).then(boot) },
    restoreCheckpoint: (name) => restoreCheckpoint(name).then(boot),
  }));
  const text = renderSelfTest(await runSelfTest(imageLab.context), {
    version: '1.0',
    cpu: '',
    hostResults: [],
  });
  expect(text).toContain('self-test: passed');
  expect(text.match(/boot from their saved disks.*HVF cannot migrate/g)).toHaveLength(2);
});

it('cleans up after Ctrl-C', async () => {
  const controller = new AbortController();
  imageLab.memory.beforeCall = (call) => {
    if (call === 'restore the image') controller.abort();
  };
  await expect(
    runSelfTest({ ...imageLab.context, signal: controller.signal }),
  ).rejects.toMatchObject({ exitCode: 130 });
  expectNothingLeft();
});

it('refuses to replace a learner\'s lab named "self-test"', async () => {
  writeLab(createLabState('self-test'));
  await expect(runSelfTest(imageLab.context)).rejects.toMatchObject({ exitCode: 2 });
  expect(listLabNames()).toContain('self-test');
  expect(imageLab.memory.calls).toEqual([]);
});
