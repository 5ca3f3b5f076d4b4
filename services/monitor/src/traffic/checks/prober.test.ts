import { expect, it } from 'vitest';
import { validPolicy } from '../../core/policy/policy.fixture.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { OwnDelay } from '../../core/verdicts/own-delay.ts';
import { Prober } from './prober.ts';

const noAnswer = 0;

/** Probes a site for ten minutes. `statusOf` gets the times of all requests so far, in seconds, the present one last. */
async function probeSite(fields: object, statusOf: (requests: number[], now: number) => number) {
  const time = new VirtualTime();
  const requests: number[] = [];
  const downAt: number[] = [];
  const recoveries: { at: number; isUnreliable: boolean }[] = [];
  const prober: Prober = new Prober({
    clock: time,
    scheduler: time.scheduler,
    probe: async ({ timeoutMs }) => {
      requests.push(time.monotonicMs / 1_000);
      const status = statusOf(requests, time.monotonicMs / 1_000);
      if (status === noAnswer) {
        await new Promise((resolve) => time.scheduler.after(timeoutMs, () => resolve(null)));
        return { outcome: 'response-timeout', status, durationMs: timeoutMs, certificate: null };
      }
      return { outcome: status === 200 ? 'passed' : 'wrong-status', status, durationMs: 5, certificate: null };
    },
    earlierVoteOf: () => undefined,
    onOutcome: () => {
      const at = time.monotonicMs / 1_000;
      const isUnreliable = prober.qualities()[0]?.quality.unreliable?.isConfirmed === true;
      if (prober.votes().votes[0]?.outcome !== 'passed') downAt.push(at);
      else if (downAt.length > 0) recoveries.push({ at, isUnreliable });
    },
    onQuality: () => undefined,
    onResolverFailure: () => undefined,
    ownDelay: new OwnDelay({ scheduler: time.scheduler }),
  });
  prober.setChecks((await validPolicy({ checks: { api: { url: 'http://api/', ...fields } } })).checks);
  await time.advance(600_000);
  return { requests, downAt, recoveries, lastPasses: prober.lastPasses(), quality: prober.qualities()[0]?.quality };
}

it.each([
  [{ every: '30s' }, 6, 429],
  [{ every: '30s' }, 3, 503],
  [{ every: '20s' }, 4, 403],
  [{ every: '2m' }, 1, 429],
  [{}, 5, 503],
])(
  'one failure of a check with %j does not turn a limit of %d requests a minute into an outage',
  async (fields, limit, status) => {
    const { downAt, quality } = await probeSite(fields, (requests, now) => {
      if (requests.length === 2) return 502;
      return requests.filter((at) => now - at < 60).length > limit ? status : 200;
    });
    expect([downAt, quality?.unreliable]).toEqual([[], null]);
  },
);

it('extra probes at most triple the rate that the policy sets', async () => {
  const { requests } = await probeSite({ every: '90s' }, ({ length }) => (length === 2 ? 502 : 200));
  expect(requests.slice(0, 5)).toEqual([0, 90, 95, 125, 155]);
});

it('an outage that begins during extra probes is found within one interval and its confirmation', async () => {
  const { downAt } = await probeSite({}, ({ length }, now) => (length === 2 ? 502 : now >= 80 ? 503 : 200));
  expect(downAt).toEqual([expect.toSatisfy((at: number) => at <= 80 + 60 + 25)]);
});

it('a hang that begins during extra probes is reported with one confirmation after a rate limit has ended', async () => {
  const { downAt } = await probeSite({}, ({ length }, now) => (length === 2 ? 502 : now >= 80 ? noAnswer : 200));
  expect(downAt).toEqual([80 + 60 + 15]);
});

it('two short failures a minute apart do not count as one outage', async () => {
  const isBroken = (now: number) => now === 80 || (now >= 140 && now < 143);
  const { downAt } = await probeSite({}, ({ length }, now) => (length === 2 ? 502 : isBroken(now) ? 503 : 200));
  expect(downAt).toEqual([]);
});

it('a broken server is believed at once, also during extra probes', async () => {
  const { downAt } = await probeSite({}, ({ length }, now) => (length === 2 ? 502 : now >= 80 ? 500 : 200));
  expect(downAt).toEqual([expect.toSatisfy((at: number) => at <= 100)]);
});

it('an outage whose status changes is confirmed after 5 s', async () => {
  expect((await probeSite({ every: '5m' }, ({ length }) => [200, 502][length - 1] ?? 503)).downAt).toEqual([305]);
});

it.each([
  [80, []],
  [100, [150]],
])('with an allowed outage of 90 s, an outage of %d s is reported at %j', async (seconds, expected) => {
  const { downAt } = await probeSite({ for: '90s' }, (_, now) => (now >= 60 && now < 60 + seconds ? 502 : 200));
  expect(downAt).toEqual(expected);
});

it.each([
  [80, []],
  [100, [150]],
])('with an allowed outage of 90 s, a hang of %d s is reported at %j', async (seconds, expected) => {
  const fields = { for: '90s', timeout: '5s' };
  const { downAt } = await probeSite(fields, (_, now) => (now >= 60 && now < 60 + seconds ? noAnswer : 200));
  expect(downAt).toEqual(expected);
});

it('a failing check tells its last unbroken series of passes', async () => {
  const { requests, lastPasses } = await probeSite({}, ({ length }, now) => (length === 2 || now > 400 ? 502 : 200));
  const [{ atMs = 0, firstAtMs = 0 } = {}] = lastPasses;
  const passes = requests.filter((at, index) => index >= 2 && at <= 400);
  expect(atMs - firstAtMs).toBe(1_000 * ((passes.at(-1) ?? 0) - (passes[0] ?? 0)));
  expect(lastPasses[0]?.maxPauseMs).toBe(1_000 * Math.max(...passes.slice(1).map((at, i) => at - (passes[i] ?? 0))));
});

it('an outage ends within ten seconds of its repair', async () => {
  const { recoveries } = await probeSite({}, (_, now) => (now >= 60 && now < 143 ? 502 : 200));
  expect(recoveries).toEqual([{ at: expect.toSatisfy((at: number) => at <= 153), isUnreliable: false }]);
});

it('an outage after which one of two replicas still fails continues as an unreliable check', async () => {
  const { recoveries } = await probeSite({}, ({ length }, now) => (now < 200 || length % 2 === 0 ? 502 : 200));
  expect(recoveries).toEqual([{ at: expect.toSatisfy((at: number) => at <= 290), isUnreliable: true }]);
});

it('the probes that confirm a recovery do not turn a rate limit into a lasting fault', async () => {
  const { recoveries, quality } = await probeSite({}, (requests, now) => {
    if (now < 200) return 502;
    return now - (requests.at(-2) ?? 0) < 1 ? 429 : 200;
  });
  expect([recoveries.length, quality?.unreliable]).toEqual([1, null]);
});
