/** The usage of the file systems on which the kubelet keeps pods and images, whose rule warns before evictions begin. */
import type { Reading } from '../feature.js';

const kubeletDiskMetric = 'starling.kubernetes.disk.utilization';

const mountpointAttribute = 'system.filesystem.mountpoint';
/** These folders are on the file system with the longest mount point that contains them. */
const usualFolders = ['/var/lib/kubelet/', '/var/lib/containerd/'];
/** These count only as mount points: CRI-O, Docker, K3s and RKE2, Container-Optimized OS, and Bottlerocket. */
const otherMountpoints = new Set([
  '/var/lib/containers',
  '/var/lib/docker',
  '/var/lib/rancher',
  '/mnt/stateful_partition',
  '/local',
]);

export function kubeletDiskReadings(readings: readonly Reading[]): Reading[] {
  const disks = readings.filter(({ metric }) => metric.name === 'system.filesystem.utilization');
  const mountpointOf = ({ metric }: Reading): string => metric.attributes[mountpointAttribute] ?? '';
  const longestFirst = disks.map(mountpointOf).sort((a, b) => b.length - a.length);
  const usual = usualFolders.map((folder) =>
    longestFirst.find((path) => path === '/' || folder.startsWith(`${path}/`)),
  );
  return disks
    .filter((disk) => disk.isUnmeasurable !== true)
    .filter((disk) => usual.includes(mountpointOf(disk)) || otherMountpoints.has(mountpointOf(disk)))
    .map(({ metric, value, reason }) => ({ metric: { ...metric, name: kubeletDiskMetric }, value, reason }));
}
