import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { reportHistory } from '../../../services/monitor/src/traffic/checks/report.ts';
import { maxExtraAttempts } from '../../../services/monitor/src/core/verdicts/attempts.ts';
import { CheckSimulation } from './check-simulation.ts';

const url = 'https://shop.example';
const badGateway = { outcome: 'wrong-status', status: 502 } as const;

/** Returns a function that is true with the given probability, in a sequence that depends only on the seed. */
function chance(probability: number, seed: number): () => boolean {
  let count = 0;
  return () => createHash('sha256').update(`${seed} ${count++}`).digest().readUInt32BE(0) / 2 ** 32 < probability;
}

async function startWarm(fields: object = {}, durationMs = 40): Promise<CheckSimulation> {
  const simulation = await CheckSimulation.start(3, { shop: { url, ...fields } });
  simulation.answer = () => ({ durationMs });
  await simulation.advance(420);
  return simulation;
}

describe('unreliable', () => {
  it.each([1, 2, 3, 4, 5, 6])(
    'a fifth of failed requests is one finding within ten minutes (seed %i)',
    async (seed) => {
      const simulation = await startWarm();
      const fails = chance(0.2, seed);
      simulation.answer = () => (fails() ? badGateway : {});
      await simulation.advance(600);
      expect(simulation.sentences()).toEqual([
        expect.stringMatching(/^shop: unreliable .* [123]\d % of the probes fail: HTTP status 502$/),
      ]);
      await simulation.advance(3_000);
      simulation.answer = () => ({});
      await simulation.advance(900);
      expect(simulation.timeline).toEqual(['check-unreliable', '']);
      // Each of the three probers has its regular probes, its first allowance and the allowance of 82 minutes.
      expect(simulation.probes.length).toBeLessThan(3 * (82 + 2.4 * maxExtraAttempts + 60));
    },
  );

  it('lost name resolution is reported as that, and never as an outage', async () => {
    const simulation = await startWarm();
    const fails = chance(0.3, 1);
    simulation.answer = () => (fails() ? { outcome: 'dns-timeout' } : {});
    await simulation.advance(1_800);
    expect(simulation.timeline).toEqual(['check-unreliable']);
    expect(simulation.sentences()[0]).toMatch(/its name cannot be resolved in \d+ % of the probes/);
  });

  it('rare failures and two quick restarts are no finding', async () => {
    const simulation = await startWarm();
    const fails = chance(0.01, 1);
    simulation.answer = () => (fails() ? badGateway : {});
    await simulation.advance(4 * 3_600);
    for (const isUp of [false, true, false, true]) {
      simulation.answer = () => (isUp ? {} : badGateway);
      await simulation.advance(isUp ? 55 : 5);
    }
    await simulation.advance(600);
    expect(simulation.timeline).toEqual([]);
  });

  it('one lossy prober is shown, and alerts nobody', async () => {
    const simulation = await startWarm();
    const fails = chance(0.3, 1);
    simulation.answer = ({ name }) => (name === 'host-1' && fails() ? { outcome: 'connect-timeout' } : {});
    await simulation.advance(1_800);
    expect(simulation.sentences()).toEqual([expect.stringMatching(/^shop: fails only from zone-a: \d+ % .*quiet/)]);
    expect(simulation.alerts.size).toBe(0);
  });

  it.each([
    [false, []],
    ['40%', []],
    ['5%', ['check-unreliable']],
  ])('the limit %s gives %j for 15 percent of failures', async (unreliable, timeline) => {
    const simulation = await startWarm({ unreliable });
    const counts = new Map<string, number>();
    simulation.answer = ({ name }) =>
      (counts.set(name, (counts.get(name) ?? 0) + 1).get(name) ?? 0) % 7 === 1 ? badGateway : {};
    await simulation.advance(900);
    expect(simulation.timeline).toEqual(timeline);
  });
});

