import { describe, expect, it } from 'vitest';
import { selectVictim } from './eviction.ts';
import { ipPrefixesOf } from './ip-prefix.ts';

const from = (...hosts: string[]) =>
  hosts.map((host, age) => ({ name: `${host} #${age}`, ipPrefixes: ipPrefixesOf(host) }));
const victimOf = (...hosts: string[]) => selectVictim(from(...hosts))?.name;

describe('selectVictim', () => {
  it('selects the oldest connection of the source with the most', () => {
    expect(victimOf('192.0.2.1', '192.0.2.2', '192.0.2.3', '192.0.2.2', '192.0.2.3', '192.0.2.3')).toBe('192.0.2.3 #2');
  });

  it('selects the oldest of all if every source has the same number', () => {
    expect(victimOf('192.0.2.1', '2001:db8::1', '192.0.2.3')).toBe('192.0.2.1 #0');
    expect(selectVictim([])).toBeUndefined();
  });

  it('counts the networks of one site together', () => {
    const manyNetworks = Array.from({ length: 63 }, (_, i) => `2001:db8:7:${(0x100 + i).toString(16)}::1`);
    expect(victimOf('192.0.2.1', '2001:db8:8::1', ...manyNetworks)).toBe('2001:db8:7:100::1 #2');
  });

  it('spares a neighbour in the same wide network', () => {
    expect(victimOf('2001:db8:7:200::1', '2001:db8:7:100::1', '2001:db8:7:101::1')).toBe('2001:db8:7:100::1 #1');
    expect(victimOf('2001:db8:7:100::1', '2001:db8:7:101::1', '2001:db8:7:101::2')).toBe('2001:db8:7:101::1 #1');
  });
});
