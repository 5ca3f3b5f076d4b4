import { describe, expect, it } from 'vitest';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { ConfigurationFiles } from '../entrances/servers/configuration.ts';
import type { Counter } from './counts.ts';
import { LogCounter } from './log-counter.ts';
import { maxLogBytes } from './log-files.ts';
import { commonFormat, fromApacheFormat } from './log-format.ts';
import { planOfApache, planOfNginx } from './server-logs.ts';
import { openSource } from './sources.ts';

const path = '/var/log/nginx/access.log';
const lineOf = (status: number, client = '198.51.100.7', agent = 'Mozilla/5.0'): string =>
  `${client} - - [31/Dec/2026:18:56:01 +0000] "GET /orders/7 HTTP/1.1" ${status} 20 "http://shop.example/" "${agent}"\n`;

function count(text: string, format = commonFormat, sites = [['shop.example']]): Counter[] {
  const counter = new LogCounter('log', format, sites);
  counter.write(text);
  return counter.take();
}

describe('the lines of a log', () => {
  it('count by their status, without probes and WebSockets', () => {
    const text = [200, 302, 404, 499, 502, 101].map((status) => lineOf(status)).join('');
    const [counter] = count(text + lineOf(500, '127.0.0.1', 'Starling/0.7.0 (check)'));
    expect(counter?.counts).toMatchObject({ requests: 5, rejected: 1, left: 1, failed: 1, timed: 0 });
  });

  it("leave out a balancer's failing health checks, but no page about health", () => {
    const ofPaths = ['/healthz', '/health/diets'].map((page) => lineOf(503, '10.0.0.9').replace('/orders/7', page));
    const [counter] = count(ofPaths.join('') + lineOf(503, '10.0.0.9', 'ELB-HealthChecker/2.0'));
    expect(counter?.counts).toMatchObject({ requests: 1, failed: 1 });
  });

  it.each([
    ['one visitor who uploads', '198.51.100.7 200 3\n198.51.100.7 200 3\n', 199],
    ['several visitors', '198.51.100.7 200 3\n198.51.100.8 200 3\n', 0],
    ['a private proxy', '10.0.0.9 200 3\n10.0.0.9 200 3\n', 0],
    ['a public proxy', '203.0.113.1 200 3\n203.0.113.1 200 3\n', 0],
  ])('tell whether the slow answers of %s are news', (_, slowLines, slowAgain) => {
    const text = '203.0.113.1 200 0.1\n'.repeat(100) + slowLines.repeat(100);
    expect(count(text, '$remote_addr $status $request_time')[0]?.counts).toMatchObject({ slow: 200, slowAgain });
  });

  it('keep their status whatever a visitor puts into the path or the user name', () => {
    const format = fromApacheFormat(String.raw`%h %l %u %t \"%r\" %>s %O`);
    const line = String.raw`198.51.100.7 - x [y] \"GET /\" 500 [31/Dec/2026:18:56:01 +0000] "GET /\" 500 1 \\" 200 20`;
    expect(count(`${line}\r\n`, format)[0]?.counts).toMatchObject({ requests: 1, failed: 0 });
  });

  it.each([
    ['%D', '2000000'],
    ['%{us}T', '2000000'],
    ['%{ms}T', '2000'],
    ['%T', '2'],
  ])("have a duration in the unit of Apache's %s", (directive, twoSeconds) => {
    const [counter] = count(`200 ${twoSeconds}\n`, fromApacheFormat(`%>s ${directive}`));
    expect(counter?.counts).toMatchObject({ requests: 1, durationMs: 2_000 });
  });

  it('go to their declared site, and an invented host name is never kept', () => {
    const lines = ['WWW.Shop.Example:443 200 1.5', 'a.blog.example 500 0.1', 'invented.example 500 0.1'];
    const sites = [['shop.example', 'www.shop.example'], ['*.blog.example']];
    expect(count(`${lines.join('\n')}\n`, '$http_host ${status} $request_time', sites)).toMatchObject([
      { hosts: sites[0], slowAfterMs: 1_000, counts: { requests: 1, slow: 1, durationMs: 1_500 } },
      { hosts: sites[1], counts: { requests: 1, failed: 1, slow: 0 } },
    ]);
  });

  it('have the duration that ends them, and no number of a visitor', () => {
    const format = '$remote_addr $status "$http_user_agent" $request_time';
    const ends = ['"a 9" 1.5', '"a" 0.25\r', '"a 9" -', '"a 9'];
    const [counter] = count(ends.map((end) => `198.51.100.7 200 ${end}\n`).join(''), format);
    expect(counter?.counts).toMatchObject({ requests: 3, timed: 2, slow: 1, durationMs: 1_750 });
  });

  it.each([
    ['a stranger', '198.51.100.7', 0, 8],
    ['a private address', '10.0.0.5', 0, 0],
    ['a public proxy', '198.51.100.7', 200, 0],
  ])('of %s have their repeated failures excused only for a single client', (_, client, goodCount, failedAgain) => {
    const bad = lineOf(500, client).repeat(10) + lineOf(404, client).repeat(28);
    const [counter] = count(lineOf(200, client).repeat(goodCount) + bad);
    expect(counter?.counts).toMatchObject({ failed: 10, failedAgain, rejected: 28, scanned: failedAgain });
  });

  it.each([
    [4, 12],
    [5, 5],
  ])('of %i clients who keep failing have %i of their failures excused in a later step', (clientCount, failedAgain) => {
    const counter = new LogCounter('log', commonFormat, []);
    const text = Array.from({ length: clientCount }, (_, i) => lineOf(500, `198.51.100.${i + 1}`).repeat(3)).join('');
    counter.write(text);
    counter.take();
    counter.write(text);
    expect(counter.take()[0]?.counts).toMatchObject({ failed: 3 * clientCount, failedAgain });
  });

  it.each([
    ['six crawlers who exceed a rate limit', true, '198.51.100', 20, 0],
    ['visitors of a site with a rate limit', true, '198.51.100', 3, 18],
    ['private proxies before a site with a rate limit', true, '10.0.0', 20, 120],
    ['six crawlers of a site without a rate limit', false, '198.51.100', 20, 120],
  ])(
    'with status 503 for %s count as failures only if no limit explains them',
    (_, hasRateLimit, network, answerCount, failed) => {
      const counter = new LogCounter('log', commonFormat, [], hasRateLimit);
      const text = [1, 2, 3, 4, 5, 6].map((host) => lineOf(503, `${network}.${host}`).repeat(answerCount)).join('');
      counter.write(text);
      counter.take();
      counter.write(text);
      expect(counter.take()[0]?.counts.failed).toBe(failed);
    },
  );
});

