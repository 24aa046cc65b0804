import { describe, expect, it } from 'vitest';
import { loadLabCourse } from '../../../src/app/course/course-cache.ts';
import {
  findBuildRoute,
  findImage,
  hashImageInputs,
  hasImage,
  type ImageTarget,
  omitRedundantLessons,
} from '../../../src/app/images/identity.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import type { ImageManifest } from '../../../src/lab/image/manifest.ts';
import { type Image, removeImage } from '../../../src/lab/image/store.ts';
import { exportImages, importImages } from '../../../src/lab/image/transfer.ts';
import { getVirtualCpu } from '../../../src/lab/state/accelerator.ts';
import { createStubLab, type LabState } from '../../../src/lab/state/lab.ts';
import { getHalabHome } from '../../../src/util/paths.ts';
import {
  createSmallImage,
  storeSmallImage,
  useTemporaryHome,
} from '../../lab/image/small-image.ts';
import { branch, course, createSteps, createTask, first, second, third } from './small-course.ts';

useTemporaryHome();
const createLab = (state: Partial<LabState> = {}, name = 'test') =>
  createStubLab(name, { box: 'box', accelerator: 'tcg', ...state });
const toTarget = (lesson: Lesson | null): ImageTarget => ({ course, lesson, flavour: 'crmsh' });

describe('hashImageInputs', () => {
  const hashLab = (state: Partial<LabState> = {}): string =>
    hashImageInputs(createLab(state), toTarget(third));
  /** Hashes the start of the third lesson in a course in which one lesson is changed. */
  function hashChanged(changed: Lesson, change: Partial<Lesson>): string {
    const lessons = course.lessons.map((lesson) =>
      lesson === changed ? { ...lesson, ...change } : lesson,
    );
    const target = { ...toTarget(lessons[2] ?? null), course: { ...course, lessons } };
    return hashImageInputs(createLab(), target);
  }
  const start = { description: 'Other', steps: createSteps('other') };
  const tasks = [createTask('other')];

  it.each<[string, () => string]>([
    ['the box', () => hashLab({ box: 'other' })],
    ['the number of VMs', () => hashLab({ machineCount: 2 })],
    ['the network', () => hashLab({ network: '192.168.57' })],
    ['the memory', () => hashLab({ memory: 1024 })],
    ['the CPUs', () => hashLab({ cpus: 2 })],
    ['the flavour', () => hashImageInputs(createLab(), { course, lesson: third, flavour: 'pcs' })],
    ["an indirect prerequisite's solution", () => hashChanged(first, { tasks })],
    ["a prerequisite's setup script", () => hashChanged(second, { start })],
    ["the lesson's setup script", () => hashChanged(third, { start })],
  ])('depends on %s', (_, hash) => {
    expect(hash()).not.toBe(hashLab());
  });

  const withExercise = [...first.tasks, { ...createTask('exercise'), exercise: true }];
  it.each<[string, () => string]>([
    ['the accelerator or the ports', () => hashLab({ accelerator: 'kvm', ports: { node1: 1 } })],
    ["the lesson's name or tasks", () => hashChanged(third, { id: 'other', tasks })],
    ["a prerequisite's title", () => hashChanged(first, { title: 'Other' })],
    ["a prerequisite's exercises", () => hashChanged(first, { tasks: withExercise })],
    ['a lesson that is not a prerequisite', () => hashChanged(branch, { tasks, start })],
  ])('does not depend on %s', (_, hash) => {
    expect(hash()).toBe(hashLab());
  });

  it('is the same for new VMs and for a first lesson without a setup script', () => {
    expect(hashImageInputs(createLab(), { course, lesson: first, flavour: 'pcs' })).toBe(
      hashImageInputs(createLab(), toTarget(null)),
    );
  });

  it.each(['pacemaker', 'heartbeat'])("does not depend on the lab's name in %s", async (name) => {
    const hashLessons = async (labName: string): Promise<string[]> => {
      const lab = createLab({ course: name }, labName);
      const course = await loadLabCourse(lab);
      return course.lessons.map((lesson) =>
        hashImageInputs(lab, { course, lesson, flavour: 'pcs' }),
      );
    };
    expect(await hashLessons('other')).toEqual(await hashLessons('default'));
  });
});

const kvm = { accelerator: 'kvm', machineType: 'pc-i440fx-7.2' } as const;
function createImage(id: string, lesson: Lesson | null, rest: Partial<ImageManifest> = {}): Image {
  const inputs = hashImageInputs(createLab(), toTarget(lesson));
  const { manifest } = createSmallImage(id, { inputs, ...rest });
  return { id, dir: '', usedAtMs: 0, isImported: false, manifest };
}

