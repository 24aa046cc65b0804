import { existsSync } from 'node:fs';
import { availableParallelism, freemem, loadavg, totalmem } from 'node:os';
import { getUsedPercent } from '../../util/free-space.ts';
import type { HostLoad } from '../protocol.ts';
import { getClassroomDir, type Placement } from './state.ts';

/** Reads the load of the host that runs the seats. Returns null if they run on Kubernetes. */
export const readHostLoad = (placement: Placement): HostLoad | null =>
  placement.kind === 'kubernetes'
    ? null
    : {
        loadAverage: Math.round(10 * (loadavg()[0] ?? 0)) / 10,
        cpus: availableParallelism(),
        memoryPercent: Math.round(100 - (100 * freemem()) / totalmem()),
        diskPercent: Math.max(
          0,
          ...[placement.dir, getClassroomDir()].filter(existsSync).map(getUsedPercent),
        ),
      };
