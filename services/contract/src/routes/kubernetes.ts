/** What the answering node reads from the Kubernetes API on request. These answers are not gossiped, and not signed. */
import type { FromSchema } from 'json-schema-to-ts';
import type { ApiRoute } from '../api-route.js';
import { object } from '../object-schema.js';

const workload = object({
  namespace: { type: 'string' },
  name: { type: 'string' },
  kind: { type: 'string', enum: ['Deployment', 'StatefulSet', 'DaemonSet'] },
  ready: { type: 'integer', description: 'The number of ready pods' },
  desired: { type: 'integer', description: 'The number of wanted pods' },
  isRollingOut: { type: 'boolean' },
});

const workloadsResponse = object({
  state: {
    type: 'string',
    enum: ['listed', 'waiting', 'forbidden', 'off'],
    description:
      '`waiting`: the API server has not answered yet, so ask again. `forbidden`: the node has no right to list workloads. `off`: the node is not set to watch workloads',
  },
  workloads: { type: 'array', items: workload },
});

export type WorkloadsResponse = FromSchema<typeof workloadsResponse>;

export const listWorkloads = {
  method: 'GET',
  path: '/v1/workloads',
  summary: 'The workloads in the watched namespaces of the Kubernetes cluster of the answering node',
  response: workloadsResponse,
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
