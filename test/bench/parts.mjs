import { existsSync } from 'node:fs';

/** The parts of the benchmark, in their order; each is a file here. */
export const parts = [
  'telemetry',
  'demo',
  'quic',
  'delivery',
  'idle',
  'uplink',
  'big-host',
  'requests',
  'series',
  'quantile',
  'disk-writes',
  'page',
  'bounds',
  'outage',
  'open-findings',
  'month',
  'connections',
  'cost',
  'snapshots',
  'join',
  'scale',
  'doors',
  'service-doors',
  'starved',
  'peers',
];

/** @param {string} part */
export function moduleOfPart(part) {
  const typed = new URL(`${part}.ts`, import.meta.url);
  return (existsSync(typed) ? typed : new URL(`${part}.mjs`, import.meta.url)).href;
}
