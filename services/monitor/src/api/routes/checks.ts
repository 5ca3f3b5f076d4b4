import type { ApiRoute } from '@starling/contract';
import { asOf, nodeId, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';
import { monitorPaths } from '../paths.ts';

const since = { type: ['string', 'null'], format: 'date-time', description: 'Start of the state' } as const;
const reason = {
  type: ['string', 'null'],
  description: 'Why probes fail or how slow they are, such as `connection refused`',
} as const;

const place = object({
  node: nodeId,
  name: { type: 'string', description: 'Name of the node that probes' },
  zone: { type: ['string', 'null'] },
  label: { type: 'string', description: 'The place for people: its zone, or its node if the zone is not unique' },
  state: { type: 'string', enum: ['up', 'down', 'unknown'] },
  since,
  reason,
  durationSeconds: { type: ['number', 'null'], description: 'Duration of a recent probe' },
  strip: {
    type: 'string',
    description:
      'The last day, one digit for each slot: 0 no probe, 1 all passed, 2 all failed, 3 both. Slots begin at multiples of `slotSeconds` in Unix time, and the last slot includes `asOf.time`',
  },
});

const totals = object({
  availability: {
    type: ['number', 'null'],
    description:
      'Share of the observed time in which the check was up, from 0 to 1. An unreliable check and failing requests count in part',
  },
  durationSeconds: { type: ['number', 'null'], description: 'Mean duration of the passing probes' },
  observedSeconds: { type: 'number', description: 'The time in which the check had a verdict' },
});

const ratio = { type: ['number', 'null'] } as const;
const requests = object({
  perMinute: { type: 'number' },
  failedRatio: {
    ...ratio,
    description:
      'Share of the requests with a status from 500 on, or whose visitor stopped waiting; null without requests',
  },
  slowRatio: { ...ratio, description: 'Share of the answers that took over `slowAfterSeconds`; null if unknown' },
  slowAfterSeconds: { type: ['number', 'null'] },
  meanSeconds: { type: ['number', 'null'], description: 'Mean duration of the answers; null if unknown' },
  sharedWith: {
    type: 'array',
    items: { type: 'string' },
    description: 'The other sites whose requests the reverse proxy counts together with these requests',
  },
  time: { type: 'string', format: 'date-time', description: 'End of the five minutes that the figures cover' },
  text: { type: 'string', description: 'Such as `last 5 min: 180 requests a minute, 0.2 % fail, 42 ms on average`' },
});

const span = object({
  start: { type: 'string', format: 'date-time' },
  end: { type: 'string', format: 'date-time' },
  state: { type: 'string', enum: ['good', 'partly-failing', 'down', 'unknown'] },
  failedRequestsRatio: {
    type: 'number',
    description: 'Share of failed or abandoned requests beyond the usual share; 0 without a finding',
  },
  slowRequestsRatio: {
    type: 'number',
    description: 'Share of slow requests beyond the usual share; 0 without a finding',
  },
});

const check = object(
  {
    name: { type: 'string' },
    url: { type: 'string' },
    kubernetesCluster: {
      type: 'string',
      description: 'The named Kubernetes cluster of an entrance or a built-in check',
    },
    isOnEachNode: { type: 'boolean', description: 'True if each selected node probes for itself' },
    intervalSeconds: { type: 'number' },
    state: {
      type: 'string',
      enum: ['up', 'partial', 'down', 'unknown'],
      description: '`partial`: some places fail, but they do not decide. `unknown`: too few places have a fresh result',
    },
    verdict: {
      type: 'string',
      description:
        'Refines `state`: a check that is `up` can be `slow` or `unreliable`, and a check that is `unknown` can be `starting`',
    },
    summary: { type: 'string', description: 'Such as `down from 3 of 3 machines` or `fails only from zone-b`' },
    since,
    phase: { type: ['string', 'null'], description: 'What fails: `dns`, `connect`, `tls`, `status` or `content`' },
    reason,
    durationSeconds: { type: ['number', 'null'], description: 'Median duration from the places that pass' },
    certificate: {
      anyOf: [
        object({ notAfter: { type: 'string', format: 'date-time' }, isExpiring: { type: 'boolean' } }),
        { type: 'null' },
      ],
    },
    places: {
      type: 'array',
      items: place,
      description: 'The probers. Of more than 20, the failing ones are preferred',
    },
    omittedPlaces: { type: 'integer' },
    history: {
      ...object({ day: totals, month: totals, year: totals }),
      description: 'The last 24 hours, 30 days and 52 weeks. Absent for a built-in check',
    },
    requests: {
      ...requests,
      description: 'The real requests, if a reverse proxy counts them',
    },
    timeline: {
      type: 'array',
      items: span,
      description:
        'What probes, real requests and machines have shown in the last hour, oldest first. Absent for a built-in check',
    },
    cause: {
      type: 'string',
      description: 'Only for a built-in check: the cause of its findings, such as `cluster-dns`',
    },
    entrance: {
      ...object(
        {
          declaredBy: {
            type: 'string',
            description: 'Such as `Ingress shop/front`, `container shop/web` or `port 80`',
          },
          requestedAt: { type: 'string', description: 'Such as `the controller ingress/traefik`' },
          isNotifying: { type: 'boolean', description: 'False if an outage is only shown' },
          hasWorked: { type: 'boolean', description: 'False until the entrance has given a steady answer below 500' },
          formerNames: {
            type: 'array',
            items: { type: 'string' },
            description:
              'Other names that select the entrance, such as `web-1:443`. A policy that was signed with release 0.5.0 has them',
          },
          note: {
            type: 'string',
            description: 'Says if the failure may be meant, or if the usual answer proves little',
          },
        },
        ['formerNames', 'note'],
      ),
      description: 'Only for an entrance, which is a check that nobody has typed',
    },
  },
  ['history', 'requests', 'timeline', 'cause', 'entrance', 'kubernetesCluster'],
);

const result = object({
  time: { type: 'string', format: 'date-time' },
  failingShare: { type: 'number', description: 'The share of the probing nodes with a result that fail, from 0 to 1' },
  durationSeconds: { type: ['number', 'null'], description: 'Median duration of their latest published probes' },
});

const unwatchedSite = object({
  name: { type: 'string', description: 'Such as `shop.example/cron`' },
  declaredBy: { type: 'string', description: 'Such as `Ingress shop/front`, `container shop/web` or `nginx`' },
  machine: { type: ['string', 'null'], description: 'Name of the machine that declares the site; null in a cluster' },
  reason: { type: 'string', description: 'Such as `a request would wake its backend`' },
});

const checksResponse = object(
  {
    asOf,
    slotSeconds: { type: 'number', description: 'The time that one digit of a strip stands for' },
    checks: {
      type: 'array',
      items: check,
      description: 'The checks of the policy in their order, and then the entrances',
    },
    unlisted: {
      ...object({ count: { type: 'integer' }, text: { type: 'string', description: 'The limit in words' } }),
      description: 'The healthy entrances that are requested, but have no place in `checks`. Absent if there are none',
    },
    unwatched: {
      ...object({
        sites: { type: 'array', items: unwatchedSite, description: 'Up to 200 sites, in the order of their names' },
        omitted: { type: 'integer', description: 'The number of further sites that are not watched' },
      }),
      description: 'The sites that are declared, but whose outage would go unseen. Absent if there are none',
    },
  },
  ['unlisted', 'unwatched'],
);

export type CheckInfo = FromSchema<typeof check>;
export type SiteSpan = FromSchema<typeof span>;
export type ChecksResponse = FromSchema<typeof checksResponse>;

export const listChecks = {
  method: 'GET',
  path: monitorPaths.checks,
  summary: 'The checks of the policy, each with its state and the last day from each place',
  response: checksResponse,
} as const satisfies ApiRoute;

export const getCheck = {
  method: 'GET',
  path: `${monitorPaths.checks}/:id`,
  summary: 'One check with its state and the last day from each place',
  params: { id: { type: 'string', description: 'Name of the check' } },
  response: object({
    asOf,
    slotSeconds: checksResponse.properties.slotSeconds,
    check,
    recent: {
      type: 'array',
      items: result,
      description: 'Up to 360 results since the start of the answering node, oldest first',
    },
    months: {
      type: 'array',
      items: object({ month: { type: 'string', description: 'Such as `2027-01`, in UTC' }, ...totals.properties }),
      description: 'Up to 13 calendar months, newest first',
    },
  }),
} as const satisfies ApiRoute;

export type CheckResponse = FromSchema<typeof getCheck.response>;
export type CheckResult = FromSchema<typeof result>;
