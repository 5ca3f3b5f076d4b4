/** Makes a program obey, store and repeat the two lists that an operator signs for all members: revocations and seeds. */
import {
  decodeEntries,
  encodeEntries,
  type EntryKind,
  fromHex,
  type NodeId,
  type ReplicatedEntry,
  revocationEntries,
  revocationsApplied,
  seedEntries,
  seedListIn,
} from '@starling/gossip';
import { openState, type Scheduler, type State } from '@starling/runtime';
import type { LocalMember, MemberResources } from '../local-member.ts';
import type { MemberList } from '../members/member-list.ts';
import { openReplica, type ReplicaHost } from '../replicated/replica.ts';
import { followRevocations } from '../replicated/revocations.ts';

export const operatorListKinds: readonly number[] = [
  revocationEntries.number,
  revocationsApplied.number,
  seedEntries.number,
];

export interface OperatorListOptions extends Pick<
  MemberResources,
  'settings' | 'identity' | 'storage' | 'clock' | 'log'
> {
  readonly operatorKeys: readonly string[];
  readonly scheduler: Scheduler;
  readonly member: LocalMember;
  readonly members: MemberList;
}

/** Applies the stored lists, and then their changes. Resolves to the function that saves the lists at the stop. */
export async function followOperatorLists(options: OperatorListOptions): Promise<() => Promise<unknown>> {
  const { member, operatorKeys } = options;
  const states: Pick<State<unknown>, 'save'>[] = [];
  const follow = async (kind: EntryKind, onChange: (entries: readonly ReplicatedEntry[]) => void): Promise<void> => {
    const maySign = (signer: string): boolean => operatorKeys.includes(signer);
    const host = replicaHostOf(options, kind, (state) => states.push(state));
    onChange((await openReplica(host, { kind, maySign, keepsLapsed: true, onChange })).entries());
  };
  const applyRevocations = followRevocations((revoked, digest) => {
    member.revoked.replace(revoked);
    submit(member, revocationsApplied.number, fromHex(digest) ?? new Uint8Array(), true);
  });
  await follow(revocationEntries, applyRevocations);
  await follow(seedEntries, (entries) => {
    const list = seedListIn(entries);
    if (list !== null) member.setSeeds(list);
  });
  return () => Promise.all(states.map((state) => state.save()));
}

function replicaHostOf(
  { settings, identity, member, members, storage, scheduler, clock, log }: OperatorListOptions,
  kind: EntryKind,
  onOpened: (state: Pick<State<unknown>, 'save'>) => void,
): ReplicaHost {
  const entriesOf = (id: NodeId): readonly ReplicatedEntry[] | undefined => {
    const record = members.recordOf(id, kind.number);
    return (record && decodeEntries(record.payload)) ?? undefined;
  };
  let published = encodeEntries([]);
  return {
    self: { id: identity.nodeId, cluster: settings.cluster },
    members: () => members.states(),
    entriesOf,
    onEntries: (listener) => members.onRecord(kind.number, (id) => listener(entriesOf(id) ?? [])),
    publish: (entries, { isUrgent }) => {
      // The replica states its entries in every round, and only a change needs a record.
      const payload = encodeEntries(entries);
      if (Buffer.compare(payload, published) === 0) return;
      published = payload;
      submit(member, kind.number, payload, isUrgent);
    },
    state: async (declaration) => {
      const state = await openState(declaration, storage(declaration));
      onOpened(state);
      return state;
    },
    scheduler,
    clock,
    log,
  };
}

function submit({ driver }: LocalMember, kind: number, payload: Uint8Array, isUrgent: boolean): void {
  driver.feed({ type: 'records-submitted', records: [{ kind, payload, isUrgent }] });
}
