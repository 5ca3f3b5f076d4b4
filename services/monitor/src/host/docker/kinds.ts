/** The findings about the containers of Docker and Podman (docs/monitor/machines.md). */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const dockerKinds: FindingKinds = {
  'container-down': {
    class: 'service',
    phrases: ['has a container that is down', 'have containers that are down'],
    meaning:
      'A service has ended with an error that nobody asked for, or a container has been crashing and restarting for 50 s. A container is a service if Docker Compose has created it, or once it has run for 10 minutes, or for 30 s with a port. A service that has run also counts if it stays paused, exited or unstarted for 3 minutes while the rest of its project runs, or stopped for `STARLING_SHUTDOWN_GRACE`, or if it has not started 3 minutes after a reboot or a restart of the engine. The finding is critical if the container has a port, unless it is a new container outside Compose. A shorter stop, a single restart and the end of another container are shown only if they explain another finding. `docker kill` counts as a crash. Podman does not report every stop, so there an end by SIGTERM or SIGKILL only explains other findings.',
    advice: 'Read `docker logs` of the container. Start the container again, or remove it.',
    effect: 'stops',
    serviceState: 'is down',
    covers: ['memory-limit', 'service-frozen'],
    isSymptom: true,
    isSeenAtOnce: true,
  },
  'container-unhealthy': {
    leadType: 'fault',
    class: 'service',
    phrases: ['has an unhealthy container', 'have unhealthy containers'],
    meaning: 'The engine has called a container unhealthy for a minute, because its own health check fails.',
    advice: '`docker inspect` shows the last results of the health check under `State.Health`.',
    effect: 'stops',
    serviceState: 'is unhealthy',
    isSymptom: true,
  },
};
