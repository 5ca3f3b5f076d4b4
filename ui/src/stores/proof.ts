/**
 * Proves in the browser what the page draws of the chosen member.
 *
 * Whenever the stream shows a new record of the member, the page requests the signed record and verifies it. While that
 * works, the page draws the signed values in place of the gateway's values, so no unsigned value can stand beside
 * "Verified". The gateway's values are compared with the records too, and each difference is marked.
 */
import { computed, type ComputedRef, onScopeDispose, shallowReactive, shallowRef, watch } from 'vue';
import type { MetricInfo, TrustResponse } from '@starling/contract';
import type { AlteredValue, Curve, CurveVerdict, Verification } from '@starling/verification';
import { fetchRecord, fetchTrust, GatewayApiError } from '../api/rest.ts';
import type { Evidence, MemberProof, SentDescription, SentValues, SignedValues } from '../domain/member-proof.ts';
import { marksOfLabel } from '../domain/proof-text.ts';
import { useChosenProof } from './chosen-proof.ts';
import { pageTimeMs } from './clock.ts';
import { useNetwork } from './network.ts';
import { type DetailedNode, type NodeDetails, useNodeDetail } from './node-detail.ts';
import { usePage } from './page.ts';

export type Verdict = Verification['verdict'] | 'checking';

export interface Proof {
  readonly nodeId: string;
  readonly verdict: ComputedRef<Verdict>;
  /** Null until the first record is checked, and while the page looks back. */
  readonly evidence: ComputedRef<Evidence | null>;
  /** Why nothing can be verified at present; null if there is no such reason. */
  readonly obstacle: ComputedRef<string | null>;
  /** When the last check ended, page clock. */
  readonly checkedMs: ComputedRef<number | null>;
  /** The values to draw. Null while they cannot be verified, and the page then draws the gateway's values. */
  readonly signed: ComputedRef<SignedValues | null>;
  /** The details of the member, with the signed values while there are any. */
  readonly details: NodeDetails;
  /** The titles of the charts that contradict the signed history. Each chart enters itself, under its key. */
  readonly alteredCharts: Map<string, string>;
  /** Returns the signed value of a gauge, or the rate between the signed values of a counter. */
  readonly readingOf: (metric: MetricInfo | undefined) => number | null;
  readonly alterationOf: (metric: MetricInfo | undefined) => AlteredValue | undefined;
  /** Returns the marks for a label in the graph, which shows the name and the value of this metric. */
  readonly marksOf: (metric: MetricInfo | undefined) => string[];
  readonly compareCurve: (id: string, curve: Curve) => CurveVerdict | null;
  /** Forgets all differences, and begins anew. */
  readonly checkAgain: () => void;
}

interface Result {
  readonly evidence: Evidence | null;
  readonly obstacle: string | null;
  readonly checkedMs: number;
}

/** The pause before a check is repeated although the member has no new record. */
const retryMs = { unsignedText: 1_000, obstacle: 5_000 } as const;
const maxTrustAgeMs = 60_000;
/** Two nodes behind one gateway may hold different samples of a member, but not by more than this. */
const maxLagMs = 10_000;
/** While the values come from the signed records, the details are needed only to be compared. */
const detailIntervalMs = 5_000;
/** A node measures at least this often. Rarer samples are a selection, whose chart may honestly miss the signed means. */
const maxSampleSeconds = 10;

const pastText = 'Past records cannot be verified. Return to live to verify the newest one.';

