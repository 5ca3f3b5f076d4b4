import { openMachine, openSystemHost, TimerScheduler } from '../../services/features/dist/node.js';
import { startSystemTimer, systemClock as clock } from '../../services/network/dist/clock.js';

/** Opens this machine as a node does. `root` is prepended to every path. */
export function openOwnMachine(root = '') {
  return openMachine({ host: openSystemHost(), root, clock, scheduler: new TimerScheduler(clock, startSystemTimer) });
}
