import { describe, expect, it } from 'vitest';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { systemError } from '../../../../telemetry/src/machine/memory-host.fixture.ts';
import type { Machine } from '../../machine/machine.ts';
import { LogJudge } from './log-judge.ts';
import { compare, type Tally, tallyOf } from './log-patterns.ts';
import { namesServer } from './log-report.ts';
import { obstacleToPodLogs, PodLog } from './pod-logs.ts';

const group = '/sys/fs/cgroup/system.slice/postgresql.service';
const serviceUser = 104;
const noise = (i: number): string =>
  `2027-01-15 08:00:00.123 UTC [${i}] ERROR:  duplicate key value violates unique constraint "c${i}"\n`;
const slots = '2027-01-15 08:09:00.123 UTC [77] FATAL:  sorry, too many clients already\n';
const slotsQuotation = 'FATAL: sorry, too many clients already';

interface Options {
  readonly unit?: string;
  /** The descriptor under which the service has the file open, if the node can see that. */
  readonly descriptor?: number;
  readonly fileOwner?: number;
  readonly processOwner?: number;
  readonly prepare?: (host: MemoryHost) => void;
}

/** Logs ten minutes of noise into a file. */
async function noisyService(path: string, options: Options = {}) {
  const { unit = 'postgresql.service', descriptor, fileOwner = serviceUser, processOwner = serviceUser } = options;
  const host = new MemoryHost();
  host.files.set(`${group}/cgroup.procs`, '77\n').set(path, '');
  host.files.set('/proc/77/status', `Uid:\t${processOwner}\t${processOwner}\n`);
  host.files.set('/etc/passwd', `root:x:0:0::/root:/bin/sh\nmysql:x:${serviceUser}:110::/:/bin/false\n`);
  host.statuses.set(path, { uid: fileOwner });
  if (descriptor !== undefined) host.links.set(`/proc/77/fd/${descriptor}`, path);
  options.prepare?.(host);
  const judge = new LogJudge(host.open());
  let nowMs = 1_800_000_000_000;
  const logMinute = async (text: string, durationMs = 60_000): Promise<void> => {
    host.files.set(path, (host.files.get(path) ?? '') + text);
    await judge.mark(unit, group, (nowMs += durationMs));
  };
  for (let i = 0; i < 10; i++) await logMinute(noise(i).repeat(20) + 'served the front page\n'.repeat(4));
  const textsOf = (result: Awaited<ReturnType<LogJudge['newErrors']>>): string[] | string =>
    result.ok ? result.value.map(({ text }) => text) : result.reason;
  return {
    host,
    judge,
    logMinute,
    result: () => judge.newErrors(unit, nowMs - 10_000, nowMs),
    newErrors: async () => textsOf(await judge.newErrors(unit, nowMs - 10_000, nowMs)),
    lastErrors: async () => textsOf(await judge.lastErrors(unit, nowMs, nowMs)),
  };
}

