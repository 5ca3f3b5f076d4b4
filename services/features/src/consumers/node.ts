/** Names what uses this machine: in the texts of its conditions, and in a record while somebody watches it. */
import { existsSync } from 'node:fs';
import type { Feature } from '../feature.js';
import { FailedUnits, listFailedUnits, unmeasuredReading } from './failed-units.js';
import { ConsumerMonitor } from './monitor.js';
import { consumersKind, type TopConsumers } from './record.js';
import { consumerSettings as settings, publishesNames } from './setting.js';
import { openSystemFiles } from './system-files.js';

/** How long a kill at a limit is reported, unless the rule `out-of-memory` has a time. */
const defaultKillSeconds = 3_600;
const offReasons = {
  auto: 'the node runs in a container and sees only its own processes; mount /proc and /sys of the machine, and set STARLING_HOST_ROOT',
  false: 'it is switched off',
} as const;

export const consumersFeature: Feature<typeof settings> = {
  settings,
  start: ({ settings: { consumers }, machine: { root }, clock, publish, isWatched, rule }) => {
    const isEnabled = publishesNames(consumers, root);
    const monitor = new ConsumerMonitor(openSystemFiles(root), isEnabled);
    const hasSystemd = isEnabled && root === '' && existsSync('/run/systemd/system');
    const units = hasSystemd ? new FailedUnits(listFailedUnits) : null;
    const notices = isEnabled
      ? []
      : [unmeasuredReading('consumers', offReasons[consumers === 'auto' ? 'auto' : 'false'])];
    let published: TopConsumers | null = null;
    return {
      onReadings: (readings) => {
        monitor.onReadings(readings, clock.now());
        const { top } = monitor;
        if (top !== null && top !== published && isWatched()) publish(consumersKind, (published = top));
      },
      readings: () => [
        ...monitor.readings(clock.now(), 1_000 * (rule('out-of-memory')?.overSeconds ?? defaultKillSeconds)),
        ...(units?.readings(clock.now().monotonicMs) ?? []),
        ...notices,
      ],
      explainCondition: (_rule, { name, attributes }) =>
        name === 'starling.time_left' && attributes['resource'] === 'memory'
          ? monitor.explainGrowth()
          : monitor.explain(name, clock.now()),
    };
  },
};
