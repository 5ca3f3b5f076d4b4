import { describe, expect, it } from 'vitest';
import { changesOf, newsOf, type Present, type Reason, reasonToSend, type Recipient, type Told } from './reason.ts';

const cause: Present = { role: 'cause', state: 'alerting' };
const nothing: Told = {};
const announced: Told = { begun: true };
const listed: Told = { begun: true, affected: true };
const acknowledged: Told = { begun: true, acknowledged: true, acknowledgement: true };
const victim = { role: 'victim' } as const;

const news: [Partial<Present>, Told, Reason | null][] = [
  [{}, announced, null],
  [{}, nothing, 'first'],
  [{ hasWorsened: true, hasUntoldVictim: true }, nothing, 'first'],
  [{ state: 'held', hasWorsened: true }, announced, null],
  [{ state: 'held' }, nothing, null],
  [{ state: 'held', isMuted: true }, announced, 'muted'],
  [{ state: 'held', isMuted: true }, nothing, null],
  [{}, { ...announced, muted: true }, 'unmuted'],
  [{ state: 'ended' }, announced, 'ended'],
  [{ state: 'ended' }, nothing, null],
  [{ state: 'harmless' }, announced, 'harmless'],
  [{ explainsEarlierMessage: true }, nothing, 'new-cause'],
  [{ explainsEarlierMessage: true }, announced, 'new-cause'],
  [{}, listed, 'outlasted'],
  [{ explainsEarlierMessage: true }, listed, 'first'],
  [{ hasRelapsed: true }, listed, 'first'],
  [{ hasRelapsed: true }, announced, null],
  [{ hasWorsened: true }, announced, 'worse'],
  [{ hasWorsened: true }, { ...announced, critical: true }, null],
  [{ harm: 'outage' }, { ...announced, mild: true }, 'worse'],
  [{ harm: 'outage' }, announced, null],
  [{ harm: 'mild' }, { ...announced, mild: true }, null],
  [{ hasUntoldVictim: true }, announced, 'new-harm'],
  [{ hasUntoldVictim: true, isAcknowledged: true }, acknowledged, 'new-harm'],
  [{ isUnsilenced: true }, announced, 'silence-ended'],
  [{ isUnsilenced: true }, nothing, 'silence-ended'],
  [{ isUnsilenced: true }, { ...announced, unsilenced: true }, null],
  [{ isUnsilenced: true, isAcknowledged: true }, acknowledged, null],
  [{ isLasting: true }, announced, 'lasting'],
  [{ isLasting: true }, { ...announced, lasting: true }, null],
  [{ isLasting: true, isAcknowledged: true }, acknowledged, null],
  [{ isAcknowledged: true }, acknowledged, null],
  [{}, acknowledged, 'unacknowledged'],
  [victim, nothing, 'first'],
  [victim, listed, null],
  [victim, { ...listed, acknowledged: true }, null],
  [{ ...victim, hasWorsened: true }, listed, 'worse'],
  [{ ...victim, state: 'ended' }, listed, 'ended'],
  [{ ...victim, isExplained: true }, announced, 'superseded'],
  [{ ...victim, isExplained: true, state: 'held' }, announced, 'superseded'],
  [{ ...victim, isExplained: true }, listed, null],
  [{ ...victim, isExplained: true, state: 'ended' }, announced, 'ended'],
  [{ ...victim, isExplained: true, state: 'replaced' }, listed, 'replaced'],
];

describe('a receiver that gets every message', () => {
  it.each(news)('gets for %o after %o: %s', (present, told, reason) => {
    expect(reasonToSend({ ...cause, ...present }, told, { isSelected: true })).toBe(reason);
  });

  // The message also changes the counters of the victims, from which two fields of the cause are derived.
  const withToldVictims = { hasUntoldVictim: false, explainsEarlierMessage: false };
  it.each(news.filter(([, , reason]) => reason !== null))(
    'gets nothing more once it has got %o after %o',
    (fields, told, reason) => {
      const present = { ...cause, ...fields };
      const changes = Object.entries(changesOf(reason ?? 'first', present, told));
      const after = Object.fromEntries(changes.map(([counter, change]) => [counter, change === 'odd']));
      expect(newsOf({ ...present, ...withToldVictims }, { ...told, ...after })).toBeNull();
    },
  );
});

const selected = { isSelected: true };
const unselected = { isSelected: false };

it.each<[Recipient, Partial<Present>, Told, Reason | null]>([
  [unselected, {}, nothing, null],
  [unselected, {}, listed, null],
  [{ ...unselected, knowsVictim: true }, { explainsEarlierMessage: true }, nothing, 'new-cause'],
  [unselected, { hasWorsened: true }, announced, 'worse'],
  [unselected, { state: 'ended' }, announced, 'ended'],
  [{ ...unselected, isLeftOut: true }, { hasWorsened: true }, announced, null],
  [{ ...unselected, isLeftOut: true }, { isAcknowledged: true }, announced, null],
  [{ ...selected, isLeftOut: true }, { state: 'ended' }, announced, null],
  [{ ...selected, isLeftOut: true }, { state: 'held' }, announced, null],
  [{ ...selected, isLeftOut: true }, { hasWorsened: true }, announced, 'worse'],
  [{ ...selected, isLeftOut: true }, {}, announced, 'selected'],
  [selected, { isAcknowledged: true }, announced, 'acknowledged'],
  [selected, { isAcknowledged: true }, { ...acknowledged, acknowledgement: false }, 'acknowledged'],
  [{ ...selected, isReminderDue: true }, {}, announced, 'reminder'],
  [{ ...selected, isReminderDue: true }, { state: 'held' }, announced, null],
  [{ ...selected, isReminderDue: true }, { isAcknowledged: true }, acknowledged, null],
])('the receiver %o gets for %o after %o: %s', (recipient, present, told, reason) => {
  expect(reasonToSend({ ...cause, ...present }, told, recipient)).toBe(reason);
});

it('an update that repeats what the counters say still changes a counter', () => {
  expect(changesOf('new-harm', { ...cause, hasUntoldVictim: true }, announced).repeated).toBe('next');
});
