import { describe, expect, it } from 'vitest';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { type Connection, parseConnections, readConnections } from './sockets.ts';
import { WaitJudge } from './waits.ts';

const line = (info: string, ends = '10.0.0.2:41000 10.0.0.4:5432'): string =>
  `ESTAB 0 0 ${ends} ino:7 sk:1 cgroup:/system.slice/app.service <->\n\t cubic rtt:0.3/0.1 ${info}\n`;
const traffic = 'bytes_sent:90 bytes_received:80';

async function connectionsOf(host: MemoryHost): Promise<readonly Connection[]> {
  const result = await readConnections(host.open(), new Map());
  if (!result.ok) throw new Error(result.reason);
  return result.value;
}

describe('the output of ss', () => {
  it.each([
    ['has sent last', `${traffic} lastsnd:7000 lastrcv:7004 lastack:6960`, 7_000],
    ['has its answer', `${traffic} lastsnd:7004 lastrcv:7000 lastack:7000`, null],
    ['has sent in the tick of the last answer', `${traffic} lastsnd:7000 lastrcv:7000 lastack:6956`, 7_000],
    ['was answered in the tick of its request', `${traffic} lastsnd:7000 lastrcv:7000 lastack:7000`, null],
    ['is idle and sends keep-alives', `${traffic} lastsnd:70000 lastrcv:70000 lastack:5000`, null],
    ['has never had an answer', 'bytes_sent:90 lastsnd:7000 lastrcv:7000 lastack:7000', 7_000],
    ['has not sent anything', 'lastsnd:7000 lastrcv:7000 lastack:7000', null],
    ['loses its packets', `${traffic} unacked:1 lastsnd:7000 lastrcv:9000 lastack:9000`, null],
  ])('says how long a client waits that %s', (_title, info, waitMs) => {
    expect(parseConnections(line(info), new Map())).toMatchObject([{ unit: 'app.service', side: 'client', waitMs }]);
  });

  it('says how long a server has held a request', () => {
    const output = line(`${traffic} lastsnd:7004 lastrcv:7000`, '10.0.0.4:5432 10.0.0.2:41000');
    expect(parseConnections(output, new Map([[5_432, 'postgresql.service']]))).toMatchObject([
      { unit: 'postgresql.service', side: 'server', port: 5_432, waitMs: 7_000 },
    ]);
  });

  it('needs no process while the kernel counts no established connection', async () => {
    const host = new MemoryHost();
    host.programs.set('ss', () => line(traffic));
    const countWith = async (established: number) => {
      host.files.set('/proc/net/snmp', `Tcp: EstabResets CurrEstab\nTcp: 7 ${established}\n`);
      return (await connectionsOf(host)).length;
    };
    expect([await countWith(0), await countWith(1)]).toEqual([0, 1]);
  });

  it('is unknown, with the reason, if ss is missing or fails', async () => {
    const host = new MemoryHost();
    await expect(connectionsOf(host)).rejects.toThrow('ss is not installed');
    host.programs.set('ss', () => Promise.reject(new Error('Cannot open netlink socket')));
    await expect(connectionsOf(host)).rejects.toThrow('ss: Cannot open netlink socket');
  });

  it('is sampled for a crowded port, and complete for the other ports', async () => {
    const host = new MemoryHost();
    host.files.set('/proc/net/sockstat', 'TCP: inuse 20000 orphan 0\n');
    const answers = new Map([
      ['( sport > :60293 and sport <= :60999 ) or ( dport > :60293 and dport <= :60999 )', line(traffic).repeat(500)],
      ['sport != :5432 and dport != :5432', line(traffic, '10.0.0.2:41000 10.0.0.5:6379')],
    ]);
    host.programs.set('ss', ([, filter = '']) => answers.get(filter) ?? '');
    const connections = await connectionsOf(host);
    expect(connections.map(({ port }) => port)).toEqual([...Array<number>(500).fill(5_432), 6_379]);
  });
});

