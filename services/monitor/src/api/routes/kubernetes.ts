/** What the answering node reads from the Kubernetes API on request. These answers are not gossiped, and not signed. */
import type { ApiRoute } from '@starling/contract';
import { object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';

const labels = { type: 'object', additionalProperties: { type: 'string' } } as const;

const workloadFields = {
  namespace: { type: 'string' },
  name: { type: 'string' },
  kind: { type: 'string', enum: ['Deployment', 'StatefulSet', 'DaemonSet'] },
  ready: { type: 'integer', description: 'The number of ready pods' },
  desired: { type: 'integer', description: 'The number of wanted pods' },
  isRollingOut: { type: 'boolean' },
  labels,
  image: { type: 'string', description: 'With `usage=true`: the images of its containers, separated by commas' },
  restarts: { type: 'integer', description: 'With `usage=true`: the restarts of its present pods' },
  cpuCores: { type: 'number', description: 'With `usage=true` and metrics-server: the usage of all its pods' },
  memoryBytes: { type: 'number' },
} as const;

const optionalFields = ['labels', 'image', 'restarts', 'cpuCores', 'memoryBytes'] as const;

const otherKind = { type: 'string', description: 'Such as `Rollout`, `Cluster`, `ReplicaSet` or `Pod`' } as const;

const workloadsResponse = object(
  {
    state: {
      type: 'string',
      enum: ['listed', 'waiting', 'forbidden', 'off'],
      description:
        '`waiting`: the API server has not answered yet, so ask again. `forbidden`: the node has no right to list workloads. `off`: the node is not set to watch workloads',
    },
    workloads: { type: 'array', items: object(workloadFields, optionalFields) },
    otherWorkloads: {
      type: 'array',
      items: object({ ...workloadFields, kind: otherKind }, optionalFields),
      description: 'The other owners of pods, such as custom resources, and the pods without an owner',
    },
    namespaces: { type: 'array', items: object({ name: { type: 'string' }, labels }) },
  },
  ['otherWorkloads', 'namespaces'],
);

export type WorkloadsResponse = FromSchema<typeof workloadsResponse>;

export const listWorkloads = {
  method: 'GET',
  path: '/v1/workloads',
  summary: 'The workloads in the watched namespaces of the Kubernetes cluster of the answering node',
  query: {
    labels: { type: 'string', description: '`true` adds the labels of the workloads, and the namespaces' },
    usage: { type: 'string', description: '`true` adds the restarts, and from the second request on the usage' },
  },
  response: workloadsResponse,
} as const satisfies ApiRoute;

const amounts = (description: string) =>
  ({
    ...object({ cpuCores: { type: 'number' }, memoryBytes: { type: 'number' } }, ['cpuCores', 'memoryBytes']),
    description,
  }) as const;

const pod = object(
  {
    name: { type: 'string' },
    machine: { type: 'string', description: 'The name of the Node object; empty while the pod has none' },
    state: { type: 'string', description: 'As kubectl prints it, such as `Running` or `Init:CrashLoopBackOff`' },
    isReady: { type: 'boolean' },
    created: { type: 'string', format: 'date-time' },
    restarts: { type: 'integer', description: 'The restarts of all its containers' },
    lastExit: object({
      container: { type: 'string' },
      code: { type: 'integer' },
      reason: { type: 'string', description: 'Such as `Error` or `OOMKilled`' },
      time: { type: 'string', format: 'date-time' },
    }),
    limits: amounts('The sums over its containers. A sum is absent if a container has no such limit'),
    usage: amounts('From the metrics API of the cluster; absent if that API has no values of the pod'),
  },
  ['lastExit', 'usage'],
);

const podsResponse = object({
  state: { type: 'string', enum: ['listed', 'waiting', 'forbidden', 'off'], description: 'As in `/v1/workloads`' },
  usage: {
    type: 'string',
    enum: ['read', 'waiting', 'unavailable'],
    description: '`unavailable`: the cluster has no metrics API, or the node has no right to read that API',
  },
  pods: { type: 'array', items: pod, description: 'At most 200 pods. Pods that are not ready come first' },
  omitted: { type: 'integer' },
});

export type PodsResponse = FromSchema<typeof podsResponse>;

export const listPods = {
  method: 'GET',
  path: '/v1/pods',
  summary: 'The pods of one workload in the Kubernetes cluster of the answering node',
  query: { workload: { type: 'string', description: 'Required: the workload, as `namespace/name`' } },
  response: podsResponse,
} as const satisfies ApiRoute;

const schedulingResponse = object({
  state: {
    type: 'string',
    enum: ['read', 'unknown', 'elsewhere'],
    description:
      '`unknown`: the API server gave no answer. `elsewhere`: the machine is not in the Kubernetes cluster of the answering node',
  },
  isCordoned: { type: 'boolean' },
  taints: { type: 'array', items: { type: 'string' }, description: 'Such as `dedicated=gpu:NoSchedule`' },
});

export type SchedulingResponse = FromSchema<typeof schedulingResponse>;

export const getScheduling = {
  method: 'GET',
  path: '/v1/scheduling',
  summary: 'The cordon and the taints of a Kubernetes machine',
  query: {
    node: { type: 'string', description: 'Id or name of the node on the machine. By default the answering node' },
  },
  response: schedulingResponse,
} as const satisfies ApiRoute;
