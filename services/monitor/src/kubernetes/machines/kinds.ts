/** The kinds of findings that come from what Kubernetes reports about its machines. */
import { inState } from '@starling/monitor/api';
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

/**
 * The default disk utilization above which the rule `kubelet-disk` fires. With this default the finding sends no
 * notification, because cached container images fill the disks of healthy Kubernetes machines this far too.
 */
export const imageCacheShare = 0.82;

export const kubernetesMachineKinds: FindingKinds = {
  'machine-not-ready': {
    class: 'machine',
    effect: 'stops',
    phrases: ['runs, but Kubernetes reports NotReady', 'run, but Kubernetes reports NotReady'],
    meaning: 'The machine runs, but Kubernetes reports it as NotReady and schedules no pods on it.',
    advice: 'Read `kubectl describe node <machine>`, and check the kubelet and the container runtime.',
  },
  'machine-condition': {
    class: 'machine',
    effect: 'impairs-if-critical',
    phrases: ['has a bad Node condition', 'have bad Node conditions'],
    meaning:
      'The Node object has had a bad condition for a minute, such as `DiskPressure` or a condition of node-problem-detector.',
    advice: '`kubectl describe node <machine>` shows the message of the condition.',
  },
  'kubelet-disk': {
    class: 'machine',
    about: ['cluster', 'system.filesystem.mountpoint'],
    phrases: ['is near the disk limit of its kubelet', 'are near the disk limits of their kubelets'],
    meaning:
      'A file system that holds pods or images is nearly 85 % full. By default, the kubelet then deletes unused images, and evicts pods if that is not enough. With the default threshold, no notification is sent.',
    advice: 'If unused images fill the disk, nothing needs to be done. Otherwise free space or enlarge the disk.',
    rule: {
      metric: 'starling.kubernetes.disk.utilization',
      above: imageCacheShare,
      text: '{system.filesystem.mountpoint} is {value} full; from 85 % on, the kubelet deletes images and may evict pods',
    },
    says: ({ machine, value, 'system.filesystem.mountpoint': mountpoint }) => ({
      subject: `${mountpoint} on ${machine}`,
      ...inState('near the disk limit of the kubelet'),
      figures: `${value} in use`,
      detail: 'from 85 % on, the kubelet deletes images and may evict pods',
      end: 'has free space again',
    }),
  },
  'kubelet-disk-full': {
    class: 'machine',
    about: ['cluster', 'system.filesystem.mountpoint'],
    isDiagnosis: true,
    phrases: ['is close to evicting pods', 'are close to evicting pods'],
    meaning:
      'A file system that holds pods or images stays above 87 %, although the kubelet deletes unused images from 85 % on.',
    advice: 'Free space or enlarge the disk. If your kubelet has other thresholds, change the rule.',
    rule: {
      metric: 'starling.kubernetes.disk.utilization',
      // Use a 15-minute mean, so that a large image pull does not fire the rule before the kubelet's next cleanup
      // (every 5 minutes).
      above: 0.87,
      overSeconds: 15 * 60,
      text: '{system.filesystem.mountpoint} stays {value} full; the kubelet frees too little space and may evict pods',
    },
    says: ({ machine, value, 'system.filesystem.mountpoint': mountpoint }) => ({
      subject: `${mountpoint} on ${machine}`,
      ...inState('too full for the kubelet'),
      figures: `${value} in use`,
      detail: 'the kubelet frees too little space and may evict pods',
      end: 'has free space again',
    }),
  },
  'machine-without-node': {
    class: 'monitoring',
    phrases: ['is not monitored', 'are not monitored'],
    meaning: 'Kubernetes has a machine on which no Starling node runs, so nothing monitors the machine.',
    advice:
      'The finding gives the reason. `kubectl describe pod` shows why the Starling pod of the machine does not start.',
  },
};
