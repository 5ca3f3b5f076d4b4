/** The causes that follow from what Kubernetes reports about machines. */
import type { Causes } from '../cause.js';

export const kubernetesMachineCauses: Causes = {
  'machine-not-ready': {
    class: 'machine',
    phrases: ['runs, but Kubernetes reports NotReady', 'run, but Kubernetes reports NotReady'],
    meaning: 'The machine runs, but Kubernetes reports it as NotReady and schedules no pods on it.',
    advice: 'Read `kubectl describe node <machine>`, and check the kubelet and the container runtime.',
  },
  'machine-without-node': {
    class: 'monitoring',
    phrases: ['is not monitored', 'are not monitored'],
    meaning: 'Kubernetes has a machine on which no Starling node runs, so nothing monitors the machine.',
    advice:
      'The finding gives the reason. `kubectl describe pod` shows why the Starling pod of the machine does not start.',
  },
};
