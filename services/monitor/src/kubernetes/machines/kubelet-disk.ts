/**
 * Derives a metric for the file systems on which the kubelet keeps pods and images, so that a rule can warn before
 * evictions.
 */
import { factsOf, type Finding } from '@starling/monitor/api';
import type { Reading } from '@starling/telemetry/feature';
import { imageCacheShare } from './kinds.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';

const kubeletDiskMetric = 'starling.kubernetes.disk.utilization';

const mountpointAttribute = 'system.filesystem.mountpoint';
/**
 * The usual directories of the kubelet and containerd. Each lies on the file system whose mount point is its longest
 * prefix.
 */
const usualFolders = ['/var/lib/kubelet/', '/var/lib/containerd/'];
/**
 * Other directories that may hold container images: the directories of CRI-O, Docker, K3s, RKE2, Container-Optimized OS
 * and Bottlerocket. They are checked only if they are mount points.
 */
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

/**
 * Makes `kubelet-disk` non-alerting unless the user has set another threshold. The kubelet lets unused images fill a
 * disk to 85 % and then deletes them down to 80 %, so a healthy machine can stay above the default threshold for weeks.
 */
export function quietImageCache(findings: readonly Finding[]): Finding[] {
  return findings.map((finding) =>
    withQuietIf(finding, {
      'default-threshold': finding.cause === 'kubelet-disk' && factsOf(finding).threshold === imageCacheShare,
    }),
  );
}
