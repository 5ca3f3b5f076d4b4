/** Derives the name of a workload from the name of its pod, so that nobody has to list the pods of a cluster. */

/** Matches one character of the random parts of a pod's name. Kubernetes uses no vowels there. */
const random = '[bcdfghjklmnpqrstvwxz2456789]';
/**
 * The pod of a CronJob has its scheduled time in its name, in minutes since 1970. The hash in the name of a Deployment's
 * pod cannot match, because it never has the digits 0 to 3.
 */
const cronJobPod = new RegExp(`^(.+)-[23]\\d{7}(?:-\\d+)?-${random}{5}$`);
const patterns = [
  cronJobPod,
  // The pod of a Deployment, and such a pod whose name was shortened to 63 characters.
  new RegExp(`^(.+)-${random}{6,10}-${random}{5}$`),
  new RegExp(`^(?=[^/]+/.{63}$)(.+)-[4-9bcdf]{1,10}${random}{5}$`),
  // The pod of a DaemonSet or Job, and the pod of a StatefulSet.
  new RegExp(`^(.+)-${random}{5}$`),
  /^(.+)-\d{1,6}$/,
];

/**
 * Returns the workload of a pod, or the pod itself if its name fits no workload. All names are `namespace/name`.
 * @param exists tells which of several possible workloads exists, if the caller knows
 */
export function workloadOfPod(pod: string, exists: (workload: string) => boolean = () => false): string {
  const candidates = patterns.flatMap((pattern) => pattern.exec(pod)?.[1] ?? []);
  return candidates.find(exists) ?? candidates[0] ?? pod;
}

export function isCronJobPod(pod: string): boolean {
  return cronJobPod.test(pod);
}
