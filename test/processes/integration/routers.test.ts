/** Real routers count the same requests, and Starling finds their counts from their configurations alone. */
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openFiles, openSystemHost } from '@starling/telemetry/machine';
import { openMachine } from '../../../services/monitor/src/machine/machine.ts';
import { openSystemProbes } from '../../../services/monitor/src/platform/probes/system-probes.ts';
import { TimerScheduler } from '@starling/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { ConfigurationFiles } from '../../../services/monitor/src/traffic/entrances/servers/configuration.ts';
import { addCounts, noCounts } from '../../../services/monitor/src/traffic/requests/counts.ts';
import {
  planOfCaddy,
  planOfHaproxy,
  planOfTraefik,
} from '../../../services/monitor/src/traffic/requests/router-metrics.ts';
import { planOfApache, planOfNginx } from '../../../services/monitor/src/traffic/requests/server-logs.ts';
import { openSource, type SourcePlan } from '../../../services/monitor/src/traffic/requests/sources.ts';
import { startSystemTimer, systemClock as clock } from '../../../services/network/src/clock.ts';
import { isInstalled } from '../../support/installed.mjs';

interface Setup {
  readonly folder: string;
  readonly file: string;
  readonly web: number;
  readonly metrics: number;
  readonly backend: string;
}

interface RealRouter {
  readonly program: string;
  readonly configuration: (setup: Setup) => string;
  readonly args: (setup: Setup) => string[];
  readonly plan: (file: string, files: ConfigurationFiles, args: string[]) => SourcePlan | Promise<SourcePlan>;
  readonly label: object;
  /** Tells the cases of one program apart. */
  readonly variant?: string;
  /** The failures that the router answers by itself for the path `/own`, and counts for no backend. */
  readonly ownFailures?: number;
}

/** A machine may already have Debian's Caddy 2.6, which counts all sites together. */
const hasOldCaddy =
  isInstalled('caddy') && /^v?2\.[0-8]\./.test(execFileSync('caddy', ['version'], { encoding: 'utf8' }));

function caddy(variant: string, address: string, label: object): RealRouter {
  const counting = hasOldCaddy ? 'servers {\nmetrics\n}' : 'metrics {\nper_host\n}';
  return {
    program: 'caddy',
    variant,
    configuration: ({ web, metrics, backend }) => `{\nadmin 127.0.0.1:${metrics}\n${counting}\n}
      ${address}:${web} {\nbind 127.0.0.1\nencode gzip\nreverse_proxy ${backend}\n}`,
    args: ({ file }) => ['run', '--adapter', 'caddyfile', '--config', file],
    plan: planOfCaddy,
    label: hasOldCaddy ? { key: 'all' } : label,
  };
}

const routers: readonly RealRouter[] = [
  {
    program: 'nginx',
    configuration: ({ folder, web, backend }) => `daemon off; pid ${folder}/pid; events {}
      http {
        ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${folder}/${name};`).join(' ')}
        log_format json escape=json '{"path":"$request_uri","code":$status,' '"host":"$host","took":$request_time}';
        access_log ${folder}/access.log json;
        server { listen 127.0.0.1:${web}; server_name blog.example; }
        server { listen 127.0.0.1:${web}; server_name shop.example; location / { proxy_pass http://${backend}; } }
      }`,
    args: ({ file }) => ['-e', 'stderr', '-c', file],
    plan: planOfNginx,
    label: { hosts: ['shop.example'] },
  },
  {
    program: 'apache2',
    configuration: ({ folder, web, backend }) => String.raw`ServerName localhost
      ${['mpm_event', 'authz_core', 'proxy', 'proxy_http'].map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`).join('\n')}
      PidFile ${folder}/pid
      ErrorLog ${folder}/error.log
      Listen 127.0.0.1:${web}
      LogFormat "%v:%p %h %l %u %t \"%r\" %>s %O \"%{Referer}i\" \"%{User-Agent}i\" %D" timed
      CustomLog ${folder}/access.log timed
      <VirtualHost *:${web}>
        ServerName shop.example
        ProxyPass / http://${backend}/
      </VirtualHost>`,
    args: ({ folder, file }) => ['-d', folder, '-f', file, '-DFOREGROUND'],
    plan: planOfApache,
    label: { hosts: ['shop.example'] },
  },
  caddy('a named site', 'http://shop.example', { hosts: ['shop.example'] }),
  caddy('a wildcard site', 'http://*.example', { hosts: ['*.example'] }),
  caddy('a site without a name', '', { hosts: [''] }),
  {
    program: 'haproxy',
    configuration: ({ web, metrics, backend }) => `global\n maxconn 50
      defaults\n mode http\n timeout connect 20s\n timeout client 20s\n timeout server 20s
      frontend metrics\n bind 127.0.0.1:${metrics}\n http-request use-service prometheus-exporter if { path /counts }
      frontend web\n bind 127.0.0.1:${web}\n default_backend shop
      backend shop\n server one ${backend}\n`,
    args: ({ file }) => ['-db', '-f', file],
    plan: (_, files, args) => planOfHaproxy(args, files),
    label: { backend: 'shop' },
  },
  {
    program: 'traefik',
    configuration: ({ file, web, metrics, backend }) =>
      JSON.stringify({
        global: { checkNewVersion: false, sendAnonymousUsage: false },
        entryPoints: { web: { address: `127.0.0.1:${web}` }, counts: { address: `127.0.0.1:${metrics}` } },
        metrics: { prometheus: { entryPoint: 'counts' } },
        providers: { file: { filename: file } },
        http: {
          routers: {
            front: { rule: 'Host(`shop.example`)', service: 'shop', entryPoints: ['web'] },
            staff: { rule: 'Host(`shop.example`) && Path(`/own`)', service: 'empty', entryPoints: ['web'] },
          },
          services: {
            shop: { loadBalancer: { servers: [{ url: `http://${backend}` }] } },
            empty: { loadBalancer: { passHostHeader: true } },
          },
        },
      }),
    args: ({ file }) => [`--configFile=${file}`],
    plan: (_, files, args) => planOfTraefik(args, files),
    label: { backend: 'shop@file' },
    ownFailures: 1,
  },
];

