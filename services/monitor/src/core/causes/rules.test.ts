/** The rules of causes and severities, each with the case that it exists for. */
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it, vi } from 'vitest';
import { kindOf } from '../findings/finding-kinds.ts';
import {
  balanced,
  causeOfFirst,
  closed,
  database,
  down,
  failing,
  group,
  learned,
  recovering,
  shopWith,
} from './cases.fixture.ts';
import { noHistory } from './fault.ts';
import type { Graph } from './graph.ts';
import { findingAbout, graphOf, startMs } from './graph.fixture.ts';
import { groupFindings } from './grouping.ts';
import { HarmSearch, type TestTimeOf } from './harm-search.ts';
import { withFaultsOfMostMachines } from './most-machines.ts';
import type { Need } from './subject.ts';

describe('a cause needs evidence', () => {
  it('so a fault that the victim has outlived is only mentioned', () => {
    const fault = closed(database);
    expect(causeOfFirst([down(1), fault], shopWith({}, 0))).toBe(fault.key);
    const [symptom] = group([down(1), fault], shopWith({}, 0.5));
    expect(symptom?.causeKey).toBeUndefined();
    expect(symptom?.alsoOpen).toEqual([fault.sentence]);
  });

  it('but a pass between the crashes of a server is no alibi, so the crash loop is possibly related', () => {
    const loop = closed(database, 0, { evidence: { reason: 'crash' } });
    const [symptom] = group([down(5), loop], shopWith({}, 4));
    expect(symptom?.alsoOpen).toBeUndefined();
    expect(symptom?.possiblyRelated).toHaveLength(1);
  });

  it('so a dead server of a pool explains scattered failures only while its client is seen to try it', () => {
    const findings = [findingAbout('check//shop', 'check-unreliable'), closed('port/a/80')];
    const poolWith = (need: Partial<Need>) =>
      graphOf({
        'check//shop': [
          learned('port/a/80', { pool: 'db', ...need }),
          learned('port/b/80', { pool: 'db', state: 'working' }),
        ],
      });
    expect(causeOfFirst(findings, poolWith(failing(0)))).toBe(closed('port/a/80').key);
    expect(causeOfFirst(findings, poolWith({}))).toBeUndefined();
  });

  it('so a dead server is only possibly related to a port that may have been closed by a stop or a kill', () => {
    const [port] = group(
      [closed('port/app/80', 0, { evidence: { ending: 'unknown' } }), closed(database)],
      shopWith({}),
    );
    expect(port?.causeKey).toBeUndefined();
    expect(port?.possiblyRelated).toHaveLength(1);
  });

  it.each([
    ['cluster//dns', 'cluster-slow'],
    ['cluster//dns', 'cluster-unreliable'],
    ['resolver/app', 'dns-slow'],
    ['resolver/app', 'dns-unreliable'],
  ])('so %s with the fault %s explains an outage only if the check itself fails at DNS', (dns, cause) => {
    const fault = findingAbout(dns, cause);
    const causeOf = (victim: Finding, need: Partial<Need>) =>
      causeOfFirst([victim, fault], graphOf({ 'check//shop': [{ subject: dns, ...need }] }));
    expect(causeOf(down(), { isAssumed: true })).toBeUndefined();
    expect(causeOf(down(), failing(0))).toBe(fault.key);
    expect(causeOf(findingAbout('check//shop', 'check-slow'), { isAssumed: true })).toBe(fault.key);
  });

  it('but a port that was found closed one scan after a few scattered failures is their cause', () => {
    const fault = closed(database, 40 / 60);
    expect(causeOfFirst([down(0), fault], shopWith({}))).toBe(fault.key);
  });

  it('so a port that closed a minute after the victim failed is not its cause', () => {
    expect(causeOfFirst([down(), closed(database, 1)], shopWith({}))).toBeUndefined();
  });

  it('which is also an edge that fails after a cache has run out', () => {
    expect(causeOfFirst([down(10), closed(database)], shopWith(failing(9.9), 9.8))).toBeDefined();
    expect(causeOfFirst([down(10), closed(database)], shopWith(failing(1), 9.8))).toBeUndefined();
  });

  it('but not the edge of a pool, or an edge on which the client has only waited', () => {
    const waiting = { ...failing(9.9), state: 'waiting' } as const;
    expect(causeOfFirst([down(10), closed(database)], shopWith({ ...failing(9.9), pool: 'app' }, 9.8))).toBeUndefined();
    expect(causeOfFirst([down(10), closed(database)], shopWith(waiting, 9.8))).toBeUndefined();
  });

  it('so neither a server nor a full disk explains a service that was killed', () => {
    const killed = closed('port/app/80', 0, { evidence: { signal: 'SIGKILL' } });
    const machine = findingAbout('machine/app/', 'missing');
    for (const fault of [closed(database), findingAbout('disk/app//srv', 'filesystem-full')]) {
      expect(causeOfFirst([closed('port/app/80'), fault], shopWith({}))).toBe(fault.key);
      expect(causeOfFirst([killed, fault], shopWith({}))).toBeUndefined();
    }
    expect(causeOfFirst([killed, machine], shopWith({}))).toBe(machine.key);
  });

  it('but a further planned stop takes over a muted victim, for five minutes', () => {
    const causeAt = (minute: number) =>
      groupFindings([down(), closed(database, minute, { suspicion: 'planned' })], shopWith({}), {
        kindOf,
        history: recovering,
      }).findings[0]?.causeKey;
    expect([causeAt(4), causeAt(6)]).toEqual([closed(database).key, undefined]);
  });

  it('so a dead server does not take over a victim that is recovering from a planned stop', () => {
    const { findings } = groupFindings([down(), closed(database)], shopWith({}), { kindOf, history: recovering });
    expect(findings[0]?.causeKey).toBeUndefined();
  });

  it('so an overload still explains pressure on all disks, which is no full disk', () => {
    const overload = findingAbout('machine/app/', 'overloaded');
    expect(causeOfFirst([findingAbout('disk/app/', 'io-pressure'), overload], graphOf({}))).toBe(overload.key);
  });

  it('so only a known server of the same machine explains a requested stop', () => {
    const stop = closed('port/app/80', 0, { evidence: { ended: 'on-request' } });
    const causeOf = (server: string, isGuess: boolean) =>
      causeOfFirst([stop, closed(server)], graphOf({ 'port/app/80': [learned(server, { ...failing(0), isGuess })] }));
    expect(causeOf('port/app/5432', false)).toBeDefined();
    expect(causeOf('port/db/5432', false)).toBeUndefined();
    expect(causeOf('port/app/5432', true)).toBeUndefined();
  });

  it('so a service that hangs is no victim of a server from which it gets answers', () => {
    const findings = [findingAbout('port/app/80', 'port-stalled'), findingAbout('machine/db/', 'missing')];
    expect(causeOfFirst(findings, shopWith({ state: 'waiting' }))).toBeDefined();
    expect(causeOfFirst(findings, shopWith({ state: 'working' }))).toBeUndefined();
  });

  it('so a service that stalls or waits is the victim of its dead server', () => {
    const hanging = (cause: string) => [findingAbout('port/app/80', cause), closed(database)];
    expect(causeOfFirst(hanging('port-stalled'), shopWith(failing(0)))).toBeDefined();
    expect(causeOfFirst(hanging('service-waiting'), shopWith({}))).toBeDefined();
  });

  it('so a restart does not bring back a fault that the victim has outlived', () => {
    const restart = closed('port/app/80', 1, { suspicion: 'early' });
    expect(causeOfFirst([down(1), restart, closed(database)], shopWith({}, 0.5))).toBeUndefined();
  });

  it('so a broken path to a port does not explain a client that still reaches the port', () => {
    const path = findingAbout('path/db/from its clients', 'dependency-unreachable', 0, { evidence: { port: 5_432 } });
    const graphWith = (need: Partial<Need>) =>
      graphOf({ 'check//shop': [learned(database, need)], [database]: [learned(path.about ?? '', failing(0))] });
    expect(causeOfFirst([down(), path], graphWith({}))).toBe(path.key);
    expect(causeOfFirst([down(), path], graphWith({ state: 'working' }))).toBeUndefined();
  });

  it('so a dead server does not explain an outage while the other server fails for an unknown reason', () => {
    const poolWith = (need: Partial<Need>) =>
      graphOf({
        'check//shop': [learned('port/a/80', { pool: 'app' }), learned('port/b/80', { pool: 'app', ...need })],
        'check//a': [{ subject: 'port/a/80', isTarget: true }],
        'check//b': [{ subject: 'port/b/80', isTarget: true }],
      });
    const downOn = (server: string) => findingAbout(`check//${server}`, 'check-down');
    const findings = [down(), closed('port/a/80')];
    expect(causeOfFirst(findings, poolWith(failing(0)))).toBeDefined();
    expect(causeOfFirst(findings, poolWith({ ...failing(0), state: 'waiting' }))).toBeUndefined();
    expect(causeOfFirst([...findings, downOn('b')], poolWith({}))).toBe(downOn('b').key);
    expect(causeOfFirst([down(), downOn('a'), downOn('b')], poolWith({}))).toBe(downOn('a').key);
  });

  it('so a slow link of a server explains a slow check, but no outage', () => {
    const delay = findingAbout('path/db/', 'network-delay');
    expect(causeOfFirst([findingAbout('check//shop', 'check-slow', 1), delay], shopWith({}))).toBe(delay.key);
    expect(causeOfFirst([down(), delay], shopWith({}))).toBeUndefined();
  });

  it('so a fault explains nothing over an idle edge', () => {
    expect(causeOfFirst([down(), closed(database)], shopWith({ state: 'idle' }))).toBeUndefined();
  });

  it('so a lost machine has longer than a port to take its victim down', () => {
    expect(causeOfFirst([down(1), findingAbout('machine/db/', 'missing')], shopWith({}, 0.4))).toBeDefined();
    expect(causeOfFirst([down(1), closed(database)], shopWith({}, 0.4))).toBeUndefined();
  });

  it('so one server of two explains failures of some requests, and only both explain an outage', () => {
    const unreliable = findingAbout('check//shop', 'check-unreliable', 0, { severity: 'warning' });
    expect(causeOfFirst([unreliable, closed('port/a/80')], balanced())).toBeDefined();
    expect(causeOfFirst([down(), closed('port/a/80')], balanced())).toBeUndefined();
    expect(causeOfFirst([down(), closed('port/a/80'), closed('port/b/80')], balanced())).toBeDefined();
  });

  it('so a fault below one server does not make a fault of the other server explain an outage', () => {
    const pool = ['a', 'b'].map((node) => learned(`port/${node}/80`, { pool: 'app' }));
    const graph = graphOf({ 'check//shop': pool, 'port/b/80': [learned(database)] });
    const findings = [down(), closed(database), findingAbout('machine/a/', 'missing')];
    expect(causeOfFirst(findings, graph)).toBe(closed(database).key);
  });

  it('so a disk does not explain scattered failures that began minutes after the disk was full', () => {
    const disk = findingAbout('disk/app//srv', 'filesystem-full');
    const unreliable = (minute: number) => findingAbout('check//shop', 'check-unreliable', minute);
    expect(causeOfFirst([unreliable(1), disk], shopWith({}))).toBe(disk.key);
    expect(causeOfFirst([unreliable(2), disk], shopWith({}))).toBeUndefined();
  });

  it('so a disk explains nothing that worked after it was found full, or that failed before', () => {
    const disk = (minute: number) => findingAbout('disk/app//srv', 'filesystem-full', minute);
    expect(causeOfFirst([down(0.2), disk(0)], shopWith({}, -0.1))).toBeDefined();
    expect(causeOfFirst([down(0.2), disk(0)], shopWith({}, 0.05))).toBeUndefined();
    expect(causeOfFirst([down(0), disk(1)], shopWith({}, -0.1))).toBeUndefined();
  });

  it('so a failed path does not bring back a closed port that the victim has outlived', () => {
    const path = 'path/db/to port 5432';
    const edges = { 'check//shop': [learned(database), learned(path)], [path]: [learned(database)] };
    const findings = [down(1), closed(database), findingAbout(path, 'dependency-unreachable', 1)];
    expect(causeOfFirst(findings, graphOf(edges, { 'check//shop': 0 }))).toBe(closed(database).key);
    expect(causeOfFirst(findings, graphOf(edges, { 'check//shop': 0.9 }))).toBeUndefined();
  });

  it('so each new fault has the checks above it probed once, and again if the fault is dated later', () => {
    const lookForHarm = vi.fn<(testTimeOf: TestTimeOf) => void>();
    const search = new HarmSearch(kindOf, lookForHarm);
    for (const minute of [0, 0, 1]) search.update([closed(database, minute)], shopWith({}));
    const times = lookForHarm.mock.calls.map(([timeOf]) => [timeOf('check//shop'), timeOf('check//blog')]);
    expect(times).toEqual([
      [startMs + 10_000, null],
      [startMs + 70_000, null],
    ]);
  });
});

