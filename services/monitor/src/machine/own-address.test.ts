import { expect, it } from 'vitest';
import { AddressBook } from '../traffic/dependencies/addresses.ts';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { readTcpSockets } from './connections.ts';
import type { Host } from '../../../telemetry/src/machine/host.ts';
import { openFiles, withOwnAddress } from '@starling/telemetry/machine';
import { openMachine } from './machine.ts';
import { readListeners } from './sockets.ts';

const line = (local: string, remote: string, state: string): string =>
  `   0: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000    33        0 17 1\n`;
const table = [
  '  sl  local_address rem_address\n',
  line('0200007F:1F40', '00000000:0000', '0A'),
  line('0300007F:1518', '00000000:0000', '0A'),
  line('00000000:0016', '00000000:0000', '0A'),
  line('0200007F:9000', '0300007F:1518', '01'),
  line('0300007F:1518', '0200007F:9000', '01'),
  line('0200007F:1F40', '0100007F:9002', '01'),
].join('');

it('a node with an address of its own sees only the ports and the connections of that address', async () => {
  const read = (path: string): string => (/\/tcp6?$/.test(path) ? table : '');
  const whole = { system: {}, read, readAsync: async (path: string) => read(path) } as unknown as Host;
  const time = new VirtualTime();
  const host = withOwnAddress(whole, '127.0.0.2');
  const machine = openMachine(openFiles({ host, root: '', clock: time, scheduler: time.scheduler }));
  expect(readListeners(machine)).toMatchObject([{ port: 8_000, isLoopbackOnly: false }]);
  expect(await readTcpSockets(machine)).toMatchObject([
    { localPort: 8_000, remotePort: 0 },
    { remoteAddress: '127.0.0.3', remotePort: 5_400 },
  ]);
  const book = new AddressBook('self', host.system.ownAddress);
  book.onPeerUp('peer', '127.0.0.3:9740');
  expect(['127.0.0.2', '127.0.0.3', '127.0.0.4'].map(book.nodeAt)).toEqual(['self', 'peer', null]);
});
