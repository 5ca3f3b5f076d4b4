import { openMachine } from '../../services/monitor/dist/platform/machine/machine.js';
import { openSystemHost } from '../../services/monitor/dist/platform/machine/system-host.js';
import { TimerScheduler } from '@starling/runtime';
import { startSystemTimer, systemClock as clock } from '../../services/network/dist/clock.js';

/** Opens this machine as a node does. `root` is prepended to every path. */
export function openOwnMachine(root = '') {
  return openMachine({ host: openSystemHost(), root, clock, scheduler: new TimerScheduler(clock, startSystemTimer) });
}
