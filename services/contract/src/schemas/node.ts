/** One node, as the answering node sees it. */
import { object } from '../object-schema.ts';

export const nodeId = {
  type: 'string',
  pattern: '^[0-9a-f]{64}$',
  description: 'Ed25519 public key of the node, 64 lowercase hexadecimal digits',
} as const;

/** Why a node is absent. services/node/src/kubernetes/absence-reason.ts derives each reason. */
export const absence = {
  ...object({
    reason: {
      type: 'string',
      enum: [
        'scaled-down',
        'updated',
        'evicted',
        'preempted',
        'machine-lost',
        'machine-shutdown',
        'container-ended',
        'deleted',
      ],
    },
    since: { type: 'string', format: 'date-time', description: 'When the answering node learned the reason' },
  }),
  description:
    'Why the node is absent, as reported by Kubernetes (discovery.endpointSlices). Unsigned local knowledge of the answering node; other nodes may not have it',
} as const;

export const metricInfo = object({
  name: { type: 'string', description: 'Such as `system.disk.io`, or chosen by a user' },
  attributes: { type: 'object', additionalProperties: { type: 'string' } },
  unit: { type: 'string', description: 'UCUM unit' },
  type: {
    type: 'string',
    enum: ['counter', 'gauge'],
    description: 'A counter is cumulative: its rate is the difference of two values, divided by that of their times',
  },
  slow: { type: 'boolean', description: 'Read only with every tenth sample, at the `slowSampleTime` of the node' },
});

export const metricDefinitions = {
  type: 'object',
  additionalProperties: metricInfo,
  description:
    'The definitions of the metrics in `values`, by id: the name, and the attributes in braces, as in `system.disk.io{disk.io.direction="read"}`. If nodes disagree about unit or type, the id of some also has these',
} as const;

export const condition = {
  ...object(
    {
      id: { type: 'string', description: 'Unique within the node, and the same while the condition lasts' },
      severity: { type: 'string', enum: ['warning', 'critical'] },
      since: { type: 'string', format: 'date-time', description: 'By the clock of the node' },
      metric: { type: 'string', description: 'Id of the metric that was judged' },
      value: {
        type: 'number',
        description: 'What was compared, such as a mean or a rate, in the unit of the metric; a rate is per second',
      },
      threshold: { type: 'number' },
      text: { type: 'string', description: 'For people, such as "/data is 97 % full"' },
    },
    ['metric', 'value', 'threshold'],
  ),
  description:
    'Something that a node finds wrong with its machine, by its rules (STARLING_RULES). At a past moment, only its text is known',
} as const;

export const optionalNodeProperties = [
  'pod',
  'absence',
  'stopReason',
  'missingSince',
  'certificateExpiredAt',
  'leftSince',
  'clockOffsetSeconds',
  'conditions',
  'isKeyShared',
  'isUntrusted',
  'unreadable',
] as const;

