import { expect, it } from 'vitest';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { NamespaceOwners } from './namespaces.ts';

/**
 * The kernel's table of a namespace with the address 10.244.1.5, whose calls are redirected as Istio does it. The user 1000
 * serves port 3000, and calls the Service 10.96.0.30. A proxy of the user 1337 accepts that call at port 15001, and passes it
 * to the pod 10.244.2.7. The proxy also passes a request to port 3000, and is connected to its control plane, 10.96.0.20.
 */
const recorded = `
   0: 00000000:3A99 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1337        0 1816499 1 0000000097a39979 100 0 0 10 0
   1: 00000000:0BB8 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000        0 1816496 1 0000000091e1036c 100 0 0 10 0
   2: 0100007F:3A99 0501F40A:E67C 01 00000000:00000000 00:00000000 00000000  1337        0 1818677 1 00000000357f91e7 20 0 0 10 -1
   3: 0501F40A:E67C 1E00600A:0050 01 00000000:00000000 00:00000000 00000000  1000        0 1818673 1 000000000638b8d6 20 0 0 10 -1
   4: 0501F40A:0BB8 0600007F:A6E7 01 00000000:00000000 00:00000000 00000000  1000        0 1818749 1 00000000115e098e 20 0 0 10 -1
   5: 0600007F:A6E7 0501F40A:0BB8 01 00000000:00000000 00:00000000 00000000  1337        0 1818748 1 00000000ff07635d 20 0 0 10 -1
   6: 0501F40A:9E3A 0702F40A:1F90 01 00000000:00000000 00:00000000 00000000  1337        0 1818678 1 00000000139611a3 20 0 0 10 -1
   7: 0501F40A:A292 1400600A:3AA4 01 00000000:00000000 00:00000000 00000000  1337        0 1816500 1 0000000001291b01 20 0 0 10 -1
`.split('\n');
const names: Record<string, string> = {
  '10.96.0.30': 'pay',
  '10.244.2.7': 'pods of pay',
  '10.96.0.20': 'control plane',
  '10.244.1.5': 'itself',
};

async function targetsIn(lines: readonly string[]): Promise<string[] | undefined> {
  const host = new MemoryHost();
  const files: Record<string, string> = {
    tcp: lines.join('\n'),
    fib_trie: '  |-- 10.244.1.5\n     /32 host LOCAL\n',
    snmp: 'Tcp: ActiveOpens AttemptFails RetransSegs OutRsts\nTcp: 9 0 0 0\n',
  };
  host.stat = (path) => ({ ino: Number(path.split('/')[2]) || 2, size: 0, mtimeMs: 0 });
  host.read = (path) => files[path.split('/')[4] ?? ''] ?? '';
  const { time } = host;
  const owners = new NamespaceOwners(
    { machine: host.open(), clock: time, scheduler: time.scheduler, random: () => 0.5 },
    { namespaces: () => [{ owner: 'cart', pid: '100' }], targetOf: (address) => names[address] ?? null },
    [],
    () => undefined,
  );
  await time.advance(4 * 60_000);
  return owners
    .edges()[0]
    ?.uses.map(({ target }) => target)
    .sort();
}

it.each([
  ['both directions', recorded],
  ['only a call', recorded.filter((line) => !line.includes('0600007F'))],
  ['only a request', recorded.filter((line) => !line.includes('0100007F'))],
])('a pod whose table shows its proxy in %s has only the edge of its application', async (_title, lines) => {
  expect(await targetsIn(lines)).toEqual(['pay']);
});

it.each([
  ['without a redirection', recorded.filter((line) => !line.includes('00007F'))],
  ['with a proxy that is root', recorded.map((line) => line.replace(/ (?:1337|1000) /, ' 0 '))],
])('a pod %s keeps the edges of all its users', async (_title, lines) => {
  expect(await targetsIn(lines)).toEqual(['control plane', 'pay', 'pods of pay']);
});
