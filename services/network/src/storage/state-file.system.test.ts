import { spawn, spawnSync } from 'node:child_process';
import {
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@starling/gossip';
import { build } from 'vite';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseHistory } from '../../../telemetry/src/past/signed/history-store.ts';
import { historyFile, recentHistoryFile } from '../../../telemetry/src/past/signed/node.ts';
import { StateFile } from './state-file.ts';

let folder: string;
let path: string;
let warnings: string[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'starling-state-'));
  path = join(folder, 'history');
  warnings = [];
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const open = () =>
  new StateFile({
    dataDir: folder,
    ...historyFile,
    log: { warn: (fields: object, text: string) => warnings.push(`${text} ${JSON.stringify(fields)}`) },
  });
const parse = (text: string) => JSON.parse(text) as unknown;

it('returns what was written last', async () => {
  expect(await open().read(parse)).toBeNull();
  const file = open();
  await Promise.all([file.write('1'), file.write('2'), file.write('3')]);
  expect(await open().read(parse)).toBe(3);
  expect(warnings).toEqual([]);
});

it('overwrites the recent history in place, and replaces the file if it is gone or has another size', async () => {
  const file = new StateFile({ dataDir: folder, ...recentHistoryFile, log: { warn: () => warnings.push('') } });
  const recentPath = join(folder, recentHistoryFile.name);
  writeFileSync(recentPath, '"of an earlier release"');
  await file.write('"a long first text"');
  // The second link keeps the inode, and so shows whether the file is replaced.
  linkSync(recentPath, path);
  await file.write('2');
  expect([await file.read(parse), parse(readFileSync(path, 'utf8'))]).toEqual([2, 2]);
  rmSync(recentPath);
  await file.write('3');
  expect(await file.read(parse)).toBe(3);
  expect(warnings).toEqual([]);
});

it.each([
  ['a truncated file', () => writeFileSync(path, '{"a":')],
  ['a file that is too large', () => writeFileSync(path, ' '.repeat(32_769))],
  ['a directory', () => mkdirSync(path)],
])('sets %s aside, reports it once, and starts afresh', async (_what, damage) => {
  damage();
  const file = open();
  expect(await file.read(parse)).toBeNull();
  expect(warnings).toEqual([expect.stringContaining(`It was renamed to ${path}.damaged,`)]);
  await file.write('1');
  expect(await open().read(parse)).toBe(1);
  expect(readdirSync(folder).sort()).toEqual(['history', 'history.damaged']);
  expect(warnings).toHaveLength(1);
});

it.runIf(process.getuid?.() === 0)('keeps the old content on a full disk, and reports it once', async (context) => {
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', folder]).status !== 0)
    context.skip('a tiny file system needs the right to mount');
  try {
    const file = open();
    await file.write(JSON.stringify('old'));
    for (let i = 0; i < 3; i++) await file.write(JSON.stringify('x'.repeat(80_000)));
    expect(warnings).toEqual([expect.stringMatching(/^The history of this machine cannot be saved.*the disk is full/)]);
    expect([await open().read(parse), file.hasWriteError]).toEqual(['old', true]);
    await file.write(JSON.stringify('new'));
    expect([await open().read(parse), file.hasWriteError]).toEqual(['new', false]);
    expect(readdirSync(folder)).toEqual(['history']);
  } finally {
    spawnSync('umount', ['-l', folder]);
  }
});

/** Histories that one process writes, since starting it takes most of the time. */
const lanes = 10;
const deaths = Number(process.env['STARLING_TEST_DEATHS'] ?? 50);