describe('the files of a service', () => {
  it.each<[string, string, Options]>([
    ['its standard output', '/srv/out.txt', { descriptor: 1 }],
    ['an open file in a folder of logs', '/srv/logs/server.log', { descriptor: 5 }],
    ['its folder below /var/log', '/var/log/postgresql/postgresql-15-main.log', {}],
    ['the folder of its user', '/var/log/mysql/error.log', { unit: 'mariadb.service' }],
    ["root's file with its whole name", '/var/log/php8.2-fpm.log', { unit: 'php8.2-fpm.service', fileOwner: 0 }],
  ])('a new error is found among the usual errors in %s', async (_title, path, options) => {
    const service = await noisyService(path, options);
    await service.logMinute((noise(11).repeat(10) + slots).repeat(4));
    expect(await service.result()).toEqual({ ok: true, value: [{ text: slotsQuotation, perMinute: 4, source: path }] });
  });

  const own = '/var/log/postgresql/main.log';
  it.each<[string, string, Options]>([
    ['a data file that is called .log', '/var/lib/queue/orders-0/000017.log', { descriptor: 5 }],
    ["the system's log with its first word", '/var/log/auth.log', { unit: 'auth-api.service', fileOwner: 0 }],
    ["the system's log with its name", '/var/log/mail.log', { unit: 'mail.service', fileOwner: 0, processOwner: 0 }],
    [
      "root's log with its first word",
      '/var/log/apt/term.log',
      { unit: 'apt-proxy.service', fileOwner: 0, processOwner: 0 },
    ],
    ['the file of another user', own, { fileOwner: 105 }],
    ['a symbolic link', own, { prepare: (host) => host.links.set(own, '/var/log/auth.log') }],
    ['a linked folder', own, { prepare: (host) => host.links.set('/var/log/postgresql', '/srv/other') }],
    ['a hard link', own, { prepare: (host) => host.statuses.set(own, { uid: serviceUser, nlink: 2 }) }],
  ])('%s is not read, and the log is unknown', async (_title, path, options) => {
    const service = await noisyService(path, options);
    await service.logMinute(slots.repeat(9));
    expect(await service.result()).toMatchObject({ ok: false });
  });

  it('a closed file is named with its remedy, before a fault and in the examination', async () => {
    const prepare = (host: MemoryHost): void => void (host.openFile = () => Promise.reject(systemError('EACCES')));
    const service = await noisyService(own, { prepare });
    expect(service.judge.obstacle).toBe('main.log is closed; let the group adm read it');
    expect(await service.newErrors()).toBe(service.judge.obstacle);
  });

  it('a file stays a loss if a rotation closes it and gives it to another user', async () => {
    const service = await noisyService(own);
    service.host.statuses.set(own, { uid: 105 });
    service.host.openFile = () => Promise.reject(systemError('EACCES'));
    for (let minute = 0; minute < 25; minute++) await service.logMinute('');
    expect(service.judge.newObstacle).toBe('main.log is closed; let the group adm read it');
  });

  it('a deleted file is a loss for as long as the service writes to it', async () => {
    const service = await noisyService(own, { descriptor: 5 });
    service.host.openFile = () => Promise.reject(systemError('ENOENT'));
    service.host.links.set('/proc/77/fd/5', `${own} (deleted)`);
    for (let minute = 0; minute < 25; minute++) await service.logMinute('');
    expect(service.judge.newObstacle).toBe('main.log was deleted; restart its service');
    service.host.links.delete('/proc/77/fd/5');
    await service.logMinute('');
    expect(service.judge.obstacle).toBeNull();
  });

  it('a node with an address of its own reads the log of the program that listens at that address', async () => {
    const host = new MemoryHost();
    host.system = { ...host.system, ownAddress: '127.0.0.2' };
    host.programs.set('ss', () => 'LISTEN users:(("node",pid=5,fd=9))\nLISTEN users:(("database",pid=77,fd=9))\n');
    host.links.set('/proc/self', '5').set('/proc/5/fd/1', '/srv/node.txt').set('/proc/77/fd/1', '/srv/out.txt');
    host.files.set('/srv/node.txt', '').set('/srv/out.txt', '');
    const judge = new LogJudge(host.open());
    for (const atMs of [0, 60_000]) await judge.mark('', undefined, atMs);
    host.files.set('/srv/node.txt', noise(1).repeat(9)).set('/srv/out.txt', slots.repeat(4));
    await judge.mark('', undefined, 120_000);
    expect(await judge.newErrors('', 110_000, 120_000)).toMatchObject({ value: [{ text: slotsQuotation }] });
  });

  it('a file that vanishes during an examination is unknown', async () => {
    const service = await noisyService(own);
    expect(await service.newErrors()).toEqual([]);
    service.host.failures.set(own, 'ENOENT');
    await service.logMinute('');
    expect(await service.result()).toMatchObject({ ok: false });
  });

  it('a rotation does not turn the usual errors into new errors', async () => {
    const service = await noisyService(own);
    service.host.files.set(own, '');
    await service.logMinute(noise(11).repeat(20));
    expect(await service.newErrors()).toBe('it does not reach back to before the fault');
  });
});

