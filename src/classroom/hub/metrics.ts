import { Hono } from 'hono';
import { Counter, collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import type { BoardRow, Phase } from '../protocol.ts';

const phases: readonly Phase[] = ['queued', 'working', 'ready', 'suspended', 'lost', 'failed'];

/** Creates the hub's Prometheus metrics, and an app that serves them. They contain no names. */
export function createMetrics(getRows: () => readonly BoardRow[]) {
  const registry = new Registry();
  const registers = [registry];
  const count = (matches: (row: BoardRow) => boolean): number => getRows().filter(matches).length;
  const addGauge = (name: string, help: string, matches: (row: BoardRow) => boolean): Gauge =>
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(count(matches));
      },
    });
  new Gauge({
    name: 'halab_seats',
    help: 'Seats by phase, including the warm pool.',
    labelNames: ['phase'],
    registers,
    collect() {
      for (const phase of phases)
        this.set(
          { phase },
          count((row) => row.phase === phase),
        );
    },
  });
  addGauge('halab_learners', 'Learners who have a seat.', ({ name }) => name !== null);
  addGauge('halab_learners_present', 'Learners whose desk is open.', (row) => row.isPresent);
  addGauge('halab_learners_stuck', 'Learners who seem stuck.', (row) => row.isStuck);
  addGauge('halab_hands_raised', 'Learners whose hand is raised.', ({ hand }) => hand !== null);
  const wrongCodes = new Counter({
    name: 'halab_wrong_codes_total',
    help: 'Attempts to sign in with a wrong code.',
    registers,
  });
  collectDefaultMetrics({ register: registry });
  const app = new Hono().get('/metrics', async (c) =>
    c.text(await registry.metrics(), 200, { 'Content-Type': registry.contentType }),
  );
  return { app, wrongCodes };
}
