import { expect, it } from 'vitest';
import type { Collected } from '../collector.js';
import { kernelLimits } from './kernel-limits.js';

const pod = {
  '/proc/sys/net/ipv4/ip_forward': '0',
  '/proc/sys/net/netfilter/nf_conntrack_count': '3',
  '/proc/sys/net/netfilter/nf_conntrack_max': '1000',
};

function collect(files: Readonly<Record<string, string>>): string[] {
  const machine = { root: '/host', read: (path: string): string => files[path] ?? '' };
  const collected = kernelLimits.open(machine as never, new AbortController().signal)() as Collected;
  return collected.map((one) =>
    'metric' in one ? `${one.metric.attributes['limit']} ${one.value}` : `${one.name}: ${one.reason}`,
  );
}

it('a pod never publishes its own conntrack count, and lists the six hidden limits with their remedy', () => {
  const lines = collect(pod);
  expect(lines).toHaveLength(6);
  for (const line of lines) expect(line).toMatch(/^limit of .*node\.hostNetwork$/);
});

it('a pod measures conntrack where the kernel has the table of the machine', () => {
  expect(collect({ ...pod, '/proc/net/stat/nf_conntrack': 'entries\n000003de 0\n' })).toContain(
    'conntrack entries 0.99',
  );
});