describe('a broad fault', () => {
  const overload = findingAbout('machine/app/', 'overloaded');
  const fullDisk = findingAbout('disk/app//srv', 'filesystem-full');
  const timedOut = findingAbout('check//shop', 'check-down', 0, { evidence: { attempts: 'unanswered' } });
  const withDns = graphOf({
    'port/app/80': [{ subject: 'cluster//dns', isAssumed: true }],
    'cluster//dns': ['workload//kube-system/coredns'],
  });

  it('explains only harm of its own kind: an overload timeouts, and a full disk errors', () => {
    const causesOf = (victim: Finding) =>
      [overload, fullDisk].map((fault) => causeOfFirst([victim, fault], shopWith({})));
    const busyCpus = findingAbout('cpu/app/', 'cpu-busy');
    expect(causeOfFirst([timedOut, overload, busyCpus], shopWith({}))).toBe(overload.key);
    expect(causesOf(timedOut)[1]).toBeUndefined();
    expect(causesOf(findingAbout('check//shop', 'check-slow'))[0]).toBe(overload.key);
    expect(causesOf(down())).toEqual([undefined, fullDisk.key]);
    expect(causesOf(findingAbout('port/app/80', 'port-stalled', 0, { evidence: { failure: 'timeout' } }))).toEqual([
      undefined,
      undefined,
    ]);
    expect(causeOfFirst([fullDisk, overload], shopWith({}))).toBeUndefined();
  });

  it('neither explains nor hides a blocked path, if the fault is an overload', () => {
    const cut = findingAbout('path/app/80', 'dependency-unreachable', 0, { evidence: { attempts: 'unanswered' } });
    expect(group([cut, overload], graphOf({})).map(({ key, role }) => [key, role])).toEqual([
      [cut.key, undefined],
      [overload.key, undefined],
    ]);
  });

  it.each([{ ended: 'by-itself' }, { ended: 'on-request' }, { signal: 'SIGKILL' }, { exitCode: 1 }, { line: 'ERROR' }])(
    'is only mentioned beside a service with the evidence %j',
    (evidence) => {
      const dns = [
        findingAbout('cluster//dns', 'cluster-dns'),
        findingAbout('workload//kube-system/coredns', 'workload-down'),
      ];
      for (const fault of [fullDisk, ...dns]) {
        expect(causeOfFirst([closed('port/app/80'), fault], withDns)).toBe(fault.key);
        const [service] = group([closed('port/app/80', 0, { evidence }), fault], withDns);
        expect([service?.causeKey, service?.possiblyRelated]).toEqual([undefined, [fault.sentence]]);
      }
    },
  );

  it('leaves a killed service its victims, and the incident says why the overload was not blamed', () => {
    const killed = closed('port/app/80', 0, { evidence: { signal: 'SIGKILL' } });
    const [check, service] = group([timedOut, killed, overload], shopWith({}));
    expect(check?.causeKey).toBe(killed.key);
    expect(service?.notBlamed).toMatchObject([{ key: overload.key, rule: 'witnessed' }]);
  });

  it('is no kill for lack of memory, which explains the failed unit of its victim', () => {
    const kill = findingAbout('memory/app/', 'out-of-memory');
    expect(causeOfFirst([findingAbout('unit/app/shop', 'unit-failed'), kill], graphOf({}))).toBe(kill.key);
  });
});

