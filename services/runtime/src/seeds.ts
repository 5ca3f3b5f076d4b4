/** Seeds: where the settings say that other nodes can be found. */
import { isIP } from 'node:net';
import type { Result } from '@starling/gossip/format';
import { formatHostPort } from './host-port.ts';

export type Seed =
  | { readonly type: 'address'; readonly address: string }
  /** A DNS name, all of whose addresses are used with this port. */
  | { readonly type: 'name'; readonly name: string; readonly port: number };

const dnsName =
  /^(?=.{1,253}\.?$)(?:[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9])?)(?:\.[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9])?)*\.?$/;

/** The reason names every invalid seed. */
export function parseSeeds(texts: readonly string[]): Result<readonly Seed[]> {
  const results = texts.map(parseSeed);
  const reasons = results.flatMap((result) => (result.ok ? [] : [result.reason]));
  if (reasons.length > 0) return { ok: false, reason: reasons.join('; ') };
  return { ok: true, value: results.flatMap((result) => (result.ok ? [result.value] : [])) };
}

export function parseSeed(text: string): Result<Seed> {
  const seed = hostOf(text);
  return seed === null
    ? { ok: false, reason: `"${text}" is neither host:port, [v6]:port nor name:port` }
    : { ok: true, value: seed };
}

function hostOf(text: string): Seed | null {
  const [, v6 = '', host = '', digits] = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(text) ?? [];
  const port = Number(digits);
  if (!(port >= 1 && port <= 65_535)) return null;
  if (isIP(v6) === 6) return { type: 'address', address: formatHostPort({ host: v6, port }) };
  if (isIP(host) === 4) return { type: 'address', address: `${host}:${port}` };
  return dnsName.test(host) && !/^[\d.]+$/.test(host) ? { type: 'name', name: host, port } : null;
}
