/** The settings by which a pod finds other nodes, and the reasons for their absence, in the Kubernetes API. */
import { readText, setting, type SettingValues } from '@starling/runtime';

export const kubernetesName = readText(/^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/, 'a Kubernetes name');

export const discoverySettingDefinitions = {
  endpointSlices: setting(
    'ENDPOINT_SLICES',
    null,
    readText(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?\/[a-z0-9]([a-z0-9-]*[a-z0-9])?$/, 'of the form namespace/service'),
    'In a pod: headless service, `namespace/service`, whose EndpointSlices name other nodes, in addition to `SEEDS`. Needs a role for the Kubernetes API.',
  ),
  absencePods: setting(
    'ABSENCE_PODS',
    null,
    readText(
      /^[A-Za-z0-9./_-]+=[A-Za-z0-9._-]*(?:,[A-Za-z0-9./_-]+=[A-Za-z0-9._-]*)*$/,
      'a label selector, such as app=starling,tier=node',
    ),
    'With `ENDPOINT_SLICES`: label selector of the pods that run nodes, to show why a node is absent. A node is matched with its pod by its label `k8s.pod.uid`.',
  ),
  absenceStatefulSet: setting(
    'ABSENCE_STATEFUL_SET',
    null,
    kubernetesName,
    'With `ABSENCE_PODS`: StatefulSet of these pods, to distinguish scaled-down and updated pods from deleted ones.',
  ),
} as const;

export interface KubernetesSettings {
  readonly namespace: string;
  /** The headless service whose EndpointSlices are watched. */
  readonly service: string;
  /** Null: reasons of absence are not tracked. */
  readonly absences: {
    /** Label selector of the pods that run nodes. */
    readonly podSelector: string;
    /** Null when the pods belong to no StatefulSet. */
    readonly statefulSet: string | null;
  } | null;
}

export function readKubernetes(
  { endpointSlices, absencePods, absenceStatefulSet }: SettingValues<typeof discoverySettingDefinitions>,
  errors: string[],
): KubernetesSettings | null {
  if (absencePods !== null && endpointSlices === null)
    errors.push('STARLING_ABSENCE_PODS needs STARLING_ENDPOINT_SLICES');
  if (absenceStatefulSet !== null && absencePods === null)
    errors.push('STARLING_ABSENCE_STATEFUL_SET needs STARLING_ABSENCE_PODS');
  if (endpointSlices === null) return null;
  const [namespace = '', service = ''] = endpointSlices.split('/');
  const absences = absencePods === null ? null : { podSelector: absencePods, statefulSet: absenceStatefulSet };
  return { namespace, service, absences };
}