describe('a guess', () => {
  const guess = { isGuess: true, ...failing(0) };

  it('is no cause, and is mentioned while its edge fails', () => {
    const fault = closed(database);
    const [symptom] = group([down(), fault], shopWith(guess));
    expect([symptom?.causeKey, symptom?.possiblyRelated]).toEqual([undefined, [fault.sentence]]);
    expect(group([down(), fault], shopWith({ isGuess: true }))[0]?.possiblyRelated).toBeUndefined();
  });

  it('is not called related if the victim has outlived the fault', () => {
    expect(group([down(2), closed(database)], shopWith(guess, 1.8))[0]?.possiblyRelated).toBeUndefined();
  });

  it('does not lower a severity', () => {
    expect(group([closed('port/a/80')], balanced({ isGuess: true }))[0]?.severity).toBe('critical');
  });
});

describe('severity follows harm', () => {
  it('so a stop on request is a note until it has a victim', () => {
    const stop = closed(database, 0, { evidence: { ended: 'on-request' } });
    expect(group([stop], shopWith({}))).toMatchObject([{ isQuiet: true }]);
    expect(group([stop, down()], shopWith({})).map(({ isQuiet }) => isQuiet)).toEqual([undefined, undefined]);
  });

  it('so a requested stop mutes the check of its port, but no check that is only assumed to probe that port', () => {
    const stop = closed(database, 0, { suspicion: 'planned', evidence: { ended: 'on-request' } });
    const isQuiet = (isAssumed: boolean) =>
      group([down(), stop], graphOf({ 'check//shop': [{ subject: database, isAssumed }] }))[0]?.isQuiet;
    expect([isQuiet(false), isQuiet(true)]).toEqual([true, undefined]);
  });

  it('so an unknown client of a stopped port is no victim while the check above it fails for another reason', () => {
    const stop = closed(database, 0, { evidence: { ended: 'on-request' } });
    const path = 'path/db/to port 5432';
    const attempts = findingAbout(path, 'dependency-unreachable', 0, { evidence: { clients: 'unknown' } });
    const graph = graphOf(
      { 'check//shop': [learned(path, { isGuess: true })], [path]: [learned(database)] },
      { 'check//shop': 9 },
    );
    expect(group([attempts, stop], graph)[0]?.isQuiet).toBeUndefined();
    expect(group([attempts, stop, down(10)], graph)[0]?.isQuiet).toBe(true);
  });

  it('so a stop that has lost its victims stays a note', () => {
    const stop = closed(database, 0, { suspicion: 'planned', evidence: { ended: 'on-request' } });
    const listed = (wasListed: boolean) =>
      groupFindings([stop], graphOf({}), {
        kindOf,
        history: { ...noHistory, previous: () => (wasListed ? stop : undefined) },
      }).findings;
    expect([listed(false), listed(true)]).toMatchObject([[], [{ isQuiet: true }]]);
  });

  it('so a machine that said farewell is a warning, unless a client has no other server', () => {
    const gone = findingAbout('machine/db/', 'shut-down', 0, { evidence: { ended: 'with-farewell' } });
    const needed = graphOf({ 'unit/app/shop': [learned(database)], [database]: ['machine/db/'] });
    expect([graphOf({}), needed].map((graph) => group([gone], graph)[0]?.severity)).toEqual(['warning', 'critical']);
  });

  it('so a crash is a warning while another server has the clients', () => {
    const crash = [closed('port/a/80'), findingAbout('unit/a/app', 'unit-failed')];
    expect(group(crash, balanced({}, Infinity)).map(({ severity, text }) => [severity, text])).toEqual([
      ['warning', 'port-closed; its clients are served by b'],
      ['warning', 'unit-failed; its clients are served by b'],
    ]);
  });

  it('so a message says that clients are served only if a site above has worked since, and shows no fault', () => {
    const served = /its clients are served/;
    for (const fault of [closed('port/a/80'), findingAbout('port/a/80', 'port-stalled')]) {
      const findings = [undefined, 0.5, 2].map((workedAtMinute) => group([fault], balanced({}, workedAtMinute))[0]);
      expect(findings.map((finding) => served.test(finding?.text ?? ''))).toEqual([false, false, true]);
      expect(findings.map((finding) => finding?.severity)).toEqual(['warning', 'warning', 'warning']);
    }
    const harmful = [closed('port/a/80'), findingAbout('check//shop', 'requests-failing')];
    expect(JSON.stringify(group(harmful, balanced({}, Infinity)))).not.toMatch(served);
  });

  it('so a crash stays a warning after the edges of its former clients are forgotten', () => {
    const [served] = group([closed('port/a/80')], balanced());
    const { findings } = groupFindings([closed('port/a/80')], graphOf({}), {
      kindOf,
      history: { ...noHistory, previous: () => served },
    });
    expect(findings).toEqual([served]);
  });

  it('so a crash stays critical without known clients, without another server, or if that server is down too', () => {
    expect(group([closed('port/a/80')], graphOf({}))[0]?.severity).toBe('critical');
    expect(group([closed(database)], shopWith({ state: 'working' }))[0]?.severity).toBe('critical');
    expect(group([closed('port/a/80'), closed('port/b/80')], balanced())[0]?.severity).toBe('critical');
  });
});

