import { join } from 'node:path';
import { createLogger } from '../../classroom/log.ts';
import { defaultSeatLabs, type SeatSettings } from '../../classroom/seat/labs.ts';
import { startSeatServer } from '../../classroom/seat/server.ts';
import { isSeatKey } from '../../classroom/seat/tls.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { waitForAbort } from '../../util/interruption.ts';
import { getHalabHome } from '../../util/paths.ts';
import type { GlobalOptions } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';

interface SeatOptions extends Pick<SeatSettings, 'course' | 'accelerator'> {
  readonly listen: string;
  readonly port: number;
  readonly logToStderr: boolean;
}

/** Runs one seat of a classroom until SIGTERM, and then saves its VMs to disk. */
export async function runClassroomSeatCommand(
  _global: GlobalOptions,
  { listen: address, logToStderr, ...options }: SeatOptions,
): Promise<void> {
  const key = process.env.HALAB_SEAT_KEY ?? '';
  if (!isSeatKey(key))
    throw usageError(
      'Only the hub of a classroom runs this command.',
      halabCommand(null, 'classroom start --help'),
    );
  // QEMU and the other child processes must not inherit the key.
  delete process.env.HALAB_SEAT_KEY;
  const log = createLogger(logToStderr ? null : join(getHalabHome(), 'seat.log'));
  process.on('uncaughtExceptionMonitor', (error) => log.fatal({ err: error }, 'seat crashed'));
  const signal = createInterruptSignal();
  try {
    const server = await startSeatServer({ ...defaultSeatLabs, ...options, address, key, log });
    await waitForAbort(signal);
    await server.close();
  } catch (error) {
    log.fatal({ err: error }, 'seat failed');
    throw error;
  }
}
