import type { Collector } from '../collector.ts';
import { addUpDevices } from '../device-totals.ts';
import { findInterfaces } from '../devices.ts';
import { type NetworkCounts, parseInterfaces } from '../../machine/proc.ts';
import { counter, rounding } from '../reading.ts';

const { whole, kilobyte } = rounding;
const [receive, transmit] = ['receive', 'transmit'].map((direction) => ({ 'network.io.direction': direction }));

export const network: Collector = {
  name: 'network',
  description: 'Bytes, errors and dropped packets of the network interfaces',
  speed: 'fast',
  open: (machine) =>
    addUpDevices<NetworkCounts>({
      read: () => parseInterfaces(machine.readRequired('/proc/net/dev')),
      find: (names) => findInterfaces(names, machine),
      whenNone: 'this machine has no interface except loopback',
      metrics: {
        receivedBytes: counter('system.network.io', 'By', kilobyte, receive),
        sentBytes: counter('system.network.io', 'By', kilobyte, transmit),
        receiveErrors: counter('system.network.errors', '{error}', whole, receive),
        sendErrors: counter('system.network.errors', '{error}', whole, transmit),
        receiveDrops: counter('system.network.packet.dropped', '{packet}', whole, receive),
        sendDrops: counter('system.network.packet.dropped', '{packet}', whole, transmit),
      },
    }),
};
