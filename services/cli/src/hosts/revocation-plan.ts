/** What `starling revoke` revokes, which entries it signs for that, and how it words the result. */
import { findNodes, printable, type RevocationsResponse } from '@starling/contract';
import {
  decodeRevocations,
  encodeRevocations,
  type Revocation,
  revocationsIn,
  revocationsKind,
  subjectOfRevocation,
} from '@starling/telemetry/kinds';
import { type EntrySigner, isNodeId, type ReplicatedEntry, signEntry } from '@starling/gossip/format';
import { commandName } from '../installation.ts';
import { CommandError } from '../usage.ts';
import type { KeyedNode } from './members.ts';
import type { IssuedInvitation } from './operator-folder.ts';

export type RevocationTarget = Omit<Revocation, 'atMs'>;

export interface KnownHosts {
  readonly invitations: readonly IssuedInvitation[];
  readonly nodes: readonly KeyedNode[];
  readonly revoked: readonly Revocation[];
}

export interface EntryPlan {
  readonly cluster: string;
  readonly signer: EntrySigner;
  /** The beginning of the keys of the entries that this operator's folder may replace. */
  readonly listId: string;
  /** What the network has, with verified signatures. */
  readonly present: readonly ReplicatedEntry[];
  readonly nowMs: number;
}

const minIdDigits = 8;
/** An entry travels in a URL, which must stay below the 8 kB that servers take. */
const maxValueBytes = 3_000;
/** Keys and signatures of the five entries that a full list needs. */
const entryOverheadBytes = 700;

/**
 * The nodes and keys that a person means by `text`. The names of invitations come first, because a node can call itself anything.
 * @throws CommandError
 */
export function findTargets(text: string, { invitations, nodes, revoked }: KnownHosts): RevocationTarget[] {
  const isMeant = (id: string | null): boolean => isPrefixOf(id, text);
  const ofKey = (name: string, key: string | null): RevocationTarget[] =>
    key === null ? [] : targetsOfKey(name, key, nodes);
  const ofInvitation = ({ name, key, pageKey }: IssuedInvitation): RevocationTarget[] => [
    ...ofKey(name, key),
    ...ofKey(`${name} (page)`, pageKey),
  ];
  const invited = invitations.flatMap((one) => {
    if (one.name === text || isMeant(one.key)) return ofInvitation(one);
    return isMeant(one.pageKey) ? ofKey(`${one.name} (page)`, one.pageKey) : [];
  });
  if (invited.length > 0) return invited;
  const [node, ...others] = findNodes(nodes, text);
  if (node !== undefined && others.length > 0) {
    const ids = [node, ...others].map(({ id }) => id.slice(0, 16));
    throw new CommandError(`Several nodes match "${text}". Name one by its id: ${ids.join(', ')}.`);
  }
  if (node !== undefined) {
    const invitation = invitations.find(({ key }) => key === node.key);
    return invitation === undefined ? [{ name: node.name, node: node.id, key: node.key }] : ofInvitation(invitation);
  }
  const earlier = revoked.filter((one) => one.name === text || isMeant(one.node) || isMeant(one.key));
  if (earlier.length > 0) return earlier;
  if (isNodeId(text)) return [{ name: text.slice(0, 16), node: text, key: null }];
  throw new CommandError(
    `No node and no invitation is called "${text}". The commands status and invitations list them.`,
  );
}

/** Returns true for the key of a host's gateway, which is no member of the network. */
export function isOfPage({ name }: Pick<RevocationTarget, 'name'>): boolean {
  return name.endsWith(' (page)');
}

function isPrefixOf(id: string | null, text: string): boolean {
  return text.length >= minIdDigits && id?.startsWith(text) === true;
}

/**
 * A revocation cannot be undone, so repeating one by its name must not expel a host that has returned under that name.
 * @throws CommandError
 */
