import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { getAddedCoursesDir, listCourses } from '../course/model/courses.ts';
import { MANIFEST_FILE } from '../lab/image/manifest.ts';
import { linkOrCopy, listImages, listLabsUsingImage, removeImage } from '../lab/image/store.ts';
import { getHalabHome, getImagesDir, makeDir } from '../util/paths.ts';

// Each seat has a HALAB_HOME of its own. The lab images and the added courses exist only once, in a
// directory that all seats can read and none can change. It has the layout of a HALAB_HOME.

const IMAGES = 'images';
const COURSES = 'courses';

/**
 * Makes lab images and added courses readable for every user who can reach `sharedDir`. Images are
 * hard links where possible. Images that are already there stay, because seats may use them.
 * @param courses The names of the courses to publish. Built-in courses need no copy.
 */
export function publishSharedContent(
  sharedDir: string,
  images = listImages(),
  courses = listCourses(),
): void {
  makeDir(join(sharedDir, IMAGES));
  for (const { id, dir } of images)
    createDirOnce(join(sharedDir, IMAGES, id), (newDir) => {
      for (const file of readdirSync(dir)) linkOrCopy(join(dir, file), join(newDir, file));
    });
  rmSync(join(sharedDir, COURSES), { recursive: true, force: true });
  makeDir(join(sharedDir, COURSES));
  for (const name of courses) {
    const dir = join(getAddedCoursesDir(), name);
    if (existsSync(dir)) cpSync(dir, join(sharedDir, COURSES, name), { recursive: true });
  }
  for (const entry of ['', ...readdirSync(sharedDir, { recursive: true, encoding: 'utf8' })]) {
    const path = join(sharedDir, entry);
    chmodSync(path, statSync(path).isDirectory() ? 0o755 : 0o644);
  }
}

/**
 * Adds the images and courses of $HALAB_SHARED_DIR to this process's HALAB_HOME, as symlinks. Does
 * nothing if the variable is not set.
 */
export function linkSharedContent(): void {
  const sharedDir = process.env.HALAB_SHARED_DIR;
  if (!sharedDir) return;
  makeDir(getHalabHome());
  if (!existsSync(getAddedCoursesDir()))
    symlinkSync(join(sharedDir, COURSES), getAddedCoursesDir());
  // A new container image may lack a lab image that an earlier one had.
  for (const { id, dir, manifest } of listImages())
    if (!existsSync(join(dir, manifest.kernel.sha256)) && listLabsUsingImage(id).length === 0)
      removeImage(id);
  for (const id of readdirSync(join(sharedDir, IMAGES)))
    createDirOnce(join(getImagesDir(), id), (newDir) => {
      for (const file of readdirSync(join(sharedDir, IMAGES, id))) {
        // The image store records the last use of an image in the time of its manifest.
        const add = file === MANIFEST_FILE ? copyFileSync : symlinkSync;
        add(join(sharedDir, IMAGES, id, file), join(newDir, file));
      }
    });
}

/** Creates and fills a directory unless it exists. It appears completely or not at all. */
function createDirOnce(dir: string, fill: (newDir: string) => void): void {
  if (existsSync(dir)) return;
  const newDir = `${dir}.new`;
  rmSync(newDir, { recursive: true, force: true });
  makeDir(newDir);
  fill(newDir);
  renameSync(newDir, dir);
}
