/** Something that is wrong. The node computes findings; page, command line, notifications and alerts only present them. */
import { person } from '@starling/contract';
import { nodeId, object } from '@starling/contract/parts';
import { change, sharedFact } from './changes.ts';
import { harm, lead } from './leads.ts';
import { statement } from './statement.ts';

const withdrawal = object({
  time: { type: 'string', format: 'date-time' },
  signedBy: { type: 'string', description: 'The name of the node that has signed the withdrawal' },
});

export const acknowledgement = object(
  {
    by: { type: 'string', description: 'The certificate that asked, such as `gateway/web-1`' },
    comment: { type: 'string' },
    time: { type: 'string', format: 'date-time' },
    person,
    signedBy: {
      type: 'string',
      description:
        'The name of the node that has signed it. Unlike `by` and `person`, a member cannot state this freely',
    },
    withdrawn: { ...withdrawal, description: 'Present in a logged incident if somebody has taken it back' },
  },
  ['person', 'signedBy', 'withdrawn'],
);

const owner = object(
  {
    namespace: { type: 'string' },
    workload: { type: 'string', description: 'Absent for a volume' },
    labels: {
      type: 'object',
      additionalProperties: { type: 'string' },
      description: 'The labels of the namespace and the workload that a route, a window or a silence names',
    },
    cluster: { type: 'string', description: 'An id of the Kubernetes cluster; absent if the network has only one' },
  },
  ['workload', 'labels', 'cluster'],
);

const examinedService = object(
  {
    about: { type: 'string', description: 'The subject of the service in the graph' },
    service: { type: 'string', description: 'The name of the service, such as `postgresql`' },
    machine: { type: 'string', description: 'The name of the node that has examined the service' },
    role: {
      type: 'string',
      enum: ['path', 'cause', 'other'],
      description: 'Whether the service lies between the symptom and the cause, is the cause, or neither',
    },
    signs: {
      type: 'array',
      items: { type: 'string' },
      description: 'The signs of a fault, such as `waits for postgresql (up to 77 s)`; empty if there is none',
    },
    lines: {
      type: 'array',
      items: { type: 'string' },
      description: 'Up to three masked error lines: new lines, or the last lines of a service that has ended',
    },
    hasLog: { type: 'boolean', description: 'True if the log of the service was examined too' },
    gaps: {
      type: 'array',
      items: { type: 'string' },
      description:
        'What could not be examined and why, such as `waits: ss gave no answer within 8 s`. A service with a gap may have a fault that `signs` lacks',
    },
  },
  ['gaps'],
);

const unblamedFault = object({
  key: { type: 'string', description: 'The `key` of the finding that leads the other incident' },
  sentence: { type: 'string' },
  rule: { type: 'string', description: 'The name of the rule that has ruled the fault out, such as `outlived`' },
  reason: { type: 'string', description: 'That rule as a sentence for people' },
});

