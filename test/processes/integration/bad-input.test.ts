/**
 * Mistakes of operators. The node reports each with a message that names the thing and the next step, and an exit
 * code or status, but no stack trace. The identity of the node survives.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createSocket } from 'node:dgram';
import { join } from 'node:path';
import { createLog } from '@starling/runtime';
import { afterAll, afterEach, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { WebSocket } from 'ws';
import { composeNode } from '../../../services/node/src/compose.ts';
import { StartError } from '../../../services/network/src/errors.ts';
import { openIdentity } from '../../../services/network/src/identity/identity.ts';
import { readSettings } from '../../support/node-settings.ts';
import { createTestAuthority, type LeafOptions, serverAuth } from '../../support/authority.ts';
import { eventually } from '../../support/eventually.ts';
import { apartFromMachine } from '../../support/probes-off.mjs';
import { requestApi, cluster, type NodeProcess, type Program, ProcessNetwork, writeLeaf } from './node-process.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const isRoot = process.getuid?.() === 0;
const hourMs = 3_600_000;
let network: ProcessNetwork;
const undo: (() => Promise<void> | void)[] = [];
let count = 0;

beforeAll(async () => {
  network = await ProcessNetwork.open();
});
afterAll(() => network?.close());
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

/** A node that already has an identity. */
async function prepared(): Promise<Program> {
  count += 1;
  const program = await network.prepare(`node-${count}`);
  await (await openIdentity(program.dataDir)).release();
  return program;
}

/** An awake node reads its certificates every 10 s, and an idle node only every 30 s. */
function awake(program: Program): Program {
  return { ...program, settings: { ...program.settings, STARLING_SAMPLE_INTERVAL: '2s' } };
}

/** A node whose data directory is on a file system of 64 kB. */
async function onSmallDisk(context: TestContext) {
  const program = await prepared();
  const disk = join(program.folder, 'disk');
  mkdirSync(disk);
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', disk]).status !== 0)
    context.skip('a tiny file system needs root');
  undo.push(() => void spawnSync('umount', ['-l', disk]));
  const dataDir = join(disk, 'data');
  const filler = join(disk, 'filler');
  return {
    program: { ...program, dataDir, settings: { ...program.settings, STARLING_DATA_DIR: dataDir } },
    fill: () => void spawnSync('dd', ['if=/dev/zero', `of=${filler}`, 'bs=1k']),
    // Without the filler, the disk would still be so small that the node's other files could fill it again.
    free: () => void spawnSync('mount', ['-o', 'remount,size=64m', disk]),
  };
}

type Changes = Readonly<Record<string, string>>;
/** The empty prefix, which starts the node in a plain process. */
const ownProcess: readonly string[] = [];

/** Starts a node inside the test process, which is much cheaper than a new process, and returns why the start has failed. */
async function failToStart(variables: Changes): Promise<{ readonly code: number; readonly output: string }> {
  try {
    const settings = readSettings({ ...apartFromMachine, ...variables }, []);
    const node = await composeNode(settings, {
      log: createLog({ level: 'error', format: 'json' }, process.stderr),
      logLinesDropped: () => 0,
      onFatalError: () => undefined,
      stopProcess: () => undefined,
      stopping: new AbortController().signal,
    });
    await node.stop();
    return { code: 0, output: 'The node has started.' };
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    return { code: error.exitCode, output: error.message };
  }
}

/**
 * Expects the start to fail with this code and message, without losing the identity.
 * @param prefix is given if the node needs its own process, and is the command that starts the process
 */
async function expectStartupError(
  program: Program,
  changes: Changes,
  code: number,
  words: readonly string[],
  prefix?: readonly string[],
): Promise<void> {
  const path = (name: string) => join(program.dataDir, name);
  const before = {
    key: readFileSync(path('identity.key')),
    incarnation: Number(readFileSync(path('incarnation'), 'utf8')),
  };
  const settings = { ...program.settings, ...changes };
  const ended = await (prefix === undefined
    ? failToStart(settings)
    : network.run({ ...program, settings, prefix }).ended);
  for (const word of words) expect(ended.output).toContain(word);
  expect(ended.output).not.toMatch(/^ {4}at /m);
  expect(ended.code).toBe(code);
  expect(readFileSync(path('identity.key')).equals(before.key)).toBe(true);
  expect(Number(readFileSync(path('incarnation'), 'utf8'))).toBeGreaterThanOrEqual(before.incarnation);
}

async function leafWith(program: Program, changes: LeafOptions): Promise<void> {
  writeLeaf(
    program.certificateDir,
    await network.authority.issue([`spiffe://${cluster}/leaf/${program.name}`], changes),
  );
}

