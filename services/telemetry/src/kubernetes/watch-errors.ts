import type { Log } from '@starling/runtime';

export function watchErrorLogger(log: Log): (resource: string, error: string | null) => void {
  return (resource, error) =>
    error === null
      ? log.info({ resource }, 'The Kubernetes API can be watched again')
      : log.warn({ resource }, `The Kubernetes API cannot be watched; the node runs without it: ${error}`);
}
