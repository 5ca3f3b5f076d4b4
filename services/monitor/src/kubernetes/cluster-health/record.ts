/**
 * Cluster health records (kind 32): whether the pod of a node can use DNS, Services and the API server (PROTOCOL 4.17).
 */
import { Reader, truncateText, Writer } from '@starling/gossip/format';
import { kindNumbers } from '../../manifest.ts';
import { stripSlots } from '../../platform/probes/strip.ts';
import type { RecordKind } from '@starling/telemetry/records';

export const clusterParts = ['dns', 'services', 'api-server'] as const;

export type ClusterPart = (typeof clusterParts)[number];

/**
 * The state of cluster DNS, Services or the API server. The "window" is the time that a failure must last to be
 * reported.
 * - `failing`: the probes fail, but not yet for a whole window.
 * - `failed`: the probes have failed for a whole window.
 * - `recovered`: the probes pass again after a failure, but not yet for half a window.
 */
export const partStates = ['working', 'failing', 'failed', 'recovered'] as const;

export interface PartHealth {
  readonly part: ClusterPart;
  readonly state: (typeof partStates)[number];
  /** Unix time of the first failed probe; 0 while the probes pass. */
  readonly sinceMs: number;
  /** Why the probe failed; empty while the probes pass. */
  readonly reason: string;
}

export interface PublishedPart extends PartHealth {
  /** The pass/fail history, with one digit for each half hour of the day before publication (see platform/probes/strip.ts). */
  readonly strip: string;
}

export interface ClusterHealth {
  /** Unix time at which the node published this record. */
  readonly atMs: number;
  /** How long probes must keep failing before a finding is raised. */
  readonly windowMs: number;
  /**
   * The states of cluster DNS, Services and the API server. A component that the node cannot probe at present is
   * absent.
   */
  readonly parts: readonly PublishedPart[];
}

const max = { reasonBytes: 120, timeMs: 8.64e15, parts: 4 } as const;

function encode({ atMs, windowMs, parts }: ClusterHealth): Uint8Array {
  const writer = new Writer().varint(atMs).varint(windowMs).u8(parts.length);
  for (const { part, state, sinceMs, reason, strip } of parts) {
    writer.u8(clusterParts.indexOf(part)).u8(partStates.indexOf(state));
    writer.varint(sinceMs).text(truncateText(reason, max.reasonBytes)).text(strip);
  }
  return writer.finish();
}

function decode(payload: Uint8Array): ClusterHealth | null {
  const reader = new Reader(payload);
  const atMs = reader.varintUpTo(max.timeMs);
  const windowMs = reader.varintUpTo(max.timeMs);
  const count = reader.u8();
  if (count > max.parts) return null;
  const parts: PublishedPart[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const part = clusterParts[reader.u8()];
    const state = partStates[reader.u8()];
    const sinceMs = reader.varintUpTo(max.timeMs);
    const reason = reader.text(max.reasonBytes);
    const strip = reader.text(stripSlots);
    if (strip.length !== stripSlots || !/^[0-3]+$/.test(strip)) return null;
    // Reject a record that lists a component twice. Each entry counts as one machine, so one node could fake a
    // majority.
    if (parts.some((earlier) => earlier.part === part)) return null;
    if (part !== undefined && state !== undefined) parts.push({ part, state, sinceMs, reason, strip });
  }
  // Decoded records are cached, and an array that grew by `push` has room for 17 items.
  return reader.failed ? null : { atMs, windowMs, parts: parts.slice() };
}

/**
 * @clause 4.17
 * The record describes the cluster as the origin's own pod sees it:
 *
 *     health = varint time | varint window in ms | u8 count (0 to 4) | count x part
 *     part   = u8 part (0 DNS, 1 Services, 2 API server) | u8 state | varint since
 *              | text reason (at most 120 bytes) | text strip (48 digits)
 *
 * `state` is 0 (working), 1 (failing for less than the window), 2 (failed) or 3 (recovered less than half a window
 * ago). A reader skips parts and states that it does not know. A part that has failed or recovered on at least two
 * members, and on more than half of the members with one scope, is one finding. `strip` has a digit for each half hour
 * up to `time`: 0 without a result, 1 not failed, 2 failed, 3 both. A reader continues the strip with `state`. A record
 * that repeats a part is invalid.
 */
export const clusterHealthKind: RecordKind<ClusterHealth> = {
  name: 'cluster-health',
  number: kindNumbers['cluster-health'],
  priority: 'essential',
  isPublishedAtStart: true,
  summary: 'Whether the pod of the node can use the DNS, the Services and the API server of its Kubernetes cluster.',
  maxBytes: 17 + max.parts * (12 + max.reasonBytes + stripSlots),
  examples: [
    { atMs: 0, windowMs: 60_000, parts: [] },
    {
      atMs: 1_795_521_660_000,
      windowMs: 60_000,
      parts: [
        {
          part: 'dns',
          state: 'failed',
          sinceMs: 1_795_521_600_000,
          reason: 'no answer',
          strip: '113'.padStart(stripSlots, '0'),
        },
        { part: 'api-server', state: 'working', sinceMs: 0, reason: '', strip: '111'.padStart(stripSlots, '0') },
      ],
    },
  ],
  showsFault: ({ parts }) => parts.some(({ state }) => state !== 'working'),
  encode,
  decode,
};
