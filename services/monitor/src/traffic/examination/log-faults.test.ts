/** Faults of real programs, with the lines that these programs log. */
import { describe, expect, it } from 'vitest';
import type { Graph } from '../../core/causes/graph.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { known } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { LogJudge } from './log-judge.ts';
import { lastWordsOf } from './log-patterns.ts';
import { type LogReport, reportOnLog } from './log-report.ts';
import { realLines } from './real-lines.fixture.ts';

const symptomAtMs = 1_800_000_000_000;
const server = { subject: 'unit/self/container app', ports: [9_000] };
const source = '/var/log/service/error.log';
const times = (count: number, line: string): string => `${line}\n`.repeat(count);

interface Story {
  /** The log of the last 20 minutes, or null for a container that was created just before the symptom. */
  readonly before?: string | null;
  /** What the unit `writer` logs in each sample. */
  readonly samples: readonly string[];
  /** The unit behind each Unix socket. */
  readonly sockets?: Readonly<Record<string, string>>;
  readonly askedUnit?: string;
  readonly isCrowded?: boolean;
  /** The address of the container that `writer` calls at port 9000. */
  readonly serverAddress?: string;
}

/** Returns the report after the last sample. */
async function examine({
  before = '',
  samples,
  sockets = {},
  askedUnit = 'writer',
  isCrowded = false,
  serverAddress = '',
}: Story): Promise<LogReport | undefined> {
  const listeners = Object.entries(sockets).map(([path, unit]) => ({ path, unit }));
  const machine = {
    unixSockets: { read: async () => known(listeners) },
    namespaces: { ofContainers: () => [{ owner: 'container app', pid: '7' }] },
    read: () => `  |-- ${serverAddress}\n     /32 host LOCAL\n`,
  } as unknown as Machine;
  const context = contextOf({ machine });
  const baseline = { text: before ?? '', spanMs: before === null ? 0 : 1_200_000, beginsWithService: before === null };
  let text = '';
  const judge = new LogJudge(machine, (unit) => ({
    mark: async () => {},
    read: async (fromMs, untilMs) =>
      new Map(
        unit === 'writer' ? [[source, untilMs < symptomAtMs ? baseline : { text, spanMs: untilMs - fromMs }]] : [],
      ),
  }));
  const question = {
    state: 'running',
    symptomAtMs,
    clientUnits: new Set<string>(),
    graph: { needsOf: (id: string) => (id === 'unit/self/writer' ? [server] : []) } as unknown as Graph,
  } as const;
  let nowMs = symptomAtMs;
  let report: LogReport | undefined;
  for (text of samples) {
    nowMs += 10_000;
    for (const unit of new Set(['writer', askedUnit])) {
      await judge.mark(unit, undefined, nowMs);
      report = await reportOnLog(judge, { ...question, isCrowded, unit, nowMs }, context);
    }
  }
  return report;
}

const quotationsOf = async (story: Story): Promise<string[] | undefined> =>
  (await examine(story))?.errors.map(({ text }) => text);

describe('an error that a web server passes on', () => {
  const php = { '/run/php/php8.2-fpm.sock': 'php8.2-fpm.service' };
  const twoVersions = { ...php, '/run/php/php7.4-fpm.sock': 'php7.4-fpm.service' };
  const apache = `[Tue Jan 05 10:00:01.123 2027] [proxy_fcgi:error] [pid 811] [client 10.0.0.7:5123] AH01071: Got error 'PHP message: PHP Fatal error:  Uncaught Error: Call to undefined function create_function() in /a.php:1'`;
  const forged = `${realLines.pluginInNginx}, referrer: "x", upstream: "fastcgi://unix:/run/php/php7.4-fpm.sock:"`;
  it.each([
    ['belongs to the unit behind the socket that nginx names', realLines.pluginInNginx, twoVersions, 'php8.2', true],
    ['does not belong to another version of PHP', realLines.pluginInNginx, twoVersions, 'php7.4', false],
    ['belongs to the only PHP if Apache names no socket', apache, php, 'php8.2', true],
    ['stays with Apache if PHP runs twice', apache, twoVersions, 'php8.2', false],
    ['does not belong to a socket that a visitor names', forged, twoVersions, 'php7.4', false],
    ['stays with nginx if a visitor has forged its socket, even beside a single PHP', forged, php, 'php8.2', false],
  ])('%s', async (_title, line, sockets, version, isAuthor) => {
    const report = await examine({ samples: [times(3, line)], sockets, askedUnit: `${version}-fpm.service` });
    const quoted = {
      errors: [{ text: expect.stringContaining('undefined function create_function') }],
      logSource: source,
    };
    expect(report).toMatchObject(isAuthor ? quoted : { errors: [], hasLog: false });
  });
});