function request(port: number, path: string): Promise<number> {
  return new Promise((resolve) => {
    const options = { host: '127.0.0.1', port, path, headers: { host: 'shop.example' }, agent: false };
    get(options, (response) => response.resume().on('end', () => resolve(response.statusCode ?? 0))).on('error', () =>
      resolve(0),
    );
  });
}

const cases = routers.map((router) => [[router.program, router.variant ?? []].flat().join(' with '), router] as const);

it.for(cases)('the counts of %s have each answer once, also its own 502', async ([, router], { skip }) => {
  if (!isInstalled(router.program)) skip();
  const [web = 0, metrics = 0, backendPort = 0] = await freePorts(3);
  const folder = mkdtempSync(join(tmpdir(), 'starling-router-'));
  chmodSync(folder, 0o755);
  const setup = { folder, file: join(folder, 'router.yaml'), web, metrics, backend: `127.0.0.1:${backendPort}` };
  writeFileSync(setup.file, router.configuration(setup));
  const backend = createServer(({ url = '' }, response) => {
    if (url === '/cut') response.destroy();
    else response.writeHead(Number(url.slice(1, 4)), { connection: 'close' }).end();
  }).listen(backendPort, '127.0.0.1');
  const args = router.args(setup);
  const env = { PATH: process.env['PATH'], HOME: folder };
  const child = spawn(router.program, args, { env, stdio: 'ignore', detached: true });
  const exit = new Promise((resolve) => child.once('exit', resolve));
  onTestFinished(async () => {
    backend.close();
    child.kill();
    await exit;
    rmSync(folder, { recursive: true });
  });
  const machine = openMachine(
    openFiles({
      host: openSystemHost(),
      root: '',
      clock,
      scheduler: new TimerScheduler(clock, startSystemTimer),
    }),
  );
  const plan = await router.plan(setup.file, new ConfigurationFiles(machine), args);
  const source = openSource(plan, { machine, probes: openSystemProbes('test') });
  await expect.poll(() => request(web, '/201')).toBe(201);
  await expect.poll(async () => (await source.read()).gap).toBeUndefined();

  // The last path tries to pass for a line with another status.
  const paths = ['/200', '/200', '/404', '/500', '/cut', String.raw`/200?\"-500-"code":500,"`];
  for (const path of paths) await request(web, path);
  const { ownFailures = 0 } = router;
  if (ownFailures > 0) expect(await request(web, '/own')).toBe(503);
  const sum = noCounts();
  const own = noCounts();
  // A router may count a request only after its answer, so the request for status 201 may count too.
  await expect
    .poll(async () => {
      for (const counter of (await source.read()).counters.filter(({ counts }) => counts.requests > 0)) {
        if (counter.isOfRouter !== true) expect(counter).toMatchObject(router.label);
        addCounts(counter.isOfRouter === true ? own : sum, counter.counts);
      }
      return { ...sum, hasAll: sum.requests >= paths.length, ownFailures: own.failed };
    })
    .toMatchObject({ hasAll: true, ownFailures, failed: 2, rejected: 1 });
  expect(sum.requests).toBeLessThanOrEqual(paths.length + 1);
  expect(sum.timed).toBeGreaterThanOrEqual(paths.length - 1);
});
