/**
 * Compares a member of an incident with what one receiver was last told about it, and names the reason for a message.
 * The functions are pure. Waiting, flapping and the turns of the senders are later stages (notification-plan.ts).
 */
import type { Change, Counter } from './told-counts.ts';

/** What is true of a problem now. The fields of a cause describe its whole incident. */
export interface Present {
  readonly role: 'cause' | 'victim';
  /**
   * - `held`: nothing can be said yet, for example because of a silence, an absent machine or recovering victims.
   * - `harmless`: the cause lasts and does not alert, and its victims have recovered.
   * - `replaced`: the status no longer lists the problem, because its cause says the same or more.
   */
  readonly state: 'alerting' | 'held' | 'harmless' | 'replaced' | 'ended';
  /** True if the problem is critical, and was a warning or can have been one. */
  readonly hasWorsened?: boolean;
  /** Whether a symptom is an outage, or a milder form such as an unreliable check. */
  readonly harm?: 'outage' | 'mild' | undefined;
  /** True if a silence has covered the problem, and has ended. */
  readonly isUnsilenced?: boolean;
  /** True if the incident lasts, and mutes of the policy cover all of it. */
  readonly isMuted?: boolean;
  /** True if the problem flapped, and has now lasted. */
  readonly isLasting?: boolean;
  /** True if harm, or a victim behind a guess, has been in no message. */
  readonly hasUntoldVictim?: boolean;
  /** True if a finding that is now a victim was announced in a separate message, or as harm of another cause. */
  readonly explainsEarlierMessage?: boolean;
  /** True if the problem has ended and begun again since the last message. */
  readonly hasRelapsed?: boolean;
  /** True if the problem has ended before stalling senders could announce it. */
  readonly isMissed?: boolean;
  readonly isAcknowledged?: boolean;
  /** True if the problem is a victim of a firing cause that people know, or are about to hear of. */
  readonly isExplained?: boolean;
}

/** The counters that are odd, which say what the last messages have said (told-counts.ts). */
export type Told = { readonly [Name in Counter]?: boolean };

type Changes = { readonly [Name in Counter]?: Change };

export interface Recipient {
  /** True if the routes of the policy select the receiver for the incident as it is now. */
  readonly isSelected: boolean;
  /** True if the receiver did not get the earlier messages about the incident. */
  readonly isLeftOut?: boolean;
  /** True if the receiver has got a message of its own about a victim, which now ends with the cause. */
  readonly knowsVictim?: boolean;
  readonly isReminderDue?: boolean;
}

/** The reasons that tell no change of the incident. One message has one reason, and the earlier reason goes first. */
export const followUps = ['selected', 'acknowledged', 'reminder'] as const;

type End = Exclude<Present['state'], 'alerting' | 'held'> | 'missed';
type Update =
  | 'outlasted'
  | 'silence-ended'
  | 'lasting'
  | 'worse'
  | 'new-harm'
  | 'unacknowledged'
  | 'superseded'
  | 'muted'
  | 'unmuted';
export type Reason = 'first' | 'new-cause' | Update | End | (typeof followUps)[number];

/** Returns null if the receiver needs no message. */
export function reasonToSend(present: Present, told: Told, recipient: Recipient): Reason | null {
  const { isSelected, isLeftOut, knowsVictim, isReminderDue } = recipient;
  const news = newsOf(present, told);
  if (news === 'missed') return isSelected ? news : null;
  if (isEnd(news) || news === 'muted') return isLeftOut ? null : news;
  if (news !== null) return isSelected || (isUpdate(present, told) ? !isLeftOut : knowsVictim) ? news : null;
  if (present.state !== 'alerting') return null;
  if (isLeftOut) return isSelected ? 'selected' : null;
  if (present.isAcknowledged) return told.acknowledgement ? null : 'acknowledged';
  return isReminderDue ? 'reminder' : null;
}

/** Returns what has changed since the last message. An acknowledged incident gets no message that only says that it lasts. */
// oxlint-disable-next-line complexity
export function newsOf(present: Present, told: Told): Reason | null {
  const { role, state, isAcknowledged } = present;
  if (present.isExplained && state !== 'ended' && told.begun && !told.affected) return 'superseded';
  if (state === 'held') return present.isMuted && told.begun && !told.muted ? 'muted' : null;
  if (state !== 'alerting') return told.begun ? state : missedIn(present);
  if (present.isUnsilenced && !told.unsilenced && !isAcknowledged) return 'silence-ended';
  if (told.begun && !isUpdate(present, told))
    return present.explainsEarlierMessage || present.hasRelapsed ? 'first' : 'outlasted';
  if (present.isLasting && !told.lasting && !isAcknowledged) return 'lasting';
  if (!told.begun) return present.explainsEarlierMessage ? 'new-cause' : 'first';
  if ((present.hasWorsened && !told.critical) || (present.harm === 'outage' && told.mild)) return 'worse';
  if (present.hasUntoldVictim) return 'new-harm';
  if (present.explainsEarlierMessage) return 'new-cause';
  if (role === 'cause' && told.muted) return 'unmuted';
  return role === 'cause' && told.acknowledged && !isAcknowledged ? 'unacknowledged' : null;
}

function missedIn({ isMissed }: Present): Reason | null {
  return isMissed === true ? 'missed' : null;
}

export function isEnd(reason: Reason | null): reason is End {
  return reason === 'ended' || reason === 'harmless' || reason === 'replaced' || reason === 'missed';
}

/** Returns false if people have not heard of the problem, or know a present cause only as a victim. */
export function isUpdate({ role }: Present, { begun = false, affected }: Told): boolean {
  return begun && (role === 'victim' || !affected);
}

/** "Began and ended" counts as both messages of an occurrence. */
function changesOfEnd(reason: End): Changes {
  return { begun: reason === 'missed' ? 'next' : 'even', critical: 'even', acknowledged: 'even', muted: 'even' };
}

/** Returns how a message changes the counters of its problem. */
// oxlint-disable-next-line complexity
export function changesOf(reason: Reason, present: Present, told: Told): Changes {
  if (isEnd(reason)) return changesOfEnd(reason);
  if (reason === 'muted') return { muted: 'odd' };
  if (reason === 'acknowledged') return { acknowledgement: 'odd', acknowledged: 'odd' };
  if (reason === 'selected' || reason === 'reminder') return {};
  const { role, harm, hasWorsened, isUnsilenced, isLasting, isAcknowledged } = present;
  const ofHarm: Changes = harm === 'outage' ? { mild: 'even' } : {};
  if (reason === 'superseded') return { affected: 'odd', ...ofHarm };
  const stated: Changes = {
    begun: 'odd',
    ...(hasWorsened && { critical: 'odd' }),
    ...(isUnsilenced && { unsilenced: 'odd' }),
    ...(isLasting && !isAcknowledged && { lasting: 'odd' }),
  };
  return {
    // The counter `affected` comes first, because a record that is full drops the oldest counters.
    ...(!isUpdate(present, told) && { affected: role === 'victim' ? 'odd' : 'even' }),
    ...stated,
    ...ofHarm,
    ...(told.muted && { muted: 'even' }),
    ...(harm === 'mild' && !told.begun && { mild: 'odd' }),
    ...(role === 'cause' && !isAcknowledged && { acknowledged: 'even' }),
    // Other senders learn of a message only if it changes a counter.
    ...(role === 'cause' && Object.keys(stated).every((name) => told[name as Counter]) && { repeated: 'next' }),
  };
}
