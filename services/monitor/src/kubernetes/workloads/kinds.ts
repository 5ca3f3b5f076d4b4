/** The kinds of findings about the workloads of a Kubernetes cluster. */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const workloadKinds: FindingKinds = {
  'workload-down': {
    class: 'service',
    endsBeforeStartup: true,
    isHarm: true,
    effect: 'stops',
    isDiagnosis: true,
    phrases: ['has no ready pod', 'have no ready pod'],
    meaning:
      'A Deployment, or any other owner of pods, wants pods, and has had no ready pod for 150 s, or for a minute if an event shows a lasting obstacle, or has lost its last ready pod to a restart three times in 15 minutes. A startup probe extends the time. Only a workload that was available sends a notification. Containers that exit with 0 are no fault.',
    advice:
      'Read the events of its pods with `kubectl describe pod`. After a rollout, `kubectl rollout history` or `helm history` lists the revisions to go back to.',
  },
  'service-unreachable': {
    relearnMs: 60_000,
    class: 'service',
    effect: 'stops',
    isSymptom: true,
    phrases: ['cannot reach a Service', 'cannot reach a Service'],
    meaning:
      'The pods of a workload keep trying to use a Kubernetes Service that they used regularly, and are refused or get no answer.',
    advice:
      'Check the network policies of both namespaces, and the address and port that the caller is configured with.',
  },
  'service-unserved': {
    relearnMs: 60_000,
    class: 'service',
    effect: 'stops',
    phrases: ['needs a Service without a server', 'need Services without a server'],
    meaning:
      'A Kubernetes Service that a running caller or a check still needs was deleted, selects no pod, leads to a closed port, or its workload was scaled to zero.',
    advice: 'Compare the selector and `targetPort` of the Service with its pods, or scale the workload up.',
  },
  'service-suspected': {
    relearnMs: 60_000,
    leadType: 'fault',
    class: 'service',
    effect: 'stops',
    isSymptom: true,
    phrases: ['probably fails its callers', 'probably fail their callers'],
    meaning:
      'All callers of a Kubernetes Service have lost their readiness together, without a rollout, and they share no other Service. The Service itself accepts connections.',
    advice: 'Read the log of a caller. Look for a changed password, a full database or a reached limit of the server.',
  },
  'cronjob-failing': {
    class: 'service',
    isHarm: true,
    phrases: ['keeps failing', 'keep failing'],
    meaning:
      'A Kubernetes CronJob has succeeded before, and its last two runs have failed, or its pod has lacked its image or its configuration for five minutes, or it still has no success six hours after its second run was due.',
    advice: 'Read the log of its last pod. `kubectl get jobs` lists the runs.',
  },
  'rollout-stuck': {
    class: 'service',
    phrases: ['has a stuck rollout', 'have stuck rollouts'],
    meaning:
      'The rollout of a Deployment has passed its `progressDeadlineSeconds`, while older pods are still ready. No notification is sent.',
    advice:
      'Read the events of the new pods with `kubectl describe pod`. `kubectl rollout history` or `helm history` lists the revisions to go back to.',
  },
  'pods-cannot-start': {
    class: 'service',
    effect: 'stops',
    phrases: ['cannot start pods', 'cannot start pods'],
    meaning:
      'For a minute, pods have not started on one machine or anywhere, through no fault of their workloads. Starling sees this only while a pod tries to start.',
    advice:
      '`kubectl get events --all-namespaces --field-selector type=Warning` has the details. Cordon a machine that cannot start pods.',
  },
};
