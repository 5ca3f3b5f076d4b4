/** The findings about the sites of a host that no single check shows: a blocked port, and what was broken from the start. */
import { groupBy, listOf, type NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { unableTo } from '@starling/monitor/api';
import { subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { quietIf } from '../../core/findings/quiet.ts';
import { type ReachedPort, reachedPortsKind } from './reached-ports.ts';
import { entrancesKind, type UnwatchedReason } from '../../records/entrances/record.ts';
import { tagOf } from '../../records/served-ports.ts';

type Report = ReachedPort & { readonly reporter: NodeId };

const maxNamedSites = 3;
const maxNamedBrokenSites = 10;
/** The sites that were broken from the start are a finding for this time, and then only gaps. */
const firstLookShownMs = 3_600_000;
const defects: Partial<Record<UnwatchedReason, string>> = {
  'error-from-start': 'a status from 500 on',
  'expired-from-start': 'an expired certificate',
};

/** Returns a finding for each host that has a port at which its peers no longer get a connection (port-confirmer.ts). */
export function blockedSiteFindings(view: FinderView): FindingDraft[] {
  const { nodes, record } = view;
  const hasBlocked = ({ id }: NodeStatus): boolean =>
    record(reachedPortsKind, id)?.some(({ blockedSinceMs }) => blockedSinceMs > 0) === true;
  if (!nodes.some(hasBlocked)) return [];
  // The absence of a reporter resolves nothing.
  const reports = nodes.flatMap(({ id, state, stopReason }) =>
    (stopReason === 'retired' ? [] : (record(reachedPortsKind, id) ?? []))
      .filter(({ blockedSinceMs }) => blockedSinceMs > 0 || state === 'alive')
      .map((port) => ({ ...port, reporter: id })),
  );
  const byServer = groupBy(reports, ({ server }) => server);
  return nodes.flatMap(({ id, stopReason }) =>
    stopReason === 'retired' ? [] : blockedSiteFinding(id, byServer.get(tagOf(id)) ?? [], view),
  );
}

function blockedSiteFinding(host: NodeId, reports: readonly Report[], view: FinderView): FindingDraft | [] {
  const { record, nameOf, localTime } = view;
  const { entrances = [], isNotifying = false } = record(entrancesKind, host) ?? {};
  const blocked = reports.filter(
    ({ blockedSinceMs, port }) => blockedSinceMs > 0 && entrances.some((site) => site.port === port),
  );
  const ports = [...new Set(blocked.map(({ port }) => port))].sort((a, b) => a - b);
  if (ports.length === 0) return [];
  const isMostlyBlocked = (wanted: number): boolean =>
    2 * blocked.filter(({ port }) => port === wanted).length > reports.filter(({ port }) => port === wanted).length;
  const machine = nameOf(host);
  const names = entrances.flatMap(({ name, port }) => (ports.includes(port) ? name : []));
  const isPlural = names.length > 1;
  const sites = `the ${isPlural ? 'sites' : 'site'} ${listOf(names, maxNamedSites)}`;
  const reporters = listOf([...new Set(blocked.map(({ reporter }) => nameOf(reporter)))].sort(), maxNamedSites);
  const detail = `no connection to ${ports.length > 1 ? 'ports' : 'port'} ${listOf(ports.map(String))}`;
  const remark = `${machine} itself still got answers, so look at the firewall`;
  return {
    subject: host,
    cause: 'site-blocked',
    severity: 'warning',
    about: subjectId('port', host, String(ports.includes(443) ? 443 : ports[0])),
    text: `${sites} cannot be reached from ${reporters}: ${detail}; ${remark}`,
    statement: {
      subject: names.every((name) => name.startsWith(`${machine}:`)) ? sites : `${sites} on ${machine}`,
      ...unableTo(`be reached from ${reporters}`, isPlural),
      detail,
      pastDetail: detail,
      remark,
      end: 'can be reached again',
    },
    since: new Date(Math.min(...blocked.map((one) => localTime(one.reporter, one.blockedSinceMs)))).toISOString(),
    evidence: { ports: ports.join(' '), failing: blocked.length },
    ...quietIf({ 'entrances-only-shown': !isNotifying, 'reached-by-others': !ports.some(isMostlyBlocked) }),
  };
}

/** Returns a finding for each newly installed host that has found broken sites. Such sites never become an outage. */
export function brokenFromStartFindings({ nodes, record, localTime, isReached, nameOf }: FinderView): FindingDraft[] {
  return nodes.flatMap(({ id, state }): FindingDraft | [] => {
    const list = state === 'alive' ? record(entrancesKind, id) : undefined;
    const broken = (list?.notes?.unwatched ?? []).flatMap(({ name, reason, sinceMs = 0 }) =>
      defects[reason] !== undefined && !isReached(localTime(id, sinceMs) + firstLookShownMs)
        ? `${name} (${defects[reason]})`
        : [],
    );
    if (broken.length === 0) return [];
    const count = broken.length === 1 ? 'a site that was' : `${broken.length} sites that were`;
    const what = `${count} broken when Starling was installed`;
    const detail = listOf(broken, maxNamedBrokenSites);
    return {
      subject: id,
      cause: 'sites-broken-from-start',
      severity: 'warning',
      text: `has ${what}: ${detail}`,
      statement: {
        subject: nameOf(id),
        present: `has ${what}`,
        past: `had ${what}`,
        detail,
        remark: 'no further message follows until a site has worked',
        end: 'has no new broken site',
        timing: 'outlook',
      },
      evidence: { count: broken.length },
      ...quietIf({ 'entrances-only-shown': list?.isNotifying !== true }),
    };
  });
}
