/** Mistakes on the command line: one message and an exit code, but no stack trace. */
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { runInProcess } from '../../support/command-in-process.ts';

const root = join(import.meta.dirname, '..', '..', '..');
type Changes = Readonly<Record<string, string>>;

describe('A command', () => {
  interface Result {
    readonly code: number | null;
    readonly output: string;
  }
  function run(args: readonly string[], environment: Changes = {}): Promise<Result> {
    const child = spawn(process.execPath, args, {
      cwd: root,
      env: { PATH: process.env['PATH'] ?? '', ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (output += text));
    return new Promise((resolve) => child.once('close', (code) => resolve({ code, output })));
  }
  const starling = join(root, 'services', 'cli', 'bin', 'starling.mjs');
  const folder = mkdtempSync(join(tmpdir(), 'starling-commands-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  /** Runs a command in this process, unless the command starts a server. */
  async function runCommand(args: readonly string[]): Promise<Result> {
    if (args[0] === 'node' || args[0] === 'gateway') return run([starling, ...args], { STARLING_TEST_FOLDER: folder });
    vi.stubEnv('STARLING_TEST_FOLDER', folder);
    const { code, stdout, stderr } = await runInProcess(args).finally(() => vi.unstubAllEnvs());
    return { code, output: stdout + stderr };
  }

  it.each<readonly [string, readonly string[], number, string]>([
    ['that does not exist', ['fly'], 2, 'Unknown command: fly'],
    ['that is mistyped', ['stauts'], 2, 'Did you mean status?'],
    ['with a mistyped option', ['status', '--jsno'], 2, 'Did you mean --json?'],
    ['with an option that lacks its value', ['status', '--from', '--json'], 2, '--from needs a value'],
    ['with too many arguments', ['demo', 'kill', 'node-1', 'node-2'], 2, 'Too many arguments'],
    ['with an unknown action', ['notify', 'all'], 2, 'Allowed choices are test'],
    ['that starts a node without settings', ['node'], 78, 'STARLING_TRUST_DIR must be set'],
    ['that starts a gateway with an invalid setting', ['gateway', '--log-level', 'loud'], 78, 'loud'],
    ['without its argument', ['demo', 'kill'], 2, 'kill needs a node, such as node-3'],
    ['with an invalid number', ['demo', '--nodes', 'many'], 2, '--nodes takes a whole number'],
    ['with a ratio out of bounds', ['demo', '--ratio', '2'], 2, '--ratio takes a number above 0'],
    [
      'with an invalid interval',
      ['demo', '--sample-interval', 'banana'],
      2,
      '--sample-interval: "banana" is not a duration',
    ],
    ['with quotes around a value', ['status', '--url', '"http://127.0.0.1:80"'], 2, '--url: the quotes in'],
    ['with a rules file that does not exist', ['demo', '--rules', 'no.json'], 2, 'no.json does not exist'],
    ['with an unknown option', ['demo', '--size', '3'], 2, '--size'],
    ['for a cluster that does not run', ['demo', 'pause', 'node-1'], 1, 'No cluster is running in this folder'],
    [
      'to an address without a scheme',
      ['status', '--url', 'gateway.invalid:80'],
      2,
      '--url takes the address of a gateway, such as http://',
    ],
    [
      'to a gateway that does not run',
      ['status', '--url', 'http://127.0.0.1:9'],
      1,
      'http://127.0.0.1:9 does not answer',
    ],
  ])('%s is explained', async (_what, args, code, word) => {
    const result = await runCommand(args);
    expect(result).toEqual({ code, output: expect.stringContaining(word) });
    expect(result.output).not.toMatch(/^ {4}at /m);
  });

  it.each(['demo', 'demo add', 'demo kill', 'status', 'verify'])(
    '%s --help prints the usage and no error',
    async (command) => {
      const { code, output } = await runCommand([...command.split(' '), '--help']);
      expect([code, output]).toEqual([0, expect.stringMatching(`^Usage: starling ${command} `)]);
    },
  );

  it.each(['node', 'gateway'])('that starts a %s lists its settings for --help', async (service) => {
    const { code, output } = await run([starling, service, '--help']);
    expect([code, output]).toEqual([
      0,
      expect.stringMatching(/^--dir [^]*\nSettings, [^]*--trust-dir, STARLING_TRUST_DIR/),
    ]);
  });

  it("that starts a node through the npm package's launcher limits V8's young generation", () => {
    const printFlags = '--import=data:text/javascript,console.log(process.execArgv.join())';
    const env = { PATH: process.env['PATH'], NODE_OPTIONS: printFlags };
    const output = execFileSync(starling, ['node', '--help'], { env, encoding: 'utf8' });
    expect(output).toMatch(/^--max-semi-space-size=4\n--dir /);
  });

  it('to a tunnel that closes each connection at once is explained', async () => {
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => new Promise<void>((resolve) => server.close(() => resolve())));
    const { port } = server.address() as { port: number };
    // The command needs a new process, because only the first request of a process is at risk.
    expect(await run([starling, 'status', '--url', `http://127.0.0.1:${port}`])).toEqual({
      code: 1,
      output: expect.stringMatching(/does not answer: .*(other side closed|ECONNRESET|EPIPE)/),
    });
  });

  it('that starts a cluster on a port in use names the port', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => new Promise<void>((resolve) => server.close(() => resolve())));
    const { port } = server.address() as { port: number };
    expect(
      await run([starling, 'demo', '--without-shop', '--port', String(port)], { STARLING_TEST_FOLDER: folder }),
    ).toEqual({
      code: 1,
      output: expect.stringMatching(`Port ${port} is in use.*--port`),
    });
  });

  it('that starts a cluster shows why its nodes do not start, and ends', async () => {
    const rules = join(folder, 'rules.json');
    writeFileSync(rules, ' '.repeat(2 ** 20 + 1));
    const [port = 0] = await freePorts(1);
    const args = [starling, 'demo', '--without-shop', '--nodes', '1', '--port', String(port), '--rules', rules];
    expect(await run(args, { STARLING_TEST_FOLDER: folder })).toEqual({
      code: 1,
      output: expect.stringContaining('rules.json is larger than the limit of 1 MiB'),
    });
  });

  it('whose reader has closed the pipe prints no error', async () => {
    const child = spawn(process.execPath, [starling, 'help'], { stdio: ['ignore', 'pipe', 'pipe'] });
    child.stdout.destroy();
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
    expect([await new Promise((resolve) => child.once('close', resolve)), errors]).toEqual([0, '']);
  });

  it.each(['20.19.0', '24.21.0', '25.9.0'])('that runs in Node.js %s names the versions that work', async (version) => {
    const source = `Object.defineProperty(process, 'versions', { value: { node: '${version}' } }); await import(${JSON.stringify(starling)});`;
    expect(await run(['--input-type=module', '-e', source])).toEqual({
      code: 1,
      output: expect.stringContaining(`Node.js 26 or newer is needed; this is ${version}`),
    });
  });

  it('that starts a gateway reports all missing and invalid settings', async () => {
    const result = await run([join(root, 'services', 'gateway', 'dist', 'bundle.js')], {
      STARLING_GATEWAY_LISTEN: 'here',
      STARLING_GATEWAY_TARGET: 'x',
    });
    expect(result.code).toBe(78);
    for (const word of [
      'STARLING_GATEWAY_LISTEN',
      'STARLING_GATEWAY_TARGETS must be set',
      'STARLING_TRUST_DIR must be set',
      'STARLING_GATEWAY_TARGET is not a setting',
    ])
      expect(result.output).toContain(word);
  });
});
