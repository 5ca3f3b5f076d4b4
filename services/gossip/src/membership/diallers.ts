/**
 * Chooses the few members that may answer the joins of one IP address (PROTOCOL 6.15). A node reveals its address when it
 * dials, so a member that kept asking could otherwise learn every address. The choice is a rendezvous hash of node ids and the
 * asker's address, so all nodes agree on it without messages, and the same machine always meets the same members.
 */
import { ipv6NetworkOf } from '../format/ipv6.ts';
import type { Address } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Origin } from '../state/origin.ts';

type Member = Pick<Origin, 'word0' | 'zone' | 'isPresent'>;

/** Returns how many members may dial one address, for a node that seeks `target` connections. */
export function diallerCount(target: number): number {
  return Math.max(limits.minDiallers, limits.diallersPerConnection * target);
}

/**
 * Returns the part of an address that its holder cannot vary for free: an IPv4 address, or the first 64 bits of an IPv6
 * address. All spellings of an address give the same text.
 */
export function networkOf(address: Address): string {
  const host = address.slice(0, address.lastIndexOf(':'));
  if (!host.startsWith('[')) return host;
  return ipv6NetworkOf(host.slice(1, -1))
    .map((group) => group.toString(16))
    .join(':');
}

/**
 * Returns the `count` present members that may dial an address. The zones take turns, so that an asker finds near peers in a
 * small zone too, and so that claiming one zone after the other gains nothing.
 */
export function diallersOf<T extends Member>(address: Address, members: readonly T[], count: number): T[] {
  const seed = hashText(networkOf(address));
  const bestOfZones = new Map<string | null, { readonly member: T; readonly score: number }[]>();
  for (const member of members) {
    if (!member.isPresent) continue;
    const score = mix(member.word0 ^ seed);
    const best = bestOfZones.get(member.zone) ?? [];
    if (best.length === 0) bestOfZones.set(member.zone, best);
    if (score >= (best[count - 1]?.score ?? Infinity)) continue;
    const at = best.findIndex((other) => other.score > score);
    best.splice(at === -1 ? best.length : at, 0, { member, score });
    best.length = Math.min(best.length, count);
  }
  return [...bestOfZones.values()]
    .flatMap((best) => best.map(({ member, score }, turn) => ({ member, score, turn })))
    .sort((a, b) => a.turn - b.turn || a.score - b.score)
    .slice(0, count)
    .map(({ member }) => member);
}

/** FNV-1a with 32 bits, of an ASCII text. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}

/** The finalizer of MurmurHash3. The choice is public, so it needs an even spread and no secrecy. */
export function mix(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}
