import type { LinkReading, ProbeResult, ProbeType } from '@starling/runtime';
import { describe, expect, it } from 'vitest';
import { LinkMonitor, monitorLimits, type Thresholds } from './link-monitor.ts';
import { linksKind, noLinks } from './record.ts';

/** Creates a link monitor with one peer, named `peer`, and a fake network path that the test can degrade. */
function setUp(given: Partial<Thresholds> = {}) {
  const path = {
    results: {} as Partial<Record<ProbeType, ProbeResult>>,
    reading: { roundTripMs: 1, loss: null } as LinkReading,
    isDiscovered: false,
    isPublishing: true,
    isAlive: true,
  };
  const probed: string[] = [];
  const monitor = new LinkMonitor(
    {
      read: () => path.reading,
      requestEcho: () => undefined,
      probe: (address, type, onResult) => {
        probed.push(`${type} ${address}`);
        onResult(path.results[type] ?? 'passed');
      },
      isDiscovered: () => path.isDiscovered,
      busyMs: () => 0,
    },
    30_000,
  );
  const thresholds = { lossRatio: 0.02, delayMs: 50, findsCuts: true, findsMtu: true, ...given };
  const report = () => monitor.report('self', () => null, 0);
  let nowMs = 0;
  /** Advances virtual time by the given seconds, and returns the link's faults. */
  const run = (seconds: number) => {
    for (let i = 0; i < seconds; i++) {
      nowMs += 1_000;
      if (path.isPublishing) monitor.onPublished('peer', nowMs);
      monitor.tick(thresholds, { isAlive: () => path.isAlive, isMtuReported: () => false }, nowMs);
    }
    return report().bad.map(({ fault }) => fault);
  };
  const cut = () => {
    path.results = { connect: 'lost', packet: 'lost' };
    monitor.onDisconnected('peer', 1);
  };
  monitor.onConnected('peer', 1, 'there');
  return { monitor, path, probed, run, cut, report };
}

describe('a cut', () => {
  it('is found on an address that once answered, and ends when it answers again', () => {
    const { path, run, cut } = setUp();
    run(5);
    cut();
    expect(run(3_600)).toEqual(['cut']);
    path.results = {};
    expect(run(20)).toEqual([]);
  });

  it('is not found behind a NAT, which passes only UDP, and only during the connection', () => {
    const { path, probed, run, cut } = setUp({ findsMtu: false });
    path.results = { connect: 'lost' };
    run(60);
    cut();
    expect(run(3_600)).toEqual([]);
    expect(probed.length).toBeLessThan(15);
  });

  it.each<[string, (rig: ReturnType<typeof setUp>) => unknown]>([
    ['UDP still passes', ({ path }) => (path.results = { connect: 'lost' })],
    ['the node has died, but still counts as alive', ({ path }) => (path.isPublishing = false)],
    ['this machine cannot open a socket', ({ path }) => (path.results = { connect: 'unknown' })],
    ['the node has restarted, perhaps elsewhere', ({ monitor }) => monitor.onRestarted('peer')],
  ])('is not found if %s', (_name, change) => {
    const rig = setUp();
    rig.path.isDiscovered = true;
    rig.run(5);
    rig.cut();
    change(rig);
    expect(rig.run(120)).toEqual([]);
  });

  it('is not reported while its node is absent, and again as soon as that returns', () => {
    const { path, run, cut } = setUp();
    run(5);
    cut();
    run(60);
    path.isAlive = false;
    expect(run(60)).toEqual([]);
    path.isAlive = true;
    expect(run(1)).toEqual(['cut']);
  });

  it('is not found at the old address of a host that another node saw at a new address', () => {
    const witness = setUp();
    witness.run(5);
    witness.monitor.onConnected('peer', 2, 'there:40000');
    expect(witness.report().moved).toBeUndefined();
    witness.monitor.onConnected('peer', 3, 'elsewhere:9740');
    witness.run(1);
    expect(witness.report().moved).toEqual(['peer']);
    witness.run(60);
    expect(witness.report().moved).toBeUndefined();
    expect(linksKind.decode(linksKind.encode({ ...noLinks, moved: ['ab'.repeat(32)] }))?.moved).toEqual([
      'ab'.repeat(32),
    ]);

    const { monitor, path, run, cut } = setUp();
    path.isDiscovered = true;
    run(5);
    cut();
    run(45);
    monitor.onMoved('peer');
    expect(run(3_600)).toEqual([]);
  });

  it('stays when a host with several addresses connects to another node from its second address', () => {
    const { monitor, run, cut } = setUp();
    run(5);
    monitor.onMoved('peer');
    run(5);
    cut();
    expect(run(300)).toEqual(['cut']);
    monitor.onMoved('peer');
    expect(run(1)).toEqual(['cut']);
  });

  it('outlasts a restart of the node while discovery gives its address', () => {
    const { monitor, path, run, cut } = setUp();
    path.isDiscovered = true;
    run(5);
    cut();
    run(60);
    monitor.onRestarted('peer');
    expect(run(60)).toEqual(['cut']);
    path.isDiscovered = false;
    expect(run(1)).toEqual([]);
  });
});

