/** The library's bundle leaves the process of a web service as it was, on a host and in a pod. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { isMeasuring, recordFigure } from '../../support/figures.ts';
import { podExample } from '../../support/library-manual.ts';
import { mountScript, release, ReleaseApi } from '../../support/release-api.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { hasQuic } from '../../support/transport-endpoint.ts';

const bundle = pathToFileURL(join(import.meta.dirname, '../../../services/network/dist/bundle.js')).href;
const folder = mkdtempSync(join(tmpdir(), 'starling-guest-'));
const children: ChildProcess[] = [];
const apis: ReleaseApi[] = [];

afterAll(() => {
  for (const child of children) child.kill('SIGKILL');
  for (const api of apis) api.close();
  rmSync(folder, { recursive: true });
});

const newFolder = (): string => mkdtempSync(join(folder, 'data-'));

async function startApi(): Promise<ReleaseApi> {
  const api = await ReleaseApi.start();
  apis.push(api);
  return api;
}

/** Every program runs as in a pod whose KUBECONFIG is wrong, so that only the program's options differ. */
function startProgram(api: ReleaseApi, ...args: string[]) {
  const mount = join(newFolder(), 'mount.cjs');
  writeFileSync(mount, mountScript(api));
  const env = { ...api.variables, KUBECONFIG: join(folder, 'another-cluster'), NODE_NO_WARNINGS: hasQuic ? '0' : '1' };
  const child = spawn(process.execPath, [`--require=${mount}`, ...args], {
    env,
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
  children.push(child);
  child.once(
    'exit',
    runOnExit(() => child.kill('SIGKILL')),
  );
  let output = '';
  const streams = [child.stdout!, child.stderr!].map((stream) =>
    once(
      stream.on('data', (text) => (output += text)),
      'end',
    ),
  );
  const exit = once(child, 'exit');
  const terminate = async () => {
    child.kill('SIGTERM');
    const [[code]] = await Promise.all([exit, ...streams]);
    return { code, output };
  };
  return { child, terminate };
}

async function startService(api: ReleaseApi, options?: object) {
  const args = options === undefined ? [] : [JSON.stringify(options)];
  const { child, terminate } = startProgram(api, join(import.meta.dirname, 'web-service.mjs'), ...args);
  const [port] = await once(child, 'message');
  const get = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).json();
  return { port: port as number, get, terminate };
}

async function hostOptions({ authorities: { a: authority } }: ReleaseApi, listen = '127.0.0.1:0'): Promise<object> {
  const dataDir = newFolder();
  const certificateDir = join(dataDir, 'certificate');
  const trustDir = join(dataDir, 'trust');
  const { cert, key } = await authority.issue(['spiffe://starling/program/orders']);
  for (const directory of [certificateDir, trustDir]) mkdirSync(directory);
  writeFileSync(join(certificateDir, 'tls.crt'), cert);
  writeFileSync(join(certificateDir, 'tls.key'), key);
  writeFileSync(join(trustDir, 'ca.crt'), authority.root);
  return { dataDir, certificateDir, trustDir, listen };
}

const podOptions = (): object => ({ kubernetes: release, dataDir: newFolder() });

/** Lets a service work, stall and publish its metrics, and returns what its owner can see afterwards. */
async function observe(api: ReleaseApi, options?: object) {
  const { port, get, terminate } = await startService(api, options);
  const address: string | null = await get('/gossip-address');
  for (const path of ['/order', '/order', '/order', '/stall', '/publish']) await get(path);
  if (options !== undefined) await vi.waitUntil(() => get('/collections'), { timeout: 60_000 });
  const page: string = await get('/metrics');
  const residentBytes: number = await get('/memory');
  const globals: unknown = await get('/globals');
  const names = new Map([
    [String(port), 'web'],
    [address?.split(':')[1], 'gossip'],
  ]);
  const ports = ((await get('/ports')) as string[]).map((text) => text.replace(/\d+/, (one) => names.get(one) ?? one));
  return { page, residentBytes, globals, ports: ports.sort(), end: await terminate() };
}

/** Resident memory differs by several MiB between equal runs, so the figure is the median of five pairs. */
async function recordPodMemory(api: ReleaseApi): Promise<void> {
  const differences: number[] = [];
  while (differences.length < 5) {
    const [host, pod] = await Promise.all([observe(api, await hostOptions(api)), observe(api, podOptions())]);
    differences.push((pod.residentBytes - host.residentBytes) / 2 ** 20);
  }
  const value = differences.sort((a, b) => a - b)[2]!;
  recordFigure({ name: 'memory of a program in a pod, above that on a host', value, unit: 'MiB', atMost: 10 });
}

type Observation = Awaited<ReturnType<typeof observe>>;

describe('a web service with the library', () => {
  let plain: Observation;
  const guests = {} as Record<'on a host' | 'in a pod', Observation>;

  beforeAll(async () => {
    const api = await startApi();
    api.apply();
    [plain, guests['on a host'], guests['in a pod']] = await Promise.all([
      observe(api),
      observe(api, await hostOptions(api)),
      observe(api, podOptions()),
    ]);
    if (isMeasuring) await recordPodMemory(api);
  });

  describe.each(['on a host', 'in a pod'] as const)('%s', (place) => {
    it('has the page of metrics that it had', () => {
      const ownLinesOf = ({ page }: Observation) => page.match(/^(?:# |shop_).*/gm);
      expect(ownLinesOf(plain)).toContain('shop_order_euros_bucket{le="100"} 3');
      expect(ownLinesOf(guests[place])).toEqual(ownLinesOf(plain));
    });

    it('still shows its last stall, although the library has read its registry since', () => {
      // The service has blocked its event loop for 0.3 s. A busy machine can only lengthen that stall.
      for (const { page } of [plain, guests[place]])
        expect(Number(/^nodejs_eventloop_lag_max_seconds (.+)/m.exec(page)?.[1])).toBeGreaterThan(0.25);
    });

    it('has the globals that it had', () => {
      expect(guests[place].globals).toEqual(plain.globals);
    });

    it('listens only on its own port and on the gossip port', () => {
      expect(plain.ports).toEqual(['tcp web']);
      expect(guests[place].ports).toEqual(['tcp gossip', 'tcp web', ...(hasQuic ? ['udp gossip'] : [])]);
    });

    it('prints nothing, and ends by itself', () => {
      expect([plain.end, guests[place].end]).toEqual(Array(2).fill({ code: 0, output: '' }));
    });
  });
});

describe.concurrent("the manual's program for a pod", () => {
  async function startExample(api: ReleaseApi) {
    const [port] = await freePorts(1);
    const file = join(newFolder(), 'orders.mjs');
    const program = podExample
      .replace('starling-telemetry/network', bundle)
      .replace("namespace: 'starling'", `namespace: '${release.namespace}'`)
      .replace('/data', newFolder())
      .replace('listen(8080)', `listen(${port}, '127.0.0.1')`);
    writeFileSync(file, program);
    const { terminate } = startProgram(api, file);
    const order = async () => (await fetch(`http://127.0.0.1:${port}/`)).text();
    return { order, terminate };
  }

  it('serves while Starling is not installed, and joins when it is', async ({ expect }) => {
    const api = await startApi();
    const { order, terminate } = await startExample(api);
    await expect.poll(() => api.calls).toContainEqual(expect.stringMatching(/ 403$/));
    expect(await order()).toBe('1 jobs\n');
    api.apply();
    await expect.poll(() => api.calls).toContainEqual(expect.stringMatching(/^DELETE .* 200$/));
    expect(await order()).toBe('2 jobs\n');
    expect(await terminate()).toMatchObject({ code: 0 });
  });

  it('serves while cert-manager is away, and deletes its request when it ends', async ({ expect }) => {
    const api = await startApi();
    api.workingSigners = [];
    api.apply();
    const { order, terminate } = await startExample(api);
    await expect.poll(() => api.certificateRequests.size).toBe(1);
    expect(await order()).toBe('1 jobs\n');
    expect(await terminate()).toEqual({ code: 0, output: expect.stringContaining('Stopped before joining.') });
    expect(api.certificateRequests.size).toBe(0);
  });
});

it('two workers of node:cluster never share a gossip port', async () => {
  const api = await startApi();
  const [port] = await freePorts(1);
  const listens = [`127.0.0.1:${port}`, `127.0.0.1:${port}`, '127.0.0.1:0', '127.0.0.1:0'];
  const options = await Promise.all(listens.map((listen) => hostOptions(api, listen)));
  const file = join(newFolder(), 'workers.mjs');
  const program = `
    import cluster from 'node:cluster';
    import { once } from 'node:events';
    if (cluster.isPrimary) {
      const results = [];
      for (const options of ${JSON.stringify(options)})
        results.push(...(await once(cluster.fork({ OPTIONS: JSON.stringify(options) }), 'message')).slice(0, 1));
      console.log(JSON.stringify(results));
      for (const worker of Object.values(cluster.workers)) worker.process.kill();
    } else {
      const { startNetwork } = await import('${bundle}');
      process.send(await startNetwork(JSON.parse(process.env.OPTIONS)).then(({ address }) => address, ({ message }) => message));
    }`;
  writeFileSync(file, program);
  const { stdout } = await promisify(execFile)(process.execPath, [file], { timeout: 120_000 });
  const [first, second, ...chosen] = JSON.parse(stdout) as string[];
  expect([first, second]).toEqual([listens[0], expect.stringContaining('is taken by another process')]);
  expect(chosen).toEqual(Array(2).fill(expect.stringMatching(/^127\.0\.0\.1:\d+$/)));
  expect(chosen[0]).not.toBe(chosen[1]);
});
