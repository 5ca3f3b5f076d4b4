/** CPU time for counting an access log of 5,000 lines a second, and the metrics of routers with 500 sites. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openSystemProbes } from '../../services/monitor/src/platform/probes/system-probes.ts';
import { stepMs } from '../../services/monitor/src/traffic/requests/counts.ts';
import { commonFormat } from '../../services/monitor/src/traffic/requests/log-format.ts';
import { OwnCounters } from '../../services/monitor/src/traffic/requests/own-counters.ts';
import { openSource } from '../../services/monitor/src/traffic/requests/sources.ts';
import { openOwnMachine } from './own-machine.mjs';

const linesPerSecond = 5_000;
const siteCount = 500;
const range = (count) => Array.from({ length: count }, (_, i) => i);
const browser = 'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36';
const combined = (i) =>
  `203.0.${i % 200}.${i % 251} - - [15/Jan/2027:08:00:00 +0000] "GET /products/${i} HTTP/1.1" ${i % 100 ? 200 : 500} 5120 "https://shop.example/" "${browser}"`;
const logs = {
  'the format combined': { format: commonFormat, lineOf: combined },
  'a format with hosts and durations': {
    format:
      '$host $remote_addr - $remote_user [$time_local] "$request" $status $bytes "$referer" "$agent" $request_time',
    lineOf: (i) => `site-${i % siteCount}.example ${combined(i)} 0.042`,
  },
};

/** Each site of Traefik has ten pairs of status and method. */
function traefikPage(count) {
  const series = range(10 * siteCount).map(
    (i) =>
      `code="${[200, 201, 302, 404, 500][i % 5]}",method="${i % 2 ? 'GET' : 'POST'}",protocol="http",service="team-site-${Math.floor(i / 10)}-80@kubernetes"`,
  );
  const name = 'traefik_service_request_duration_seconds';
  const histogram = (labels) => [
    ...['0.1', '0.3', '1.2', '5', '+Inf'].map((bound) => `${name}_bucket{${labels},le="${bound}"} ${count}\n`),
    `${name}_sum{${labels}} ${count / 25}\n${name}_count{${labels}} ${count}\n`,
  ];
  const others = ['requests_total', 'requests_bytes_total', 'responses_bytes_total'].flatMap((other) =>
    series.map((labels) => `traefik_service_${other}{${labels}} ${count}\n`),
  );
  return [...series.flatMap(histogram), ...others].join('');
}

export async function measure({ quick }) {
  const steps = quick ? 1 : 8;
  const figures = [];
  const add = (name, { usedMs, bytes }) => {
    const from = `${usedMs.toFixed(0)} ms for each ${(bytes / 1e6).toFixed(1)} MB, with the rule, in ${steps} steps`;
    figures.push({ name, value: (100 * usedMs) / stepMs, unit: '% of a core', atMost: 1, from });
  };
  for (const [name, log] of Object.entries(logs))
    add(`CPU for an access log of 5,000 lines a second in ${name}`, await countLog(log, steps));
  add('CPU for the metrics of Traefik with 500 sites', await countPage(steps));
  return figures;
}

async function countLog({ format, lineOf }, steps) {
  const root = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  try {
    const path = '/var/log/access.log';
    mkdirSync(join(root, 'var/log'), { recursive: true });
    writeFileSync(root + path, '');
    const sites = range(siteCount).map((i) => [`site-${i}.example`]);
    const source = openSource({ type: 'files', logs: [{ path, format, sites }] }, { machine: openOwnMachine(root) });
    const second = Buffer.from(`${range(linesPerSecond).map(lineOf).join('\n')}\n`);
    const seconds = stepMs / 1_000;
    const write = () => range(seconds).forEach(() => appendFileSync(root + path, second));
    return { usedMs: await count(source, steps, seconds * linesPerSecond, write), bytes: seconds * second.length };
  } finally {
    rmSync(root, { recursive: true });
  }
}

/** The router is a process of its own, so that its work does not count. */
async function countPage(steps) {
  const router = fork(fileURLToPath(import.meta.url), ['router']);
  try {
    const [{ port, bytes }] = await once(router, 'message');
    const plan = { type: 'page', address: '127.0.0.1', port, paths: ['/metrics'] };
    const source = openSource(plan, { probes: openSystemProbes('bench') });
    return { usedMs: await count(source, steps, 10 * siteCount, () => undefined), bytes };
  } finally {
    router.kill();
  }
}

/** Returns the mean CPU time of a step. The first read only marks the start. */
async function count(source, steps, expected, prepare) {
  const counters = new OwnCounters([]);
  const sites = {
    attribute: (_, { key }) => ({ name: key, sites: [key] }),
    has: () => true,
    isFailing: () => false,
    isClosed: () => false,
    isUnproven: () => false,
  };
  await source.read();
  let microseconds = 0;
  for (let step = 1; step <= steps; step++) {
    prepare();
    const start = process.cpuUsage();
    const reading = await source.read();
    const nowMs = step * stepMs;
    counters.step([{ router: { name: 'router', unit: '' }, ...reading, seconds: 30 }], {
      nowMs,
      sites,
      criticalShare: 0.5,
    });
    counters.describe(nowMs);
    const { user, system } = process.cpuUsage(start);
    microseconds += user + system;
    const counted = reading.counters.reduce((sum, { counts }) => sum + counts.requests, 0);
    if (counted !== expected) throw new Error(`${counted} of ${expected} requests were counted: ${reading.gap?.text}`);
  }
  return microseconds / 1_000 / steps;
}

if (process.argv[1] === fileURLToPath(import.meta.url) && process.argv[2] === 'router') {
  let scrapes = 100_000;
  const server = createServer((_, response) => response.end(traefikPage(scrapes++)));
  server.listen(0, '127.0.0.1', () =>
    process.send({ port: server.address().port, bytes: traefikPage(scrapes).length }),
  );
}