/** @param mayStart returns false while the code that verifies records should not be loaded yet */
export function useProof(nodeId: string, mayStart: () => boolean = () => true): Proof {
  const network = useNetwork();
  const page = usePage();
  const result = shallowRef<Result | null>(null);
  const member = shallowRef<MemberProof | null>(null);
  const alteredCharts = shallowReactive(new Map<string, string>());
  const streamed = computed(() => network.newest.value?.nodes.get(nodeId));
  const newestSigned = computed(() =>
    result.value?.obstacle === null ? (result.value.evidence?.signed ?? null) : null,
  );
  const sent = useNodeDetail(nodeId, () => (newestSigned.value === null ? 0 : detailIntervalMs));
  let trusted: { readonly trust: TrustResponse; readonly credential: string; readonly atMs: number } | null = null;
  /** The record of the stream at the start of the last check. */
  let checkedRecord: string | undefined;
  let isRunning = false;
  let run = 0;

  const descriptions = (): SentDescription[] => [streamed.value, sent.newest.value].flatMap((one) => one?.node ?? []);
  const sentValues = (): SentValues[] => {
    const { metrics = new Map<string, MetricInfo>() } = network.newest.value ?? {};
    const fromStream = [streamed.value, streamed.value?.firstMetric, network.measuredOf(nodeId)];
    return [
      ...fromStream.flatMap((one) => (one ? { node: one.node, metrics } : [])),
      ...[sent.newest.value ?? []].flat(),
    ];
  };
  const record = computed(() => {
    const { incarnation, sequence, sampleTime } = streamed.value?.node ?? {};
    return streamed.value && `${incarnation}:${sequence} ${sampleTime}`;
  });

  async function check(own: number): Promise<Omit<Result, 'checkedMs'>> {
    const { MemberProof: LoadedProof } = await import('../domain/member-proof.ts');
    checkedRecord = record.value;
    const values = sentValues();
    const texts = descriptions();
    const streamedMs = Date.parse(streamed.value?.node.sampleTime ?? '');
    // The first details may be older than the first record, and could then never be compared.
    if (member.value === null) void sent.refresh().catch(() => undefined);
    const answer = await fetchRecord(nodeId, page.from);
    const readAtMs = pageTimeMs();
    if (trusted?.credential !== answer.credential || readAtMs - trusted.atMs > maxTrustAgeMs)
      trusted = { trust: await fetchTrust(), credential: answer.credential, atMs: readAtMs };
    const proof = member.value ?? new LoadedProof(nodeId, network.newest.value?.cluster ?? answer.cluster);
    if (own === run) member.value = proof;
    const evidence = await proof.add(
      { record: answer, trust: trusted.trust, readAtMs },
      [...values, ...sentValues()],
      texts,
    );
    const skipped = evidence.checks.find(({ outcome }) => outcome === 'skipped');
    if (evidence.signed === null) return { evidence, obstacle: skipped?.text ?? 'The signed records are incomplete.' };
    const isBehind = streamedMs - (Date.parse(evidence.signed.node.sampleTime ?? '') || 0) > maxLagMs;
    return { evidence, obstacle: isBehind ? 'The signed records are older than the values shown.' : null };
  }

  async function start(): Promise<void> {
    const own = run;
    isRunning = true;
    const checked = await check(own).catch((error: unknown) => ({
      evidence: result.value?.evidence ?? null,
      obstacle:
        error instanceof GatewayApiError
          ? error.message
          : 'The verification code could not be loaded. Reload the page.',
    }));
    if (own !== run) return;
    isRunning = false;
    result.value = { ...checked, checkedMs: pageTimeMs() };
    startIfDue();
  }

  const hasOutcome = (wanted: string): boolean =>
    result.value?.evidence?.checks.some(({ outcome }) => outcome === wanted) === true;
  const hasUnsignedText = computed(
    () => newestSigned.value !== null && descriptions().some((one) => member.value?.isSigned(one) !== true),
  );

  function startIfDue(): void {
    if (isRunning || !mayStart() || page.pastMs !== null || record.value === undefined) return;
    if (result.value === null) return void start();
    // A later success must not hide a bad signature, and a browser without cryptography does not gain it.
    if (document.hidden || !network.isConnected.value || hasOutcome('failed') || hasOutcome('skipped')) return;
    const { evidence, obstacle, checkedMs } = result.value;
    const isUnsettled = hasUnsignedText.value && evidence?.alteredTexts.size === 0;
    const pauseMs = obstacle !== null ? retryMs.obstacle : isUnsettled ? retryMs.unsignedText : null;
    if (pauseMs === null ? record.value !== checkedRecord : pageTimeMs() - checkedMs >= pauseMs) void start();
  }

  function checkAgain(): void {
    run += 1;
    isRunning = false;
    result.value = member.value = trusted = null;
    startIfDue();
  }

  const evidence = computed(() => (page.pastMs === null ? (result.value?.evidence ?? null) : null));
  const signed = computed(() => (page.pastMs === null ? newestSigned.value : null));
  const curves = computed(() => evidence.value?.curves ?? null);
  const sampleSeconds = computed(() => network.newest.value?.sampleIntervalSeconds ?? 1);
  const obstacle = computed(() => {
    if (page.pastMs !== null) return pastText;
    return hasUnsignedText.value
      ? 'The name or a label is not in the signed records.'
      : (result.value?.obstacle ?? null);
  });
  const verdict = computed((): Verdict => {
    if (page.pastMs !== null) return 'unavailable';
    if (result.value === null) return 'checking';
    const { alteredValues, alteredTexts } = evidence.value ?? {};
    const alterations = (alteredValues?.size ?? 0) + (alteredTexts?.size ?? 0) + alteredCharts.size;
    if (hasOutcome('failed') || alterations > 0) return 'refused';
    return obstacle.value !== null ? 'unavailable' : hasOutcome('expired') ? 'expired' : 'verified';
  });
  const newest = computed(() => {
    const { value: detail } = sent.newest;
    return detail && newestSigned.value ? withSigned(detail, newestSigned.value, result.value?.evidence) : detail;
  });
  const keyOf = (metric: MetricInfo | undefined): string => (metric && member.value?.keyOf(metric)) ?? '';

  const proof: Proof = {
    nodeId,
    verdict,
    evidence,
    obstacle,
    checkedMs: computed(() => (page.pastMs === null ? (result.value?.checkedMs ?? null) : null)),
    signed,
    details: { newest, detail: computed(() => (page.pastMs === null ? newest.value : null)), refresh: sent.refresh },
    alteredCharts,
    readingOf: (metric) => signed.value?.readings.get(keyOf(metric)) ?? null,
    alterationOf: (metric) => evidence.value?.alteredValues.get(keyOf(metric)),
    marksOf: (metric) => marksOfLabel(proof.alterationOf(metric), [...(evidence.value?.alteredTexts.values() ?? [])]),
    compareCurve: (id, curve) => {
      const compared = curves.value?.compare(id, curve, 1_000 * sampleSeconds.value) ?? null;
      return compared?.outcome === 'altered' && sampleSeconds.value > maxSampleSeconds ? null : compared;
    },
    checkAgain,
  };
  const chosen = useChosenProof();
  chosen.choose(proof);
  watch(() => page.from, checkAgain);
  watch([record, network.nowMs, mayStart, () => page.pastMs], startIfDue, { immediate: true });
  onScopeDispose(() => {
    run += 1;
    chosen.release(proof);
  });
  return proof;
}

/** Replaces all that a signature covers. The metrics keep the ids that the gateway's other answers use. */
function withSigned(detail: DetailedNode, signed: SignedValues, evidence: Evidence | null | undefined): DetailedNode {
  const { metrics, values, ...described } = signed.node;
  const entries = [...metrics].map(([key, metric]) => ({
    key,
    metric,
    id: detail.metrics.has(key) ? key : metric.plainId,
  }));
  const unmeasured = entries.flatMap(({ metric: { name, attributes } }) => {
    const { kind = '', source = '', reason = '' } = attributes;
    return name === 'starling.source.unmeasured' ? { kind, source, reason } : [];
  });
  return {
    readAtMs: detail.readAtMs,
    node: {
      ...detail.node,
      ...described,
      certificate: evidence?.certificate ?? null,
      unmeasured,
      values: Object.fromEntries(entries.map(({ id, key }) => [id, values[key] ?? null])),
    },
    metrics: new Map(entries.map(({ id, metric }) => [id, metric])),
    readings: new Map(entries.map(({ id, key }) => [id, signed.readings.get(key) ?? null])),
  };
}
