/** The findings about a service that runs, but fails its clients (docs/monitor/incidents.md). */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const examinationKinds: FindingKinds = {
  'service-waiting': {
    leadType: 'wait',
    class: 'service',
    phrases: ['has a service that keeps its clients waiting', 'have services that keep their clients waiting'],
    meaning:
      'Requests to a service have had no answer for much longer than is usual, and the service itself waits for no other service. Without a failed check or job, this is reported only if a client keeps giving up and has had no answer for 45 s.',
    advice:
      'Ask the service what it is working on: look for a lock, a slow query, or a pool of threads or connections that is used up.',
    effect: 'stops',
    isSymptom: true,
    isHang: true,
    isSeenAtOnce: true,
    valueName: 'waitSeconds',
  },
  'service-errors': {
    leadType: 'errors',
    class: 'service',
    isLoggedError: true,
    phrases: ['has a service with new errors', 'have services with new errors'],
    meaning:
      'Below a failed check or job, this is the deepest service that logs error lines which were absent or rare before, or the service that such lines of a client name. A log line alone never raises this finding.',
    advice: 'Read the log of the service from the start of the incident. The quoted line is masked and shortened.',
    effect: 'stops',
    isSymptom: true,
    valueName: 'linesPerMinute',
  },
  'service-crowded': {
    leadType: 'errors',
    class: 'service',
    phrases: ['has a service with too many connections', 'have services with too many connections'],
    meaning:
      'Below a failed check, this is the deepest service with a sign, and it has at least 50 lasting connections at its Unix sockets, which is more than twice the usual number. The number alone never raises this finding.',
    advice: 'Ask the service for its limit of connections and for its clients, and stop the client that holds them.',
    effect: 'stops',
    isSymptom: true,
  },
  'service-frozen': {
    class: 'service',
    phrases: ['has a frozen service', 'have frozen services'],
    meaning: 'A signal, a debugger or the freezer has stopped all processes of a service that has work waiting.',
    advice: 'Continue the service with `systemctl kill -s CONT <unit>` or `systemctl thaw <unit>`, or restart it.',
    effect: 'stops',
    isSymptom: true,
    isHang: true,
    relearnMs: 3 * 60_000,
  },
};
