/** Machines of which only the signed records exist. Each has its own key and certificate, and publishes like a node. */
import { createPrivateKey, generateKeyPairSync, sign, X509Certificate } from 'node:crypto';
import * as gossip from '@starling/gossip';
import { chooseSeries } from '../../../services/telemetry/src/past/signed/series-choice.ts';
import { rulesKind } from '../../../services/monitor/src/record-kinds.ts';
import { clusterTagOf, makeCredential } from '../../../services/network/src/certificates/credential.ts';
import { cluster } from '../bench-node.mjs';
import { every } from './fleet-records.mjs';
import { historyCycle, recordAt } from './history-cycle.mjs';

const { kinds } = gossip;
const clusterTag = clusterTagOf(cluster);
/** In the URI of the leaf from which all others are made. */
export const templateId = 'f'.repeat(64);
const maxSampleDelay = 1.2;

/** Puts the id into the template and signs it again, which is much faster than the authority. */
function leafOf(nodeId, template, rootKey) {
  const element = (content) => Buffer.concat([Buffer.of(0x30, 0x82, content.length >> 8, content.length), content]);
  const tbs = Buffer.from(template.subarray(4, 8 + template.readUInt16BE(6)));
  tbs.write(nodeId, tbs.indexOf(templateId));
  const ecdsaWithSha256 = Buffer.from('300a06082a8648ce3d040302', 'hex');
  const signature = sign('sha256', tbs, rootKey);
  const der = element(Buffer.concat([tbs, ecdsaWithSha256, Buffer.of(0x03, signature.length + 1, 0), signature]));
  return new X509Certificate(der).toString();
}

/** Keys and certificates, in the form of `issueIdentities`. */
export function createIdentities(count, { rootKeyPem, template }) {
  const rootKey = createPrivateKey(rootKeyPem);
  const { raw } = new X509Certificate(template.chainPem);
  return Array.from({ length: count }, (_, index) => {
    const { privateKey, publicKey } = generateKeyPairSync('ed25519', {
      publicKeyEncoding: { type: 'spki', format: 'der' },
    });
    const nodeId = publicKey.subarray(-gossip.nodeIdBytes).toString('hex');
    const tls = { ...template, chainPem: leafOf(nodeId, raw, rootKey) };
    return { name: `machine-${index}.example.internal`, nodeId, privateKey, tls };
  });
}

/** What a real node publishes, by kind, with a full day of history. `bundles`: its current ones, newest first, in base64. */
export function modelOf(bundles, nodeCount) {
  const decoded = bundles.map((text) => gossip.decodeBundle(Uint8Array.from(Buffer.from(text, 'base64'))).value);
  const payloadOf = (kind) => decoded.find((bundle) => bundle.has(kind)).payload(kind);
  const descriptor = gossip.decodeDescriptor(payloadOf(kinds.descriptor));
  const fileSystems = descriptor.slowMetrics.filter(({ name }) => name === 'system.filesystem.utilization');
  const series = chooseSeries({ judged: [], recorded: [], fileSystems: fileSystems.slice(0, 5).map(gossip.metricId) });
  return {
    descriptor,
    capabilities: gossip.decodeCapabilities(payloadOf(kinds.capabilities)),
    multiples: gossip.decodeSample(payloadOf(kinds.sample)).multiples,
    slowMultiples: gossip.decodeSlowSample(payloadOf(kinds.slowSample)).multiples,
    repeated: [kinds.trust, kinds.capabilities, rulesKind.number].map((kind) => ({ kind, payload: payloadOf(kind) })),
    history: historyCycle(series, nodeCount),
  };
}

export class Machine {
  #sequence = 1_000;
  #descriptorSequence = 0;
  #sampledAtMs = 0;
  #republishedAt;
  /** The sources of all records except the sample, in the form of `fleet-records.mjs`. */
  #sources;

