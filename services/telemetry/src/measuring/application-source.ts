/** The source of the metrics that a container or pod offers (host/applications of the monitor). */

const prefix = 'app ';

export function applicationSource(service: string): string {
  return prefix + service;
}

/** The series of an application leave a machine with their last container or pod, as after a rollout or a drain. */
export function isOfApplication(sources: readonly string[] | undefined): boolean {
  return sources?.[0]?.startsWith(prefix) === true;
}
