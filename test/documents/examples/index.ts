/** One or more findings of every kind, as the real finders write them. */
import type { Finding } from '@starling/monitor/api';
import { findingsOfKubernetes } from './kubernetes.ts';
import { findingsOfMembers } from './members.ts';
import { findingsOfRequests } from './requests.ts';
import { findingsOfRules } from './rules.ts';
import type { Names } from './scene.ts';
import { findingsOfServices } from './services.ts';

export async function exampleFindings(names: Names): Promise<Finding[]> {
  return [
    ...findingsOfRules(names),
    ...(await findingsOfMembers(names)),
    ...(await findingsOfServices(names)),
    ...findingsOfRequests(names),
    ...findingsOfKubernetes(names),
  ];
}