  /** `network`: the model of the played members, the number of members, the pace (`pace.mjs`), and the view digest. */
  constructor({ name, nodeId, privateKey, tls }, network, { labels, sources }) {
    const { model, members } = network;
    Object.assign(this, { nodeId, privateKey, network });
    const descriptor = { ...model.descriptor, name, labels: { machine: name, pool: `pool-${nodeId[0]}`, ...labels } };
    const constants = [
      { kind: kinds.credential, payload: makeCredential({ clusterTag, nodeId, ...tls }) },
      { kind: kinds.descriptor, payload: gossip.encodeDescriptor(descriptor) },
      ...model.repeated,
    ];
    const slowSample = () =>
      gossip.encodeSlowSample({ descriptorSequence: this.#descriptorSequence, multiples: model.slowMultiples });
    // PROTOCOL 4.7, 4.11 and 8.8. The machine is at a random point of each cycle.
    this.#republishedAt = every(Math.round(gossip.republishIntervalMs(members) * (0.5 + Math.random() / 2)));
    const slowSource = {
      changedAt: every(network.pace.slowIntervalMs),
      recordAt: () => ({ kind: kinds.slowSample, payload: slowSample() }),
      isRepublished: true,
    };
    this.#sources = [
      ...constants.map((record) => ({ changedAt: () => 0, recordAt: () => record, isRepublished: true })),
      ...(model.slowMultiples.length === 0 ? [] : [slowSource]),
      ...historySources(model.history),
      ...sources,
    ];
  }

  /** The bundles that are current if the last sample was taken at this time, oldest first. */
  past(sampledAtMs) {
    const { intervalMs } = this.network.pace;
    this.#sampledAtMs = sampledAtMs;
    const nextSampleAt = (atMs) => sampledAtMs - intervalMs * Math.floor((sampledAtMs - atMs) / intervalMs);
    const sourcesByTime = new Map([[sampledAtMs, []]]);
    for (const source of this.#sources) {
      const atMs = nextSampleAt(this.#dueAt(source, sampledAtMs));
      sourcesByTime.set(atMs, [...(sourcesByTime.get(atMs) ?? []), source]);
    }
    return [...sourcesByTime].sort(([a], [b]) => a - b).map(([atMs, sources]) => this.#bundle(atMs, sources));
  }

  publish(atMs) {
    const due = this.#sources.filter((source) => this.#dueAt(source, atMs) > this.#sampledAtMs);
    this.#sampledAtMs = atMs;
    return this.#bundle(atMs, due);
  }

  /** When the record of the source last had to be published. It travels with the next sample. */
  #dueAt({ changedAt, isRepublished }, nowMs) {
    return Math.max(changedAt(nowMs), isRepublished ? this.#republishedAt(nowMs) : 0);
  }

  #bundle(atMs, sources) {
    const { model, viewDigest } = this.network;
    const sequence = this.#sequence + 1;
    const hasCredential = sources.includes(this.#sources[0]);
    if (hasCredential) this.#descriptorSequence = sequence;
    const descriptorSequence = this.#descriptorSequence;
    const records = [
      {
        kind: kinds.sample,
        payload: gossip.encodeSample({ descriptorSequence, viewDigest, multiples: model.multiples }),
      },
      ...sources.map(({ changedAt, recordAt }) => recordAt(changedAt(atMs))),
    ];
    return { ...this.sign(atMs, records), hasCredential };
  }

  /** Returns the next bundle, with these records. */
  sign(atMs, records) {
    const unsigned = gossip.encodeBundle({
      clusterTag,
      origin: this.nodeId,
      incarnation: 1,
      sequence: ++this.#sequence,
      timeMs: Math.round(atMs),
      lifetimeMs: Math.round(maxSampleDelay * this.network.pace.intervalMs),
      records: records.sort((a, b) => a.kind - b.kind),
    });
    const signature = sign(null, gossip.signingInputOfUnsignedBundle(unsigned), this.privateKey);
    return { atMs, bytes: gossip.appendSignature(unsigned, signature) };
  }
}

/** One source for each kind of record in the cycle of the history. */
function historySources({ periodMs, records }) {
  const beganAt = every(periodMs);
  return [...new Set(records.map(({ kind }) => kind))].map((kind) => {
    const ofKind = records.filter((record) => record.kind === kind);
    const changedAt = (nowMs) => {
      const newest = ofKind.findLast(({ atMs }) => beganAt(nowMs) + atMs <= nowMs);
      return beganAt(nowMs) + (newest?.atMs ?? ofKind.at(-1).atMs - periodMs);
    };
    const recordOf = (changedAtMs) => ofKind.findLast(({ atMs }) => beganAt(changedAtMs) + atMs <= changedAtMs);
    return { changedAt, recordAt: (atMs) => recordAt(recordOf(atMs), beganAt(atMs)), isRepublished: false };
  });
}
