/**
 * Tells people when something that they have set has stopped counting: a setting whose operator key was removed, a
 * silence that a full list has displaced, an edit of the policy that another edit has replaced unseen, or the rules of a
 * renamed or reinstalled host. Only some nodes know of such a loss, so these nodes publish it in their policy status, and
 * every sender derives the same finding.
 */
import { listOf } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import { happened, inState } from '@starling/monitor/api';
import type { KeptEntry } from '@starling/network/replicated';
import type { Lapse } from '@starling/telemetry/feature';
import type { FinderView, FindingDraft } from '../findings/finder.ts';
import { describeLostItems } from './lost-items.ts';
import { policyVersionOf, unpackPolicy } from './packing.ts';
import { type Loss, policyKind, policyStatusKind } from './record.ts';

/** A restored node gets the newer entries within this time, and an operator may be about to sign them again. */
const lapseDelayMs = 120_000;
/** A loss that nothing can mend is shown for this long. */
const shownMs = 86_400_000;
/** A policy that was signed this long after a loss is the operator's answer. The margin allows for the signer's clock. */
const answerMs = 60_000;
/** The losses of a node still count while the node restarts, so that a restart sends no second message. */
const maxAbsenceSeconds = 300;

/**
 * Compares the crossed policies with the policy in force. The author of a later policy may not know of the loss, so a later
 * policy mends a loss only if it lacks none of the lost items.
 */
export async function lostEditsOf(
  kept: readonly KeptEntry[],
  inForce: ReplicatedEntry,
): Promise<{ readonly losses: Loss[]; readonly mended: KeptEntry[] }> {
  const losses: Loss[] = [];
  const mended: KeptEntry[] = [];
  for (const item of kept) {
    const { reason, sinceMs, entry } = item;
    const lostText = reason === 'crossed' ? unpackPolicy(entry.value) : null;
    if (lostText === null) continue;
    const isAnswered = inForce.version > sinceMs + answerMs;
    const text = await describeLostItems(lostText, unpackPolicy(inForce.value) ?? '', isAnswered);
    if (text === null) mended.push(item);
    else losses.push({ type: 'crossed', name: policyVersionOf(lostText), sinceMs, text });
  }
  return { losses, mended };
}

/** Returns the losses that this node reports now. */
export function currentLosses(lapses: ReadonlyMap<string, Lapse>, others: readonly Loss[], nowMs: number): Loss[] {
  const ageOf = ({ sinceMs }: Loss): number => Math.abs(nowMs - sinceMs);
  const lapsed = [...lapses].map(([name, lapse]): Loss => ({ type: 'lapsed', name, ...lapse }));
  return [...others, ...lapsed.filter((loss) => loss.type === 'displaced' || ageOf(loss) >= lapseDelayMs)].filter(
    (loss) => isLapsedPolicy(loss) || ageOf(loss) < shownMs,
  );
}

export function lossFindings({ nodes, record, nameOf, localTime }: FinderView): FindingDraft[] {
  const byId = new Map<string, { loss: Loss; sinceMs: number; names: string[] }>();
  for (const node of nodes) {
    const { id, state } = node;
    for (const loss of record(policyStatusKind, id)?.losses ?? []) {
      if (state !== 'alive' && node.ageSeconds > maxAbsenceSeconds) continue;
      const key = `${loss.type} ${loss.name}`;
      const known = byId.get(key) ?? { loss, sinceMs: Number.POSITIVE_INFINITY, names: [] };
      known.sinceMs = Math.min(known.sinceMs, localTime(id, loss.sinceMs));
      known.names.push(nameOf(id));
      byId.set(key, known);
    }
  }
  return [...byId.values()].map(({ loss, sinceMs, names }) => ({
    subject: {
      type: 'network',
      nodes: [],
      name: loss.type === 'crossed' || isLapsedPolicy(loss) ? 'The policy' : 'A setting',
    },
    severity: 'warning',
    since: new Date(sinceMs).toISOString(),
    evidence: { nodes: names.length },
    ...wordingOf(loss, listOf(names.sort())),
  }));
}

function isLapsedPolicy({ type, name }: Loss): boolean {
  return type === 'lapsed' && name === policyKind.name;
}

function wordingOf(loss: Loss, machines: string): Pick<FindingDraft, 'cause' | 'id' | 'text' | 'statement'> {
  const { type, name, text } = loss;
  if (type === 'crossed') {
    const detail = `another edit was made without it, and the policy in force ${text}`;
    return {
      cause: 'policy-edit-lost',
      id: `policy-edit-lost:${name}`,
      text: `An edit of the policy (version ${name}) was lost: ${detail}`,
      statement: {
        subject: 'an edit of the policy',
        ...happened('was lost'),
        figures: `version ${name}`,
        detail,
        remark: `repeat the edit; its text is kept on ${machines}: starling policy --lost --from NAME`,
        end: 'is no longer shown as lost',
        timing: 'moment',
      },
    };
  }
  if (isLapsedPolicy(loss)) {
    const detail = `its mutes, windows and routes have ended, and its rules and checks stay only on ${machines}`;
    return {
      cause: 'policy-lapsed',
      text: `The policy is signed by a removed operator key: ${detail}`,
      statement: {
        subject: 'the policy',
        ...inState('signed by a removed operator key'),
        detail,
        remark: 'apply your own copy with a present key',
        end: 'no longer depends on a removed operator key',
      },
    };
  }
  const { detail, remark } = {
    lapsed: { detail: `the operator key that signed it was removed from ${machines}`, remark: '' },
    displaced: {
      detail: `the list of ${name} is full`,
      remark: 'to make room, use one silence for a label instead of many for machines',
    },
    renamed: { detail: `${machines} had another name before`, remark: 'select the new name in the policy' },
    reinstalled: { detail: `${machines} was installed again`, remark: 'give it its former labels and rules file' },
  }[type];
  return {
    cause: 'setting-lapsed',
    id: `setting-lapsed:${name}`,
    text: `A setting has lapsed, because ${detail}: ${text}`,
    statement: {
      subject: text,
      ...happened('lapsed'),
      detail,
      ...(remark !== '' && { remark }),
      end: 'is no longer shown as lapsed',
      timing: 'moment',
    },
  };
}