describe('findImage', () => {
  it("prefers the lab's accelerator, and then the newest image", () => {
    const find = (...images: Image[]) => findImage(createLab(), toTarget(third), images)?.id;
    const foreign = createImage('kvm', third, { hardware: kvm });
    expect(find(createImage('old', third), createImage('new', third), foreign)).toBe('new');
    expect(find(foreign, createImage('other', second))).toBe('kvm');
    expect(find(createImage('other', second))).toBeUndefined();
  });

  it("prefers an image that was saved on a CPU of this host's vendor", () => {
    const { cpuVendor } = getVirtualCpu('kvm');
    const otherVendor = cpuVendor === 'AMD' ? 'Intel' : 'AMD';
    const images = [
      createImage('own', third, { hardware: { ...kvm, cpuVendor } }),
      createImage('other', third, { hardware: { ...kvm, cpuVendor: otherVendor } }),
    ];
    const lab = createLab();
    const kvmLab = { ...lab, state: { ...lab.state, accelerator: 'kvm' as const } };
    expect(findImage(kvmLab, toTarget(third), images)?.id).toBe('own');
  });
});

describe('an imported image with the inputs of another image', () => {
  const getInputs = () => hashImageInputs(createLab(), toTarget(third));
  const findId = () => findImage(createLab(), toTarget(third))?.id;

  async function importImage(year: number) {
    const image = storeSmallImage('imported', {
      inputs: getInputs(),
      hardware: { accelerator: 'tcg', machineType: `pc-i440fx-${year}` },
      createdAt: `${year}-01-01T00:00:00.000Z`,
    });
    const { file } = await exportImages([image], getHalabHome(), () => {});
    removeImage(image.id);
    const notes: unknown[] = [];
    await importImages(file, (event) => event.type === 'note' && notes.push(event.code));
    return { id: image.id, hasWarned: notes.includes('image-displaced') };
  }

  it('does not displace a local build', async () => {
    const local = storeSmallImage('local', { inputs: getInputs() });
    expect((await importImage(9999)).hasWarned).toBe(false);
    expect(findId()).toBe(local.id);
  });

  it('displaces an earlier import with a warning', async () => {
    expect((await importImage(2020)).hasWarned).toBe(false);
    expect(await importImage(9999)).toEqual({ id: findId(), hasWarned: true });
  });

  it('displaces a local build for another accelerator with a warning', async () => {
    storeSmallImage('local', { inputs: getInputs(), hardware: kvm });
    expect(await importImage(2020)).toEqual({ id: findId(), hasWarned: true });
  });
});

describe('hasImage', () => {
  it('accepts an image for another accelerator', () => {
    const inputs = hashImageInputs(createLab(), toTarget(null));
    expect(hasImage(createLab(), toTarget(null))).toBe(false);
    storeSmallImage('kvm', { inputs, hardware: kvm, createdAt: '2027-01-01T00:00:00.000Z' });
    expect(hasImage(createLab(), toTarget(null))).toBe(true);
  });
});

it('omits a lesson only if it has nothing to solve and the next one repeats its setup', () => {
  const practice = { ...third, tasks: third.tasks.map((task) => ({ ...task, exercise: true })) };
  expect(omitRedundantLessons([practice], third)).toEqual([]);
  expect(omitRedundantLessons([practice, second], third)).toEqual([practice, second]);
  expect(omitRedundantLessons([third], third)).toEqual([third]);
});

describe('findBuildRoute', () => {
  it.each<[string, Lesson | null, (Lesson | null)[], string | undefined, string[]]>([
    ['Vagrant without an image', third, [], undefined, ['first', 'second']],
    ['the image of new VMs', third, [null], 'new', ['first', 'second']],
    ['the nearest earlier image', third, [null, second], 'second', ['second']],
    ["the lesson's own image", third, [null, second, third], 'third', []],
    ['new VMs instead of a later image', second, [null, third], 'new', ['first']],
    [
      'new VMs instead of an image with other prerequisites',
      branch,
      [null, third],
      'new',
      ['first'],
    ],
    ["Vagrant instead of a lesson's image for new VMs", null, [second], undefined, []],
  ])('starts from %s', (_, lesson, built, parentId, solved) => {
    const images = built.map((start) => createImage(start?.id ?? 'new', start));
    const { parent, lessonsToSolve } = findBuildRoute(createLab(), toTarget(lesson), images);
    expect([parent?.id, lessonsToSolve.map(({ id }) => id)]).toEqual([parentId, solved]);
  });

  it('ignores the images of a lab with another size', () => {
    const images = [createImage('new', null), createImage('second', second)];
    expect(findBuildRoute(createLab({ memory: 1024 }), toTarget(third), images).parent).toBeNull();
  });
});