describe('slow', () => {
  it('a service that becomes 20 times slower is one finding, which lasts for hours and outlasts a restart', async () => {
    const simulation = await startWarm();
    simulation.answer = () => ({ durationMs: 800 });
    await simulation.advance(300);
    expect(simulation.report()).toMatchObject([{ state: 'up', verdict: 'slow' }]);
    await simulation.advance(6 * 3_600);
    expect(simulation.timeline).toEqual(['check-slow']);
    for (const host of simulation.hosts) await simulation.kill(host);
    for (const host of simulation.hosts) simulation.boot(host);
    await simulation.advance(60);
    expect(simulation.sentences()).toEqual([
      expect.stringMatching(/^shop: slow from 3 of 3 machines: 800 ms instead of \d\d ms$/),
    ]);
    simulation.answer = () => ({ durationMs: 40 });
    await simulation.advance(120);
    expect(simulation.sentences()).toEqual([]);
  });

  it('a slow prober, slow name resolution and two slow minutes are no finding', async () => {
    const simulation = await startWarm();
    simulation.answer = ({ name }) => ({ durationMs: name === 'host-1' ? 2_000 : 40 });
    await simulation.advance(900);
    simulation.answer = () => ({ durationMs: 2_040, resolutionMs: 2_000 });
    await simulation.advance(900);
    simulation.answer = () => ({ durationMs: 2_000 });
    await simulation.advance(120);
    simulation.answer = () => ({ durationMs: 40 });
    await simulation.advance(900);
    expect(simulation.timeline).toEqual([]);
  });

  it('busy probers whose own timers are on time still find a slow service', async () => {
    const simulation = await startWarm();
    for (const host of simulation.hosts) host.isOverloaded = true;
    simulation.answer = () => ({ durationMs: 2_000 });
    await simulation.advance(900);
    expect(simulation.timeline).toEqual(['check-slow']);
  });

  it('a site that has always been slow is no finding, unless its check has a limit', async () => {
    const simulation = await startWarm({}, 3_000);
    await simulation.advance(1_800);
    expect(simulation.timeline).toEqual([]);
    await simulation.apply({ shop: { url, slow: '2s' } });
    await simulation.advance(300);
    expect(simulation.sentences()).toEqual(['shop: slow from 3 of 3 machines: 3.0 s']);
  });

  it('a check on each node names the node whose service is slow', async () => {
    const simulation = await startWarm({ each: true }, 10);
    simulation.answer = ({ name }) => ({ durationMs: name === 'host-2' ? 1_300 : 10 });
    await simulation.advance(300);
    expect(simulation.sentences()).toEqual(['host-2: shop is slow: 1.3 s instead of 10 ms']);
  });
});

describe('passing states', () => {
  it('a new check has no finding, and an outage has one, although the probers vote at different moments', async () => {
    const simulation = await CheckSimulation.start(3, {});
    await simulation.apply({ shop: { url, severity: 'warning' } });
    expect(simulation.findings()).toEqual([]);
    await simulation.advance(200);
    const broken = new Set<string>();
    simulation.answer = ({ name }) => (broken.has(name) ? badGateway : {});
    const isEarly = (name: string): boolean => name === 'host-1';
    for (const { name } of simulation.hosts.filter((host) => isEarly(host.name))) broken.add(name);
    await simulation.advance(60);
    for (const { name } of simulation.hosts) broken.add(name);
    await simulation.advance(300);
    expect(simulation.findings()).toMatchObject([{ severity: 'warning' }]);
    for (const { name } of simulation.hosts.filter((host) => !isEarly(host.name))) broken.delete(name);
    await simulation.advance(60);
    broken.clear();
    await simulation.advance(600);
    expect(simulation.timeline).toEqual(['check-down', '']);
  });
});

it('the availability of a check outlasts an edit of the check', async () => {
  const simulation = await startWarm();
  const run = async (minutes: number): Promise<void> => {
    for (let minute = 0; minute < minutes; minute++)
      await simulation.advance(60).then(() => simulation.evaluateEverywhere());
  };
  await run(100);
  simulation.answer = () => badGateway;
  await run(30);
  simulation.answer = () => ({ durationMs: 40 });
  await simulation.apply({ shop: { url, contains: 'ok' } });
  await run(120);
  for (const { checks } of simulation.hosts)
    for (const { availability, durationSeconds, observedSeconds } of Object.values(
      reportHistory(checks!.totalsOf('shop')),
    )) {
      expect(observedSeconds / 60).toBeGreaterThan(245);
      expect(((1 - availability!) * observedSeconds) / 60).toBeCloseTo(30, -0.5);
      expect(durationSeconds).toBeCloseTo(0.04, 2);
    }
});
