/** Scenarios in which `npm run search -- --monitor` has found a lost or a false message. */
import { expect, it } from 'vitest';
import { monitorScenarioOf } from './generator.ts';
import { judge } from './judge.ts';
import { play, type Scenario } from './scenario.ts';

async function expectNoViolation(scenario: Scenario): Promise<void> {
  expect(judge(await play(scenario)).violations).toEqual([]);
}

it('a receiver gets the end of a problem that only a dead sender has seen', () =>
  expectNoViolation({
    seed: 6,
    senders: 3,
    sampleSeconds: 10,
    steps: [
      { at: 20, act: 'end-certificate', on: 'host-2', until: 80 },
      { at: 70, act: 'break-receiver', on: 'chat.example', until: 160 },
      { at: 150, act: 'cut-power', on: 'host-2' },
    ],
    end: 420,
  }));

it('an acknowledgement holds although its node has a clock that is ahead', () =>
  expectNoViolation({
    seed: 7,
    senders: 2,
    sampleSeconds: 10,
    steps: [
      { at: 1, act: 'fail-site', on: 'lasting' },
      { at: 70, act: 'move-clock', on: 'host-3', by: 7_200, until: 80 },
      { at: 72, act: 'acknowledge', on: 'host-3' },
    ],
    end: 100,
  }));

// The fault needs an order of the starts that shorter stories lack, so this test plays the whole seed.
it('an outage does not end when all nodes restart at once', () => expectNoViolation(monitorScenarioOf(23)));

it('an outage that peers date just after a jump of the sender’s clock gets no false duration', () =>
  expectNoViolation(monitorScenarioOf(2229)));