/** A leaf of an authority whose key every library rejects. */
async function weakLeaf({ certificateDir, name }: Program): Promise<void> {
  const weak = await network.authority.intermediate('weak', { isWeak: true });
  const { cert, key } = await weak.issue([`spiffe://${cluster}/leaf/${name}`]);
  writeLeaf(certificateDir, { cert: cert + weak.root, key });
}

describe('A node does not start', () => {
  it('with unknown, invalid or contradictory settings, and reports all at once', async () => {
    const changes = {
      STARLING_LISTN: '1',
      STARLING_CONNECTION_RATIO: '3',
      STARLING_API_PLAINTEXT: 'true',
      STARLING_API_LISTEN: '0.0.0.0:1',
      STARLING_SAMPLE_INTERVAL: 'often',
    };
    await expectStartupError(
      await prepared(),
      changes,
      78,
      [
        'STARLING_LISTN is not a setting; did you mean STARLING_LISTEN?',
        'STARLING_CONNECTION_RATIO: "3"',
        'STARLING_API_PLAINTEXT=true needs a loopback address',
        'STARLING_SAMPLE_INTERVAL: "often"',
        'docs/reference/settings.md',
      ],
      ownProcess,
    );
  });

  it('with the quotes that "docker --env-file" leaves in a value', async () => {
    await expectStartupError(await prepared(), { STARLING_CLUSTER: '"starling"' }, 78, [
      'STARLING_CLUSTER: the quotes in "starling"',
    ]);
  });

  it('with too few file descriptors', async () => {
    const words = ['may open only 64 files', 'LimitNOFILE=256'];
    await expectStartupError(await prepared(), {}, 78, words, ['prlimit', '--nofile=64']);
  });

  it('with an invalid seed address', async () => {
    await expectStartupError(await prepared(), { STARLING_SEEDS: 'somewhere' }, 78, ['STARLING_SEEDS', 'somewhere']);
  });

  const brokenSetups: readonly (readonly [
    what: string,
    code: number,
    words: (program: Program) => readonly string[],
    spoil: (program: Program) => Promise<void> | void,
  ])[] = [
    [
      'a truncated key',
      78,
      ({ dataDir }) => [join(dataDir, 'identity.key'), 'Restore it'],
      ({ dataDir }) => truncateSync(join(dataDir, 'identity.key'), 60),
    ],
    [
      'a key that all may read',
      78,
      ({ dataDir }) => [join(dataDir, 'identity.key'), 'chmod 600'],
      ({ dataDir }) => chmodSync(join(dataDir, 'identity.key'), 0o644),
    ],
    [
      'the certificate of another authority',
      78,
      ({ certificateDir }) => [
        join(certificateDir, 'tls.crt'),
        'does not chain to a trusted root (1 loaded)',
        'CN=Theirs',
      ],
      async ({ certificateDir, name }) =>
        writeLeaf(
          certificateDir,
          await (await createTestAuthority('Theirs')).issue([`spiffe://${cluster}/leaf/${name}`]),
        ),
    ],
    [
      'a clock that is far off',
      78,
      ({ certificateDir }) => [join(certificateDir, 'tls.crt'), 'The clock is probably wrong'],
      (program) =>
        leafWith(program, {
          notBefore: new Date(Date.now() + 24 * hourMs),
          notAfter: new Date(Date.now() + 48 * hourMs),
        }),
    ],
    [
      'a certificate for servers only',
      78,
      ({ certificateDir }) => [join(certificateDir, 'tls.crt'), 'both extended key usages'],
      (program) => leafWith(program, { usages: [serverAuth] }),
    ],
    [
      'a certificate below a weak key',
      78,
      ({ certificateDir }) => [join(certificateDir, 'tls.crt'), 'cannot be used', 'key too small', 'Issue it'],
      weakLeaf,
    ],
    [
      'a key that is not that of the certificate',
      78,
      ({ certificateDir }) => [join(certificateDir, 'tls.key'), 'is not the key of the certificate'],
      async (program) => {
        const certificate = readFileSync(join(program.certificateDir, 'tls.crt'), 'utf8');
        await leafWith(program, {});
        writeFileSync(join(program.certificateDir, 'tls.crt'), certificate);
      },
    ],
    [
      'no certificate',
      78,
      ({ certificateDir }) => [join(certificateDir, 'tls.crt'), 'STARLING_CERTIFICATE_DIR'],
      ({ certificateDir }) => rmSync(join(certificateDir, 'tls.crt')),
    ],
  ];
  it.each(brokenSetups)('with %s', async (_what, code, words, breakSetup) => {
    const program = await prepared();
    await breakSetup(program);
    await expectStartupError(program, {}, code, words(program));
  });

  it('with an empty directory of roots', async () => {
    const program = await prepared();
    const empty = join(program.folder, 'no-roots');
    mkdirSync(empty);
    await expectStartupError(program, { STARLING_TRUST_DIR: empty }, 78, [
      empty,
      'Put the certificate of the authority there',
    ]);
  });

  it.runIf(isRoot)('without access to the key', async () => {
    const program = await prepared();
    // Root without its right to read all files: another user might have no access to the folder of this repository.
    const prefix = ['setpriv', '--bounding-set=-dac_override,-dac_read_search'];
    chownSync(join(program.dataDir, 'identity.key'), 65_534, 65_534);
    await expectStartupError(
      program,
      {},
      77,
      [join(program.dataDir, 'identity.key'), 'permission denied', 'chown'],
      prefix,
    );
  });

  it('when a port is in use', async () => {
    const program = await prepared();
    const [host = '', port] = program.address.split(':');
    const socket = createSocket('udp4');
    await new Promise<void>((resolve) => socket.bind(Number(port), host, resolve));
    undo.push(() => new Promise((resolve) => socket.close(() => resolve())));
    await expectStartupError(program, {}, 69, [program.address, 'taken', 'STARLING_LISTEN'], ownProcess);
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    undo.push(() => new Promise((resolve) => server.close(() => resolve())));
    const taken = `127.0.0.1:${(server.address() as { port: number }).port}`;
    for (const setting of ['STARLING_API_LISTEN', 'STARLING_METRICS_LISTEN'])
      await expectStartupError(program, { STARLING_LISTEN: '127.0.0.1:0', [setting]: taken }, 69, [
        taken,
        'taken',
        setting,
      ]);
  });

  it('on a full disk without an identity, but once there is room', async (context) => {
    const { program, fill, free } = await onSmallDisk(context);
    fill();
    const refused = await network.run(program).ended;
    expect(refused).toMatchObject({ code: 69, output: expect.stringContaining('the disk is full. Free some space') });
    free();
    const node = network.run(program);
    await node.self();
    await node.kill();
  });

  it('with a data directory that cannot be created', async () => {
    for (const nowhere of ['/proc/starling', '/proc/self/fd/starling'])
      await expectStartupError(await prepared(), { STARLING_DATA_DIR: nowhere }, 77, [
        `Cannot create the directory ${nowhere}`,
        'Choose another directory with STARLING_DATA_DIR',
      ]);
  });

  it('with STARLING_TRANSPORT=quic on a platform without the QUIC library', async () => {
    const elsewhere = `data:text/javascript,Object.defineProperty(process,'arch',{value:'arm64'})`;
    await expectStartupError(
      await prepared(),
      { STARLING_TRANSPORT: 'quic', NODE_OPTIONS: `--import=${elsewhere}` },
      78,
      ['linux arm64', 'x86-64 with glibc', 'STARLING_TRANSPORT=auto'],
      ownProcess,
    );
  });
});

