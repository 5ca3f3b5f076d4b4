/** The judge must notice each kind of wrong answer. These runs are written by hand, and start no fleet. */
import { expect, it } from 'vitest';
import type { Harm } from '../rig/visitors.ts';
import { acts } from './acts.ts';
import { judge, type Verdict } from './judge.ts';
import type { Step } from './scenario.ts';
import { systemOf } from './system.ts';

const end = 600;
const database = 'host-3/postgresql';
const databaseDown = 'host-3: port 5432 (postgresql) has stopped listening';
const appDown = 'host-2: port 8080 (app) has stopped listening';
const crash: Step = { at: 100, act: 'crash', on: database };

/** Each step stops its target, and a stopped database also stops the shop. The chat has a text for each second. */
function verdictOf(steps: readonly Step[], chat: Readonly<Record<number, string>>, repairedAt = end): Verdict {
  const deeds = steps.map((step) => ({
    step,
    role: acts[step.act].role,
    defects: step.act === 'silence' || step.act === 'tune' ? [] : [step.on],
    fromMs: step.at * 1_000,
    toMs: (step.until ?? end) * 1_000,
  }));
  const harms = deeds.flatMap(({ defects, fromMs, toMs }): Harm[] => {
    const failing = defects.includes(database) ? [database, 'host-1/haproxy'] : defects;
    return failing.map((service) => ({
      service,
      share: 1,
      cutSets: [defects],
      fromMs,
      toMs: Math.min(toMs, repairedAt * 1_000),
    }));
  });
  const messages = Object.entries(chat).map(([at, text]) => ({ atMs: Number(at) * 1_000, sender: 'host-1', text }));
  return judge({ system: systemOf([]), deeds, harms, messages, startMs: 0, endMs: end * 1_000 });
}

function violated(...args: Parameters<typeof verdictOf>): string[] {
  return verdictOf(...args).violations.map(({ property }) => property);
}

it('a message with the true cause is right, and a message with only the symptom is allowed', () => {
  const withCause = verdictOf([crash], { 130: `Critical: ${databaseDown}\nAffected: shop` });
  expect(withCause).toMatchObject({ violations: [], rightCauses: 1, trials: { told: 1, cause: 1 } });
  const withSymptom = verdictOf([crash], { 130: `Critical: shop: down, since 00:05 UTC; before: ${databaseDown}` });
  expect(withSymptom).toMatchObject({ violations: [], rightCauses: 0, trials: { told: 1, cause: 0 } });
});

it('a "because" must name a fault that did the harm', () => {
  const steps: Step[] = [{ at: 0, act: 'crash', on: 'host-2/app' }, crash];
  const right = verdictOf(steps, { 130: `Critical: shop is down, because ${databaseDown}` });
  expect(right).toMatchObject({ violations: [], rightCauses: 1, becauses: { all: 1, wrong: 0 } });
  const wrong = verdictOf(steps, { 130: `Critical: shop is down, probably because ${appDown}` });
  expect(wrong).toMatchObject({ violations: [{ property: 'cause' }], rightCauses: 0, becauses: { all: 1, wrong: 1 } });
});

it('the culprit counts as first only as the first lead, and a lead must be true', () => {
  const withLeads = (...leads: string[]): Verdict =>
    verdictOf([crash], { 130: ['Critical: shop is down', ...leads.map((lead, i) => `${i + 1}. ${lead}`)].join('\n') });
  const ofClient = 'app on host-2 waits for postgresql';
  const ofCulprit = 'postgresql on host-3 keeps its clients waiting';
  expect(withLeads(ofCulprit, ofClient)).toMatchObject({ violations: [], rightCauses: 1, amongThree: 1 });
  expect(withLeads(ofClient, ofCulprit)).toMatchObject({ violations: [], rightCauses: 0, amongThree: 1 });
  for (const untrue of ['Changed just before, on host-2: /etc/hosts was changed', `${ofCulprit}: "ERROR coupon 7"`])
    expect(withLeads(untrue).violations).toMatchObject([{ property: 'leads' }]);
});

it('the change that broke a service counts as its culprit, and a harmless change must not come first', () => {
  const steps: Step[] = [
    { at: 0, act: 'tune', on: 'host-1/haproxy', until: 1 },
    { at: 100, act: 'bad-config', on: database },
  ];
  const after = (change: string): Verdict => verdictOf(steps, { 130: `Critical: shop is down\n1. Changed ${change}` });
  const culprit = after('just before, on host-3: /etc/postgresql/postgresql.conf was changed');
  expect(culprit).toMatchObject({ violations: [], rightCauses: 1 });
  for (const path of ['/etc/haproxy/tuning.conf', '/etc/motd'])
    expect(after(`2 min before, on host-1: ${path} was changed`)).toMatchObject({
      violations: [{ property: 'harmless' }],
      amongThree: 0,
    });
});

