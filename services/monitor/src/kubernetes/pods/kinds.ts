/**
 * The kinds of findings about crashing, throttled and evicted pods. They send notifications only if the user has set
 * `STARLING_CONTAINERS=notify`.
 */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const containerKinds: FindingKinds = {
  'container-crash-loop': {
    class: 'machine',
    phrases: ['has a container that keeps crashing', 'have containers that keep crashing'],
    meaning:
      'The kubelet has restarted a container three times within 16 minutes, and last within 7 minutes. While workloads are watched, an exit with 0 after at least 5 s is no crash.',
    advice: 'Read `kubectl logs --previous` of the container.',
  },
  'container-throttled': {
    class: 'machine',
    effect: 'impairs',
    phrases: ['has a throttled pod', 'have throttled pods'],
    meaning: 'A container has reached its CPU limit in more than half of all scheduling periods for a minute.',
    advice: 'Raise or remove the CPU limit, unless the pod is meant to run slowly.',
  },
  'pod-evicted': {
    class: 'machine',
    phrases: ['has evicted pods', 'have evicted pods'],
    meaning: 'The kubelet has evicted a pod in the last hour, because the machine or the pod ran out of a resource.',
    advice: '`kubectl get events --all-namespaces --field-selector reason=Evicted` names the resource.',
  },
};