describe('A node that runs', () => {
  it('also starts on a full disk, never repeats an incarnation, and saves it once there is room', async (context) => {
    const { program, fill, free } = await onSmallDisk(context);
    const identity = await openIdentity(program.dataDir);
    await identity.release();
    fill();
    const first = network.run(program);
    const before = (await first.self()).node;
    expect(before.id).toBe(identity.nodeId);
    expect(first.output).toContain('cannot save its incarnation');
    expect(first.output).toContain('the disk is full. Free some space');
    await first.kill();
    const second = network.run(program);
    const { incarnation } = (await second.self()).node;
    expect(incarnation).toBeGreaterThan(before.incarnation);
    free();
    await eventually('it is saved', () => second.output.includes('can be written again'), 20_000);
    expect(readFileSync(join(program.dataDir, 'incarnation'), 'utf8')).toBe(`${incarnation}\n`);
    await second.kill();
  });

  it('ignores signals that do not ask it to stop', async () => {
    const node = network.run(await prepared());
    const { incarnation } = (await node.self()).node;
    for (const signal of ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const) {
      node.signal(signal);
      await eventually(`${signal} is logged`, () => !node.isRunning || node.output.includes(`"signal":"${signal}"`));
    }
    expect((await node.self()).node.incarnation).toBe(incarnation);
    expect(node.output).not.toContain('Debugger listening');
    expect(await node.kill('SIGTERM')).toMatchObject({ code: 0 });
  });

  it('ends with the signal of a crash, so that the service manager restarts it', async () => {
    const node = network.run(await prepared());
    await node.self();
    expect(await node.kill('SIGSEGV')).toMatchObject({ code: null, signal: 'SIGSEGV' });
  });

  it('keeps its certificate when the new one is unusable', async () => {
    const program = awake(await prepared());
    const node = network.run(program);
    await node.self();
    await weakLeaf(program);
    const expectedLog = 'Certificate refresh failed; the current ones stay in use: The certificate ';
    await eventually(
      'the error is logged',
      () => !node.isRunning || node.output.includes(`${expectedLog}${join(program.certificateDir, 'tls.crt')}`),
      30_000,
    );
    expect(node.isRunning, node.output).toBe(true);
    // The next valid certificate is loaded.
    await leafWith(program, {});
    await eventually(
      'the valid certificate is loaded',
      () => !node.isRunning || node.output.includes('The certificates changed'),
      30_000,
    );
    expect((await node.self()).node.name).toBe(program.name);
    await node.kill();
  });
});

