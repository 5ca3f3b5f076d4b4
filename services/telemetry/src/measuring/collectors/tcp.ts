import type { Collector } from '../collector.ts';
import { Total } from '../counters.ts';
import { parseTcpCounters } from '../../machine/proc.ts';
import { counter, rounding } from '../reading.ts';

const metric = counter('starling.network.tcp.retransmissions', '{segment}', rounding.whole);

export const tcp: Collector = {
  name: 'tcp',
  description: 'TCP segments that were sent again',
  speed: 'slow',
  open: ({ readRequired }) => {
    const total = new Total();
    return () => [{ metric, value: total.next(parseTcpCounters(readRequired('/proc/net/snmp')).get('RetransSegs')) }];
  },
};
