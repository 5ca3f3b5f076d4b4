/** Presents the results of service checks to the HTTP API and to Prometheus. */
import { formatCount, printable, zoneOf } from '@starling/contract';
import { addScrapedMetric, type Registry } from '@starling/http';
import type { CheckInfo, ChecksResponse, SiteSpan } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { type SpanName, spanNames, type Totals } from './record.ts';
import { noteOf } from '../entrances/changed-answers.ts';
import { isExpiring } from './findings.ts';
import { type AgreedEntrance, agreedEntrances } from '../../records/entrances/agreed.ts';
import { allFormerNamesOf } from '../../records/entrances/former-names.ts';
import { entrancesKind, maxListedEntrances } from '../../records/entrances/record.ts';
import { clusterNames } from '../../records/kubernetes/cluster-names.ts';
import { formatShare, reportRequests } from '../../records/request-counts.ts';
import { outcomes } from '../../platform/probes/outcomes.ts';
import { emptyStrip, shiftStrip } from '../../platform/probes/strip.ts';
import { type CheckPlace, type CheckVerdict, localVerdictOf } from './verdicts.ts';
import { describeFault, describePlace, leadingFailureOf, summarizeVerdict } from './wording.ts';

/**
 * Maximum number of probing nodes that the API lists for one check. A check that runs on every node may have thousands.
 */
const maxPlaces = 20;
const placeOrder: readonly CheckPlace['state'][] = ['down', 'unknown', 'up'];

export function reportCheck(verdict: CheckVerdict, view: FinderView, isStarting = false): CheckInfo {
  const { asOf, nameOf } = view;
  const { check, state, places, sinceMs, certificate } = verdict;
  const nowMs = Date.parse(asOf.time);
  const failure = leadingFailureOf(verdict);
  const kubernetesCluster = check.entrance && clusterNames(view).get(check.entrance.scope);
  const reason = describeFault(check, verdict);
  const durations = places.flatMap((place) => (place.state === 'up' ? (place.vote?.durationMs ?? []) : []));
  const medianMs = durations.sort((a, b) => a - b)[Math.floor((durations.length - 1) / 2)];
  const shown = [...places]
    .sort((a, b) => placeOrder.indexOf(a.state) - placeOrder.indexOf(b.state))
    .slice(0, maxPlaces)
    .map((place) => {
      const vote = place.state === 'unknown' ? undefined : place.vote;
      const ownReason = describeFault(check, localVerdictOf(place));
      return {
        node: place.node.id,
        name: nameOf(place.node.id),
        zone: zoneOf(place.node.labels),
        label: printable(describePlace(place, verdict, nameOf)),
        state: place.state,
        since: vote === undefined ? null : new Date(place.sinceMs).toISOString(),
        reason: ownReason && printable(ownReason),
        durationSeconds: vote === undefined || place.isHostAbsent === true ? null : vote.durationMs / 1_000,
        strip: place.vote === undefined ? emptyStrip : shiftStrip(place.vote.strip, place.votedAtMs, nowMs),
      };
    });
  return {
    name: check.name,
    url: printable(check.url),
    ...(kubernetesCluster !== undefined && { kubernetesCluster }),
    isOnEachNode: check.isOnEachNode,
    intervalSeconds: check.intervalMs / 1_000,
    state: state === 'slow' || state === 'unreliable' ? 'up' : state,
    verdict: isStarting ? 'starting' : state,
    summary: isStarting ? 'waits for its first results' : printable(summarizeVerdict(verdict, nameOf)),
    since: sinceMs === null ? null : new Date(sinceMs).toISOString(),
    phase: failure === undefined ? null : outcomes[failure.outcome].phase,
    reason: reason && printable(reason),
    durationSeconds: medianMs === undefined ? null : medianMs / 1_000,
    certificate: certificate && {
      notAfter: new Date(certificate.notAfterMs).toISOString(),
      isExpiring: isExpiring(certificate, nowMs),
    },
    places: shown.sort((a, b) => a.label.localeCompare(b.label, 'en', { numeric: true })),
    omittedPlaces: places.length - shown.length,
    ...reportRequests(check.name, view),
    ...(check.entrance && { entrance: reportEntrance(check.entrance, view) }),
  };
}

/** The probes of a site with a broken path pass, so the summary adds what the timeline knows of the site's visitors. */
export function withTimeline(check: CheckInfo, timeline: SiteSpan[]): CheckInfo {
  const present = timeline.at(-1);
  if (present === undefined) return check;
  if (check.state !== 'up' || present.failedRequestsRatio === 0) return { ...check, timeline };
  const requests = present.state === 'unknown' ? 'the requests to this and other sites' : 'its requests';
  return {
    ...check,
    timeline,
    summary: `${check.summary}, but ${formatShare(present.failedRequestsRatio)} of ${requests} fail`,
  };
}

function reportEntrance(entrance: AgreedEntrance, view: FinderView): NonNullable<CheckInfo['entrance']> {
  const { facts, isOfCluster, isNotifying, hasWorked } = entrance;
  const note = hasExpiredCertificate(entrance, view) ? 'its certificate has expired' : noteOf(entrance);
  const formerNames = allFormerNamesOf(entrance, view).map(printable);
  const { declaredBy, controller, backend, port } = facts;
  const inCluster =
    controller === ''
      ? `${backend} itself, as no controller was found or other namespaces claim its path`
      : `the controller ${controller}`;
  const requestedAt = printable(isOfCluster ? inCluster : `port ${port} of the machine`);
  return {
    declaredBy: printable(declaredBy),
    requestedAt,
    isNotifying,
    hasWorked,
    ...(formerNames.length > 0 && { formerNames }),
    ...(note !== undefined && { note }),
  };
}

