/** nginx, an application and Redis on three real hosts. Each root fault takes several checks down, and is one incident. */
import type { ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { GraphResponse } from '@starling/monitor/api';
import { describe, expect } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { findProgram, isInstalled } from '../../support/installed.mjs';
import { runsEverything } from '../../support/repetitions.ts';
import { type TestHosts, incident } from './fleet/fleet.ts';
import type { Host } from './fleet/host.ts';
import { startPolicyFleet } from './fleet/policy.ts';

const deadlineMs = 90_000;
const addressOf = (host: number): string => `198.18.0.${host}`;

async function serve(host: Host, port: number, [program = '', ...args]: readonly string[]): Promise<ChildProcess> {
  const child = host.namespace.spawn([findProgram(program) ?? program, ...args], {}, 'ignore');
  const isListening = async (): Promise<boolean> => (await host.namespace.run(`ss -Htln sport = :${port}`)) !== '';
  await eventually(`${program} listens on ${host.name}`, isListening, deadlineMs, 250);
  return child;
}

function startResolver(host: Host): Promise<ChildProcess> {
  const names = [1, 2, 3].map((number) => `--host-record=host-${number}.test,${addressOf(number)}`);
  const options = ['--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--address=/#/198.18.0.99'];
  return serve(host, 53, ['dnsmasq', ...options, ...names]);
}

function startNginx(host: Host): Promise<ChildProcess> {
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path /srv/${name};`);
  const server = `server { listen 80; location / { proxy_pass http://${addressOf(2)}:8080; } }`;
  const http = `http { access_log off; ${folders.join(' ')} ${server} }`;
  writeFileSync(host.pathOf('/srv/nginx.conf'), `daemon off; master_process off; pid /srv/pid; events {} ${http}`);
  return serve(host, 80, ['nginx', '-p', '/srv', '-c', '/srv/nginx.conf', '-e', 'stderr']);
}

/** The application answers with the status 503 unless Redis answers a PING within a second. */
function startApplication(host: Host): Promise<ChildProcess> {
  const program = `require('node:http').createServer((request, response) => {
    const redis = require('node:net').connect(6379, '${addressOf(3)}').setTimeout(1000);
    const end = (status) => { redis.destroy(); response.writeHead(status).end(); };
    redis.on('data', () => end(200)).on('error', () => end(503)).on('timeout', () => end(503)).write('PING\\r\\n');
  }).listen(8080)`;
  return serve(host, 8_080, [process.execPath, '-e', program]);
}

function startRedis(host: Host): Promise<ChildProcess> {
  return serve(host, 6_379, ['redis-server', '--save', '', '--protected-mode', 'no']);
}

/** Sends five requests a second to the site, until the fleet ends. */
function startVisitors({ hub }: TestHosts): void {
  const visit = `require('node:http').get('http://${addressOf(1)}/', { agent: false }, (answer) => answer.resume())`;
  hub.spawn([process.execPath, '-e', `setInterval(() => ${visit}.on('error', () => {}), 200)`], {}, 'ignore');
}

/** Returns the learned edges between machines, such as `host-1 > port 8080 on host-2`. */
async function learnedEdges(fleet: TestHosts): Promise<string[]> {
  const { subjects = [], edges = [] } = (await fleet.get<GraphResponse>('/v1/graph')) ?? {};
  const textOf = (id: string): string => subjects.find((subject) => subject.id === id)?.text ?? id;
  const learned = edges.filter(({ origin, to }) => origin === 'learned' && !to.startsWith('unit/'));
  return [...new Set(learned.map(({ from, to }) => `${textOf(from).split(' on ').at(-1)} > ${textOf(to)}`))].sort();
}

describe.skipIf(!['nginx', 'dnsmasq', 'redis-server'].every(isInstalled))('a shop of three tiers', () => {
  incident(
    'a dead resolver, a killed Redis and a power cut are one incident each',
    async ({ annotate }) => {
      let resolver: ChildProcess | undefined;
      let redis: ChildProcess | undefined;
      const prepare = async (host: Host): Promise<void> => {
        // The test lists the typed checks, and nginx would add an entrance.
        host.settings['STARLING_ENTRANCES'] = 'off';
        await host.namespace.run(`
        echo 'nameserver ${addressOf(1)}' >/srv/resolv.conf
        mount --bind /srv/resolv.conf /etc/resolv.conf`);
        if (host.name === 'host-1') {
          host.settings['STARLING_NOTIFY'] = `slack:http://${addressOf(254)}:9000/`;
          resolver = await startResolver(host);
          await startNginx(host);
        } else if (host.name === 'host-2') await startApplication(host);
        else redis = await startRedis(host);
      };
      const { fleet, apply, untilChecks } = await startPolicyFleet({ hosts: 3, senders: [], prepare });
      const check = (url: string, needs?: string): object => ({ url, every: '5s', timeout: '2s', needs });
      await apply({
        checks: {
          shop: check('http://host-1.test/', 'app'),
          app: check('http://host-2.test:8080/', 'database'),
          database: check('tcp://host-3.test:6379'),
        },
      });
      await untilChecks(Array<string>(3).fill('up from 3 of 3 machines'));

      const alarms = (): string[] =>
        fleet.messages.map(({ text }) => text).filter((text) => !text.startsWith('Resolved'));
      const expectOneMessage = async (plant: () => unknown, cause: RegExp): Promise<void> => {
        const before = alarms().length;
        const plantedAtMs = Date.now();
        await plant();
        await eventually('a message is sent', () => alarms().length > before, deadlineMs, 250).catch(async (error) => {
          const messages = fleet.messages.map(({ text }) => text).join('\n');
          throw new Error(`No message.\n${(await fleet.starling('status')).output}\n${messages}`, { cause: error });
        });
        await annotate(`After ${Math.round((Date.now() - plantedAtMs) / 1_000)} s: ${alarms().at(-1)}`);
        const isListed = async (): Promise<boolean> =>
          /shop is down.*\n +Also affected: app, database/.test((await fleet.starling('status')).output);
        await eventually('the status lists all victims', isListed, deadlineMs, 3_000);
        // A second message about a victim would wait at most 15 s for its cause.
        await sleep(16_000);
        const [first = '', ...updates] = alarms().slice(before);
        const alert = `^Critical: (?:\\w+ is down, (?:probably )?because )?${cause.source}`;
        expect(first).toMatch(new RegExp(alert));
        // Real probes race with the first message. A check that the message does not name is new harm, and gets an update.
        const namesAllChecks = ['app', 'database', 'shop'].every((name) => new RegExp(`[:,] ${name}\\b`).test(first));
        const update = expect.stringMatching(new RegExp(`${alert}.*More is affected now`)) as unknown;
        expect(updates).toEqual(namesAllChecks ? [] : updates.slice(0, 1).map(() => update));
      };

      // Learning an edge takes minutes of real time, so only `.ci/run --all` waits for the graph.
      if (runsEverything) {
        startVisitors(fleet);
        await eventually('the graph is complete', async () => (await learnedEdges(fleet)).length >= 2, 300_000, 5_000);
        expect(await learnedEdges(fleet)).toEqual(['host-1 > port 8080 on host-2', 'host-2 > port 6379 on host-3']);
        const firewall = `nft add table inet tiers
        nft add chain inet tiers input '{ type filter hook input priority 0; }'
        nft add rule inet tiers input ip saddr ${addressOf(2)} tcp dport 6379 drop`;
        await fleet.host(3).namespace.run(firewall);
        await fleet.untilMessage(
          /^Critical: (?:\w+ is down, (?:probably )?because )?host-2 cannot reach port 6379 .*on host-3/,
        );
        await sleep(16_000);
        expect(alarms()).toEqual([expect.stringContaining('host-2 cannot reach port 6379')]);
        await fleet.host(3).namespace.run('nft delete table inet tiers');
        await fleet.untilWell();
      }

      await expectOneMessage(() => resolver?.kill('SIGSTOP'), /DNS fails on/);
      resolver?.kill('SIGCONT');
      await fleet.untilWell();
      // An outage that begins before this message continues the former outage, which test/fleet/causes.test.ts covers.
      await fleet.untilMessage(/^Resolved.*DNS/);

      await expectOneMessage(() => redis?.kill('SIGKILL'), /redis-server on host-3 is down: port 6379 has stopped/);
      await startRedis(fleet.host(3));
      await fleet.untilWell();
      await fleet.untilMessage(/^Resolved.*redis-server/);

      await expectOneMessage(() => fleet.host(3).powerOff(), /host-3 is missing/);
    },
    runsEverything ? 1_200_000 : undefined,
  );
});