describe('a log file', () => {
  async function follow(isBuffered = false) {
    const host = new MemoryHost();
    host.files.set(path, lineOf(500));
    const logs = [{ path, format: commonFormat, sites: [], isBuffered }];
    const source = openSource({ type: 'files', logs }, { machine: host.open(), probes: {} });
    expect(await source.read()).toMatchObject({ counters: [] });
    const append = async (text: string) => {
      host.files.set(path, (host.files.get(path) ?? '') + text);
      const { counters, gap } = await source.read();
      return { requests: counters[0]?.counts.requests, gap };
    };
    return { host, append, source };
  }

  it.each([
    ['nginx', (minute: number) => `04/Jan/2027:08:0${minute}:00 +0100`],
    ['ISO 8601', (minute: number) => `2027-01-04T08:0${minute}:00+01:00`],
  ])('with a buffer has no counts until its lines arrive, and dates them by the time of %s', async (_, timeAt) => {
    const { host, append, source } = await follow(true);
    for (let step = 0; step < 4; step++) expect(await append('')).toEqual({});
    const lineAt = (minute: number, status: number): string => lineOf(status).replace(/\[.*?]/, `[${timeAt(minute)}]`);
    host.files.set(path, host.files.get(path) + lineAt(0, 200) + lineAt(5, 200) + lineAt(4, 500));
    const [counter] = (await source.read()).counters;
    expect(counter?.counts).toMatchObject({ requests: 1, failed: 0 });
    expect(counter?.earlier?.map(({ requests, failed }) => `${failed}/${requests}`)).toEqual([
      '0/1',
      '0/0',
      '1/1',
      '0/0',
    ]);
  });

  it('counts a line once it is whole, and follows a rotation and a truncation', async () => {
    const { host, append } = await follow();
    expect(await append(lineOf(200) + lineOf(200).slice(0, 70))).toEqual({ requests: 1 });
    expect(await append(lineOf(200).slice(70))).toEqual({ requests: 1 });
    expect(await append('')).toEqual({ requests: 0 });
    host.statuses.set(path, { ino: 2 });
    expect(await append(lineOf(200))).toEqual({ requests: 4 });
    host.files.set(path, '');
    expect(await append(lineOf(200))).toEqual({ requests: 1 });
  });

  it('is a gap without counts if its format is unknown, or if it is closed', async () => {
    const { host, append } = await follow();
    expect(await append('{"status":200}\n'.repeat(20))).toMatchObject({
      requests: undefined,
      gap: { reason: 'log-format' },
    });
    host.failures.set(path, 'EACCES');
    expect((await append('')).gap).toMatchObject({ text: 'access.log is closed to the node', isFault: true });
  });

  it('is read only up to a limit in a flood', async () => {
    const { append } = await follow();
    const reading = await append(`${lineOf(200)}${'x'.repeat(maxLogBytes)}\n${lineOf(200)}`);
    expect(reading).toMatchObject({ requests: 1, gap: { reason: 'limit' } });
  });
});

