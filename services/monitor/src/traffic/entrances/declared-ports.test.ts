import { expect, it } from 'vitest';
import type { ListedContainer } from '../../machine/engine-api.ts';
import { DeclaredPorts } from './declared-ports.ts';

const hourMs = 3_600_000;
const containerOf = (unit: string, ports: number[]) =>
  ({ unit, id: unit, settingsHash: 'hash', tcpPorts: ports.map((port) => ({ port })) }) as unknown as ListedContainer;

it('a service that returns without its port after its project was down for a night still declares the port', () => {
  const declared = new DeclaredPorts();
  declared.update([containerOf('shop', [8080])], 0);
  declared.update([], 12 * hourMs);
  expect(declared.update([containerOf('shop', [])], 13 * hourMs)).toEqual([containerOf('shop', [8080])]);
});

it('containers that are gone make room for a new container', () => {
  const declared = new DeclaredPorts();
  for (let i = 0; i < 300; i++) declared.update([containerOf(`job-${i}`, [9000])], i);
  declared.update([containerOf('shop', [8080])], hourMs);
  expect(declared.update([containerOf('shop', [])], 2 * hourMs)).toEqual([containerOf('shop', [8080])]);
  expect(declared.all).toHaveLength(200);
});
