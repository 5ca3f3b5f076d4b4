/**
 * Checks the record of a node without trusting that node or the gateway that delivered it. Only the roots are trusted, and
 * their fingerprints are shown.
 */
import {
  type Bundle,
  clusterTagInput,
  decodeBundle,
  decodeDescriptor,
  decodeSample,
  decodeSlowSample,
  equalBytes,
  fromHex,
  fromMultiple,
  isNodeId,
  kinds,
  type MetricDefinition,
  metricId,
  peekBundle,
  qualifiedMetricId,
  type Result,
  signatureOfBundle,
  signingInputOfBundle,
  type SlowSample,
} from '@starling/gossip/format';
import { continueRecap, incrementKind } from '@starling/telemetry/history/increment';
import { decodeRecap, recapKind, recapSteps } from '@starling/telemetry/history/format/recap';
import type { MetricInfo, NodeStatus, NodeSummary, RecordResponse, TrustResponse } from '@starling/contract';
import { webSha256, WebCertificate } from './certificate.js';
import {
  bundleNumberOf,
  type Check,
  failed,
  passed,
  type SignedHistory,
  skipped,
  type Verification,
  verificationOf,
} from './checks.js';
import { explainCredential } from './credential-check.js';
import { isNodeSignature } from './node-signature.js';
import { compareStatus, listRecords } from './status-check.js';

export interface RecordCheckInput {
  readonly nodeId: string;
  readonly cluster: string;
  readonly record: RecordResponse;
  readonly trust: TrustResponse;
  /** The node as the page shows it; empty without a page. */
  readonly shown: readonly NodeSummary[];
  /** The node as a command got it: its labels and conditions are compared, but not its values. */
  readonly status?: NodeStatus;
  /** The definitions of metrics that the page showed, by the ids in `values`. */
  readonly metrics: ReadonlyMap<string, MetricInfo>;
  /** Milliseconds since 1970. */
  readonly nowMs: number;
}

/** Never throws: every error becomes a check that failed. */
export async function checkRecord(input: RecordCheckInput): Promise<Verification> {
  const { nodeId, cluster, record, trust, nowMs } = input;
  if (globalThis.crypto?.subtle === undefined) {
    const check = skipped('Cryptography', 'Browsers offer it only to pages from localhost or by https.');
    return verificationOf([check], null, null);
  }
  const reject = (title: string, text: string) => verificationOf([failed(title, text)], null, null);
  const key = fromHex(nodeId);
  if (!isNodeId(nodeId) || key === null) return reject('Node id', 'It is not a public key.');
  const roots = trust.roots.map(({ pem }) => WebCertificate.parse(pem)).filter((root) => root !== null);
  if (roots.length === 0 || roots.length < trust.roots.length)
    return reject('Roots', 'There are none, or one of them cannot be read.');
  const credential = fromBase64(record.credential);
  if (credential === null) return reject('Credential', 'It is not base64.');

  const clusterTag = await webClusterTagOf(cluster);
  const bundles: Bundle[] = [];
  for (const { bytes } of record.bundles) {
    const verified = await verifyBundle(fromBase64(bytes), nodeId, key, clusterTag);
    if (!verified.ok) return reject('Node signature', verified.reason);
    bundles.push(verified.value);
  }
  const newestFirst = [...bundles].sort((a, b) => b.incarnation - a.incarnation || b.sequence - a.sequence);
  const [newest] = newestFirst;
  if (newest === undefined) return reject('Node signature', 'There is no record to check.');
  const numbers = bundles.map(bundleNumberOf).join(', ');
  const explained = await explainCredential({
    ...{ bytes: credential, nodeId, cluster, clusterTag, roots, nowMs },
    publishedMs: newest.timeMs,
  });
  const history = readHistory(bundles);
  const comparisons = [
    ...input.shown.map((node) => compareShown(bundles, node, input.metrics)),
    ...(input.status === undefined ? input.shown : [input.status]).flatMap((node) => compareStatus(newestFirst, node)),
  ];
  const checks = [
    passed('Node signature', `Valid Ed25519 signature of this node. Records: ${numbers}.`),
    ...explained.checks,
    ...comparisons,
    ...listRecords(newestFirst),
    ...(history === null ? [] : [passed('History', describeHistory(history))]),
  ];
  const { incarnation, sequence } = newest;
  const verification = verificationOf(checks, explained.rootFingerprint, { incarnation, sequence }, history);
  const isOpen = ({ outcome }: Check): boolean => outcome === 'failed' || outcome === 'skipped';
  const differsOnlyInShown = comparisons.some(isOpen) && !explained.checks.some(isOpen);
  return { ...verification, ...(differsOnlyInShown && { differsOnlyInShown }) };
}

