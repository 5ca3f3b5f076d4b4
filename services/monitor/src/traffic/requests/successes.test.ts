import { expect, it } from 'vitest';
import { DeadEnds } from '../entrances/dead-ends.ts';
import { noCounts, stepMs } from './counts.ts';
import { combineSuccesses, SuccessWatch } from './successes.ts';

/** Returns whether the last probe fails. The probe gets a page in the steps of `before`, and then a redirect to HTTPS. */
function endsInOutage(before: readonly number[], after: readonly number[], hasTls = false): boolean {
  const watch = new SuccessWatch();
  const deadEnds = new DeadEnds();
  const page = { outcome: 'passed', status: 200, durationMs: 1, certificate: null } as const;
  const outcomes = [...before, ...after].map((requests, index) => {
    const nowMs = (index + 1) * stepMs;
    watch.step({ ...noCounts(), requests }, nowMs);
    const visit = index < before.length ? page : { ...page, status: 301, demandedTlsPort: 443 };
    const situation = { nowMs, successes: () => watch.at(nowMs), hasTlsAt: () => hasTls };
    return deadEnds.judge(visit, { usual: 'page' }, situation).outcome;
  });
  return outcomes.at(-1) !== 'passed';
}

const busy = [60, 60, 60, 60, 60, 60];
const silence = [0, 0, 0, 0];

it('a new redirect to HTTPS is an outage from the end of steady successes until the next success', () => {
  expect(endsInOutage(busy, silence)).toBe(true);
  expect(endsInOutage(busy, [...silence, 1, 0])).toBe(false);
});

it.each([
  ['the site has few visitors', [3, 3, 3, 3, 3, 3], false],
  ['its visitors come in bursts', [...busy, 0, 200, 200], false],
  ['the visitors had left before', [...busy, 0, 0], false],
  ['another server of the machine has HTTPS', busy, true],
])('a new redirect to HTTPS is no outage if %s', (_, before, hasTls) => {
  expect(endsInOutage(before, silence, hasTls)).toBe(false);
});

it('successes that move to another backend have not ceased', () => {
  const former = { lastAtMs: stepMs, haveCeased: true };
  expect(combineSuccesses([former, { lastAtMs: 2 * stepMs, haveCeased: false }]).haveCeased).toBe(false);
});
