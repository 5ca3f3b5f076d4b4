import { openFiles } from '../../services/telemetry/src/machine/files.ts';
import { openMachine } from '../../services/monitor/src/machine/machine.ts';
import { openSystemHost } from '../../services/telemetry/src/machine/system-host.ts';
import { TimerScheduler } from '@starling/runtime';
import { startSystemTimer, systemClock as clock } from '../../services/network/src/clock.ts';

/** Opens this machine as a node does. `root` is prepended to every path. */
export function openOwnMachine(root = '') {
  return openMachine(
    openFiles({ host: openSystemHost(), root, clock, scheduler: new TimerScheduler(clock, startSystemTimer) }),
  );
}