interface FoundHistory extends SignedHistory {
  /** With the recap, and with the increment that continues it. */
  readonly bundles: readonly Bundle[];
}

/** `bundles`: verified, in any order. */
function readHistory(bundles: readonly Bundle[]): FoundHistory | null {
  const newestWith = (kind: number) =>
    bundles
      .filter(({ records }) => records.some((record) => record.kind === kind))
      .sort((a, b) => b.incarnation - a.incarnation || b.sequence - a.sequence)[0];
  const bundle = newestWith(recapKind.number);
  const recap = decodeRecap(payloadOf(bundle, recapKind.number));
  if (bundle === undefined || recap === null) return null;
  const descriptor = decodeDescriptor(payloadOf(newestWith(kinds.descriptor), kinds.descriptor));
  const metrics = [...(descriptor?.metrics ?? []), ...(descriptor?.slowMetrics ?? [])];
  const newer = newestWith(incrementKind.number);
  const continued = continueRecap(recap, incrementKind.decode(payloadOf(newer, incrementKind.number)));
  if (newer?.incarnation !== bundle.incarnation || continued === null) return { bundles: [bundle], recap, metrics };
  return { bundles: [...new Set([bundle, newer])], recap: continued, metrics };
}

function describeHistory({ bundles, recap: { endMs, lag, predecessor, series } }: FoundHistory): string {
  const { hour, day } = recapSteps;
  const lengths = series.map((one) =>
    Math.max(one.hour.length * hour.seconds, one.day.length * day.seconds + lag * hour.seconds),
  );
  const length = Math.max(0, ...lengths);
  const ownLength = predecessor === undefined ? length : Math.min(length, predecessor.ownSteps * hour.seconds);
  const before = (seconds: number) => new Date(Math.max(0, endMs - 1_000 * seconds)).toISOString();
  const records = `${bundles.length === 1 ? 'record' : 'records'} ${bundles.map(bundleNumberOf).join(' and ')}`;
  const own = `This node signed what it measured from ${before(ownLength)} to ${before(0)}, by its own clock (${records}).`;
  if (predecessor === undefined || ownLength === length) return own;
  return `${own} It states that it has the older values, from ${before(length)}, from its predecessor ${predecessor.nodeId}.`;
}

export async function webClusterTagOf(cluster: string): Promise<Uint8Array> {
  return (await webSha256(new TextEncoder().encode(clusterTagInput(cluster)))).slice(0, 8);
}

async function verifyBundle(
  bytes: Uint8Array | null,
  nodeId: string,
  key: Uint8Array,
  clusterTag: Uint8Array,
): Promise<Result<Bundle>> {
  const reject = (reason: string) => ({ ok: false, reason }) as const;
  const decoded = bytes === null ? null : decodeBundle(bytes);
  if (bytes === null || decoded?.ok !== true) return reject('A record is malformed.');
  const bundle = decoded.value;
  const tag = peekBundle(bytes)?.clusterTag;
  if (tag === undefined || !equalBytes(tag, clusterTag)) return reject('A record belongs to another cluster.');
  if (bundle.origin !== nodeId) return reject('A record belongs to another node.');
  if (!(await isNodeSignature(key, signingInputOfBundle(bytes), signatureOfBundle(bytes))))
    return reject(`This node did not sign record ${bundleNumberOf(bundle)}.`);
  return decoded;
}

