/** The metrics of a machine with two disks and a user's counter, for tests. */
import type { MetricInfo } from '@starling/contract';
import { metricOf } from './sample-network.fixture.ts';

export const diskId = (path: string) => `system.filesystem.utilization{system.filesystem.mountpoint="${path}"}`;
const at = (path: string) => ({ attributes: { 'system.filesystem.mountpoint': path } });
export const metrics = new Map<string, MetricInfo>([
  ['system.cpu.utilization', metricOf('system.cpu.utilization')],
  [diskId('/'), metricOf('system.filesystem.utilization', at('/'))],
  [diskId('/srv'), metricOf('system.filesystem.utilization', at('/srv'))],
  ['system.filesystem.usage{srv}', metricOf('system.filesystem.usage', { unit: 'By', ...at('/srv') })],
  ['starling.raid.degraded', metricOf('starling.raid.degraded', { unit: '' })],
  [
    'starling.system.info{}',
    metricOf('starling.system.info', { attributes: { 'os.name': 'Debian 12', kernel: '6.1' } }),
  ],
  ...[1, 2, 3, 4, 5, 6].map(
    (i) => [`jobs{${i}}`, metricOf('jobs', { type: 'counter', attributes: { queue: `q${i}` } })] as const,
  ),
]);
