/**
 * Kills the code that writes identity and incarnation a thousand times with kill -9, at seeded random moments, and a whole
 * node thirty times (fewer times unless the run is thorough). Neither file is ever damaged, the id never changes, and the incarnation always grows.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@starling/gossip';
import { build } from 'vite';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openIdentity } from '../../../services/network/src/identity/identity.ts';
import { eventually } from '../../support/eventually.ts';
import { ProcessNetwork } from './node-process.ts';
import { isThorough } from '../../support/repetitions.ts';

/** Parallel processes, and identities per process, each in its own directory: starting Node.js takes most of the time. */
const lanes = 2;
const identities = 10;
const restarts = isThorough ? 1_000 : 200;
/** Approximate time in which a process opens its identities, and persists another incarnation, milliseconds. */
const openingMs = 20;
const keepingMs = 3;
/** Average number of incarnations that a process persists for each identity, at most, before it is killed. */
const maxIncarnations = 3;
const nodeLanes = 2;
const nodeRestarts = isThorough ? 30 : 6;
/** Approximate time to start a node, and how long it runs afterwards, milliseconds. */
const startingMs = 1_400;
const runningMs = 500;
const seed = 20_261_125;
/** For a busy machine, milliseconds. */
const busyMs = 480_000;
let folder: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'starling-restarts-'));
  // A single file starts fastest.
  await build({
    configFile: false,
    logLevel: 'silent',
    ssr: { noExternal: true },
    build: {
      ssr: join(import.meta.dirname, '..', '..', '..', 'services', 'network', 'src', 'identity', 'identity.ts'),
      outDir: folder,
      emptyOutDir: false,
      rollupOptions: { output: { entryFileNames: 'identity.mjs' } },
    },
  });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Reads both files and checks that they are intact. `minIncarnation` was used already. */
function readWhole(
  dataDir: string,
  minIncarnation: number,
): { readonly key: string | null; readonly incarnation: number } {
  const [keyPath, incarnationPath] = [join(dataDir, 'identity.key'), join(dataDir, 'incarnation')];
  const key = existsSync(keyPath) ? readFileSync(keyPath, 'utf8') : null;
  if (key !== null)
    expect(key).toMatch(/^-----BEGIN PRIVATE KEY-----\n[A-Za-z0-9+/=\n]{60,}-----END PRIVATE KEY-----\n$/);
  if (!existsSync(incarnationPath)) {
    expect([key, minIncarnation]).toEqual([null, 0]);
    return { key, incarnation: 0 };
  }
  const text = readFileSync(incarnationPath, 'utf8');
  expect(text).toMatch(/^[1-9][0-9]*\n$/);
  expect(Number(text)).toBeGreaterThanOrEqual(minIncarnation);
  return { key, incarnation: Number(text) };
}

/** When the process is killed: `delayMs` after it has printed so many incarnations. */
interface Moment {
  readonly afterWords: number;
  readonly delayMs: number;
}

function momentOf(random: () => number): Moment {
  const afterWords = random() < 0.5 ? 0 : 1 + Math.floor(random() * identities * maxIncarnations);
  return { afterWords, delayMs: random() * (afterWords === 0 ? openingMs : keepingMs) };
}

interface Use {
  readonly directory: number;
  readonly name: string;
  readonly incarnation: number;
}

/** Runs the program until the moment and returns the incarnations that it had persisted. */
async function runUntilKilled(
  directories: readonly string[],
  { afterWords, delayMs }: Moment,
): Promise<readonly Use[]> {
  // Prints each incarnation once it is persisted, then continues with the next.
  const source = `import { openIdentity } from ${JSON.stringify(join(folder, 'identity.mjs'))};
    process.stdout.write('.\\n');
    process.argv.slice(1).forEach(async (path, directory) => {
      const identity = await openIdentity(path);
      for (let n = identity.incarnation; ; n++) { await identity.persistIncarnation(n); process.stdout.write(directory + ' ' + identity.nodeId + ' ' + n + '\\n'); }
    });`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', source, ...directories], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let [output, complaints] = ['', ''];
  let isKillScheduled = false;
  child.stderr.on('data', (bytes: Buffer) => (complaints += bytes.toString()));
  child.stdout.on('data', (bytes: Buffer) => {
    output += bytes.toString();
    if (isKillScheduled || output.split('\n').length - 2 < afterWords) return;
    isKillScheduled = true;
    // The random moment of the kill, not a wait.
    setTimeout(() => child.kill('SIGKILL'), delayMs);
  });
  await new Promise((resolve) => child.once('close', resolve));
  expect(complaints).toBe('');
  return [...output.matchAll(/^(\d) ([0-9a-f]{64}) (\d+)$/gm)].map(([, directory, name = '', incarnation]) => ({
    directory: Number(directory),
    name,
    incarnation: Number(incarnation),
  }));
}

