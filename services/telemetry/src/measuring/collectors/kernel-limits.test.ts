import { expect, it } from 'vitest';
import { OutgoingPorts } from '../outgoing-ports.ts';
import { kernelLimits } from './kernel-limits.ts';

const pod = {
  '/proc/sys/net/ipv4/ip_forward': '0',
  '/proc/sys/net/netfilter/nf_conntrack_count': '3',
  '/proc/sys/net/netfilter/nf_conntrack_max': '1000',
};

async function collect(files: Readonly<Record<string, string>>): Promise<string[]> {
  const machine = { root: '/host', read: (path: string): string => files[path] ?? '' };
  const collected = await kernelLimits.open(machine as never, new AbortController().signal)();
  return collected.map((one) =>
    'metric' in one ? `${one.metric.attributes['limit']} ${one.value}` : `${one.name}: ${one.reason}`,
  );
}

it('a pod never publishes its own conntrack count, and lists the six hidden limits with their remedy', async () => {
  const lines = await collect(pod);
  expect(lines).toHaveLength(6);
  for (const line of lines) expect(line).toMatch(/^limit of .*node\.hostNetwork$/);
});

it('a pod measures conntrack where the kernel has the table of the machine', async () => {
  expect(await collect({ ...pod, '/proc/net/stat/nf_conntrack': 'entries\n000003de 0\n' })).toContain(
    'conntrack entries 0.99',
  );
});

it('packets that race for one conntrack entry are no refusals, on any CPU', async () => {
  let table = '';
  const read = (path: string): string => (path === '/proc/net/stat/nf_conntrack' ? table : '');
  const measure = kernelLimits.open({ root: '', read } as never, new AbortController().signal);
  const refusalsWith = async (row: string): Promise<unknown> => {
    table = `entries insert_failed drop early_drop\n${row}\n${row}\n`;
    return (await measure()).at(-1);
  };
  expect(await refusalsWith('1 0 ff 0')).toMatchObject({ value: 0 });
  expect(await refusalsWith('1 100 1ff 0')).toMatchObject({ value: 0 });
  expect(await refusalsWith('1 100 200 a')).toMatchObject({ value: 22 });
});

it.each([
  ['to one destination', '0', (): string => '0100000A:9C40 0200000A:1538 06', 10],
  ['to one destination, with reuse', '1', (): string => '0100000A:9C40 0200000A:1538 06', 0],
  ['on loopback', '2', (): string => '0100007F:9C40 0100007F:1538 06', 0],
  ['from clients', '2', (i: number): string => `0100000A:0050 0200000A:9C4${i} 06`, 1],
  ['from several addresses', '2', (i: number): string => `0${i % 2}00010A:9C40 0200000A:1538 06`, 5],
])('ten closed connections %s take the ports that they block', async (_, reuse, socket, used) => {
  const files: Record<string, string> = {
    '/proc/sys/net/ipv4/ip_local_port_range': '40000\t40009\n',
    '/proc/sys/net/ipv4/tcp_tw_reuse': `${reuse}\n`,
    '/proc/net/sockstat': 'TCP: inuse 0 orphan 0 tw 10 alloc 0 mem 0\n',
    '/proc/net/tcp': Array.from({ length: 10 }, (_, i) => `${i}: ${socket(i)} 0:0\n`).join(''),
  };
  const read = (path: string): string => files[path] ?? '';
  const machine = { read, readAsync: read, clock: { now: () => ({ monotonicMs: 0 }) } };
  expect(await new OutgoingPorts(machine as never).measure()).toEqual([used, 10]);
});

it('the last count of ports stays while the machine has too many sockets to count them', async () => {
  const files: Record<string, string> = {
    '/proc/sys/net/ipv4/ip_local_port_range': '40000\t40000\n',
    '/proc/net/tcp': '0: 0100000A:9C40 0200000A:1538 01 0:0\n',
  };
  const read = (path: string): string => files[path] ?? '';
  const ports = new OutgoingPorts({ read, readAsync: read, clock: { now: () => ({ monotonicMs: 0 }) } } as never);
  const counts = [];
  for (const sockets of [1, 300_000, 0, 300_000]) {
    files['/proc/net/sockstat'] = `TCP: inuse ${sockets} orphan 0 tw 0 alloc 0 mem 0\n`;
    counts.push((await ports.measure())[0]);
  }
  expect(counts).toEqual([1, 1, 0, undefined]);
});
