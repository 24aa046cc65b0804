import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { renderLabView } from '../../src/cli/terminal/lab-view.ts';
import { detectStyle } from '../../src/cli/terminal/style.ts';
import { labFiles, updateLab } from '../../src/lab/state/lab.ts';
import { withLock } from '../../src/util/lock.ts';
import { recordOpenAttempt } from '../support/open-attempt.ts';
import { recordCheckpoints } from '../support/record-checkpoints.ts';
import { until } from '../support/wait.ts';
import { EventSubscriber, TestClient } from './client.ts';
import { type InMemoryServer, serveInMemory } from './in-memory-server.ts';

let served: InMemoryServer;
let client: TestClient;
let page: EventSubscriber;
beforeEach(async () => {
  served = await serveInMemory({ labState: { purpose: 'incidents' } });
  client = new TestClient(served.server);
  page = new EventSubscriber(client.socket('/api/events'));
  await until(() => expect(getIncidents()?.tickets[0]).toHaveProperty('title'));
});
afterEach(() => served.close());

const getIncidents = () => page.received.incidents?.incidents;

it('shows the cluster, but no course, task or verdict', { tags: 'slow' }, async () => {
  await until(() => expect(page.received.lab?.lab.resources[0]).toHaveProperty('id'));
  expect(page.received.lab?.lab.position).toBeNull();
  expect(Object.keys(page.received).sort()).toEqual(['action', 'incidents', 'lab']);
  const lines = renderLabView(served.watcher.getView(), detectStyle(process.stdout), 100);
  expect(lines.join('\n')).not.toMatch(/lesson|task/i);
});

it('sends a hint only on request, and the cause only after the learner gives up', {
  tags: 'slow',
}, async () => {
  recordOpenAttempt('test');
  await until(() => expect(getIncidents()?.attempt).toMatchObject({ hints: [], result: null }));
  await client.runAction('incident-hint', {});
  await until(() => expect(getIncidents()?.attempt?.hints).toHaveLength(1));
  expect(JSON.stringify(page.received)).not.toMatch(/\bban\b/);
  expect(await client.runAction('incident-give-up', {})).toEqual({});
  await until(() => expect(getIncidents()?.attempt?.result?.debrief).toMatch(/\bban\b/));
});

it('still lists the tickets if the incident of the attempt no longer exists', {
  tags: 'slow',
}, async () => {
  recordOpenAttempt('test', 'removed');
  await until(() => expect(getIncidents()?.error).toMatchObject({ exitCode: 2 }));
  expect(getIncidents()?.tickets).not.toEqual([]);
});

it('says what a new incident would discard', async () => {
  expect(getIncidents()?.discardQuestion).toBeNull();
  recordCheckpoints(served.memory.lab, ['your-work', 'one', 'two']);
  await until(() =>
    expect(getIncidents()?.discardQuestion).toBe('Discard your checkpoints "one", "two"?'),
  );
});

it('tells the page that the incidents were recovered from their backup', async () => {
  recordOpenAttempt('test');
  writeFileSync(labFiles.incidents(served.memory.lab), '{');
  await until(() => expect(page.received.lab?.lab.stateWarnings[0]).toMatch('uses the backup'));
});

it('refuses the actions of lessons', async () => {
  const lesson = 'node-setup';
  const responses = [
    await client.runAction('begin', { lesson }),
    await client.runAction('check', { lesson, task: 'names' }),
    await client.runAction('reset', { lesson, forget: true }),
  ];
  for (const { error } of responses) expect(error?.message).toContain('has no lessons');
});

it('pauses the live view while another command may be planting a cause', async () => {
  await until(() => expect(served.watcher.getView().polledAt).not.toBeNull());
  await withLock('test', 'preparing an incident', () =>
    until(() => expect(served.watcher.getView().pausedReason).toContain('preparing an incident')),
  );
});

it('follows the lab to the course of the next incident', async () => {
  const getNode = () => served.watcher.getView().machines[0]?.node;
  await until(() => expect(getNode()).toMatchObject({ heartbeat: null }));
  served.memory.fixture = () => 'bare';
  updateLab(served.memory.lab, { course: 'heartbeat' });
  await until(() => expect(getNode()).toMatchObject({ heartbeat: { status: 'unconfigured' } }));
});