it('a node keeps probing only its newest former peers, slowly', () => {
  const { monitor, probed, run } = setUp({ findsMtu: false });
  for (let i = 2; i < 100; i++) {
    monitor.onConnected(`peer-${i}`, i, `address-${i}`);
    monitor.onDisconnected(`peer-${i}`, i);
  }
  run(60);
  probed.length = 0;
  run(600);
  expect(new Set(probed).size).toBe(monitorLimits.formerPaths);
  expect(probed).toContain('connect address-99');
  expect(probed.length).toBeLessThanOrEqual(600 / 5);
});

describe('a limit of size', () => {
  it.each<[Partial<Record<ProbeType, ProbeResult>>, string[]]>([
    [{ 'large-packet': 'lost', 'large-frame': 'lost' }, ['mtu']],
    // With a real MTU fault, the large TLS handshake over TCP stalls too.
    [{ 'large-packet': 'lost', 'large-frame': 'stalled' }, ['mtu']],
    // If a router clamps the TCP segment size, only the large UDP packet is lost, which is no fault.
    [{ 'large-packet': 'lost' }, []],
    // If small packets are lost too, the peer is suspended, and the MTU is not to blame.
    [{ 'large-packet': 'lost', packet: 'lost', 'large-frame': 'stalled' }, []],
  ])('with %j gives %j', (results, faults) => {
    const { path, run } = setUp();
    path.results = results;
    expect(run(60)).toEqual(faults);
    path.results = {};
    expect(run(35)).toEqual([]);
  });
});

describe('a delay', () => {
  function runWith({ path, run }: ReturnType<typeof setUp>, roundTripMs: number, seconds: number) {
    path.reading = { roundTripMs, loss: null };
    return run(seconds);
  }

  it('is not found on a path that was always long, or if one round trip in a window is short', () => {
    const rig = setUp();
    expect(runWith(rig, 300, 600)).toEqual([]);
    expect(runWith(rig, 400, 600)).toEqual([]);
    for (let i = 0; i < 10; i++) expect([...runWith(rig, 900, 25), ...runWith(rig, 300, 1)]).toEqual([]);
  });

  it('lasts for a day, after which it is the usual round trip', () => {
    const rig = setUp();
    runWith(rig, 1, 60);
    runWith(rig, 200, 23 * 3_600);
    expect(rig.report().bad).toEqual([{ peer: 'peer', fault: 'delay', roundTripMs: 200, usualRoundTripMs: 1 }]);
    expect(runWith(rig, 200, 3_700)).toEqual([]);
  });

  it('follows the threshold of its rule', () => {
    for (const [delayMs, faults] of [
      [10, ['delay']],
      [50, []],
      [null, []],
    ] as const) {
      const rig = setUp({ delayMs });
      runWith(rig, 1, 60);
      expect(runWith(rig, 30, 60)).toEqual(faults);
    }
  });
});

describe('loss', () => {
  const readingOf = (lost: number): LinkReading => {
    const count = { packets: 20, lost };
    return { roundTripMs: 1, loss: { traffic: count, sent: count, received: count } };
  };

  it('is not measured over TCP, and never 0', () => {
    const { run, report } = setUp();
    run(60);
    expect(report()).toMatchObject({ links: 1, lossLinks: 0, lossRatio: null, roundTripMs: 1 });
  });

  it('makes no link bad by an outage of three seconds', () => {
    const { path, run } = setUp();
    path.reading = readingOf(20);
    run(3);
    path.reading = readingOf(0);
    for (let i = 0; i < 120; i++) expect(run(1)).toEqual([]);
  });

  it('has the figure of the window, and follows the threshold of its rule', () => {
    for (const [lossRatio, faults] of [
      [0.02, ['loss']],
      [0.15, []],
      [null, []],
    ] as const) {
      const { path, run, report } = setUp({ lossRatio });
      path.reading = readingOf(0);
      run(3_600);
      path.reading = readingOf(2);
      expect(run(70)).toEqual(faults);
      expect(report().lossRatio).toBeCloseTo(0.1);
    }
  });
});