export function checkNameIsNotReused(
  text: string,
  targets: readonly RevocationTarget[],
  revoked: readonly Revocation[],
): void {
  if (targets.some(({ node, key }) => isPrefixOf(node, text) || isPrefixOf(key, text))) return;
  const idOf = ({ node, key }: RevocationTarget): string => key ?? node ?? '';
  const earlier = revoked.find(({ name }) => name === text || name === targets[0]?.name);
  const added = targets.filter((target) => !revoked.some((one) => idOf(one) === idOf(target)));
  if (earlier === undefined || added.length === 0) return;
  const ids = [...new Set(added.map((target) => idOf(target).slice(0, 16)))].join(', ');
  const command = `${commandName()} revoke`;
  throw new CommandError(
    `"${text}" was revoked before, and now also stands for ${ids}. To revoke that too, add --all. To only sign the list again, run: ${command} ${idOf(earlier).slice(0, 16)}`,
  );
}

export function targetsOfKey(name: string, key: string, nodes: readonly KeyedNode[]): RevocationTarget[] {
  const users = nodes.filter((node) => node.key === key);
  return users.length === 0 ? [{ name, node: null, key }] : users.map(({ id }) => ({ name, node: id, key }));
}

export function isCoveredBy(revoked: readonly Revocation[], { node, key }: RevocationTarget): boolean {
  return revoked.some((one) => one.key === key && (node === null || one.node === node));
}

/** The entries that add what this signer has not signed yet. Each replaces an entry by a longer one, or is new. */
export function planEntries(wanted: readonly Revocation[], plan: EntryPlan): ReplicatedEntry[] {
  const { cluster, signer, listId, present, nowMs } = plan;
  const signed = present.filter((entry) => entry.signer === signer.id);
  const done = new Set(revocationsIn(signed).map(subjectOfRevocation));
  let missing = wanted.filter((one) => !done.has(subjectOfRevocation(one)));
  const sign = (key: string, list: readonly Revocation[]): ReplicatedEntry => {
    const previous = present.find((entry) => entry.key === key);
    const draft = { key, expiresAtMs: null, value: encodeRevocations(list) };
    return signEntry({ cluster, kind: revocationsKind }, draft, signer, { previous, nowMs });
  };
  const entries: ReplicatedEntry[] = [];
  // If the lists of two operator keys do not fit side by side, the entries of the other key are replaced in place.
  const neededBytes = revocationsKind.encode(present).length + encodeRevocations(missing).length + entryOverheadBytes;
  for (const entry of neededBytes > revocationsKind.maxBytes ? present : []) {
    const subjects = new Set(revocationsIn([entry]).map(subjectOfRevocation));
    const list = missing.filter((one) => subjects.has(subjectOfRevocation(one)));
    if (entry.signer === signer.id || list.length === 0 || list.length < subjects.size) continue;
    entries.push(sign(entry.key, list));
    missing = missing.filter((one) => !list.includes(one));
  }
  for (let part = 0; missing.length > 0; part++) {
    const key = `${listId}/${part}`;
    const previous = present.find((entry) => entry.key === key);
    // Another key may have signed an entry under this name, whose content must not get this signer's signature.
    if (previous !== undefined && previous.signer !== signer.id) continue;
    const list = decodeRevocations(previous?.value ?? new Uint8Array(0)) ?? [];
    const countBefore = list.length;
    while (missing.length > 0 && encodeRevocations([...list, ...missing.slice(0, 1)]).length <= maxValueBytes)
      list.push(...missing.splice(0, 1));
    if (list.length > countBefore) entries.push(sign(key, list));
  }
  return entries;
}

const pendingWords = {
  unconfirmed: 'not confirmed (check STARLING_OPERATOR_KEYS)',
  absent: 'absent (they apply it when they return)',
} as const;

/** Such as `applied by 48 of 50; absent (they apply it when they return): a, b`. */
export function formatProgress({ appliedBy, pending }: Pick<RevocationsResponse, 'appliedBy' | 'pending'>): string {
  const groups = Object.entries(pendingWords).flatMap(([reason, words]) => {
    const names = pending.filter((node) => node.reason === reason).map(({ name }) => printable(name));
    return names.length === 0 ? [] : `${words}: ${names.sort().join(', ')}`;
  });
  return [`applied by ${appliedBy} of ${appliedBy + pending.length}`, ...groups].join('; ');
}
