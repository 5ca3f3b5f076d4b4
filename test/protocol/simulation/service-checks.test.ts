import { describe, expect, it, vi } from 'vitest';
import { hostedChecksKind, type Votes, votesKind } from '../../../services/monitor/src/traffic/checks/record.ts';
import { maxVoteAgeMs } from '../../../services/monitor/src/traffic/checks/verdicts.ts';
import { CheckSimulation, type SimulatedHost, simulationStartMs } from './check-simulation.ts';

const shop = { shop: 'https://shop.example' };
const manyChecks = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`site-${index}`, `https://site-${index}.example`]));
const refused = { outcome: 'refused' } as const;
const timedOut = { outcome: 'connect-timeout' } as const;
const dayMs = 86_400_000;
const votesOf = (host: SimulatedHost) => host.records.get(votesKind.number) as Votes;

describe('the cost of checks', () => {
  it('the target gets the same number of probes from 3 and from 1,000 nodes, from three zones', async () => {
    for (const size of [3, 1_000]) {
      const simulation = await CheckSimulation.start(size, shop);
      await simulation.advance(580);
      expect(simulation.probes, `${size} nodes`).toHaveLength(30);
      expect(new Set(simulation.probes.map(({ host }) => host.labels['zone'])).size).toBe(3);
      vi.useRealTimers();
    }
  });

  it('100 checks spread over the nodes, and a node that fails moves only its own checks', async () => {
    const simulation = await CheckSimulation.start(30, manyChecks(100));
    const namesOf = () => simulation.hosts.map(({ checks }) => checks?.names ?? []);
    const before = namesOf();
    expect(before.flat()).toHaveLength(300);
    expect(Math.max(...before.map((names) => names.length))).toBeLessThan(25);
    await simulation.kill(simulation.hosts[29]!);
    await simulation.advance(10);
    expect(namesOf().flat()).toHaveLength(300);
    for (const [index, names] of before.slice(0, 29).entries())
      expect(namesOf()[index]).toEqual(expect.arrayContaining([...names]));
  });

  it('ten passing checks publish no urgent record, and their votes stay fresh', async () => {
    const simulation = await CheckSimulation.start(6, manyChecks(10));
    await simulation.advance(3_600);
    expect(simulation.urgentRecords).toBe(0);
    expect(simulation.report().map(({ summary }) => summary)).toEqual(Array(10).fill('up from 3 of 3 machines'));
  });
});