function compareShown(bundles: readonly Bundle[], node: NodeSummary, metrics: RecordCheckInput['metrics']): Check {
  const title = 'Values shown';
  const signed = readSigned(bundles, node, metrics);
  if (signed === null) return skipped(title, 'The values shown are not in this record, so they cannot be compared.');
  const ids = new Set([...signed.values.keys(), ...Object.keys(node.values)]);
  const different = [...ids].find((id) => node.values[id] !== signed.values.get(id));
  if (different !== undefined) return failed(title, `${different} was shown with a value that was not signed.`);
  if (node.name !== signed.name) return failed(title, 'The node was shown under a name that it did not sign.');
  return passed(
    title,
    `The name and the ${ids.size} values shown match signed record ${bundleNumberOf(signed.bundle)}.`,
  );
}

interface SignedValues {
  /** With the sample. */
  readonly bundle: Bundle;
  readonly name: string;
  /** By the ids of the definitions that were shown. */
  readonly values: ReadonlyMap<string, number | null>;
}

/**
 * What the node signed in the two samples that are shown; null if one of them is superseded. They are found by their times,
 * since the newest bundle, whose sequence is shown, may have no sample.
 */
function readSigned(
  bundles: readonly Bundle[],
  { sampleTime, slowSampleTime }: NodeSummary,
  shown: RecordCheckInput['metrics'],
): SignedValues | null {
  const publishedAt = (time: string | null, searched: number) =>
    bundles.find(
      ({ timeMs, records }) => timeMs === Date.parse(time ?? '') && records.some(({ kind }) => kind === searched),
    );
  const bundle = publishedAt(sampleTime, kinds.sample);
  const sample = decodeSample(payloadOf(bundle, kinds.sample));
  const slowSample = decodeSlowSample(payloadOf(publishedAt(slowSampleTime, kinds.slowSample), kinds.slowSample));
  if (bundle === undefined || sample === null || (slowSample === null && slowSampleTime !== null)) return null;
  const descriptorOf = ({ descriptorSequence }: SlowSample) => {
    const described = { incarnation: bundle.incarnation, sequence: descriptorSequence };
    const describing = bundles.find((one) => bundleNumberOf(one) === bundleNumberOf(described));
    return decodeDescriptor(payloadOf(describing, kinds.descriptor));
  };
  const descriptor = descriptorOf(sample);
  const slowDescriptor = slowSample === null ? descriptor : descriptorOf(slowSample);
  if (descriptor === null || slowDescriptor === null) return null;
  return {
    bundle,
    name: descriptor.name,
    values: new Map([
      ...valuesOf(sample, descriptor.metrics, false, shown),
      ...(slowSample === null ? [] : valuesOf(slowSample, slowDescriptor.slowMetrics, true, shown)),
    ]),
  };
}

function payloadOf(bundle: Bundle | undefined, kind: number): Uint8Array {
  return bundle?.records.find((record) => record.kind === kind)?.payload ?? new Uint8Array(0);
}

function valuesOf(
  { multiples }: SlowSample,
  metrics: readonly MetricDefinition[],
  isSlow: boolean,
  shown: RecordCheckInput['metrics'],
): [string, number | null][] {
  return metrics.map((metric, i) => {
    const definition = shown.get(metricId(metric));
    const isSame = definition?.unit === metric.unit && definition.type === metric.type && definition.slow === isSlow;
    const multiple = multiples[i];
    return [
      isSame ? metricId(metric) : qualifiedMetricId(metric, isSlow),
      multiple === undefined ? null : fromMultiple(multiple, metric),
    ];
  });
}

/** Null for text that is not base64. */
export function fromBase64(text: string): Uint8Array | null {
  try {
    return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  } catch {
    return null;
  }
}