describe('new patterns', () => {
  it.each([
    ['a usual error at three times its rate', noise(11).repeat(60), []],
    ['a usual error at thirty times its rate', noise(11).repeat(600), [expect.stringContaining('duplicate key')]],
    ['a usual line without a level at thirty times its rate', 'served the front page\n'.repeat(120), []],
    ['a new line without a level', 'the bank is out of reach\n'.repeat(3), ['the bank is out of reach']],
    ['a new error that appears twice', slots.repeat(2), []],
    ['coloured lines with Windows line ends', '\u001b[31mERROR\u001b[0m no space\r\n'.repeat(9), ['ERROR no space']],
    [
      'a burst',
      'ERROR no key\nERROR giving up on this request\n'.repeat(3),
      [expect.stringMatching(/^ERROR no key/), expect.any(String)],
    ],
    ['one error among 20,000 other lines', (slots + 'INFO served order 7\n'.repeat(7_000)).repeat(3), [slotsQuotation]],
  ])('%s is judged rightly', async (_title, text, quotations) => {
    const service = await noisyService('/var/log/postgresql.log');
    await service.logMinute(text);
    expect(await service.newErrors()).toEqual(quotations);
  });

  it('a steady log with more different errors than the limit has no new pattern', async () => {
    const nameOf = (i: number): string => String(i).replace(/\d/g, (digit) => 'bcdfghjklm'.charAt(Number(digit)));
    const steady = (seconds: number): Promise<Tally> => {
      const lineOf = (_: unknown, i: number): string =>
        `ERROR login failed for user ${nameOf(i)}\nWARN the cache is full\n`;
      return tallyOf({ text: Array.from({ length: seconds }, lineOf).join(''), spanMs: 1_000 * seconds }, 20);
    };
    expect(compare(await steady(1_200), await steady(10)).fresh).toEqual([]);
  });

  it('the records of successive samples are counted together, and an error that has ended is dropped', async () => {
    const service = await noisyService('/var/log/postgresql.log');
    const found: unknown[] = [];
    for (const text of ['', slots.repeat(2), slots, '', '', '']) {
      await service.logMinute(text, 30_000);
      found.push(await service.newErrors());
    }
    expect(found).toEqual([[], [], [slotsQuotation], [slotsQuotation], [], []]);
  });
});

describe('the last words of a service', () => {
  const fpm = (time: string): string =>
    `[05-Jan-2027 ${time}] ERROR: [/etc/php/www.conf:12] unknown entry 'pm.max_childs'\n[05-Jan-2027 ${time}] ERROR: FPM initialization failed\n`;
  const fpmQuotations = ["ERROR: unknown entry 'pm.max_childs'", 'ERROR: FPM initialization failed'];
  it.each([
    [
      'after its usual errors',
      `${noise(1).repeat(9)}PANIC: could not write\nshutting down\n`,
      ['PANIC: could not write'],
    ],
    ['in a burst', `[05-Jan-2027 10:00:01] ERROR: a child has ended\n${fpm('10:00:30')}`, fpmQuotations],
    ['in a loop of restarts', fpm('10:00:01').repeat(5), fpmQuotations],
    ['without a level', 'starting the shop\nDATABASE_URL must be set\n', ['DATABASE_URL must be set']],
  ])('the reason is quoted first %s', async (_title, text, quotations) => {
    const service = await noisyService('/var/log/postgresql.log');
    await service.logMinute(text);
    expect(await service.lastErrors()).toEqual(quotations);
  });
});

const nowMs = 1_800_000_000_000;
const symptomAtMs = nowMs - 15_000;
interface Entry {
  readonly atMs: number;
  readonly line: string;
}

/** Returns a log of `seconds` with 100 lines a second. One line a second is a usual error, and a new error may follow the symptom. */
function busyLog(seconds: number, hasNewError: boolean): Entry[] {
  return Array.from({ length: 100 * seconds }, (_, i) => {
    const atMs = nowMs - 1_000 * seconds + 10 * i;
    const isNew = hasNewError && atMs >= symptomAtMs && i % 500 === 1;
    return { atMs, line: isNew ? slots.trim() : i % 100 === 0 ? noise(i).trim() : 'INFO served' };
  });
}

async function judgeOnce(judge: LogJudge, unit: string): Promise<string[] | string> {
  await judge.mark(unit, undefined, nowMs);
  const result = await judge.newErrors(unit, symptomAtMs, nowMs);
  return result.ok ? result.value.map(({ text }) => text) : result.reason;
}

describe('the log of a container', () => {
  /** Like Docker, this engine takes the last lines first, and applies the span to them. */
  function openContainer(entries: readonly Entry[]): LogJudge {
    const readLog = async (_unit: string, fromMs: number, untilMs: number, maxLines: number): Promise<Entry[]> =>
      entries.slice(-maxLines).filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs);
    const workloads = (): object[] => [{ name: 'container db', createdMs: entries[0]?.atMs }];
    const machine = { ...new MemoryHost().open(), engine: { readLog }, inventory: () => ({ workloads }) };
    return new LogJudge(machine as unknown as Machine);
  }

  it.each([
    ['a busy container', 1_000, false, []],
    ['a busy container with a new error', 1_000, true, [slotsQuotation]],
    ['a young container', 90, false, []],
    ['a container that began with the fault', 30, false, 'it does not reach back to before the fault'],
  ])('the usual errors of %s are not new', async (_title, seconds, hasNewError, expected) => {
    expect(await judgeOnce(openContainer(busyLog(seconds, hasNewError)), 'container db')).toEqual(expected);
  });

  it.each([30, 75])('an error of a container that is %i s old counts once it recurs', async (seconds) => {
    const judge = openContainer(busyLog(seconds, false));
    await judge.mark('container db', undefined, nowMs);
    expect(await judge.newErrors('container db', symptomAtMs, nowMs - 10_000)).toMatchObject({ ok: false });
    expect(await judge.newErrors('container db', symptomAtMs, nowMs)).toMatchObject({ value: [{ lacksPast: true }] });
  });
});