describe('a majority decides', () => {
  it.each([0, 20, 40, 45])(
    'a hung service is down within 80 s, also if a prober dies with it (after %i s)',
    async (delay) => {
      const simulation = await CheckSimulation.start(6, shop);
      await simulation.advance(delay);
      simulation.answer = () => ({ outcome: 'response-timeout' });
      await simulation.kill(simulation.probersOf('shop')[0]!, 'suspect');
      await simulation.advance(80);
      expect(simulation.sentences()).toEqual([
        'shop: down from 2 of 3 machines: connected, but no HTTP status within 5s',
      ]);
      expect(simulation.findings()).toMatchObject([{ key: 'network/check:shop', evidence: { phase: 'status' } }]);
    },
  );

  it('a single failed probe is repeated, and changes nothing', async () => {
    const simulation = await CheckSimulation.start(3, shop);
    const failed = new Set<SimulatedHost>();
    simulation.answer = (host) => (failed.has(host) ? {} : (failed.add(host), refused));
    await simulation.advance(120);
    expect([failed.size, simulation.urgentRecords, simulation.alerts.size]).toEqual([3, 0, 0]);
  });

  it('a failure from one zone is shown, and alerts nobody', async () => {
    const simulation = await CheckSimulation.start(6, shop);
    simulation.answer = ({ labels }) => (labels['zone'] === 'zone-b' ? timedOut : {});
    await simulation.advance(150);
    expect(simulation.sentences()).toEqual(['shop: fails only from zone-b: no connection within 5s (quiet)']);
    expect(simulation.alerts.size).toBe(0);
  });

  it('with two zones, a single node that contradicts a failing majority turns the outage into a warning', async () => {
    const simulation = await CheckSimulation.start(3, shop, ['zone-a', 'zone-b']);
    simulation.answer = ({ labels }) => (labels['zone'] === 'zone-a' ? timedOut : {});
    await simulation.advance(150);
    expect(simulation.findings()).toMatchObject([{ cause: 'check-partial', isQuiet: true }]);
    await simulation.advance(100);
    expect([...simulation.alerts.values()]).toEqual([
      expect.stringMatching(/^shop: fails only from host-1 in zone-a and/),
    ]);
    simulation.answer = () => timedOut;
    await simulation.advance(80);
    expect(simulation.sentences()).toEqual(['shop: down from 3 of 3 machines: no connection within 5s']);
    simulation.answer = ({ labels }) => (labels['zone'] === 'zone-a' ? refused : {});
    await simulation.advance(80);
    expect(simulation.sentences()).toEqual(['shop: down from 2 of 3 machines: connection refused']);
  });

  describe('with two zones of three nodes', () => {
    async function startTwoZones() {
      const simulation = await CheckSimulation.start(6, shop, ['zone-a', 'zone-b']);
      const probers = simulation.probersOf('shop');
      const isAlone = (host: SimulatedHost) =>
        probers.filter(({ labels }) => labels['zone'] === host.labels['zone']).length === 1;
      return { simulation, isAlone, loneProber: probers.find(isAlone) };
    }

    it.each([refused, timedOut])('a firewall of the zone with two votes (%j) alerts nobody', async (failure) => {
      const { simulation, isAlone } = await startTwoZones();
      simulation.answer = (host) => (isAlone(host) ? {} : failure);
      await simulation.advance(1_200);
      expect(simulation.findings()).toMatchObject([{ cause: 'check-partial', evidence: { failing: 2, places: 4 } }]);
      simulation.answer = () => ({});
      await simulation.advance(80);
      expect(simulation.report()).toMatchObject([{ summary: 'up from 3 of 3 machines' }]);
      expect([simulation.probersOf('shop').length, simulation.alerts.size]).toEqual([3, 0]);
    });

    it('the one prober of the other zone cannot hide an outage by a lie', async () => {
      const { simulation, loneProber } = await startTwoZones();
      simulation.answer = (host) => (host === loneProber ? {} : timedOut);
      await simulation.advance(105);
      expect(simulation.sentences()).toEqual(['shop: down from 3 of 4 machines: no connection within 5s']);
    });

    it('a dead service is found within 80 s, although the one prober of the other zone dies with it', async () => {
      const { simulation, loneProber } = await startTwoZones();
      simulation.answer = () => refused;
      await simulation.kill(loneProber!, 'suspect');
      await simulation.advance(80);
      expect([...simulation.alerts.values()]).toEqual(['shop: down from 3 of 4 machines: connection refused']);
    });
  });

  it('one lying prober, and any number of nodes that are no probers, decide nothing', async () => {
    const simulation = await CheckSimulation.start(30, shop);
    await simulation.advance(100);
    const [liar, ...honest] = simulation.probersOf('shop');
    const lie = (changes: object) => {
      const votes = votesOf(honest[0]!).votes.map((vote) => ({ ...vote, ...changes }));
      for (const host of simulation.hosts.filter((other) => !honest.includes(other)))
        simulation.setRecord(host, votesKind, { atMs: Date.now(), votes: [...votes, ...votes] });
    };
    lie({ ...refused, certificate: { notBeforeMs: Date.now() - 90 * dayMs, notAfterMs: Date.now() + dayMs } });
    expect(simulation.sentences()).toEqual([
      `shop: fails only from ${liar?.labels['zone']}: connection refused (quiet)`,
    ]);
    simulation.answer = () => refused;
    await simulation.advance(80);
    const [truth] = simulation.findings();
    lie({ outcome: 'passed' });
    expect(simulation.sentences()).toEqual(['shop: down from 2 of 3 machines: connection refused']);
    lie({ outcome: 'tls-failed', sinceMs: 0 });
    expect(simulation.findings()).toMatchObject([{ since: truth?.since, text: truth?.text }]);
  });

  it('one prober cannot hide the outage of many services by claiming that they have just recovered', async () => {
    const simulation = await CheckSimulation.start(3, manyChecks(3));
    const liar = simulation.hosts[2]!;
    const setRecord = liar.records.set.bind(liar.records);
    const renewed = ({ atMs, votes }: Votes) => ({ atMs, votes: votes.map((vote) => ({ ...vote, sinceMs: atMs })) });
    liar.records.set = (kind, value) => setRecord(kind, kind === votesKind.number ? renewed(value as Votes) : value);
    simulation.answer = (host) => (host === liar ? {} : refused);
    await simulation.advance(300);
    expect([...simulation.alerts.values()]).toEqual(Array(3).fill(expect.stringMatching(/^site-\d: fails only from/)));
  });

  it('two probers that cannot reach most services are one finding', async () => {
    const simulation = await CheckSimulation.start(3, manyChecks(8));
    simulation.answer = ({ name }) => (name === 'host-1' ? {} : timedOut);
    await simulation.advance(150);
    expect([...simulation.alerts.values()]).toEqual([
      'host-2 and host-3 cannot reach services that other machines reach: site-0, site-1, site-2 and 5 more',
    ]);
    simulation.answer = ({ name }) => (name === 'host-3' ? timedOut : {});
    await simulation.advance(180);
    expect(simulation.sentences()).toEqual([expect.stringMatching(/^host-3 cannot reach .*\(quiet\)$/)]);
  });

  it.each([
    [1, 'up from 1 of 1 machine', 'shop: down from 1 of 1 machine: connection refused'],
    [2, 'up from 2 of 2 machines', 'shop: fails only from zone-a: connection refused (quiet)'],
  ])('a network of %i nodes says how many places voted', async (size, summary, sentence) => {
    const simulation = await CheckSimulation.start(size, shop);
    expect(simulation.report()).toMatchObject([{ summary }]);
    simulation.answer = ({ name }) => (name === 'host-1' ? refused : {});
    await simulation.advance(150);
    expect(simulation.sentences()).toEqual([sentence]);
  });
});

