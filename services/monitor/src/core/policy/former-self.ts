/**
 * Finds the rules and checks that a host has lost by a new name or by a reinstallation. Neither act is meant to end any
 * watching, so the loss is a warning (losses.ts), whereas a selector that has never matched is only a doubt.
 *
 * For example, the rule `backup` has `on: { name: db-1 }`, and db-1 restarts as db-main. The node has stored its former
 * name. A reinstalled host has stored nothing, and reads the labels and rules of its predecessor from that node's records.
 */
import { listOf, qualifiedNameOf } from '@starling/contract';
import type { FeatureContext } from '../feature/feature.ts';
import { rulesKind } from '../rules/rules-record.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import type { Policy } from './policy.ts';
import { type Loss, policyStatusKind } from './record.ts';
import { isSelected } from './selector.ts';

type Labels = Readonly<Record<string, string>>;

interface FormerSelf {
  readonly type: 'renamed' | 'reinstalled';
  readonly name: string;
  readonly labels: Labels;
  /** The names of the predecessor's rules that differ from the defaults, and the version of its policy. */
  readonly rules: readonly string[];
  readonly policy: string;
  readonly sinceMs: number;
}

export interface StoredSelf {
  readonly name: string;
  readonly former?: FormerSelf | undefined;
}

const { text, list, map, object, time } = stored;
const formerSchema = object({
  type: { type: 'string', enum: ['renamed', 'reinstalled'] },
  name: text,
  labels: map(text),
  rules: list(text),
  policy: text,
  sinceMs: time,
});

export const nameFile: StateDeclaration<StoredSelf> = {
  name: 'name.json',
  maxBytes: 65_536,
  content: 'name of this node',
  schema: object({ name: text }, { former: formerSchema }),
};

/** A new node needs this long to get the policy and its labels. */
const settleMs = 30_000;
/** A new node knows all other nodes within this time. */
const searchMs = 600_000;

/** Returns a function that lists the present loss, if there is one. Call that function with each measurement. */
export async function followFormerSelf(context: FeatureContext): Promise<(policy: Policy | null) => Loss[]> {
  const { self, clock, network } = context;
  const state = await context.state(nameFile);
  const startMs = Math.floor(clock.now().wallMs);
  const { name = self.name, former: storedFormer } = state.loaded ?? {};
  const renamed: FormerSelf = { type: 'renamed', name, labels: self.labels(), rules: [], policy: '', sinceMs: startMs };
  // A host that takes its former name back has undone the change.
  let former = name === self.name ? storedFormer : storedFormer?.name === self.name ? undefined : renamed;
  state.track(() => ({ name: self.name, former }));
  void state.save();
  return (policy) => {
    const { wallMs } = clock.now();
    // The records of the predecessor arrive one by one, and vanish when this node dismisses the predecessor.
    if (state.loaded === null && wallMs - startMs < searchMs) {
      former = findPredecessor(context, startMs) ?? former;
      void state.save();
    }
    if (former === undefined || wallMs - former.sinceMs < settleMs) return [];
    const before = former;
    const present = { name: self.name, labels: self.labels() };
    const ownRules = network.record(rulesKind, self.id);
    // Under one policy, only the host's own rules file makes a difference. Helm changes the file of a pod on purpose.
    const hasOwnFile = before.policy === (policy?.version ?? '') && context.machine.host.system.container !== 'pod';
    const isMissing = (rule: string): boolean =>
      ownRules?.omitted === 0 && !ownRules.rules.some((own) => own.name === rule);
    const unselected = (noun: string, items: Policy['rules'] | Policy['checks'] = []): string[] =>
      items.flatMap(({ name: item, on }) =>
        isSelected(on, before) && !isSelected(on, present) ? `${noun} ${item}` : [],
      );
    const lost = new Set([
      ...unselected('rule', policy?.rules),
      ...before.rules.flatMap((rule) => (hasOwnFile && isMissing(rule) ? `rule ${rule}` : [])),
      ...unselected('check', policy?.checks),
    ]);
    const loss = { type: before.type, name: self.id.slice(0, 16), sinceMs: before.sinceMs };
    return lost.size === 0 ? [] : [{ ...loss, text: listOf([...lost]) }];
  };
}

function findPredecessor({ self, network }: FeatureContext, sinceMs: number): FormerSelf | undefined {
  const ownName = qualifiedNameOf({ name: self.name, labels: self.labels() });
  const node = network
    .statuses()
    .filter(({ id, state }) => id !== self.id && (state === 'failed' || state === 'left'))
    .find((absent) => qualifiedNameOf(absent) === ownName);
  if (node === undefined) return undefined;
  const changed = network.record(rulesKind, node.id)?.rules.filter(({ definition }) => definition !== '') ?? [];
  return {
    type: 'reinstalled',
    name: node.name,
    labels: node.labels,
    rules: changed.map(({ name }) => name),
    policy: network.record(policyStatusKind, node.id)?.applied ?? '',
    sinceMs,
  };
}