/** A certificate that was never valid fails no probe, so only the notes of the probers have its expiry. */
function hasExpiredCertificate({ name, probers }: AgreedEntrance, { record }: FinderView): boolean {
  return [...probers.keys()]
    .flatMap((node) => record(entrancesKind, node)?.notes?.unwatched ?? [])
    .some((site) => site.name === name && (site.reason === 'expired' || site.reason === 'expired-from-start'));
}

/** Tells of the entrances that are requested, but have no page and no availability. */
export function reportUnlisted(view: FinderView): Pick<ChecksResponse, 'unlisted'> {
  const { shown, watchedCount } = agreedEntrances(view);
  const count = watchedCount - shown.filter(({ hasWorked }) => hasWorked).length;
  if (count <= 0) return {};
  const others = count === 1 ? '1 more site is' : `${formatCount(count)} more sites are`;
  const remedy = shown.some(({ isOfCluster }) => isOfCluster)
    ? 'annotate its object with starling.entrance=on'
    : 'add a check for its address';
  const text = `${others} watched, and listed in an outage. At most ${maxListedEntrances} healthy sites have a page and an availability. To list another site, ${remedy}.`;
  return { unlisted: { count, text } };
}

type CheckHistory = NonNullable<CheckInfo['history']>;

export function reportTotals({ observedSeconds, upSeconds, durationMs }: Totals): CheckHistory['day'] {
  return {
    availability: observedSeconds === 0 ? null : Math.min(1, Math.round((1e6 * upSeconds) / observedSeconds) / 1e6),
    durationSeconds: upSeconds === 0 ? null : Math.round(durationMs) / 1_000,
    observedSeconds: Math.round(observedSeconds),
  };
}

export function reportHistory({ day, month, year }: Readonly<Record<SpanName, Totals>>): CheckHistory {
  return { day: reportTotals(day), month: reportTotals(month), year: reportTotals(year) };
}

/**
 * For a check that this node probes: the combined result of all probing nodes (`verdict`), and this node's own result
 * (`place`).
 */
export interface OwnVerdict {
  readonly verdict: CheckVerdict;
  readonly place: CheckPlace;
  readonly history: CheckHistory;
}

/**
 * Registers the Prometheus metrics of service checks. A node exports only the checks that it probes itself, so the
 * number of series does not grow with the network.
 */
export function addCheckMetrics(registry: Registry, ownVerdicts: () => readonly OwnVerdict[]): void {
  // All metrics of one scrape are read in the same turn of the event loop, and share one evaluation.
  let evaluated: readonly OwnVerdict[] | undefined;
  const currentVerdicts = (): readonly OwnVerdict[] => {
    if (evaluated === undefined) queueMicrotask(() => (evaluated = undefined));
    return (evaluated ??= ownVerdicts());
  };
  const add = (name: string, help: string, valueOf: (own: OwnVerdict) => number | undefined): void => {
    const read = (): Record<string, number> =>
      Object.fromEntries(
        currentVerdicts().flatMap((own) => {
          const value = valueOf(own);
          return value === undefined ? [] : [[own.verdict.check.name, value]];
        }),
      );
    addScrapedMetric(registry, { name, help, label: 'check', read });
  };
  const isUp = (state: CheckVerdict['state']): number | undefined =>
    state === 'unknown' ? undefined : Number(state !== 'down');
  add(
    'starling_check_up',
    'Verdict of the probers on a check that this node probes: 0 if it is down, otherwise 1; absent while it is unknown',
    ({ verdict, place }) => isUp(verdict.check.isOnEachNode ? place.state : verdict.state),
  );
  for (const degradation of ['slow', 'unreliable'] as const)
    add(
      `starling_check_${degradation}`,
      `Verdict of the probers on a check that this node probes: 1 if it is ${degradation}, otherwise 0; absent while it is unknown`,
      ({ verdict, place }) => {
        const { state } = verdict.check.isOnEachNode ? localVerdictOf(place) : verdict;
        return state === 'unknown' ? undefined : Number(state === degradation);
      },
    );
  for (const span of spanNames) {
    add(
      `starling_check_${span}_availability_ratio`,
      `Share of the last ${span} in which a check was up, whichever nodes probed it; unknown time does not count`,
      ({ history }) => history[span].availability ?? undefined,
    );
    add(
      `starling_check_${span}_duration_seconds`,
      `Mean duration of the passing probes of a check in the last ${span}`,
      ({ history }) => history[span].durationSeconds ?? undefined,
    );
  }
  add('starling_check_probe_success', "This node's own vote on a check: 1 if it passes, 0 if it fails", ({ place }) =>
    isUp(place.state),
  );
  add('starling_check_probe_duration_seconds', 'Duration of a recent probe of a check by this node', ({ place }) =>
    place.state === 'unknown' || place.vote === undefined ? undefined : place.vote.durationMs / 1_000,
  );
  add(
    'starling_check_certificate_not_after_timestamp_seconds',
    'Expiry of the TLS certificate that this node has seen for a check, Unix time in seconds',
    ({ place: { vote } }) => (vote?.certificate ? vote.certificate.notAfterMs / 1_000 : undefined),
  );
}
