/** The examples about the real requests of sites. */
import type { Finding } from '@starling/monitor/api';
import {
  type CountedRequests,
  requestCountsKind,
  type RiseSign,
  type Sign,
} from '../../../services/monitor/src/records/request-counts.ts';
import { requestFindings } from '../../../services/monitor/src/traffic/requests/findings.ts';
import { withoutQuietReason } from '../../../services/monitor/src/core/findings/quiet.ts';
import { type Names, nowMs, published, sinceMs } from './scene.ts';
import { findIn } from './services.ts';

export function findingsOfRequests(names: Names): Finding[] {
  const find = (sign: Sign, bad: number, fields: Partial<CountedRequests> = {}): Finding[] => {
    const counter = {
      ...(requestCountsKind.examples[1]?.counters[0] as CountedRequests),
      name: names.site,
      sites: [names.site],
      alarm: { sign, isCritical: false, sinceMs, requests: 455, bad },
      ...fields,
    };
    return findIn(names, requestFindings, published(requestCountsKind, { atMs: nowMs, counters: [counter] }));
  };
  const findRise = (sign: RiseSign): Finding[] => {
    const times = { calmSinceMs: 0, sinceMs, untilMs: nowMs };
    const rise = { sign, state: 'open', ...times, requests: 455, bad: 112 } as const;
    const findings = find('failed', 0, { alarm: null, rise, usualOfRises: { rejected: 0.012, redirected: 0.012 } });
    return findings.map((finding) => withoutQuietReason(finding, 'no-change-before'));
  };
  return [
    ...find('failed', 83),
    ...find('left', 140),
    ...find('slow', 190),
    ...find('slow', 455, { slowAfterMs: 0, meanMs: 3_100 }),
    ...findRise('rejected'),
    ...findRise('redirected'),
  ];
}
