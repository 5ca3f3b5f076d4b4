/**
 * Workloads and warning events of Kubernetes 1.34, recorded while a dozen faults were staged on three machines. The name of a
 * workload tells its fault. Only `shop/web` has kept its pod template.
 */
import { readFileSync } from 'node:fs';
import type { ApiObject } from './kubernetes-api.ts';

const objects = readFileSync(new URL('recorded-cluster.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as ApiObject);

export function recorded(kind: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'Event'): ApiObject[] {
  return objects.filter((object) => object['kind'] === kind);
}
