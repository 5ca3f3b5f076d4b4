/** Explains each kind of line, tag and symbol that the graph shows at present, and whether its values are verified. */
import { tcpReasonTexts } from '@starling/contract';
import { formatCount } from './format.ts';
import type { Line, Tag } from './graph-scene.ts';
import type { Mesh } from './mesh.ts';
import { type NodeState, stateWords } from './node-state.ts';
import { slowdownOf, type Trace } from './spread.ts';

export type LegendKey =
  | { readonly kind: 'line'; readonly name: 'arrow' | 'route' | 'connection' | 'tcp' | 'bad' | 'band' | 'roof' }
  | { readonly kind: 'tag'; readonly name: Tag }
  | { readonly kind: 'delay'; readonly name: string }
  | { readonly kind: 'state'; readonly name: NodeState }
  | { readonly kind: 'severity'; readonly name: 'critical' | 'warning' };

export type LegendEntry = LegendKey & { readonly text: string };

export interface DrawnMember {
  readonly tags: readonly Tag[];
  readonly style: {
    readonly state: NodeState;
    readonly severity: 'critical' | 'warning' | null;
    readonly isBehindRouter: boolean;
  };
}

export interface LegendFacts {
  readonly mesh: Pick<Mesh, 'links'>;
  readonly lines: readonly Line[];
  readonly trace: Trace | null;
  readonly members: readonly DrawnMember[];
}

const tagTexts: Readonly<Record<Tag, string>> = {
  'starts here': 'signed the record',
  'this view': 'sends this page its data',
  'only way': 'a group’s only way to the rest',
  TCP: 'has no QUIC connection',
  joined: 'new in the last 30 s',
};

export function legendOf(facts: LegendFacts): LegendEntry[] {
  return [...entriesOfTrace(facts), ...entriesOfLines(facts), ...entriesOfMembers(facts)];
}

function entriesOfTrace({ trace }: LegendFacts): LegendEntry[] {
  if (trace === null) return [];
  const slowdown = slowdownOf(trace);
  return [
    {
      kind: 'line',
      name: 'arrow',
      text: `measured delivery${slowdown > 1 ? `, played ${slowdown} times slower` : ''}`,
    },
    { kind: 'line', name: 'route', text: 'path to the last arrival and into each group, or to where you point' },
    { kind: 'delay', name: '+ ms', text: 'delay, shown only on a bold path' },
    { kind: 'tag', name: 'starts here', text: tagTexts['starts here'] },
  ];
}

function entriesOfLines({ mesh: { links }, lines }: LegendFacts): LegendEntry[] {
  const has = (isWanted: (line: Line) => boolean): boolean => lines.some(isWanted);
  const connections = `${formatCount(links.length)} ${links.length === 1 ? 'connection' : 'connections'}`;
  const entries = [
    { name: 'connection', text: `${connections}, and no central server`, applies: links.length > 0 },
    { name: 'tcp', text: describeTcp(links), applies: has(({ isTcp }) => isTcp) },
    { name: 'bad', text: 'slow or faulty connection', applies: has(({ type }) => type === 'bad') },
    {
      name: 'band',
      text: 'connections between two groups, and their round trip',
      applies: has(({ type }) => type === 'band'),
    },
  ] as const;
  return entries.flatMap(({ name, text, applies }) => (applies ? { kind: 'line', name, text } : []));
}

/** A busy computer may answer UDP too late, so a connection can begin on TCP although no firewall blocks UDP. */
const tcpTexts = { ...tcpReasonTexts, 'udp-unanswered': 'UDP was blocked or slow, and is tried again' };

function describeTcp(links: Mesh['links']): string {
  const reasons = new Set(links.flatMap(({ tcpReason }) => (tcpReason === null ? [] : tcpTexts[tcpReason])));
  return `TCP instead of QUIC (${[...reasons].sort().join('; ')})`;
}

function entriesOfMembers({ members }: LegendFacts): LegendEntry[] {
  const tags = new Set(members.flatMap((member) => member.tags));
  const states = new Set(members.map(({ style }) => style.state));
  const severities = new Set(members.flatMap(({ style }) => (style.state === 'alive' && style.severity) || []));
  states.delete('alive');
  const hasRoof = members.some(({ style }) => style.isBehindRouter);
  return [
    ...[...tags].sort().map((name): LegendEntry => ({ kind: 'tag', name, text: tagTexts[name] })),
    ...(hasRoof ? [{ kind: 'line', name: 'roof', text: 'behind a router' } as const] : []),
    ...[...states].sort().map((name): LegendEntry => ({ kind: 'state', name, text: stateWords[name] })),
    ...[...severities].sort().map((name): LegendEntry => ({ kind: 'severity', name, text: name })),
  ];
}

/** A connection is known if one of its ends was asked, so only two unasked members can have an unknown connection. */
export function describeUnasked(unaskedCount: number, noun: string): string {
  return unaskedCount < 2 ? '' : `Connections among ${formatCount(unaskedCount)} of the ${noun}s are not known here.`;
}

/**
 * @param verifiedName the name of the member whose value the graph takes from its signed records, if there is one
 * @param opensPage true if a click on a member leaves the graph for that member's page
 */
export function describeVerification(verifiedName: string | null, noun: string, opensPage: boolean): string {
  const action = opensPage ? `Click a ${noun} to open its page, which verifies` : `Choose a ${noun} to verify`;
  return verifiedName === null
    ? `This browser has not verified these values. ${action} its signature.`
    : `This browser has verified the value of ${verifiedName}, but not the other values.`;
}
