/** Words the located network faults as findings. */
import { compareNames, listOf } from '@starling/contract';
import { type Finding, happened, unableTo } from '@starling/monitor/api';
import { type GraphSource, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import type { Testimony } from './blame.ts';
import type { Fault } from './record.ts';
import { medianOf } from '../../platform/statistics.ts';
import type { SettledVerdict } from './verdicts.ts';

type Wording = Pick<FindingDraft, 'text' | 'statement' | 'phrases' | 'evidence'>;

/** A located network fault, with the names and phrases needed to word its finding. */
interface Case {
  readonly verdict: SettledVerdict;
  /** The id of the blamed node; null if the fault lies between nodes or in a zone. */
  readonly node: string | null;
  /** The name of the fault's location, such as `host-4` or `zone-a and zone-b`. */
  readonly name: string;
  /** The fault's location with a preposition, such as `to host-4`, `between zone-a and zone-b` or `in zone-a`. */
  readonly where: string;
  /** True if the fault lies between two nodes or two zones, so that its sentence needs a plural verb. */
  readonly isPlural: boolean;
  /** If one node is blamed, the names of the nodes at the other ends of its bad links. */
  readonly others: readonly string[];
  /** Says how many peers confirm the fault, such as `as 4 peers see it`. May be empty. */
  readonly seenBy: string;
}

/** Packet loss is called one-way if the loss in one direction is less than this fraction of the loss in the other. */
const oneWayShare = 0.25;

const wordings: Readonly<Record<Fault, (one: Case) => Wording>> = {
  loss: lossWording,
  delay: delayWording,
  cut: cutWording,
  mtu: ({ where, isPlural }) => ({
    text: `large packets ${where} vanish: check the MTU`,
    statement: {
      subject: `large packets ${where}`,
      present: 'vanish',
      past: 'vanished',
      detail: 'check the MTU',
      end: 'arrive again',
      isPlural: true,
    },
    phrases: [`${isPlural ? 'lose' : 'loses'} large packets (MTU)`, 'lose large packets (MTU)'],
  }),
};

export function isNetworkFinding({ cause }: Finding): boolean {
  return /^(network-(loss|delay|cut|mtu)|zone-unreachable)$/.test(cause);
}

export function meshFindings(verdicts: readonly SettledVerdict[], { nodes, nameOf }: FinderView): FindingDraft[] {
  if (verdicts.length === 0) return [];
  const running = new Set(nodes.flatMap(({ id, state }) => (state === 'alive' || state === 'suspect' ? id : [])));
  return verdicts.flatMap((verdict) => {
    const { fault, place, id, sinceMs } = verdict;
    const names = place.type === 'network' ? [] : place.names;
    const ids = place.type === 'node' || place.type === 'pair' ? names : [];
    if (!ids.every((node) => running.has(node))) return [];
    const witnesses = new Set(verdict.evidence.map(({ from }) => from.id));
    if (place.type === 'node') witnesses.delete(ids[0] ?? '');
    const one = caseOf(verdict, ids.length > 0 ? ids.map(nameOf) : names, witnesses.size, nameOf);
    const { evidence, ...words } = wordings[fault](one);
    const type = place.type === 'zones' ? 'zone' : place.type;
    return {
      ...words,
      subject: one.node ?? { type, nodes: [...ids], name: one.name },
      cause: `network-${fault}`,
      about: type === 'pair' ? subjectId('path', '', [...ids].sort().join(' ')) : undefined,
      id: one.node === null ? id : `network-${fault}`,
      severity: fault === 'cut' && type !== 'pair' ? 'critical' : 'warning',
      since: new Date(sinceMs).toISOString(),
      evidence: { ...evidence, witnesses: witnesses.size, ...(type === 'zone' && { zones: names.join(',') }) },
    };
  });
}

/** The path between a pair of nodes needs both machines. */
export const pairGraph: GraphSource = () => ({
  needsOf: ({ type, node, name }) =>
    type === 'path' && node === '' ? name.split(' ').map((id) => ({ subject: subjectId('machine', id) })) : [],
});

function caseOf(
  verdict: SettledVerdict,
  names: readonly string[],
  witnesses: number,
  nameOf: FinderView['nameOf'],
): Case {
  const { place, evidence } = verdict;
  const node = place.type === 'node' ? (place.names[0] ?? null) : null;
  const name = place.type === 'network' ? 'the network' : sorted(names).join(' and ');
  const isPlural = names.length === 2;
  const others = new Set(evidence.map(({ from, to }) => (from.id === node ? to.id : from.id)));
  return {
    verdict,
    node,
    name,
    where: `${node !== null ? 'to' : isPlural ? 'between' : 'in'} ${name}`,
    isPlural,
    others: node === null ? [] : sorted([...others].map(nameOf)),
    seenBy: node !== null && witnesses > 1 ? `as ${witnesses} peers see it` : '',
  };
}

function sorted(names: readonly string[]): string[] {
  return [...names].sort((a, b) => compareNames({ name: a }, { name: b }));
}

/**
 * Formats a packet loss ratio with no more precision than the measurement has. It is rounded to 0.1 % below 1 %, to 1 %
 * up to 7 %, and to 5 % above that.
 */
function aboutPercent(ratio: number): string {
  const percent = 100 * ratio;
  if (percent < 1) return `about ${percent.toFixed(1)} %`;
  return `about ${percent < 7.5 ? Math.round(percent) : 5 * Math.round(percent / 5)} %`;
}

function lossWording({ verdict, node, name, where, isPlural, seenBy }: Case): Wording {
  const { place, evidence } = verdict;
  const [first] = place.type === 'network' ? [] : place.names;
  // Orient all loss reports the same way: "outbound" means away from the first blamed node or zone.
  const directions = evidence.flatMap((one) => {
    if (one.fault !== 'loss') return [];
    const ratios = [one.sentLossRatio, one.receivedLossRatio];
    return [one.from.id === first || one.from.zone === first ? ratios : ratios.reverse()];
  });
  const [outbound = 0, inbound = 0] = [0, 1].map((i) => medianOf(directions.map((ratios) => ratios[i] ?? 0)) ?? 0);
  const isOneWay = Math.min(outbound, inbound) < oneWayShare * Math.max(outbound, inbound);
  const lossRatio = isOneWay ? Math.max(outbound, inbound) : (outbound + inbound) / 2;
  const about = aboutPercent(lossRatio);
  const direction = outbound > inbound ? 'outgoing only' : 'incoming only';
  const text =
    node === null
      ? `${about} of the packets are lost ${where}${isOneWay ? ', in one direction' : ''}`
      : `loses ${about} of its packets${isOneWay ? ` (${direction})` : ''}${seenBy && `, ${seenBy}`}`;
  const packets = isPlural ? `${about} of the packets between them` : `${about} of its packets`;
  const phrase = `${isPlural ? 'lose' : 'loses'} ${packets}`;
  const statement = {
    subject: name,
    present: phrase,
    past: `lost ${packets}`,
    figures: isOneWay ? (node === null ? 'in one direction' : direction) : '',
    qualifier: seenBy,
    end: `no longer ${isPlural ? 'lose' : 'loses'} packets`,
    isPlural,
  };
  return { text, statement, phrases: [phrase, 'lose packets'], evidence: { lossRatio } };
}

function delayWording({ verdict, where, isPlural, seenBy }: Case): Wording {
  const delays = verdict.evidence.filter((one): one is Testimony & { fault: 'delay' } => one.fault === 'delay');
  const roundTripMs = medianOf(delays.map((one) => one.roundTripMs)) ?? 0;
  const usualMs = medianOf(delays.map((one) => one.usualRoundTripMs)) ?? 0;
  const [from, to] = [usualMs, roundTripMs].map((ms) => Math.max(1, Math.round(Number(ms.toPrecision(2)))));
  return {
    text: `the round trip ${where} rose from ${from} to ${to} ms${seenBy && `, ${seenBy}`}`,
    statement: {
      subject: `the round trip ${where}`,
      ...happened(`rose from ${from} to ${to} ms`),
      qualifier: seenBy,
      end: 'is back to normal',
    },
    phrases: [`${isPlural ? 'have' : 'has'} a round trip of ${to} ms instead of ${from}`, 'have long round trips'],
    evidence: { roundTripSeconds: roundTripMs / 1_000, usualRoundTripSeconds: usualMs / 1_000 },
  };
}

function cutWording({ verdict, node, name, where, isPlural, others }: Case): Wording {
  const several = 'cannot reach some others';
  if (node !== null)
    return {
      text: `cannot reach ${listOf(others)}; all of them run`,
      statement: { subject: name, ...unableTo(`reach ${listOf(others)}`), remark: 'all of them are up' },
      phrases: [`cannot reach ${listOf(others)}`, several],
    };
  if (!isPlural)
    return {
      text: `many machines ${where} cannot reach each other; all of them run`,
      statement: {
        subject: `many machines ${where}`,
        ...unableTo('reach each other', true),
        remark: 'all of them are up',
      },
      phrases: ['has many cuts', several],
    };
  const running = verdict.place.type === 'pair' ? 'both run' : 'their machines run';
  const remark = verdict.place.type === 'pair' ? 'both are up' : 'their machines are up';
  const statement = { subject: name, ...unableTo('reach each other', true), remark };
  return { text: `cannot reach each other; ${running}`, statement, phrases: ['cannot reach each other', several] };
}