describe('the logs of a configuration', () => {
  function filesWith(text: string): ConfigurationFiles {
    const host = new MemoryHost();
    host.files.set('/etc/server/main.conf', text);
    return new ConfigurationFiles(host.open());
  }

  it('of nginx are inherited, and a site without a plain log is a gap', () => {
    const files = filesWith(`http {
      log_format timed '$host $status' ' $request_time';
      server { server_name _; }
      server { server_name .shop.example; }
      server { server_name blog.example; access_log /srv/errors.log combined if=$failed; access_log /srv/blog.log timed; }
      server { server_name wiki.example; access_log off; }
    }`);
    expect(planOfNginx('/etc/server/main.conf', files)).toMatchObject({
      logs: [
        { path, format: commonFormat, sites: [[''], ['shop.example', '*.shop.example']] },
        { path: '/srv/blog.log', format: '$host $status $request_time', sites: [['blog.example']] },
      ],
      gap: { reason: 'no-access-log' },
    });
  });

  it.each([
    ['access_log /srv/api.log;', true],
    [`access_log /srv/api.log; access_log ${path};`, false],
    ['access_log off;', false],
  ])('of a location with "%s" leave a gap: %s', (directives, isGap) => {
    const files = filesWith(`http { server { location / { location /api { ${directives} } } } }`);
    expect('gap' in planOfNginx('/etc/server/main.conf', files)).toBe(isGap);
  });

  it.each([
    ['server { location /api { limit_req zone=one; } }', true],
    ['limit_conn one 5; server { }', true],
    ['limit_req_status 429; server { limit_req zone=one; }', false],
    ['limit_req_zone $binary_remote_addr zone=one:1m rate=1r/s; server { }', false],
  ])('of nginx with "%s" may have the 503 of a rate limit: %s', (directives, isLimited) => {
    const plan = planOfNginx('/etc/server/main.conf', filesWith(`http { ${directives} }`));
    expect('logs' in plan && plan.logs.map(({ hasRateLimit = false }) => hasRateLimit)).toEqual([isLimited]);
  });

  it("of Apache are found in Debian's folder", () => {
    const files = filesWith(String.raw`LogFormat "%v:%p %h \"%r\" %>s" vhost_combined
      CustomLog ${'${APACHE_LOG_DIR}'}/other_vhosts_access.log vhost_combined
      <VirtualHost *:80>
        ServerName shop.example:80
      </VirtualHost>`);
    const format = '${server_name}:${other} ${remote_addr} "${other}" ${status}';
    expect(planOfApache('/etc/server/main.conf', files)).toEqual({
      type: 'files',
      logs: [{ path: '/var/log/apache2/other_vhosts_access.log', format, sites: [['shop.example']] }],
    });
  });
});

it('a retried request counts with its own status, and a wildcard site has names of any depth', () => {
  const counter = new LogCounter('log', '$host $upstream_addr $upstream_status $status', [['*.a.test'], ['b.test']]);
  counter.write(`x.y.a.test 10.0.0.1:80 200 200
x.a.test 10.0.0.1:80, 10.0.0.2:80 502, 200 500
x.a.test 10.0.0.1:80 : 10.0.0.3:80 502 : 200 504
`);
  expect(counter.take()[0]).toMatchObject({ hosts: ['*.a.test'], counts: { requests: 3, failed: 2 } });
});

it('the empty log of a redirect is no gap while the other log of its site shows the probes', async () => {
  const host = new MemoryHost();
  const paths = [path, '/var/log/nginx/shop.log'];
  for (const one of paths) host.files.set(one, '');
  const logs = paths.map((one) => ({ path: one, format: commonFormat, sites: [['shop.example']] }));
  const source = openSource({ type: 'files', logs }, { machine: host.open(), probes: {} } as never);
  const gaps = [];
  for (let step = 0; step < 10; step++) {
    if (step < 6) host.files.set(path, lineOf(200, '127.0.0.1', 'Starling/0.7.0 (check)').repeat(step));
    gaps.push((await source.read(() => true)).gap?.isFault);
  }
  expect(gaps).toEqual([...Array<undefined>(9).fill(undefined), true]);
});