describe('A gateway', () => {
  it('does not start with an invalid file of targets, and names the file', async () => {
    const file = join(network.folder, 'targets');
    writeFileSync(file, 'a=https://127.0.0.1:1\nnode-2 127.0.0.1:2\n');
    const ended = spawnSync(process.execPath, [join(root, 'services', 'gateway', 'dist', 'bundle.js')], {
      env: {
        PATH: process.env['PATH'] ?? '',
        STARLING_GATEWAY_TARGETS: 'node-1=https://127.0.0.1:3',
        STARLING_GATEWAY_TARGETS_FILE: file,
        STARLING_CERTIFICATE_DIR: network.folder,
        STARLING_TRUST_DIR: network.folder,
      },
      encoding: 'utf8',
    });
    expect(ended).toMatchObject({
      status: 78,
      stderr: expect.stringMatching(
        /targets: "node-2 127\.0\.0\.1:2" is not of the form name=https:\/\/host:port[^]*Correct the file/,
      ) as string,
    });
  });
});

describe('A node that runs', () => {
  it('is not ready while its certificate is expired, and reports it', async () => {
    const program = awake(await network.prepare('expiring'));
    const readyz = () =>
      fetch(`http://127.0.0.1:${program.metricsPort}/readyz`).then(
        async (answer) => `${answer.status} ${await answer.text()}`,
        () => '',
      );
    const hasExpired = async () => (await readyz()).startsWith('503 the certificate of this node expired at ');
    /** Starts the node with a certificate that is valid for so long. Null if that was too short for the start. */
    const startWith = async (validMs: number) => {
      await leafWith(program, { notAfter: new Date(Date.now() + validMs) });
      const started = network.run(program);
      const isReady = async () => (await readyz()) === '200 ready\n';
      await eventually('it starts', async () => !started.isRunning || (await isReady()) || hasExpired(), 60_000);
      if (await isReady()) return started;
      await started.kill();
      return null;
    };
    const node = (await startWith(5_000)) ?? (await startWith(20_000)) ?? (await startWith(60_000));
    await eventually('it is not ready any more', hasExpired, 90_000);
    await leafWith(program, {});
    await eventually('it is ready again', async () => (await readyz()) === '200 ready\n', 20_000);
    expect(node?.isRunning).toBe(true);
    await node?.kill();
  });
});

describe('The API of a node', () => {
  let node: NodeProcess;
  beforeAll(async () => {
    node = await network.start('asked');
    await node.self();
  });

  it.each<readonly [string, string, Parameters<typeof requestApi>[3], number, string]>([
    ['an unknown node', `/v1/nodes/${'ab'.repeat(32)}`, {}, 404, 'does not know'],
    ['the name of an unknown node', '/v1/nodes/node-1', {}, 404, 'node-1'],
    [
      'a method that is not served',
      '/v1/nodes',
      { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"a":' },
      405,
      'use GET',
    ],
    [
      'a body that is too large',
      '/v1/nodes',
      { method: 'POST', headers: { 'content-type': 'application/json' }, body: 'x'.repeat(9_000) },
      413,
      'large',
    ],
    ['another path', '/v1/everything', {}, 404, ''],
  ])('answers %s with a problem document', async (_what, path, options, status, word) => {
    const answer = await requestApi(node.program.apiPort, path, network.client, options).catch((error: Error) => ({
      status: 0,
      body: error.message,
    }));
    expect(answer).toEqual({ status, body: expect.stringContaining(word) });
    expect(JSON.parse(answer.body)).toMatchObject({ status, title: expect.any(String), detail: expect.any(String) });
  });

  it('closes only the stream on which a client sends a message, with the reason', async () => {
    const open = () =>
      new WebSocket(`wss://127.0.0.1:${node.program.apiPort}/v1/stream`, {
        ...network.client,
        checkServerIdentity: () => false,
      });
    const [quiet, talkative] = [open(), open()];
    let [received, ended] = [0, ''];
    quiet.on('message', () => (received += 1));
    talkative.on('open', () => talkative.send('{"type":"subscribe"}'));
    talkative.on('close', (code, reason) => (ended = `${code} ${reason.toString()}`));
    await eventually('the stream is closed', () => ended !== '');
    expect(ended).toBe('1008 this stream takes no messages');
    const before = received;
    await eventually('the other stream continues', () => received > before + 1);
    quiet.terminate();
    expect(node.isRunning).toBe(true);
  });
});
