import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, vi } from 'vitest';
import { defaultHandleDeps } from '../../src/app/lab/handle.ts';
import { getAddedCoursesDir } from '../../src/course/model/courses.ts';
import type { Emit } from '../../src/util/events.ts';
import { createImageLab, type ImageLab } from '../app/images/in-memory-images.ts';
import { shopDir } from '../fixtures/shop.ts';
import { simulateShop } from './shop-cluster.ts';
import { world } from './shop-mocks.ts';

// Gives each test the course "shop" on an in-memory lab. Sleeping only advances the clock.

export let imageLab: ImageLab;
export let memory: ImageLab['memory'];
/** Scripts and check commands fail if they contain one of these texts. */
export const failing: string[] = [];
export const emit: Emit = (event) => imageLab.events.push(event);

let shop: ReturnType<typeof simulateShop>;
export const listScripts = (): string[] => shop.listScripts();
export const isBanned = (): boolean => shop.isBanned();

beforeEach(() => {
  imageLab = createImageLab({ machineCount: 3, purpose: 'incidents' });
  ({ memory } = imageLab);
  failing.length = 0;
  cpSync(shopDir, join(getAddedCoursesDir(), 'shop'), { recursive: true });
  shop = simulateShop(memory, () => failing);
  Object.assign(world, { sleptMs: 0, context: imageLab.context, simulate: shop.simulateCluster });
  vi.spyOn(performance, 'now').mockImplementation(() => world.sleptMs);
  const { createShell, createEngine, createConnections } = imageLab.context.handleDeps;
  vi.spyOn(defaultHandleDeps, 'createShell').mockImplementation(createShell);
  vi.spyOn(defaultHandleDeps, 'createEngine').mockImplementation(createEngine);
  vi.spyOn(defaultHandleDeps, 'createConnections').mockImplementation(createConnections);
  vi.spyOn(defaultHandleDeps, 'findAccelerator').mockResolvedValue('tcg');
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});
