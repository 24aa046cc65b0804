import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll } from 'vitest';
import { loadCatalog } from '../../src/classroom/hub/catalog.ts';
import { type Hub, type HubOptions, startHub } from '../../src/classroom/hub/server.ts';
import { createClassroomState, readClassroomState } from '../../src/classroom/hub/state.ts';
import { createLogger } from '../../src/classroom/log.ts';
import { publishSharedContent } from '../../src/classroom/shared-content.ts';
import { getSeatHome, shareHubAccount } from '../../src/classroom/spawners/accounts.ts';
import {
  createLocalSpawner,
  getSeatDir,
  getSharedDir,
} from '../../src/classroom/spawners/local.ts';
import type { Spawner } from '../../src/classroom/spawners/spawner.ts';
import { findFreePorts } from '../../src/lab/ssh/ports.ts';
import { buildPrograms } from '../support/build-programs.ts';
import { shareCourseCache } from '../support/global-setup.ts';
import { writeFakeSsh } from '../web/in-memory-server.ts';
import { HubClient } from './client.ts';

/** A hub in this process. Its seats are real processes with in-memory labs. */
export class TestHub {
  readonly dir = mkdtempSync(join(tmpdir(), 'halab-classroom-'));
  readonly seatsDir = join(this.dir, 'seats');
  private readonly originalEnv = { ...process.env };
  private readonly clients: HubClient[] = [];
  private options!: HubOptions;
  private hub: Hub | null = null;

  /** @param seatProgram The built seat-main.ts. */
  async start(seatProgram: string, overrides: Partial<HubOptions> = {}): Promise<this> {
    process.env.HALAB_HOME = join(this.dir, 'hub');
    shareCourseCache(process.env.HALAB_HOME);
    writeFakeSsh(join(this.dir, 'bin'));
    process.env.PATH = `${join(this.dir, 'bin')}${delimiter}${process.env.PATH}`;
    const pageDir = join(this.dir, 'page');
    mkdirSync(pageDir);
    writeFileSync(join(pageDir, 'index.html'), '<!doctype html><title>halab</title>');
    publishSharedContent(getSharedDir(this.seatsDir));
    const [port = 0] = await findFreePorts(1);
    const placement = { kind: 'shared-account', dir: this.seatsDir } as const;
    const course = 'pacemaker';
    this.options = {
      state: createClassroomState({ id: 'test', course, placement, firstLesson: 'node-setup' }),
      catalog: await loadCatalog(course),
      spawner: this.createSpawner(seatProgram),
      log: createLogger(join(this.dir, 'hub.log')),
      listenAddress: { address: '127.0.0.1', port, pem: null },
      ...{
        maxSeats: 3,
        warmSeats: 0,
        parallelJobs: 2,
        idleMs: 3_600_000,
        oidc: null,
        trustedProxies: [],
        pageDir,
      },
      ...overrides,
    };
    this.hub = await startHub(this.options);
    return this;
  }

  get state() {
    return this.options.state;
  }

  /** Stops the hub, runs `whileDown`, and starts a hub that knows only what is on disk. */
  async restart(whileDown: () => Promise<void> | void = () => {}): Promise<void> {
    await this.hub?.close();
    await whileDown();
    const state = readClassroomState();
    if (state === null) throw new Error('The hub has not saved its state.');
    this.options = { ...this.options, state };
    this.hub = await startHub(this.options);
  }

  getSeatId(number: number): string {
    return this.state.seats.find((seat) => seat.number === number)?.id ?? '';
  }

  getSeatHome(number: number): string {
    return getSeatHome(getSeatDir(this.seatsDir, number));
  }

  anonymous(headers: Record<string, string> = {}): HubClient {
    return new HubClient(this.state.url, '/', headers);
  }

  async join(name: string): Promise<HubClient> {
    return this.track(await this.anonymous().signIn({ joinCode: this.state.joinCode, name }));
  }

  async signInInstructor(): Promise<HubClient> {
    const { instructorToken } = this.state;
    return this.track(await this.anonymous().signIn({ instructorToken }));
  }

  async close(): Promise<void> {
    for (const client of this.clients) client.closeSockets();
    await this.hub?.close();
    await Promise.all(this.state.seats.map(this.options.spawner.remove));
    delete process.env.HALAB_HOME;
    Object.assign(process.env, this.originalEnv);
    rmSync(this.dir, { recursive: true });
  }

  private track(client: HubClient): HubClient {
    this.clients.push(client);
    return client;
  }

  private createSpawner(seatProgram: string): Spawner {
    return createLocalSpawner({
      dir: this.seatsDir,
      command: [process.execPath, seatProgram],
      confine: (number) => {
        const dir = getSeatDir(this.seatsDir, number);
        const confinement = shareHubAccount(dir);
        return {
          ...confinement,
          async prepare() {
            if (!existsSync(getSeatHome(dir))) shareCourseCache(getSeatHome(dir));
            await confinement.prepare();
          },
          // An in-memory lab has no VMs to destroy.
          remove: async () => rmSync(dir, { recursive: true, force: true, maxRetries: 5 }),
        };
      },
    });
  }
}

/** Builds seat-main.ts once for the calling test file, and returns the program's path. */
export async function buildSeatProgram(): Promise<string> {
  const dir = await buildPrograms({ seat: 'test/classroom/seat-main' });
  afterAll(() => rmSync(dir, { recursive: true }));
  return join(dir, 'seat.js');
}