export const finding = object(
  {
    key: {
      type: 'string',
      description: 'Unique in the network, the same on every node, and the same while the finding lasts',
    },
    cause: { type: 'string', description: 'The same for one cause anywhere, such as `filesystem-full` or `missing`' },
    id: { type: 'string', description: 'Unique within `node`, such as `filesystem-full:/data`' },
    severity: { type: 'string', enum: ['warning', 'critical'] },
    subject: object({
      type: { type: 'string', enum: ['node', 'pair', 'zone', 'network'] },
      nodes: {
        type: 'array',
        items: nodeId,
        description: 'The nodes that it is about; may be empty for a zone or the network',
      },
    }),
    node: { type: 'string', description: 'Id of the node if the subject is one node; otherwise empty' },
    name: { type: 'string', description: 'The subject for people, such as `web-1` or `zone-b`' },
    text: { type: 'string', description: 'Follows the name and a colon, such as `/data is 97.1 % full`' },
    sentence: { type: 'string', description: 'Name and text together' },
    phrase: { type: 'string', description: 'The cause as it follows one name, such as `has a full disk`' },
    pluralPhrase: { type: 'string', description: 'The cause as it follows several names, such as `have full disks`' },
    statement: {
      ...statement,
      description:
        "The parts of the sentences that people read; absent for a user's rule, and in an incident that release 0.5.0 or earlier has stored",
    },
    since: {
      type: ['string', 'null'],
      format: 'date-time',
      description: 'By the clock of the answering node; null if unknown',
    },
    causeSince: {
      type: 'string',
      format: 'date-time',
      description: 'When the present `cause` began, if the finding had another cause from `since` on; otherwise absent',
    },
    evidence: {
      type: 'object',
      additionalProperties: { type: ['string', 'number'] },
      description: 'The facts behind it, by name. A rule gives `metric`, `value` and `threshold`',
    },
    isCondition: { type: 'boolean', description: 'Whether the node itself found it, by its rules' },
    isQuiet: {
      type: 'boolean',
      description: 'True if it is shown, but causes no notification and no alert; otherwise absent',
    },
    quietReasons: {
      type: 'array',
      items: { type: 'string' },
      description:
        'With `isQuiet`, the names of the reasons, such as `stopped-on-request` (docs/monitor/silences.md). Later releases may add names; absent in an incident that release 0.6.0 or earlier has stored',
    },
    about: {
      type: 'string',
      description: 'The subject in the graph of what needs what, as `TYPE/NODE/NAME`; absent if the finding has none',
    },
    kubernetesCluster: {
      type: 'string',
      description: 'The name of the Kubernetes cluster that it concerns; absent unless the chart has `clusterName`',
    },
    owners: {
      type: 'array',
      items: owner,
      description: 'The Kubernetes namespaces and workloads that it concerns, its subject first; otherwise absent',
    },
    incident: {
      type: 'string',
      description:
        'The id of its incident, which survives the arrival of a deeper cause. Absent if the finding has always stood alone, and the id follows from `key` and `since`',
    },
    lastKnown: {
      type: 'array',
      items: { type: 'string' },
      description: 'For a machine that does not report, the texts of up to three problems that it had last',
    },
    role: {
      type: 'string',
      enum: ['cause', 'affected'],
      description: 'The role in an incident with several findings; absent if the finding stands alone',
    },
    causeKey: { type: 'string', description: 'The `key` of the cause of an affected finding' },
    certainty: {
      type: 'string',
      enum: ['certain', 'probable', 'possible'],
      description:
        'How sure the cause of an affected finding is: `probable` behind a learned edge, `possible` on weak evidence',
    },
    title: {
      type: 'string',
      description: 'For a fault of a known service, such as `postgresql on db-1 is down`; otherwise absent',
    },
    harm: {
      ...harm,
      description:
        'For the leading finding of an incident, the affected check, job or workload with which its title begins; absent if there is none',
    },
    leads: {
      type: 'array',
      items: lead,
      description:
        'For the leading finding of harm without a witnessed cause, up to 12 observations by their rank; absent if there are none',
    },
    alsoOpen: {
      type: 'array',
      items: { type: 'string' },
      description:
        'The sentences of up to three faults below the subject, which has worked since they began; absent if there are none',
    },
    possiblyRelated: {
      type: 'array',
      items: { type: 'string' },
      description:
        'The sentences of up to three faults below the subject that fit in time, but lack the evidence of a cause; absent if there are none',
    },
    notBlamed: {
      type: 'array',
      items: unblamedFault,
      description:
        'For the leading finding of an incident, up to eight other incidents below it, each with the reason why it is not the cause; absent if there are none',
    },
    atRisk: {
      type: 'array',
      items: { type: 'string' },
      description:
        'The names of up to eight checks that need the subject of a new fault, and have not failed yet; absent if there are none',
    },
    examined: {
      type: 'array',
      items: examinedService,
      description:
        'For the leading finding of an incident, up to 24 services below its symptom, the path to the cause first; absent if none was examined',
    },
    awaitsCause: {
      type: 'boolean',
      description:
        'True if evidence of a deeper cause, or of the harm of a full disk, may still come; otherwise absent',
    },
    suspicion: {
      type: 'string',
      enum: ['early', 'planned'],
      description:
        'Present if the finding is listed only because it has victims: its usual delay has not passed, or it is a planned stop',
    },
    changes: {
      type: 'array',
      items: change,
      description:
        'At most two changes from the 15 minutes before `since` (a day for a forecast), newest first; absent if there are none',
    },
    otherChanges: {
      type: 'array',
      items: change,
      description:
        'At most eight further changes on the path of the incident, by their rank, such as those after which a probe has passed; absent if there are none',
    },
    shared: {
      ...sharedFact,
      description: 'A change or trait that all machines with this cause have and no other machine has; often absent',
    },
    notified: {
      ...object(
        {
          by: { type: 'string', description: 'Name of the node that sent the notification' },
          revision: {
            type: 'integer',
            description:
              'Rises with each alert and each update; absent in an incident that release 0.6.0 or earlier has stored',
          },
          receivers: {
            type: 'array',
            items: { type: 'string' },
            description: 'The receivers that have taken the notification, such as `ntfy ntfy.sh`',
          },
        },
        ['revision'],
      ),
      description: 'Who was notified; absent until the answering node has learned of a delivery',
    },
    acknowledged: {
      ...acknowledgement,
      description: 'Present on the cause of an incident that somebody has acknowledged',
    },
    unacknowledged: {
      ...withdrawal,
      description: 'Present on the cause of an incident whose acknowledgement somebody has taken back',
    },
    silence: {
      ...object({
        id: { type: 'string' },
        until: { type: 'string', format: 'date-time' },
        reason: { type: 'string' },
        by: { type: 'string', description: 'Name of the node that took it' },
      }),
      description:
        'The silence that mutes the notifications about it; absent if there is none. A mute of the policy has the id `mute:NAME`, and ends in the year 9999',
    },
  },
  [
    'statement',
    'causeSince',
    'isQuiet',
    'quietReasons',
    'about',
    'kubernetesCluster',
    'owners',
    'acknowledged',
    'unacknowledged',
    'incident',
    'lastKnown',
    'role',
    'causeKey',
    'certainty',
    'title',
    'harm',
    'leads',
    'alsoOpen',
    'possiblyRelated',
    'notBlamed',
    'atRisk',
    'examined',
    'awaitsCause',
    'suspicion',
    'changes',
    'otherChanges',
    'shared',
    'notified',
    'silence',
  ],
);

export const findingList = {
  type: 'array',
  items: finding,
  description:
    'What is wrong: critical findings first, then the oldest. Only a node that runs with telemetry only omits the field',
} as const;