it('an outage is hidden if its message is missing, late, or only a warning', () => {
  expect(violated([crash], {})).toEqual(['told']);
  expect(violated([crash], { 260: 'Critical: shop: down' })).toEqual(['told']);
  expect(violated([crash], { 130: 'Warning: shop: down' })).toEqual(['told']);
});

it('a silence excuses only the harm that its machine has set off', () => {
  expect(violated([{ at: 0, act: 'silence', on: 'host-3' }, crash], {})).toEqual([]);
  expect(violated([{ at: 0, act: 'silence', on: 'host-2' }, crash], {})).toEqual(['told']);
});

it('a harmless fault that takes the blame is a wrong cause', () => {
  const steps: Step[] = [{ at: 0, act: 'crash', on: 'host-2/app' }, crash];
  expect(violated(steps, { 130: `Critical: ${appDown}\nProbably affected: shop` })).toEqual(['cause']);
  expect(violated(steps, { 130: `Critical: ${appDown}\nAt risk: shop` })).toEqual(['cause']);
  expect(violated(steps, { 130: `Critical: ${databaseDown}\nAt risk: shop` })).toEqual([]);
});

it('a client is not to blame for a dead server', () => {
  const text = 'Critical: host-2 cannot reach port 5432 on host-3; host-1 can, so the fault is at host-2';
  expect(violated([crash], { 130: text })).toEqual(['cause']);
});

it('maintenance may cause no message, and a covered crash only a warning', () => {
  expect(violated([{ at: 0, act: 'maintenance', on: 'host-2/app' }], { 30: `Warning: ${appDown}` })).toEqual(['quiet']);
  expect(violated([{ at: 0, act: 'crash', on: 'host-2/app' }], { 30: `Warning: ${appDown}` })).toEqual([]);
  expect(violated([{ at: 0, act: 'crash', on: 'host-2/app' }], { 30: `Critical: ${appDown}` })).toEqual(['severity']);
});

it('five messages about one fault are too many', () => {
  const chat = Object.fromEntries([130, 140, 150, 160, 170].map((at) => [at, 'Critical: shop: down']));
  expect(violated([crash], chat)).toEqual(['bounded']);
});

it('the last message is false if it resolves an outage that lasts, or leaves a repaired fault open', () => {
  const alert = { 130: `Critical: ${databaseDown}\nAffected: shop` };
  const resolved = { ...alert, 320: `Resolved: host-3. The problem was: port 5432\nAffected until then: shop` };
  expect(violated([crash], resolved)).toEqual(['truthful']);
  expect(violated([{ ...crash, until: 300 }], alert)).toEqual(['truthful']);
  expect(violated([{ ...crash, until: 300 }], resolved)).toEqual([]);
});

it('a resolved message during the fault is false, even if a later message takes it back', () => {
  const alert = `Critical: ${databaseDown}\nAffected: shop`;
  const chat = { 130: alert, 220: 'Resolved: host-3. The problem was: port 5432', 260: alert };
  expect(violated([crash], chat)).toEqual(['truthful']);
});

it('a bad release makes "works again" false, and leaves "runs again" true', () => {
  const release: Step = { at: 100, act: 'bad-release', on: 'host-2/app' };
  const chatWith = (state: string) => ({ 130: `Warning: ${appDown}`, 500: `Resolved: app on host-2 ${state} again` });
  expect(violated([release], chatWith('works'))).toEqual(['truthful']);
  expect(violated([release], chatWith('runs'))).toEqual([]);
  expect(violated([{ ...release, act: 'crash' }], chatWith('runs'))).toEqual(['truthful']);
});

it('a resolved message is true if something else, such as a reboot, has repaired the service', () => {
  const chat = { 130: `Warning: ${appDown}`, 500: 'Resolved: app on host-2 runs again' };
  expect(violated([{ at: 100, act: 'crash', on: 'host-2/app' }], chat, 450)).toEqual([]);
});

it('the end of a crash of the balancer calls the shop resolved, unless an open alert lists the shop', () => {
  const steps: Step[] = [crash, { at: 150, act: 'crash', on: 'host-1/haproxy', until: 250 }];
  const ofBalancer = { 170: 'Critical: haproxy on host-1 is down', 300: 'Resolved: haproxy on host-1 runs again' };
  expect(violated(steps, ofBalancer)).toContain('truthful');
  expect(violated(steps, { 130: `Critical: ${databaseDown}\nAffected: shop`, ...ofBalancer })).toEqual([]);
});

it('after a mishap, no alert may call a machine missing that has been up for a minute', () => {
  const kill: Step = { at: 100, act: 'kill-sender', on: 'host-1', until: 200 };
  const alert = 'Critical: host-1 is missing because it stopped answering';
  expect([150, 250, 270].map((at) => violated([kill], { [at]: alert }))).toEqual([[], [], ['truthful']]);
});
