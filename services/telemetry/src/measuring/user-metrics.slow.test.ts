import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { labelMaskOf } from '@starling/network';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Machine, publishedOf, readerAt, telemetryAt, valuesOf } from './machine.fixture.ts';
import { userMetricCollector, type UserMetricSources } from './user-metrics.ts';
import { readExporter } from './user-sources.ts';

let machine: Machine;
let lines: string[];
const servers: Server[] = [];
const mask = labelMaskOf({ sign: () => new Uint8Array(64) });

beforeEach(() => {
  machine = new Machine();
  lines = [];
});
afterEach(() => {
  machine.remove();
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

/** A reading waits for each source until its deadline. */
function open(sources: Partial<UserMetricSources> = { directory: machine.root }, deadlineMs = 60_000) {
  const write = (line: string) => lines.push(line);
  const read = userMetricCollector({ directory: null, exporters: [], selected: [], ...sources }, readerAt(), mask, {
    waitMs: 2 * deadlineMs,
    deadlineMs,
  });
  const telemetry = telemetryAt('', {
    readUserMetrics: read,
    collectors: [],
    log: { warn: write, info: write } as never,
  });
  return {
    ...telemetry,
    values: async () => valuesOf((await telemetry.readSlow()).filter(({ rank }) => rank === 'user')),
    reasons: () => telemetry.sources().map(({ reason }) => reason),
  };
}

/** Returns the URL of an exporter. */
async function startExporter(listener: RequestListener, port = 0): Promise<string> {
  const server = createServer(listener);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
}

describe('text files', () => {
  it('of jobs do not count among the series of users, and their open runs are not published', async () => {
    machine.write(
      'job.prom',
      'starling_job_exit_code{job_name="a"} 0\nstarling_job_run_start_timestamp_seconds{job_name="a"} 1\n',
    );
    const readings = (await open().readSlow()).filter(({ metric }) => metric.name.startsWith('starling_job_'));
    expect(readings.map(({ rank }) => rank)).toEqual(['job', 'local']);
  });

  it('keep a series in the gossip while its value is NaN, so that the descriptor stays the same', async () => {
    const telemetry = open();
    const found: unknown[] = [];
    for (const value of ['NaN', 'NaN', '0.25', 'NaN', '0.25']) {
      machine.write('b.prom', `wait_seconds{quantile="0.5"} ${value}\n`);
      const reading = (await telemetry.readSlow()).find(({ rank }) => rank === 'user');
      found.push(reading?.exceedsSample === true ? 'left out' : reading?.value);
    }
    expect(found).toEqual(['left out', 'left out', 0.25, undefined, 0.25]);
  });

  it('need one line to publish a metric', async () => {
    machine.write('b.prom', 'backup_age_seconds 12\n');
    machine.write('notes.txt', 'other 1\n');
    symlinkSync('root@host.1', join(machine.root, '.#b.prom'));
    expect(await open().values()).toEqual({ backup_age_seconds: 12 });
    expect(lines).toEqual([]);
  });

  it.each([
    ['CRLF and a byte order mark', Buffer.from('\uFEFF# TYPE a gauge\r\na 12\r\n')],
    ['no line feed at the end', Buffer.from('a 12')],
    ['UTF-16', Buffer.from('\uFEFFa 12\r\n', 'utf16le')],
    ['the indentation of a here document', Buffer.from('    # TYPE a gauge\n    a 12\n    ')],
  ])('may have %s', async (_, bytes) => {
    writeFileSync(join(machine.root, 'a.prom'), bytes);
    expect(await open().values()).toEqual({ a: 12 });
    expect(lines).toEqual([]);
  });

  it('are taken as cut if they lose their last line feed, or end without one at the end of a block', async () => {
    machine.write('a.prom', 'a 200000\n');
    const files = open();
    await files.values();
    machine.write('a.prom', 'a 2');
    machine.write('b.prom', '\nb 2'.padStart(4_096, '#'));
    expect(await files.values()).toStrictEqual({ a: undefined });
    expect(files.reasons()).toEqual(
      [1, 2].map((line) => expect.stringContaining(`line ${line}: the last line has no line feed`)),
    );
  });

  it.each(['', '1 1e30'])('with the invalid value "%s" give the rest of its metric only to rules', async (value) => {
    machine.write('a.prom', `a{i="1"} 1\na{i="2"} ${value}\nb 2\n`);
    const readings = (await open().readSlow()).filter(({ rank }) => rank === 'user');
    expect(readings.map(({ value, original, isCut }) => [value, original?.name, isCut])).toEqual([
      [1, undefined, true],
      [2, 'b', undefined],
    ]);
  });

  it('give a new value although their size and their time stay the same', async () => {
    const files = open();
    for (const value of [1, 1, 2]) {
      machine.write('a.prom', `a ${value}\n`);
      utimesSync(join(machine.root, 'a.prom'), 1_000, 1_000);
      expect(await files.values()).toEqual({ a: value });
    }
  });

  it('publish their age', async () => {
    machine.write('nightly.prom', 'a 1\n');
    const writtenAt = new Date(Date.now() - 30 * 86_400_000);
    utimesSync(join(machine.root, 'nightly.prom'), writtenAt, writtenAt);
    const values = valuesOf(publishedOf(await open().readSlow()));
    expect((values['starling.source.age{kind="file",source="nightly.prom"}'] ?? 0) / 86_400).toBeCloseTo(30, 1);
  });

  it('can be added and removed while the node runs', async () => {
    const files = open();
    expect(await files.values()).toEqual({});
    machine.write('a.prom', 'a 1\n');
    expect(await files.values()).toEqual({ a: 1 });
    machine.remove('a.prom');
    expect(Object.keys(await files.values())).toEqual([]);
    expect(files.sources()).toEqual([]);
  });

  it('with many lines do not block the event loop', async () => {
    machine.write('a.prom', '#\n'.repeat(100_000));
    let turns = 0;
    let counter = setImmediate(function count() {
      turns += 1;
      counter = setImmediate(count);
    });
    await open().values();
    clearImmediate(counter);
    expect(turns).toBeGreaterThan(300);
  });

  it('are read except for invalid lines, of which the first one is logged once', async () => {
    machine.write('a.prom', 'good 1\nbad\nalso bad\ngood 2\n');
    machine.write('b.prom', 'better{x="y"} 3\ngood 4\n');
    machine.write('c.prom', '{"system.uptime"} 3\n');
    const files = open();
    expect(await files.values()).toEqual({ good: 1, 'better{x="y"}': 3 });
    await files.values();
    expect(lines).toEqual([
      'Cannot read file a.prom: line 2: the value is missing (2 lines are invalid)',
      'Cannot read file b.prom: line 2: the series is also in a.prom',
      'Cannot read file c.prom: line 1: the name system.uptime is reserved for metrics of the machine',
    ]);
  });

  it('keep a series whose line breaks, without a value and with the reason', async () => {
    machine.write('a.prom', 'a 1\nb 2\n');
    const files = open();
    await files.values();
    machine.write('a.prom', 'a \nb 2\n');
    expect((await files.readSlow()).filter(({ rank }) => rank === 'user')).toMatchObject([
      { metric: { name: 'b' }, value: 2 },
      { metric: { name: 'a' }, value: undefined, reason: 'line 1: the value is missing' },
    ]);
  });

  it('that cannot be read keep their metrics, without values, and do not affect others', async () => {
    machine.write('a.prom', 'a 1\n');
    machine.write('b.prom', 'b 2\n');
    const files = open();
    await files.values();
    machine.write('a.prom', '');
    mkdirSync(join(machine.root, 'folder.prom'));
    symlinkSync('/dev/zero', join(machine.root, 'endless.prom'));
    symlinkSync('nowhere', join(machine.root, 'link.prom'));
    expect(await files.values()).toStrictEqual({ a: undefined, b: 2 });
    expect(files.reasons()).toEqual([
      expect.stringContaining('it is empty'),
      undefined,
      'it is not a regular file',
      'it is not a regular file',
      'no such file or directory',
    ]);
  });

  it('keep their metrics while the directory cannot be read, which is one failure', async () => {
    machine.write('metrics/a.prom', 'a 1\n');
    const files = open({ directory: join(machine.root, 'metrics') });
    await files.values();
    machine.remove('metrics');
    expect(await files.values()).toStrictEqual({ a: undefined });
    expect(lines).toEqual([`Cannot read directory ${machine.root}/metrics: no such file or directory`]);
  });

  it('name their sources as starling.source.failed does', async () => {
    machine.write(`metrics/${'a'.repeat(120)}.prom`, 'a 1\n');
    const files = open({ directory: join(machine.root, 'metrics') });
    await files.values();
    machine.remove('metrics');
    const readings = await files.readSlow();
    const names = readings
      .filter(({ metric }) => metric.name === 'starling.source.failed')
      .map(({ metric: { attributes } }) => `${attributes['kind']} ${attributes['source']}`);
    expect(
      readings
        .find(({ metric }) => metric.name === 'a')
        ?.sources?.slice()
        .sort(),
    ).toEqual(names);
  });

  it('log each new reason, and the recovery', async () => {
    const files = open();
    for (const text of ['', '', 'a 1,5\n', 'a 1\n']) {
      machine.write('a.prom', text);
      await files.values();
    }
    expect(lines).toEqual(['is empty', 'comma', 'can be read again'].map((text) => expect.stringContaining(text)));
  });

  it('have a sample only within five minutes of its timestamp, and the newest of several samples', async () => {
    const nowMs = Date.now();
    machine.write('a.prom', `a 2 ${nowMs}\na 1 ${nowMs - 60_000}\nold 1 1700000000000\n`);
    machine.write('b.prom', `b 2 1\nb 3 ${nowMs / 1_000}\nb 4 ${nowMs / 1_000}\n# EOF\n`);
    machine.write('c.prom', 'c 1 234\n');
    machine.write('d.prom', 'd 1 1e30\n');
    const files = open();
    expect(await files.values()).toStrictEqual({ a: 2, old: undefined, b: 3, c: undefined });
    expect(files.reasons()).toEqual([
      'line 3: the timestamp after the value means 2023-11-14T22:13:20.000Z, which is more than 5 minutes from now; remove it',
      undefined,
      expect.stringContaining('means 1970-01-01'),
      'line 1: the timestamp after the value is no date',
    ]);
  });
});

describe('the budget of series', () => {
  const queues = (name: string, count: number) =>
    Array.from({ length: count }, (_, i) => `${name}{i="${i}"} ${i}\n`).join('');

  it('may be taken by one file', async () => {
    machine.write('a.prom', queues('a', 20_000));
    const files = open();
    expect(Object.keys(await files.values())).toHaveLength(20_000);
    expect(files.reasons()).toEqual([undefined]);
  });

  it('leaves out a whole metric, wherever its lines are, and keeps the other metrics and files', async () => {
    machine.write('a.prom', `small{i="1"} 1\n${queues('a', 20_000)}small{i="2"} 2\na{i="last"} 3\n`);
    machine.write('b.prom', 'b 4\n');
    const files = open();
    expect(await files.values()).toEqual({ 'small{i="1"}': 1, 'small{i="2"}': 2, b: 4 });
    expect(files.reasons()).toEqual([
      expect.stringMatching(/^the metric a is left out: .* together may have 20,000 series/),
      undefined,
    ]);
  });

  it('leaves out a whole histogram of an exporter that fits only without the exporter before it', async () => {
    const pages = [queues('a', 19_998), '# TYPE t histogram\nt_bucket{le="+Inf"} 1\nt_sum 1\nt_count 1\nb 1\n'];
    const exporters = await Promise.all(pages.map((page) => startExporter((_, response) => response.end(page))));
    const telemetry = open({ exporters, selected: ['a', 't', 'b'] });
    const names = new Set(Object.keys(await telemetry.values()).map((id) => id.split('{')[0]));
    expect(names).toEqual(new Set(['a', 'b']));
    expect(telemetry.reasons()).toEqual([undefined, expect.stringMatching(/^the metric t is left out/)]);
  });

  it('counts as spent when two files have lost metrics', async () => {
    for (const name of ['a', 'b', 'c']) machine.write(`${name}.prom`, queues(name, 20_001));
    const files = open();
    expect(await files.values()).toEqual({});
    expect(files.reasons().at(-1)).toMatch(/^c.prom is not read: /);
  });

  it('goes to jobs first, and no file is opened once it is spent', async () => {
    machine.write('a.prom', queues('a', 19_998));
    machine.write('b.prom', `${queues('b', 2)}last 1\n`);
    for (const name of ['c', 'd', 'e']) machine.write(`${name}.prom`, queues(name, 2));
    machine.write('starling-job-backup.prom', 'starling_job_exit_code{job_name="backup"} 1\n');
    const reader = readerAt();
    const openFile = vi.spyOn(reader.host, 'openFile');
    const limits = { waitMs: 60_000, deadlineMs: 60_000 };
    const collect = userMetricCollector({ directory: machine.root, exporters: [], selected: [] }, reader, mask, limits);
    const { measurements, reports } = await collect(new AbortController().signal);
    expect(measurements[0]).toMatchObject({ metric: { name: 'starling_job_exit_code' }, value: 1 });
    expect(openFile).toHaveBeenCalledTimes(3);
    expect(reports.map(({ reason }) => reason)).toEqual([
      undefined,
      undefined,
      expect.stringContaining('the metric b is left out'),
      expect.stringMatching(/^c.prom and 2 more are not read: /),
    ]);

    machine.remove('a.prom');
    const later = await collect(new AbortController().signal);
    expect(later.measurements.filter(({ rank }) => rank === 'user')).toHaveLength(9);
    expect(later.reports.filter(({ state }) => state !== 'ok')).toEqual([]);
  });
});

describe('the definition of a metric', () => {
  it('contains the unit from the name, and an exponent that preserves the value', async () => {
    machine.write('a.prom', 'a_seconds_total 1234.5678\nb_bytes 1e18\nc 0.25\nd{e="f"} 7\n');
    const files = open();
    const definitions = (await files.readSlow()).map(({ metric }) => [
      metric.name,
      metric.type,
      metric.unit,
      metric.exponent,
    ]);
    expect(definitions.slice(0, 4)).toEqual([
      ['a_seconds_total', 'counter', 's', -4],
      ['b_bytes', 'gauge', 'By', 3],
      ['c', 'gauge', '1', -2],
      ['d', 'gauge', '1', 0],
    ]);
    machine.write('a.prom', 'c 3\n');
    expect((await files.readSlow())[0]?.metric).toMatchObject({ name: 'c', exponent: -2 });
  });
});

describe('exporters', () => {
  it('provide the selected metrics only, also after a redirect to another path', async () => {
    const url = await startExporter(({ url: path }, response) =>
      path === '/metrics'
        ? response.writeHead(307, { location: '/metrics/' }).end()
        : response.end('secret 1\norders_total 5'),
    );
    expect(await open({ exporters: [url], selected: ['orders_total'] }).values()).toEqual({ orders_total: 5 });
  });

  it('may listen at a port that browsers block', async () => {
    const url = await startExporter((_, response) => response.end('orders_total 5'), 10_080);
    expect(await open({ exporters: [url], selected: ['orders_total'] }).values()).toEqual({ orders_total: 5 });
  });

  it('name each selection that matches nothing, and log it once', async () => {
    const url = await startExporter((_, response) => response.end('orders_total 5\nqueue_length 1\n'));
    const exporters = open({ exporters: [url], selected: ['orders_total', 'queue_lenght', 'node_*'] });
    for (let round = 0; round < 2; round++) expect(await exporters.values()).toEqual({ orders_total: 5 });
    expect(exporters.sources().slice(1)).toMatchObject([
      { name: 'queue_lenght', state: 'unmeasured', reason: 'no exporter has this metric; did you mean queue_length?' },
      { name: 'node_*', state: 'failed' },
    ]);
    expect(lines).toHaveLength(2);
  });

  it('may have a page of 50 MB', async () => {
    const page = `${`other{id="${'0'.repeat(487)}"} 1\n`.repeat(100_000)}orders 7\n`;
    const url = await startExporter((_, response) => response.end(page));
    expect(await open({ exporters: [url], selected: ['orders'] }).values()).toEqual({ orders: 7 });
  });

  it('that fail do not affect others, and are logged once, with the cause and without the query', async () => {
    const failing = [
      await startExporter(
        (_, response) =>
          void response.writeHead(200, { 'content-length': '100' }).write('a 1\n', () => response.destroy()),
      ),
      await startExporter((_, response) => void response.writeHead(302, { location: 'http://127.0.0.1:1/' }).end()),
      await startExporter((_, response) => void response.writeHead(500).end('a 1\n')),
      await startExporter((_, response) => void response.writeHead(200, { 'content-type': 'text/html' }).end('<html>')),
      await startExporter((_, response) => {
        const part = Buffer.alloc(2 ** 20, '#');
        const write = (error?: Error | null) => void (!error && response.writable && response.write(part, write));
        write();
      }),
    ];
    const good = await startExporter((_, response) => response.end('good 1\n'));
    const stopped = await startExporter(() => undefined);
    servers.at(-1)?.close();
    const urls = [...[...failing, stopped].map((url) => `${url}?token=hidden`), good];
    const exporters = open({ exporters: urls, selected: ['a', 'good'] });
    expect(await exporters.values()).toEqual({ [`good{instance="${urls.at(-1)?.slice('http://'.length)}"}`]: 1 });
    expect(exporters.reasons()).toEqual([
      'other side closed',
      'it redirects to another address',
      'the response has status 500',
      'the response is text/html, not metrics: check the path of the URL',
      'only the first 128 MiB are read',
      'connection refused',
      undefined,
    ]);
    expect(lines).toHaveLength(6);
    expect(JSON.stringify([lines, exporters.sources()])).not.toContain('hidden');
  });

  it('that do not end their response fail at the deadline', async () => {
    const url = await startExporter((_, response) => void response.write('a 1\n'));
    const exporters = open({ exporters: [url], selected: ['a'] }, 50);
    expect(await exporters.values()).toEqual({});
    expect(lines).toEqual([`Cannot read exporter ${new URL(url).host}/metrics: no answer within 0.05 s`]);
  });

  it('a request ends at whatever moment after its headers it is cancelled', async () => {
    let requests = 0;
    // Every second response never ends.
    const url = await startExporter((_, response) =>
      requests++ % 2 === 0 ? response.end('a 1\n') : response.write('a 1\n'),
    );
    const statuses = new Set<string>();
    for (let turns = 0; turns < 40; turns++) {
      const attempt = new AbortController();
      const abortLater = async () => {
        for (let turn = 0; turn < turns; turn++) await Promise.resolve();
        attempt.abort();
      };
      const onHeaders = (): void => void abortLater();
      subscribe('http.client.response.finish', onHeaders);
      const [{ status }] = await Promise.allSettled([
        readExporter(url, () => true, { series: 5_000, seriesCharacters: 5_000 }, attempt.signal),
      ]);
      unsubscribe('http.client.response.finish', onHeaders);
      statuses.add(status);
    }
    expect(statuses).toContain('rejected');
  });

  it('with the same series are told apart, and one without a selected series is listed', async () => {
    const urls = await Promise.all(
      ['a 1\n', 'a 2\n', 'b 3\n'].map((page) => startExporter((_, response) => response.end(page))),
    );
    const exporters = open({ exporters: urls, selected: ['a'] });
    expect(await exporters.values()).toEqual({
      [`a{instance="${urls[0]?.slice('http://'.length)}"}`]: 1,
      [`a{instance="${urls[1]?.slice('http://'.length)}"}`]: 2,
    });
    expect(exporters.sources().map(({ state }) => state)).toEqual(['ok', 'ok', 'unmeasured']);
  });

  it('do not take over the series of an exporter that is down when the node starts', async () => {
    const first = await startExporter((_, response) => response.writeHead(503).end());
    const second = await startExporter((_, response) => response.end('up 1\n'));
    const exporters = open({ exporters: [first, second], selected: ['up'] });
    expect(await exporters.values()).toEqual({ [`up{instance="${second.slice('http://'.length)}"}`]: 1 });
    const labelled = (await exporters.readSlow()).find(({ metric }) => metric.name === 'up');
    expect(labelled?.formerAttributes).toEqual([{}]);
  });

  it('have masked labels, and continue the series that were stored with the written labels', async () => {
    const url = await startExporter((_, response) => response.end('up{dsn="postgres://shop:hunter2@db"} 1\n'));
    const readings = await open({ exporters: [url], selected: ['up'] }).readSlow();
    const up = readings.find(({ rank }) => rank === 'user');
    expect(up?.metric.attributes['dsn']).toMatch(/^postgres:\/\/\*{3}@db \(\w{8}\)$/);
    expect(up?.formerAttributes).toContainEqual({ dsn: 'postgres://shop:hunter2@db' });
  });

  it('continue a masked series that was stored with or without the name of its exporter', async () => {
    const page = 'up{peer="10.0.0.5"} 1\n';
    const urls = await Promise.all([0, 1].map(() => startExporter((_, response) => response.end(page))));
    const readings = await open({ exporters: urls, selected: ['up'] }).readSlow();
    const second = readings.findLast(({ rank }) => rank === 'user');
    const { peer, instance } = second?.metric.attributes ?? {};
    const former = second?.formerAttributes?.map((attributes) => Object.values(attributes));
    expect(former).toEqual([[peer], ['10.0.0.5', instance], ['10.0.0.5']]);
  });

  it('keep their own label "instance"', async () => {
    const page = 'up{instance="a"} 1\nup{instance="b"} 0\n';
    const urls = await Promise.all([0, 1].map(() => startExporter((_, response) => response.end(page))));
    const [first, exporter] = urls.map((url) => `exporter="${url.slice('http://'.length)}"`);
    expect(await open({ exporters: urls, selected: ['up'] }).values()).toEqual({
      [`up{${first},instance="a"}`]: 1,
      [`up{${first},instance="b"}`]: 0,
      [`up{${exporter},instance="a"}`]: 1,
      [`up{${exporter},instance="b"}`]: 0,
    });
  });

  it('do not delay the shutdown of the node', async () => {
    const url = await startExporter(() => exporters.close());
    const exporters = open({ exporters: [url], selected: ['a'] });
    expect(await exporters.readSlow()).toEqual([]);
    expect(lines).toEqual([]);
  });

  it('may change the type of a metric', async () => {
    let type = 'counter';
    const url = await startExporter((_, response) => response.end(`# TYPE a ${type}\na 5\n`));
    const exporters = open({ exporters: [url], selected: ['a'] });
    expect((await exporters.readSlow())[0]?.metric.type).toBe('counter');
    type = 'gauge';
    expect((await exporters.readSlow())[0]?.metric.type).toBe('gauge');
  });
});
