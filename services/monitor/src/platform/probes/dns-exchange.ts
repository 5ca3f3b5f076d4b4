/** The query of a DNS check. */
import { isIP } from 'node:net';
import { canonicalIp, formatHostPort } from '@starling/runtime';
import type { ProbeOutcome } from './outcomes.ts';
import type { Probe } from './probe.ts';
import { createResolver } from './resolve-host.ts';

type DnsRecord = string | readonly string[] | Readonly<Record<string, string | number>>;

export async function exchangeDns(probe: Probe): Promise<ProbeOutcome> {
  const { target, contains = null, absent = null } = probe.request;
  const { host, port, path: name, dnsType = 'A' } = target;
  const servers = host === '' ? [] : await probe.allowedAddressesOf(host);
  const resolver = createResolver(probe.ended);
  if (servers.length > 0) resolver.setServers(servers.map((server) => formatHostPort({ host: server, port })));
  const records = (await resolver.resolve(name, dnsType)) as unknown as readonly DnsRecord[];
  if (records.length === 0) return 'name-unknown';
  if (absent !== null && records.some((record) => recordContains(record, absent))) return 'content-unwanted';
  return contains === null || records.some((record) => recordContains(record, contains)) ? 'passed' : 'content-missing';
}

/**
 * Returns true if a DNS record contains the text. An IP address must match exactly, since 10.0.0.1 is a substring of
 * 10.0.0.17. The parts of a TXT record are joined first. Other records also match in the form that `dig` prints.
 */
function recordContains(record: DnsRecord, wanted: string): boolean {
  if (Array.isArray(record)) return record.join('').includes(wanted);
  if (typeof record === 'string' && isIP(wanted) !== 0) return canonicalIp(record) === canonicalIp(wanted);
  const fields = (typeof record === 'string' ? { name: record } : record) as Readonly<Record<string, string | number>>;
  const printed = ['priority', 'weight', 'port', 'exchange', 'name'].flatMap((name) => fields[name] ?? []).join(' ');
  return [`${printed}.`, Object.values(fields).join(' ')].some((text) =>
    text.toLowerCase().includes(wanted.toLowerCase()),
  );
}
