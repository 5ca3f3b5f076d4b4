/** The finding about a path between services that worked and now fails (docs/monitor/machines.md). */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const dependencyKinds: FindingKinds = {
  'dependency-unreachable': {
    class: 'service',
    phrases: ['cannot reach a service', 'cannot reach a service'],
    meaning:
      'Programs keep trying to use a port that they used regularly, and get no connection or no answer. The finding is only a note while each of these programs is served by another server of the same pool.',
    advice:
      'If other clients still reach the port, check the firewalls and routes of the named machines. If the server is gone on purpose, change or stop the client. The log of a client names an outside server.',
    effect: 'stops',
    isSymptom: true,
    // A client with open connections notices a closed or stalled port only minutes later.
    noticeMs: 10 * 60_000,
    valueName: 'failingClients',
  },
  'service-ended': {
    class: 'service',
    phrases: ['has a service that has ended', 'have services that have ended'],
    meaning:
      'A service that has only a Unix socket was stopped, or has exited without an error. This is shown only if a check of the same machine began to fail just then.',
    advice: 'Start the service again with `systemctl start <unit>`.',
    effect: 'stops',
    isSeenAtOnce: true,
  },
};