it('a new fault names the checks that have no other way, until these checks have been probed', () => {
  const riskOf = (machine: string, graph: Graph, nowMinute: number) =>
    group([findingAbout(`machine/${machine}/`, 'missing')], graph, nowMinute)[0]?.atRisk;
  expect(riskOf('db', shopWith({}), 0.2)).toEqual(['shop']);
  expect(riskOf('db', shopWith({}), 1)).toBeUndefined();
  expect(riskOf('a', balanced(), 0.2)).toBeUndefined();
  expect(riskOf('db', shopWith({ isAssumed: true }), 0.2)).toBeUndefined();
});

it('dead DNS puts the checks that are assumed to use it at risk, and unreliable DNS does not', () => {
  const graph = graphOf({ 'check//shop': [{ subject: 'cluster//dns', isAssumed: true }] });
  const riskOf = (cause: string) => group([findingAbout('cluster//dns', cause)], graph, 0.2)[0]?.atRisk;
  expect([riskOf('cluster-dns'), riskOf('cluster-unreliable')]).toEqual([['shop'], undefined]);
});

describe('the same fault on most machines', () => {
  const failed = (node: string, minute = 0) => findingAbout(`unit/${node}/app`, 'unit-failed', minute);
  const causesOf = (findings: Finding[], machines: number, wasListed = false) =>
    withFaultsOfMostMachines(findings, { kindOf, machines, wasListed: () => wasListed })
      .filter(({ role }) => role !== 'affected')
      .map(({ sentence }) => sentence);

  it('is one incident, with the victims of each machine', () => {
    const victim = { ...down(), role: 'affected', causeKey: failed('b').key } as const;
    expect(causesOf([failed('a'), failed('b'), failed('c'), victim], 5)).toEqual([
      'most machines have failed systemd units (3 of 5): for example, a: unit-failed',
    ]);
  });

  it('is mentioned once beside another incident', () => {
    const all = [failed('a'), failed('b'), failed('c')];
    const other = {
      ...down(),
      alsoOpen: all.map(({ sentence }) => sentence),
      mentioned: { alsoOpen: all, possiblyRelated: [] },
    };
    const findings = withFaultsOfMostMachines([...all, other], { kindOf, machines: 3, wasListed: () => false });
    expect(findings.at(-1)?.alsoOpen).toEqual([expect.stringMatching(/^most machines/)]);
  });

  it('leaves the mentioned findings out of its result, also if no fault is common', () => {
    const other = { ...down(), mentioned: { alsoOpen: [failed('a')], possiblyRelated: [] } };
    expect(withFaultsOfMostMachines([other], { kindOf, machines: 3, wasListed: () => false })).toEqual([down()]);
  });

  it('needs three machines that are the majority and fail together, and then lasts while two have the fault', () => {
    expect(causesOf([failed('a'), failed('b'), failed('c')], 6)).toHaveLength(3);
    expect(causesOf([failed('a', -60), failed('b'), failed('c')], 3)).toHaveLength(3);
    expect(causesOf([failed('a'), failed('b')], 3, true)).toHaveLength(1);
  });
});

