import { openMachine } from '../../services/telemetry/dist/machine/machine.js';
import { openSystemHost } from '../../services/telemetry/dist/machine/system-host.js';
import { TimerScheduler } from '@starling/runtime';
import { startSystemTimer, systemClock as clock } from '../../services/network/dist/clock.js';

/** Opens this machine as a node does. `root` is prepended to every path. */
export function openOwnMachine(root = '') {
  return openMachine({ host: openSystemHost(), root, clock, scheduler: new TimerScheduler(clock, startSystemTimer) });
}
