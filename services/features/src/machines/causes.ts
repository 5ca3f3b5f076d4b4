/** The causes that follow from what Kubernetes reports about machines. */
import type { Causes } from '../cause.js';

export const kubernetesMachineCauses: Causes = {
  'machine-not-ready': {
    class: 'machine',
    phrases: ['runs, but Kubernetes reports NotReady', 'run, but Kubernetes reports NotReady'],
    meaning: 'The machine runs, but Kubernetes reports it as NotReady and schedules no pods on it.',
    advice: 'Read `kubectl describe node <machine>`, and check the kubelet and the container runtime.',
  },
  'machine-condition': {
    class: 'machine',
    phrases: ['has a bad Node condition', 'have bad Node conditions'],
    meaning:
      'The Node object has had a bad condition for a minute, such as `DiskPressure` or a condition of node-problem-detector.',
    advice: '`kubectl describe node <machine>` shows the message of the condition.',
  },
  'kubelet-disk': {
    class: 'machine',
    phrases: ['is close to evicting pods', 'are close to evicting pods'],
    meaning:
      'A file system that holds pods or images is nearly 85 % full. By default, the kubelet then deletes unused images and evicts pods.',
    advice:
      'Free space or enlarge the disk. If unused images fill the disk, lower `imageGCHighThresholdPercent` of the kubelet. If your kubelet has other thresholds, change the rule.',
    rule: {
      metric: 'starling.kubernetes.disk.utilization',
      above: 0.82,
      text: '{system.filesystem.mountpoint} is {value} full; by default, the kubelet evicts pods from 85 % on',
    },
  },
  'machine-without-node': {
    class: 'monitoring',
    phrases: ['is not monitored', 'are not monitored'],
    meaning: 'Kubernetes has a machine on which no Starling node runs, so nothing monitors the machine.',
    advice:
      'The finding gives the reason. `kubectl describe pod` shows why the Starling pod of the machine does not start.',
  },
};
