import { expect, it } from 'vitest';
import { parseTcpSockets } from '../../machine/connections.ts';
import { FlowSorter, sortIntoFlows } from './flows.ts';

it('a connection from port 20000 to port 50051 is outgoing on a machine whose client ports begin at 1024', () => {
  const sockets = parseTcpSockets('0: 0100000A:4E20 0200000A:C383 01 00000000:00000000 00:00000000 00000000 0 0 7');
  const { flows } = new FlowSorter(sockets, new Set(), 1_024).add(sockets);
  expect(flows.outgoing).toMatchObject([{ address: '10.0.0.2', port: 50_051 }]);
  expect(sortIntoFlows(sockets, new Set()).incoming).toMatchObject([{ port: 20_000 }]);
});