/** Feeds one edge to a judge. Each number is the wait of a connection, and null is a connection that was just answered. */
function watchEdge({ isMember = false, isExamined = true, isKnownEdge = true } = {}) {
  const judge = new WaitJudge();
  let nowMs = 1_800_000_000_000;
  // Each test begins with five regular samples.
  const symptomAtMs = nowMs + 5 * 60_000;
  const sample = (waits: readonly (number | null)[], isRegular: boolean, idPrefix = '') => {
    nowMs += isRegular ? 60_000 : 10_000;
    const connections = waits.map((waitMs, i): Connection => ({
      id: `${idPrefix}${i}`,
      inode: '7',
      unit: 'app.service',
      side: 'client',
      port: 6_379,
      waitMs,
      answeredMs: waitMs === null ? 100 : Infinity,
      hasUnreadData: false,
    }));
    return judge.update(connections, {
      nowMs,
      isRegular,
      isExamined: () => isExamined,
      symptomAtMsOf: () => (isExamined ? symptomAtMs : null),
      isKnownEdge: () => isKnownEdge,
      isMember: () => isMember,
    });
  };
  const repeat = (count: number, waits: readonly (number | null)[], isRegular: boolean, isRenewed = false) =>
    Array.from({ length: count }, () => sample(waits, isRegular, isRenewed ? String(nowMs) : '')).at(-1);
  return { repeat };
}

describe('a wait', () => {
  it('is unusual in its second sample, and stays so for as long as it is examined', () => {
    const { repeat } = watchEdge();
    repeat(5, [null, null], true);
    expect(repeat(1, [3_000, null], false)).toEqual([]);
    expect(repeat(1, [13_000, null], false)).toMatchObject([{ longestMs: 13_000, isStuck: false }]);
    expect(repeat(200, [13_000, null], true)).toHaveLength(1);
    expect(repeat(4, [null, null], false)).toEqual([]);
  });

  it('becomes usual if no symptom lies above it', () => {
    const { repeat } = watchEdge({ isExamined: false });
    repeat(5, [null], true);
    expect(repeat(2, [5_000], true)).toHaveLength(1);
    expect(repeat(6, [5_000], true)).toEqual([]);
  });

  it('of a blocking read is usual however long it lasts, but hides no second wait', () => {
    const { repeat } = watchEdge();
    repeat(5, [20, null], true);
    expect(repeat(9, [3_600_000, null], false)).toEqual([]);
    expect(repeat(2, [3_600_000, 5_000], false)).toHaveLength(1);
  });

  it('of long polls is usual until requests pile up', () => {
    const { repeat } = watchEdge();
    const polls = (count: number): number[] => Array.from({ length: count }, (_, i) => 2_000 + 1_000 * (i % 20));
    repeat(5, polls(20), true);
    expect(repeat(9, polls(35), false, true)).toEqual([]);
    expect(repeat(2, polls(70), false)).toHaveLength(1);
  });

  it('of a stuck client lasts through a pause of its requests, and ends with an answer', () => {
    const { repeat } = watchEdge();
    repeat(5, [], true);
    repeat(7, [5_000], false, true);
    expect(repeat(10, [], false)).toMatchObject([{ isStuck: true }]);
    expect(repeat(1, [null], false)).toEqual([]);
  });

  it('at a member ends without an answer, together with the waits of that member', () => {
    const { repeat } = watchEdge({ isMember: true });
    repeat(5, [], true);
    expect(repeat(7, [5_000], false, true)).toMatchObject([{ isStuck: true }]);
    expect(repeat(4, [], false)).toEqual([]);
  });

  it.each([
    ['has only become somewhat slow', [2_000], true, true, false],
    ['gives up and tries again without any answer', [5_000], true, true, true],
    ['waits patiently for long queries', [5_000, 5_000, 5_000], false, true, false],
    ['also gets answers', [5_000, null], true, true, false],
    ['has not used the server before', [5_000], true, false, false],
  ])('of a client that %s is judged rightly as stuck or not', (_title, waits, isRenewed, isKnownEdge, isStuck) => {
    const { repeat } = watchEdge({ isExamined: false, isKnownEdge });
    repeat(5, [], true);
    expect(repeat(7, waits, false, isRenewed)).toMatchObject([{ isStuck }]);
  });
});