describe('the journal', () => {
  function openJournal(print: (entries: string) => string): LogJudge {
    const host = new MemoryHost();
    const entries = busyLog(200, true).reverse();
    host.programs.set('journalctl', (args) => {
      const [fromMs = 0, untilMs = 0] = Array.from(args.join().matchAll(/@(\d+)/g), ([, time]) => 1_000 * Number(time));
      const wanted = entries.filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs);
      return print(wanted.map(({ atMs, line }) => `${(atMs / 1_000).toFixed(6)} db[7]: ${line}\n`).join(''));
    });
    return new LogJudge({ ...host.open(), systemd: { isPresent: true } } as unknown as Machine);
  }

  it('an output that a limit has cut off is a baseline for the time that it covers', async () => {
    expect(
      await judgeOnce(
        openJournal((text) => text.slice(0, 250_000)),
        'db.service',
      ),
    ).toEqual([slotsQuotation]);
  });

  it('a unit that was first started just before the symptom has no baseline', async () => {
    const start = `${(symptomAtMs - 45_500) / 1_000} systemd[1]: Started db.service.\n`;
    const judge = openJournal((text) => (text.includes('FATAL') ? text : start));
    expect(await judgeOnce(judge, 'db.service')).toBe('it does not reach back to before the fault');
  });

  it('a read that has failed is unknown, and is repeated', async () => {
    let calls = 0;
    const judge = openJournal((text) => {
      if (calls++ === 0) throw new Error('No journal files were opened due to insufficient permissions.');
      return text;
    });
    expect(await judgeOnce(judge, 'db.service')).toMatch(/add the node to the group systemd-journal/);
    expect(await judgeOnce(judge, 'db.service')).toEqual([slotsQuotation]);
  });
});

describe('the log of a pod', () => {
  const path = '/var/log/pods/shop_db-0_0a1b/main/0.log';
  function hostWithPod(): MemoryHost {
    const host = new MemoryHost();
    const lines = busyLog(120, true).map(({ atMs, line }) => `${new Date(atMs).toISOString()} stdout F ${line}\n`);
    host.links.set('/var/log/containers/db.log', path);
    host.files.set(path, lines.join(''));
    return host;
  }

  it('a new error is found in a busy log, with its pod and container', async () => {
    const machine = hostWithPod().open();
    const judge = new LogJudge(machine, (workload) => new PodLog(machine, workload));
    await judge.mark('shop/db', undefined, nowMs);
    const value = [{ text: slotsQuotation, perMinute: 3, source: 'db-0/main' }];
    expect(await judge.newErrors('shop/db', symptomAtMs, nowMs)).toEqual({ ok: true, value });
    expect(await obstacleToPodLogs(machine)).toBeNull();
  });

  it.each<[string, (host: MemoryHost) => unknown, RegExp]>([
    ['are closed', (host) => host.failures.set(path, 'EACCES'), /closed; CRI-O needs/],
    ['are links', (host) => host.links.set(path, '/var/lib/docker/a.log'), /links, as with Docker/],
    ['are not mounted', (host) => host.links.clear(), /check the mounts/],
  ])('the node says why it reads nothing if the logs %s', async (_title, damage, reason) => {
    const host = hostWithPod();
    damage(host);
    expect(await obstacleToPodLogs(host.open())).toMatch(reason);
  });
});

it.each([
  ['redis.exceptions.ResponseError: OOM', true],
  ['request to ADDRESS:6379 failed', true],
  ['server at ***, port 6379 failed', true],
  ['Connect call failed (***, 6379)', true],
  ['order 6379 failed', false],
])('the line "%s" is judged rightly as naming Redis or not', (line, isNamed) => {
  expect(namesServer(line, 6_379, 'redis-server')).toBe(isNamed);
});