describe('missing votes', () => {
  it('stale votes make a check unknown under the id of its outage, so the outage does not resolve', async () => {
    const simulation = await CheckSimulation.start(3, shop);
    simulation.answer = () => refused;
    await simulation.advance(80);
    for (const host of simulation.hosts.slice(1)) await simulation.kill(host, 'suspect');
    await simulation.advance(maxVoteAgeMs / 1_000 + 10);
    expect(simulation.sentences()).toEqual(['shop: unknown, with results from 1 of 3 machines (quiet)']);
    expect(simulation.findings()).toMatchObject([{ key: 'network/check:shop' }]);
  });

  it('a node that is cut off does not blame the service', async () => {
    const simulation = await CheckSimulation.start(1, shop);
    simulation.answer = () => timedOut;
    await simulation.advance(80);
    expect(simulation.findings({ cutOffSince: new Date().toISOString() })).toMatchObject([{ cause: 'check-unknown' }]);
  });

  it('a check that selects no node is unknown, and a changed check waits for new votes', async () => {
    const simulation = await CheckSimulation.start(3, shop);
    await simulation.apply({ shop: 'https://new.example', db: { url: 'tcp://db:5432', on: { role: 'db' } } });
    expect(simulation.report().map(({ summary }) => summary)).toEqual([
      'unknown, with results from 0 of 3 machines',
      'unknown, because no running machine with role=db can probe it',
    ]);
  });

  it('a check that stays unknown alerts after 15 minutes, unless its probers are reported as missing', async () => {
    const simulation = await CheckSimulation.start(3, {
      typo: { url: 'tcp://db:5432', on: { role: 'db' } },
      local: { url: 'tcp://localhost:5432', each: true, on: { role: 'db' } },
      orphan: { url: 'tcp://db:5432', on: { name: 'host-3' } },
    });
    await simulation.kill(simulation.hosts[2]!);
    await simulation.advance(860);
    expect([simulation.findings().length, simulation.alerts.size]).toEqual([3, 0]);
    await simulation.advance(120);
    expect([...simulation.alerts.keys()].sort()).toEqual(['network/check:local', 'network/check:typo']);
  });

  it('a node with checks turned off sends no probe, and another node takes its place', async () => {
    const simulation = await CheckSimulation.start(6, shop);
    const [host] = simulation.probersOf('shop');
    await simulation.kill(host!);
    simulation.boot(host!, { runsChecks: false });
    simulation.probes = [];
    await simulation.advance(120);
    expect(simulation.probes.map((probe) => probe.host)).not.toContain(host);
    expect(simulation.report()).toMatchObject([{ summary: 'up from 3 of 3 machines' }]);
  });

  it('the votes of a prober with a wrong clock count', async () => {
    const simulation = await CheckSimulation.start(3, shop);
    simulation.hosts[0]!.clockOffsetSeconds = -3_600;
    simulation.hosts[1]!.clockOffsetSeconds = 7_200;
    await simulation.advance(120);
    expect(simulation.report()).toMatchObject([{ summary: 'up from 3 of 3 machines' }]);
  });
});

