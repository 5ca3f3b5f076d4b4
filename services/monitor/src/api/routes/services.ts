/** The list of everything that runs, and the containers and systemd services of all hosts. */
import type { ApiRoute } from '@starling/contract';
import { asOf, nodeId, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';

const service = object({
  unit: { type: 'string', description: 'Such as `container shop/db` or `nginx.service`' },
  state: { type: 'string', description: 'Such as `running`, `unhealthy`, `stopped` or `failed`' },
  image: { type: 'string', description: 'Empty for a systemd service' },
  restarts: { type: ['integer', 'null'] },
  cpuCores: { type: ['number', 'null'] },
  memoryBytes: { type: ['number', 'null'] },
  stoppedSince: {
    type: ['string', 'null'],
    format: 'date-time',
    description: 'When the node first found that the service no longer runs; null if it runs, or if that is unknown',
  },
  strip: {
    type: 'string',
    description:
      'The 30 minutes up to `measured`, oldest first, one digit each: 0 not observed, 1 ran, 2 did not run well, 3 both',
  },
});

const machine = object({
  node: nodeId,
  measured: {
    type: 'string',
    format: 'date-time',
    description: 'A node publishes its list only while somebody reads the network, so a first answer may be old',
  },
  services: { type: 'array', items: service },
  omitted: { type: 'integer', description: 'The number of services that have no room in the record' },
});

const response = object({
  asOf,
  machines: { type: 'array', items: machine, description: 'At most 100 machines, the latest measurements first' },
  omittedMachines: { type: 'integer' },
});

export type HostServicesResponse = FromSchema<typeof response>;

export const listHostServices = {
  method: 'GET',
  path: '/v1/services',
  summary: 'The containers and systemd services of the hosts, with their usage and their last 30 minutes',
  query: {
    node: { type: 'string', description: 'Id or name of a node; by default all' },
    name: { type: 'string', description: 'Only the services whose name contains this text, in any case' },
  },
  response,
} as const satisfies ApiRoute;

const serviceStatus = object(
  {
    id: { type: 'string', description: 'An id of `/v1/graph`' },
    service: { type: 'string', description: 'Equal to `id`, except for the check of another service' },
    name: { type: 'string' },
    place: { type: 'string', description: 'The machine, or the kind of a check or workload' },
    tone: { type: 'string', enum: ['critical', 'warning', 'good', 'info'] },
    state: { type: 'string', description: 'One or two words, such as `running` or `2 of 3 ready`' },
    now: { type: 'string', description: 'The state with its details' },
    time: {
      type: 'string',
      format: 'date-time',
      description: 'The time that completes `now`, as in `succeeded at`',
    },
    works: {
      type: ['boolean', 'null'],
      description: 'Null for a service that is not meant to run, such as a container that has finished',
    },
    strip: {
      type: 'string',
      description: 'The last 30 minutes, oldest first, one digit each: 0 unknown, 1 well, 2 not well, 3 both',
    },
    findings: { type: 'array', items: { type: 'string' }, description: 'The keys of its present findings' },
    cpuCores: { type: ['number', 'null'] },
    memoryBytes: { type: ['number', 'null'] },
    restarts: { type: ['integer', 'null'] },
    image: { type: 'string' },
    check: object(
      {
        name: { type: 'string', description: 'The name in `/v1/checks`' },
        state: { type: 'string', description: 'The state in `/v1/checks`' },
        isSite: { type: 'boolean' },
        availability: { type: ['number', 'null'], description: 'In the last 30 days' },
      },
      ['availability'],
    ),
  },
  ['time', 'cpuCores', 'memoryBytes', 'restarts', 'image', 'check'],
);

const statusResponse = object({
  asOf,
  services: { type: 'array', items: serviceStatus, description: 'At most 2,000 services, the failing services first' },
  isTruncated: { type: 'boolean', description: 'True if a request with `name` can find further services' },
  caveats: { type: 'array', items: { type: 'string' }, description: 'Sentences about what the list lacks' },
});

export type ServiceStatus = FromSchema<typeof serviceStatus>;
export type ServicesResponse = FromSchema<typeof statusResponse>;

export const listServices = {
  method: 'GET',
  path: '/v1/services/status',
  summary: 'The state of each site, check, container, systemd service, workload and job',
  query: {
    name: listHostServices.query.name,
    subject: { type: 'string', description: 'Only the service to which this id of `/v1/graph` belongs' },
  },
  response: statusResponse,
} as const satisfies ApiRoute;