/** What stays the same until the state or the description of a node changes. */
export const nodeState = {
  id: nodeId,
  name: { type: 'string', description: 'Display name chosen by the node; not unique' },
  version: { type: 'string', description: 'Of Starling; empty until the description of the node arrives' },
  labels: { type: 'object', additionalProperties: { type: 'string' }, description: 'Chosen by the operator' },
  pod: { type: 'string', description: 'Only for a program in a pod: `namespace/name`, as its certificate says' },
  state: {
    type: 'string',
    enum: ['alive', 'suspect', 'failed', 'left'],
    description: 'State as judged by the answering node',
  },
  stateSinceSeconds: { type: 'number', description: 'Time in the current state' },
  absence,
  stopReason: {
    type: 'string',
    description:
      'Why a node has failed (`stopped-answering`, `certificate-expired`, `certificate-untrusted`) or left (`shut-down`: it is expected back; `retired`). Later versions may add values',
  },
  leftSince: {
    type: 'string',
    format: 'date-time',
    description: 'When a node that left published its farewell, by the clock of the answering node',
  },
  certificateExpiredAt: {
    type: 'string',
    format: 'date-time',
    description:
      'When the newest known certificate of the node expired, by the clock of the answering node. Absent while that certificate is valid',
  },
  missingSince: {
    type: 'string',
    format: 'date-time',
    description: 'When a failed node published its last record, by the clock of the answering node',
  },
  clockOffsetSeconds: {
    type: 'number',
    description:
      'How far the clock of the node is ahead of the others, if it is wrong by 5 s or more. Negative when it is behind',
  },
  conditions: {
    type: 'array',
    items: condition,
    description: 'What the node finds wrong with its machine, critical first; absent if nothing is',
  },
  isUntrusted: {
    type: 'boolean',
    description: 'True while the node needs a new certificate, because its root is no longer trusted; otherwise absent',
  },
  isKeyShared: {
    type: 'boolean',
    description: 'True while two processes use the key of the node, otherwise absent',
  },
  unreadable: {
    type: 'array',
    items: { type: 'string' },
    description:
      'Kinds of records of the node that the answering node cannot decode, such as `conditions`: their content is unknown. Absent if there are none',
  },
} as const;

/** What changes with each record. */
const newestRecord = {
  ageSeconds: {
    type: 'number',
    description:
      'Age of the newest record: the sum of the time it spent at each hop and at the answering node. Needs no synchronized clocks. For a suspect or failed node: the time since it was last known to run',
  },
  incarnation: { type: 'integer', description: 'Increases with each start of the node' },
  sequence: { type: 'integer', description: 'Number of the newest record in this incarnation' },
  hops: {
    type: 'integer',
    description: 'Connections that the newest record crossed; 0 for the answering node itself',
  },
  via: {
    anyOf: [nodeId, { type: 'null' }],
    description: 'Peer that delivered the newest record first; null for the answering node itself',
  },
  values: {
    type: 'object',
    additionalProperties: { type: ['number', 'null'] },
    description:
      'Latest value of each metric by id, in the unit of its definition (`metrics`); null if the node could not read it. Empty until the definitions arrive',
  },
  sampleTime: {
    type: ['string', 'null'],
    format: 'date-time',
    description: 'When the values were published, by the clock of the node',
  },
  slowSampleTime: {
    type: ['string', 'null'],
    format: 'date-time',
    description: 'The same for slow metrics: they are older than the others by the difference',
  },
  view: { type: ['string', 'null'], description: "Digest of that node's settled view, 16 hexadecimal digits" },
} as const;

export const node = object({ ...nodeState, ...newestRecord }, optionalNodeProperties);

export const certificate = object({
  fingerprint: { type: 'string', description: 'SHA-256 of the leaf certificate, hexadecimal' },
  uri: { type: 'string', description: 'The name in the certificate, a SPIFFE id' },
  binding: {
    type: 'string',
    enum: ['named', 'first-come', 'shared'],
    description: 'Whether the certificate names this node, belongs to the first node that used it, or admits any node',
  },
  notBefore: { type: 'string', format: 'date-time' },
  notAfter: { type: 'string', format: 'date-time' },
  rootFingerprint: { type: 'string', description: 'SHA-256 of the root that the chain leads to, hexadecimal' },
});

export const nodeDetail = object(
  {
    ...node.properties,
    certificate: { anyOf: [certificate, { type: 'null' }] },
    equivocated: {
      type: 'boolean',
      description: 'The node is proven to have signed two different records with one sequence number',
    },
    roots: {
      type: 'array',
      items: { type: 'string' },
      description: 'Fingerprints of the roots that the node reports as trusted',
    },
    unmeasured: {
      type: 'array',
      items: object({
        kind: { type: 'string', description: 'Such as `collector`, `mount`, `sensor` or `exporter`' },
        source: { type: 'string' },
        reason: { type: 'string' },
      }),
      description: 'What the node cannot measure by design; absent if there is nothing. What has failed is a condition',
    },
  },
  [...optionalNodeProperties, 'unmeasured'],
);
