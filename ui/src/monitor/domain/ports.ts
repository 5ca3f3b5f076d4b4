/** What the row of a machine says about its ports. */
import { printable } from '@starling/contract';
import type { ExpectationInfo } from '@starling/monitor/api';
import { plainOwnerOf } from './plain-words.ts';

/** A row has room for this many ports. */
const maxPorts = 5;

/** Returns texts such as `port 443 closed` and `ports 22, 80`. */
export function factsOfPorts(expectations: readonly ExpectationInfo[]): string[] {
  const ports = portsOf(expectations);
  const closed = ports.filter(({ state }) => state === 'missing');
  const open = ports.filter(({ state }) => state !== 'missing');
  return [
    ...(closed.length === 0 ? [] : [`${listPorts(closed)} closed`]),
    ...(open.length === 0 ? [] : [listPorts(open)]),
  ];
}

function listPorts(ports: readonly ExpectationInfo[]): string {
  const names = ports.slice(0, maxPorts).map(({ name }) => name);
  const rest = ports.length > maxPorts ? ` and ${ports.length - maxPorts} more` : '';
  return `${ports.length === 1 ? 'port' : 'ports'} ${names.join(', ')}${rest}`;
}

/** Returns one line for each port, with the program that listens on the port. */
export function describePorts(expectations: readonly ExpectationInfo[]): string {
  return portsOf(expectations)
    .map(({ name, owner }) => printable(`${name} ${plainOwnerOf(owner)}`.trim()))
    .join('\n');
}

function portsOf(expectations: readonly ExpectationInfo[]): ExpectationInfo[] {
  return expectations.filter(({ kind, state }) => kind === 'port' && state !== 'retired' && state !== 'stopped');
}