it(`holds a complete history after each of ${deaths} kill -9`, { timeout: 60_000 + 500 * deaths }, async () => {
  await build({
    configFile: false,
    logLevel: 'silent',
    ssr: { noExternal: true },
    build: {
      ssr: true,
      outDir: join(folder, 'built'),
      rollupOptions: {
        input: {
          file: join(import.meta.dirname, 'state-file.ts'),
          history: join(import.meta.dirname, '..', '..', '..', 'telemetry', 'src', 'past', 'signed', 'history.ts'),
        },
        output: { entryFileNames: '[name].mjs' },
      },
    },
  });
  // Each turn is half a minute of history. Prints its end once it is saved.
  const program = `import { StateFile } from ${JSON.stringify(join(folder, 'built', 'file.mjs'))};
    import { openHistory } from ${JSON.stringify(join(folder, 'built', 'history.mjs'))};
    const log = { warn: (fields, text) => process.stderr.write(text + JSON.stringify(fields)) };
    const metric = { name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge', exponent: -3 };
    process.argv.slice(1).forEach(async (given, lane) => {
      const [dataDir, startMs] = given.split('=');
      let ms = Number(startMs);
      const file = new StateFile({ ...${JSON.stringify(historyFile)}, dataDir, log });
      const clock = { now: () => ({ monotonicMs: ms, wallMs: ms }) };
      const files = { whole: file, recent: new StateFile({ ...${JSON.stringify(recentHistoryFile)}, dataDir, log }) };
      const network = { predecessor: () => null, nodeCount: () => 1, publish: () => {} };
      const history = await openHistory({ files, clock, ...network, phase: 0, version: '1' });
      for (;;) {
        history.record([{ metric, value: Math.random(), seconds: 30 }]);
        ms += 30_000;
        history.record([]);
        await history.close();
        process.stdout.write(lane + ' ' + ms + '\\n');
      }
    });`;
  const random = seededRandom(20_261_222);
  const histories = Array.from({ length: lanes }, (_, lane) => ({ dataDir: join(folder, `${lane}`), endMs: 0 }));
  for (const { dataDir } of histories) mkdirSync(dataDir);
  for (let death = 0; death < deaths; death += lanes) {
    const args = histories.map(({ dataDir, endMs }) => `${dataDir}=${endMs}`);
    const child = spawn(process.execPath, ['--input-type=module', '-e', program, ...args]);
    let [output, errors] = ['', ''];
    const delayMs = random() * 20;
    child.stderr.on('data', (bytes: Buffer) => (errors += bytes.toString()));
    child.stdout.on('data', (bytes: Buffer) => {
      // The random moment of the kill, not a wait.
      if (output === '') setTimeout(() => child.kill('SIGKILL'), delayMs);
      output += bytes.toString();
    });
    await new Promise((resolve) => child.once('close', resolve));
    expect(errors).toBe('');
    for (const [lane, history] of histories.entries()) {
      const saved = [...output.matchAll(/^(\d+) (\d+)$/gm)].filter(([, of]) => Number(of) === lane);
      const path = join(history.dataDir, 'history');
      if (saved.length === 0 && !existsSync(path)) continue;
      const recap = parseHistory(readFileSync(path, 'utf8'));
      expect(recap.endMs).toBeGreaterThanOrEqual(Number(saved.at(-1)?.[2] ?? history.endMs));
      history.endMs = recap.endMs;
      const hour = recap.series[0]?.hour;
      expect(hour).toHaveLength(Math.min(120, history.endMs / 30_000));
      expect(hour).not.toContain(undefined);
      expect(readdirSync(history.dataDir)).not.toContain('history.damaged');
    }
  }
  expect(histories.every(({ endMs }) => endMs > 0)).toBe(true);
});

it('saves into its reserve again and again while no new file can be written, and reports a content that is too large', async () => {
  const log = { warn: (_fields: object, text: string) => warnings.push(text) };
  const file = new StateFile({ dataDir: folder, ...historyFile, isOverwritten: false, reservedBytes: 64, log });
  await file.read(parse);
  await file.write('0');
  mkdirSync(`${path}.new`);
  const room = (): number => readdirSync(folder).filter((name) => name.includes('spare')).length;

  for (const value of [1, 2, 3, 4]) {
    await file.write(String(value));
    expect([parse(readFileSync(path, 'utf8')), file.hasWriteError, room()]).toEqual([value, false, 1]);
  }
  await file.write(`"${'x'.repeat(64)}"`);
  expect([parse(readFileSync(path, 'utf8')), file.hasWriteError]).toEqual([4, true]);

  rmSync(`${path}.new`, { recursive: true });
  await file.write('5');
  expect([readFileSync(path, 'utf8'), room()]).toEqual(['5', 2]);
});