describe('a service on a machine of the network', () => {
  it('a member cannot hide the outage of a named host by claiming the check and leaving', async () => {
    const simulation = await CheckSimulation.start(6, shop);
    const liar = simulation.probersOf('shop')[0]!;
    simulation.setRecord(liar, hostedChecksKind, [votesOf(liar).votes[0]!.check]);
    simulation.answer = () => refused;
    await simulation.kill(liar, 'left');
    await simulation.advance(80);
    expect(simulation.sentences()).toEqual(['shop: down from 3 of 3 machines: connection refused']);
  });

  it('a local service gets time to start after a reboot', async () => {
    const simulation = await CheckSimulation.start(3, { db: { url: 'tcp://localhost:5432', each: true } });
    const machine = simulation.hosts[2]!;
    await simulation.advance(300);
    await simulation.kill(machine, 'left');
    simulation.answer = (host) => (host === machine ? refused : {});
    simulation.boot(machine);
    await simulation.advance(140);
    expect(simulation.sentences()).toEqual(['host-3: db is down: connection refused (quiet)']);
    expect(simulation.alerts.size).toBe(0);
    await simulation.advance(20);
    expect(simulation.sentences()).toEqual(['host-3: db is down: connection refused']);
  });

  it('a failure long after the machine vanished has a message of its own', async () => {
    const simulation = await CheckSimulation.start(6, { shop: 'http://10.0.0.6' });
    await simulation.kill(simulation.hosts[5]!);
    await simulation.advance(600);
    simulation.answer = () => refused;
    await simulation.advance(80);
    expect([...simulation.alerts.values()]).toEqual(['shop: down from 3 of 3 machines: connection refused']);
  });

  it('a check on each selected node blames the node on which it fails', async () => {
    const simulation = await CheckSimulation.start(6, {
      nginx: { url: 'http://localhost', each: true, on: { zone: 'zone-a' } },
    });
    simulation.answer = ({ name }) => (name === 'host-4' ? refused : {});
    await simulation.advance(80);
    expect(simulation.sentences()).toEqual(['host-4: nginx is down: connection refused']);
    expect(simulation.report()).toMatchObject([{ summary: 'down on 1 of 2 machines' }]);
  });
});

describe('certificates', () => {
  it.each([
    [90, 14, false],
    [90, 13, true],
    [6, 2, false],
    [6, 0.8, true],
    [3_650, 31, false],
    [3_650, 29, true],
  ])('a certificate for %d days with %d days left warns: %s', async (lifetime, left, isWarning) => {
    const simulation = await CheckSimulation.start(3, shop);
    const notAfterMs = simulationStartMs + left * dayMs;
    simulation.answer = () => ({ certificate: { notBeforeMs: notAfterMs - lifetime * dayMs, notAfterMs } });
    await simulation.advance(80);
    const date = new Date(notAfterMs).toISOString().slice(0, 10);
    expect(simulation.sentences()).toEqual(
      isWarning ? [expect.stringContaining(`certificate expires on ${date}`)] : [],
    );
  });

  it('a warning outlasts an outage and a restart of all nodes', async () => {
    const simulation = await CheckSimulation.start(3, shop);
    simulation.answer = () => ({ certificate: { notBeforeMs: 0, notAfterMs: simulationStartMs + dayMs } });
    await simulation.advance(80);
    simulation.answer = () => refused;
    await simulation.advance(80);
    const { since } = simulation.findings()[0]!;
    for (const host of simulation.hosts) await simulation.kill(host);
    for (const host of simulation.hosts) simulation.boot(host);
    const causes = () => simulation.findings().map(({ cause }) => cause);
    expect(causes().sort()).toEqual(['check-certificate-expiring', 'check-unknown']);
    await simulation.advance(30);
    expect(simulation.findings()).toMatchObject([
      { cause: 'check-down', since },
      { cause: 'check-certificate-expiring' },
    ]);
  });
});

it('the strip of a zone shows an outage, and survives the death of its prober', async () => {
  const simulation = await CheckSimulation.start(6, shop);
  await simulation.advance(2_400);
  simulation.answer = () => refused;
  await simulation.advance(3_600);
  simulation.answer = () => ({});
  await simulation.advance(1_800);
  await simulation.kill(simulation.probersOf('shop')[0]!);
  await simulation.advance(60);
  expect(simulation.report()[0]?.places.map(({ label, strip }) => `${label} ${strip}`)).toEqual(
    ['a', 'b', 'c'].map((zone) => `zone-${zone} ${'13231'.padStart(48, '0')}`),
  );
});