it('the TCP and UDP ports of one server are one incident', () => {
  expect(causeOfFirst([closed('port/a/53/udp'), closed('port/a/53')], graphOf({}))).toBe(closed('port/a/53').key);
});

it('a full disk explains why its node cannot save', () => {
  const disk = findingAbout('disk/a//', 'filesystem-full');
  expect(causeOfFirst([findingAbout('limit/a/', 'state-unsaved', 1), disk], graphOf({}))).toBe(disk.key);
  const inodes = findingAbout('inodes/a//', 'inodes-used', 0);
  expect(causeOfFirst([findingAbout('limit/a/', 'state-unsaved', 1), inodes], graphOf({}))).toBe(inodes.key);
});

it('a machine that is cut off keeps its full disk as an incident, and explains its network mount', () => {
  const cut = findingAbout('machine/a/', 'cut-off');
  const causeOf = (cause: string) => causeOfFirst([findingAbout('disk/a//srv', cause), cut], graphOf({}));
  expect([causeOf('filesystem-full'), causeOf('mount-unusable')]).toEqual([undefined, cut.key]);
});

it('of two servers that explain an outage equally well, the server without a silence is the cause', () => {
  const errors = (node: string) => findingAbout(`port/${node}/80`, 'service-errors', 0, { suspicion: 'early' });
  const causeWithSilenceOn = (silenced: string) =>
    groupFindings([down(), errors('a'), errors('b')], balanced(), {
      kindOf,
      isSilenced: ({ node }) => node === silenced,
    }).findings[0]?.causeKey;
  expect(['a', 'b'].map(causeWithSilenceOn)).toEqual([errors('b').key, errors('a').key]);
});