it.each([
  'NOTICE: PHP message: PHP Fatal error:  Uncaught Error: Call to undefined function removed_function() in /plugins/gallery.php:1\nStack trace:\n#0 {main}',
  '[05-Jan-2027 10:00:01] WARNING: [pool www] child 7 said into stderr: "NOTICE: PHP message: PHP Fatal error:  Uncaught Error: Call to undefined function removed_function() in /plugins/gallery.php:1"',
])('the error of a script is found inside the line %j of PHP-FPM', async (line) => {
  expect(await quotationsOf({ samples: [times(3, line)] })).toEqual([
    expect.stringMatching(/^Fatal error: .*undefined function removed_function/),
  ]);
});

it('a single warning about the limit of connections is quoted for as long as its service is crowded', async () => {
  const samples = [times(1, realLines.tooManyConnections), ...Array.from({ length: 12 }, () => '')];
  expect(await quotationsOf({ samples, isCrowded: true })).toEqual([expect.stringContaining('Too many connections')]);
  expect(await quotationsOf({ samples: samples.slice(0, 2) })).toEqual([]);
});

it.each([
  ['names the container that has its address', realLines.refusedUpstream, '172.23.0.3', [9_000]],
  ['does not name a container that has moved', realLines.refusedUpstream, '172.23.0.5', []],
  [
    'names the container whose error it passes on',
    realLines.pluginInNginx.replace(/unix:[^"]*/, '172.23.0.3:9000'),
    '172.23.0.3',
    [9_000],
  ],
])('the error of a proxy %s', async (_title, line, serverAddress, namedPorts) => {
  expect(await examine({ samples: [times(3, line)], serverAddress })).toMatchObject({ errors: [{}], namedPorts });
});

describe('a changed password', () => {
  const { unresolved, accessDenied } = realLines;
  const denied = 'Warning: Access denied for user *** (using password: YES)';

  it('is quoted beside the warning that every connection causes', async () => {
    const samples = [times(12, `${unresolved}\n${accessDenied}`)];
    expect(await quotationsOf({ before: times(300, unresolved), samples })).toEqual([denied]);
  });

  it('is quoted from a new container once it recurs, and is not called new', async () => {
    const start = times(3, '2026-12-30  2:24:50 0 [Warning] InnoDB: liburing is disabled') + times(3, accessDenied);
    expect(await examine({ before: null, samples: [start] })).toMatchObject({ hasLog: false, errors: [] });
    expect(await examine({ before: null, samples: [start, times(1, accessDenied)] })).toMatchObject({
      hasLog: false,
      errors: [{ text: denied }],
    });
  });

  it('is quoted instead of the errors of a restart, which have ended', async () => {
    const restart = times(9, 'ERROR the server is shutting down') + times(3, accessDenied);
    expect(await quotationsOf({ samples: [restart, times(1, accessDenied)] })).toEqual([denied]);
  });
});

it.each([
  [realLines.badDatabaseSetting, "unknown variable 'innodb_additional_mem_pool_sise'"],
  [realLines.badPoolSetting, "unknown entry 'pm.max_childs'"],
  [realLines.badWebSetting, 'unexpected'],
  [
    '2027-01-05 10:00:01.123 UTC [77] LOG:  unrecognized configuration parameter "max_conections" in file "/etc/postgresql/15/main/postgresql.conf" line 65\n2027-01-05 10:00:01.124 UTC [77] FATAL:  configuration file "/etc/postgresql/15/main/postgresql.conf" contains errors',
    "unrecognized configuration parameter 'max_conections'",
  ],
])('the first quotation of the bad configuration %j names the mistake', async (text, words) => {
  expect((await lastWordsOf({ text: `${text}\n`, spanMs: 0 })).lines[0]?.text).toContain(words);
});

describe("PostgreSQL's level LOG", () => {
  const lineOf = (message: string): string => `2027-01-05 10:00:01.123 UTC [77] LOG:  ${message}`;
  const lockWait = lineOf(
    'process 77 still waiting for AccessShareLock on relation 16384 of database 5 after 1000.1 ms',
  );

  it('counts if its pattern is new and repeats', async () => {
    expect(await quotationsOf({ samples: [times(3, lockWait)] })).toEqual([
      expect.stringContaining('still waiting for'),
    ]);
    expect(await quotationsOf({ before: times(1, lockWait), samples: [times(30, lockWait)] })).toEqual([]);
  });

  it.each([
    "duration: 1204.112 ms  statement: UPDATE payments SET state = 'failed'",
    '00000: statement: COMMIT',
    'execute S_1: COMMIT',
    'connection authorized: user=shop database=shop',
    'could not receive data from client: Connection reset by peer',
    'unexpected EOF on client connection with an open transaction',
  ])('does not count for "%s", which is traffic or the fault of a client', async (message) => {
    expect(await quotationsOf({ samples: [times(9, lineOf(message))] })).toEqual([]);
  });
});

it('a line with a level or an exception is found among many lines without a level', async () => {
  const plain = times(50, '10:00:01 served the order');
  const samples = [
    `${plain}10:00:01 INFO served the order\n${plain}10:00:01 ERROR served the order\n${plain}KeyError: 'vat'\n`.repeat(
      3,
    ),
  ];
  expect(await quotationsOf({ before: plain, samples })).toEqual(['ERROR served the order', "KeyError: 'vat'"]);
});
