/** PersistentVolumes of Kubernetes among the mounts of a machine. */
import type { Mount } from '../machine/mount-table.ts';

/** Kinds of volumes that have no PersistentVolume. */
const ofPodOnly = /^(?:empty-dir|secret|configmap|projected|downward-api)$/;
const volumeMount = /\/pods\/[0-9a-f-]{32,36}\/volumes\/kubernetes\.io~([^/]+)\/([^/]+)(?:\/mount)?$/;
/** Where a driver mounts a volume before the kubelet gives it to pods. */
const stagingMount = /\/plugins\/kubernetes\.io\//;

/**
 * The name of the PersistentVolume of a file system; null if it is none, or if the machine has mounted it at a place of its
 * own. `mounts` are all mounts of the file system, oldest first.
 */
export function volumeOf(mounts: readonly Mount[]): string | null {
  const first = mounts.find(({ mountpoint }) => !stagingMount.test(mountpoint));
  const [, plugin = '', volume = null] = volumeMount.exec(first?.mountpoint ?? '') ?? [];
  return ofPodOnly.test(plugin) ? null : volume;
}