/** Checks one directory over all its processes. */
class IdentityHistory {
  readonly dataDir: string;
  readonly #names = new Set<string>();
  #last = 0;
  #key: string | null = null;

  constructor(dataDir: string) {
    this.dataDir = dataDir;
  }

  /** Compares a process with those before. */
  take(uses: readonly Use[]): void {
    for (const { name, incarnation } of uses) {
      this.#names.add(name);
      expect(incarnation).toBeGreaterThan(this.#last);
      this.#last = incarnation;
    }
    const stored = readWhole(this.dataDir, this.#last);
    if (this.#key !== null) expect(stored.key).toBe(this.#key);
    this.#key = stored.key;
  }

  async end(): Promise<void> {
    const after = await openIdentity(this.dataDir);
    await after.release();
    expect(after.incarnation).toBeGreaterThan(this.#last);
    expect([...this.#names].filter((name) => name !== after.nodeId)).toEqual([]);
  }
}

describe(`The identity of a node, killed ${restarts} times`, () => {
  it('is never damaged, and its incarnation always grows', { timeout: busyMs }, async () => {
    const ends = { beforeUse: 0, inUse: 0 };
    const runLane = async (lane: number) => {
      const random = seededRandom(seed + lane);
      const histories = Array.from(
        { length: identities },
        (_, i) => new IdentityHistory(join(folder, `lane-${lane}-${i}`)),
      );
      for (let round = 0; round < restarts / lanes / identities; round++) {
        const uses = await runUntilKilled(
          histories.map(({ dataDir }) => dataDir),
          momentOf(random),
        );
        histories.forEach((history, i) => {
          const own = uses.filter(({ directory }) => directory === i);
          history.take(own);
          ends[own.length === 0 ? 'beforeUse' : 'inUse'] += 1;
        });
      }
      for (const history of histories) await history.end();
    };
    await Promise.all(Array.from({ length: lanes }, (_, lane) => runLane(lane)));
    process.stdout.write(
      `figure: of ${restarts} deaths ${ends.beforeUse} came before an incarnation could be used, ${ends.inUse} while they were written\n`,
    );
    // The moments must cover both cases; their shares depend on the machine.
    expect(ends.beforeUse).toBeGreaterThan(0);
    expect(ends.inUse).toBeGreaterThan(0);
  });
});

describe(`A node, killed ${nodeRestarts} times`, () => {
  it('returns with its id and a higher incarnation, and its neighbour accepts it', async () => {
    const network = await ProcessNetwork.open();
    try {
      const neighbour = await network.start('neighbour');
      await neighbour.id();
      let lived = 0;
      const runLane = async (lane: number) => {
        const random = seededRandom(seed + 100 + lane);
        const { dataDir } = await network.prepare(`node-${lane}`, [neighbour.address]);
        let [last, key]: [number, string | null] = [0, null];
        for (let round = 0; round < nodeRestarts / nodeLanes; round++) {
          const node = await network.start(`node-${lane}`, [neighbour.address]);
          // Half of the processes are killed during the start, the others while they run.
          const mayRun = random() < 0.5;
          if (mayRun)
            await eventually(
              'it has started',
              () => node.output.includes('"msg":"Node started"') || !node.isRunning,
              30_000,
            );
          setTimeout(() => node.signal('SIGKILL'), random() * (mayRun ? runningMs : startingMs));
          const ended = await node.ended;
          expect(ended.signal, ended.output).toBe('SIGKILL');
          const started = /"incarnation":(\d+).*"msg":"Node started"/.exec(ended.output);
          if (started !== null) {
            lived += 1;
            expect(Number(started[1])).toBeGreaterThan(last);
          }
          const stored = readWhole(dataDir, Math.max(last, Number(started?.[1] ?? 0)));
          if (key !== null) expect(stored.key).toBe(key);
          [last, key] = [stored.incarnation, stored.key];
        }
        const node = await network.start(`node-${lane}`, [neighbour.address]);
        const self = await node.self();
        expect(self.node.incarnation).toBeGreaterThan(last);
        await eventually(
          'the neighbour has the last incarnation',
          async () => (await neighbour.node(self.node.id))?.incarnation === self.node.incarnation,
          20_000,
        );
      };
      await Promise.all(Array.from({ length: nodeLanes }, (_, lane) => runLane(lane)));
      process.stdout.write(`figure: of ${nodeRestarts} deaths of a whole node ${lived} came after it had started\n`);
      expect(lived).toBeGreaterThan(0);
      expect((await neighbour.nodes()).length).toBeLessThanOrEqual(1 + nodeLanes);
      expect(await neighbour.metric('starling_equivocations_total')).toBe(0);
    } finally {
      await network.close();
    }
  });
});
