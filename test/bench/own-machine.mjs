import { openMachine } from '../../services/telemetry/src/machine/machine.ts';
import { openSystemHost } from '../../services/telemetry/src/machine/system-host.ts';
import { TimerScheduler } from '@starling/runtime';
import { startSystemTimer, systemClock as clock } from '../../services/network/src/clock.ts';

/** Opens this machine as a node does. `root` is prepended to every path. */
export function openOwnMachine(root = '') {
  return openMachine({ host: openSystemHost(), root, clock, scheduler: new TimerScheduler(clock, startSystemTimer) });
}
