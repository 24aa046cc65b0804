import { basename } from 'node:path';
import { buildCourseImages } from '../../app/actions/build-course-images.ts';
import { describeImage, enforceImageBudget, getImageBudgetBytes } from '../../app/images/budget.ts';
import { selectImages } from '../../app/images/select.ts';
import { readCourseTopology } from '../../course/load/course-topology.ts';
import { getCourseDir, listCourses } from '../../course/model/courses.ts';
import { explainReservedLessonId } from '../../course/model/file-names.ts';
import {
  type Image,
  listImages,
  listLabsUsingImage,
  measureImageBytes,
  pruneImages,
  removeImage,
} from '../../lab/image/store.ts';
import { exportImages, importImages, removeTransferFiles } from '../../lab/image/transfer.ts';
import { defaultCourse } from '../../lab/state/layout.ts';
import { defaultTopology, machineMemoryMiB, sumMemoryMiB } from '../../lab/state/topology.ts';
import { measureRemovableBytes } from '../../util/disk-usage.ts';
import { usageError } from '../../util/errors.ts';
import { formatBytes } from '../../util/format-size.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { withImportConsent } from '../confirm-import.ts';
import { type GlobalOptions, getLabName, print, printJson, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { getStdoutStyle, renderText } from '../terminal/render/text.ts';
import { renderTable } from '../terminal/style.ts';
import { withProgress } from '../with-progress.ts';

/** Builds the images of the given lessons, or of all lessons, and lists them. */
export async function runImageBuildCommand(
  global: GlobalOptions,
  lessons: string[],
  {
    json,
    incidents,
    ...settings
  }: Parameters<typeof buildCourseImages>[1] & {
    course?: string;
    json: boolean;
    incidents: boolean;
  },
): Promise<void> {
  const signal = createInterruptSignal();
  const course =
    settings.course === undefined
      ? defaultCourse
      : await (await import('./course.ts')).resolveCourseOption(settings.course);
  const built = await withProgress({ labName: null, json }, (emit) =>
    buildCourseImages(
      lessons,
      { ...settings, course },
      { withIncidents: incidents, installMissing: global.yes, emit, signal },
    ),
  );
  const images = built.map(({ lesson, image }) => ({
    ...image,
    manifest: { ...image.manifest, start: { course, lesson } },
  }));
  printNewImages(getLabName(global), images, json);
  // Lessons that begin in the same state share an image, which is listed under the first of them.
  for (const { lesson, image } of json ? [] : built)
    if (image.manifest.start?.lesson !== lesson)
      printText(
        `The image for ${lesson} is listed as "${describeImage(image)}", because both start in the same state. To export or remove it, use its id, ${image.id}.`,
      );
}

/** Prints images that were just built or imported, and how to start a lab from the last one. */
function printNewImages(labName: string, images: readonly Image[], json: boolean): void {
  if (json) {
    printJson(images.map(toJson));
    return;
  }
  print(renderImages(images));
  const last = images.findLast(({ manifest: { start, machines } }) =>
    start === null
      ? // An image of new VMs does not name its course.
        machines.every(({ name }, index) => name === defaultTopology.machines[index]?.name)
      : explainReservedLessonId(start.lesson) === null,
  );
  if (last !== undefined) print(`\nCreate a lab from an image: ${formatUpCommand(labName, last)}`);
}

/** Returns the `halab up` command whose settings match an image. */
function formatUpCommand(labName: string, { manifest }: Image): string {
  const { start, machines, memoryMiB, cpus } = manifest;
  const course = start?.course ?? defaultCourse;
  // An imported image may belong to a course that this host lacks.
  const hasAllMachines =
    listCourses().includes(course) &&
    readCourseTopology(getCourseDir(course)).machines.length === machines.length;
  const options = [
    course !== defaultCourse && `--course ${course}`,
    start !== null && `--at ${start.lesson}`,
    !hasAllMachines && `--machines ${machines.length}`,
    memoryMiB !== machineMemoryMiB.default && `--memory ${memoryMiB}`,
    cpus !== 1 && `--cpus ${cpus}`,
  ];
  return halabCommand(labName, ['up', ...options.filter(Boolean)].join(' '));
}

const toJson = (image: Image) => ({
  id: image.id,
  inputs: image.manifest.inputs,
  course: image.manifest.start?.course ?? null,
  lesson: image.manifest.start?.lesson ?? null,
  machines: image.manifest.machines.map(({ name }) => name),
  memoryMiB: image.manifest.memoryMiB,
  cpus: image.manifest.cpus,
  accelerator: image.manifest.hardware.accelerator,
  machineType: image.manifest.hardware.machineType,
  createdAt: image.manifest.createdAt,
  diskBytes: measureImageBytes([image]),
  labs: listLabsUsingImage(image.id),
  dir: image.dir,
});

function renderImages(images: readonly Image[]): string {
  const rows = images.map((image) => {
    const { machines, hardware } = image.manifest;
    const accelerator = machines.some(({ memory }) => memory === null)
      ? 'disks only'
      : hardware.accelerator;
    return [
      image.id,
      describeImage(image),
      `${machines.length} VMs, ${sumMemoryMiB(machines)} MiB, ${accelerator}`,
      formatBytes(measureImageBytes([image])),
      listLabsUsingImage(image.id).join(', '),
    ];
  });
  return renderTable(['ID', 'Starts at', 'VMs', 'Size', 'Used by'], rows, getStdoutStyle());
}

/** Lists the images on this host, with their sizes and the labs that use them. */
export async function runImageListCommand(
  _global: GlobalOptions,
  { json }: { json: boolean },
): Promise<void> {
  const images = listImages();
  if (json) printJson(images.map(toJson));
  else if (images.length === 0)
    printText(
      `This host has no lab images. To build one: ${halabCommand(null, 'image build LESSON')}`,
    );
  else {
    const total = `Images share common files, and use ${formatBytes(measureImageBytes(images))} together. The limit is ${formatBytes(getImageBudgetBytes())} (HALAB_IMAGE_BUDGET_GB).`;
    print(`${renderImages(images)}\n\n${renderText(total)}`);
  }
}

/**
 * Deletes the named images, or with `--all` every image that no lab uses.
 * @throws HalabError (exit 2) if a named image does not exist or a lab uses it.
 */
export async function runImageRemoveCommand(
  _global: GlobalOptions,
  names: string[],
  { all }: { all: boolean },
): Promise<void> {
  if (all === names.length > 0)
    throw usageError(
      'Either name the images to remove, or pass --all.',
      `List the images: ${halabCommand(null, 'image list')}`,
    );
  if (all) await removeTransferFiles();
  const measureBytes = (): number => measureRemovableBytes(listImages().map(({ dir }) => dir));
  const bytesBefore = measureBytes();
  const images = all ? pruneImages(0) : selectImages(names);
  for (const image of images) {
    if (!all) removeImage(image.id);
    printText(`Removed ${image.id} (${describeImage(image)}).`);
  }
  for (const image of all ? listImages() : [])
    printText(
      `Kept ${image.id}, because these labs use it: ${listLabsUsingImage(image.id).join(', ')}.`,
    );
  printText(`Freed ${formatBytes(bytesBefore - measureBytes())}.`);
}

/** Writes images to a file, and prints its checksum and the command that imports it. */
export async function runImageExportCommand(
  _global: GlobalOptions,
  file: string,
  names: string[],
  { json }: { json: boolean },
): Promise<void> {
  const signal = createInterruptSignal();
  const images = selectImages(names);
  if (images.length === 0)
    throw usageError(
      'This host has no lab images to export.',
      `Build one first: ${halabCommand(null, 'image build LESSON')}`,
    );
  const result = await withProgress({ labName: null, json }, (emit) =>
    exportImages(images, file, emit, signal),
  );
  if (json) printJson({ ...result, images: images.map(({ id }) => id) });
  else
    print(
      `${result.sha256}  ${result.file}\nTo import this file on another host, run there:\n  ${halabCommand(null, formatShellCommand(['image', 'import', basename(result.file), '--sha256', result.sha256]))}`,
    );
}

/** Imports the images in a file or at a URL, and lists them. */
export async function runImageImportCommand(
  global: GlobalOptions,
  source: string,
  { json, sha256 }: { json: boolean; sha256?: string },
): Promise<void> {
  const labName = getLabName(global);
  const signal = createInterruptSignal();
  const images = await withImportConsent(global, (consent) =>
    withProgress({ labName: null, json }, async (emit) => {
      const imported = await importImages(source, emit, { signal, sha256, ...consent });
      enforceImageBudget(imported, emit);
      return imported;
    }),
  );
  printNewImages(labName, images, json);
}
