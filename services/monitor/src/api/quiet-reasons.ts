/**
 * The reasons why a finding sends no message. The terminal, the web UI, the report and the manual take their words from
 * this table. Never rename a reason, because programs read the names in the field `quietReasons` of a finding.
 */
import { printable, minuteMs } from '@starling/runtime/basics';
import type { Finding } from './types.ts';

interface Explanation {
  /** Why no message is sent, in one full sentence without Markdown. */
  readonly sentence: string;
  /** How to get a message, or what to do instead, in full sentences. Backticks mark code. */
  readonly remedy: string;
}

interface LastingReason extends Explanation {
  /**
   * - `harmless`: Starling sees no harm, or a healthy system looks the same.
   * - `unwatched`: harm would stay untold, because messages are switched off or because Starling cannot judge.
   * - `told`: another finding or an earlier message tells of the fault.
   */
  readonly class: 'harmless' | 'unwatched' | 'told';
}

/** A reason that only delays the message. The search for wrong answers fails if a finding waits longer than `maxMs`. */
interface WaitingReason extends Explanation {
  readonly class: 'waiting';
  /** The longest wait with the default settings. The remedy names the setting that changes the wait. */
  readonly maxMs: number;
}

export type QuietReason = LastingReason | WaitingReason;
export type QuietReasonName = keyof typeof table;

const table = {
  muted: {
    class: 'unwatched',
    sentence: 'A mute of the policy covers the finding.',
    remedy: '`starling mute list` names the mute, and `starling mute remove NAME` ends it.',
  },
  'entrances-only-shown': {
    class: 'unwatched',
    sentence: 'Messages about the sites that Starling has found by itself are switched off.',
    remedy: 'Set `STARLING_ENTRANCES=notify`, or `node.entrances: notify` in the chart.',
  },
  'workloads-only-shown': {
    class: 'unwatched',
    sentence: 'Messages about Kubernetes workloads are switched off.',
    remedy: 'Set `node.workloads: notify` in the chart.',
  },
  'applications-only-shown': {
    class: 'unwatched',
    sentence: 'Messages about failing calls and CronJobs are switched off.',
    remedy: 'Set `node.applications: notify` and `node.workloads: notify` in the chart.',
  },
  'containers-only-shown': {
    class: 'unwatched',
    sentence: 'Messages about the containers of pods are switched off.',
    remedy: 'Set `node.containers: notify` in the chart.',
  },
  'partial-faults-only-shown': {
    class: 'unwatched',
    sentence: 'Messages about partial faults of the Kubernetes cluster are switched off.',
    remedy: 'Set `node.partialFaults: notify` in the chart.',
  },
  'never-worked': {
    class: 'unwatched',
    sentence: 'Starling has never seen the workload or route work, and takes it for unfinished.',
    remedy: 'Repair or delete it. Once it has worked, its next failure counts as an outage.',
  },
  'no-result': {
    class: 'unwatched',
    sentence: 'A site or a check of one machine has no result, which proves no fault.',
    remedy: '`starling checks` shows which results are missing.',
  },
  'not-joined': {
    class: 'unwatched',
    sentence: 'The node does not know its network yet.',
    remedy: 'Ask another node. If the finding stays, check the seeds and the firewall of this node.',
  },
  'one-reporter': {
    class: 'unwatched',
    sentence: 'Only one member says that this machine was left under an old root, and no other node can verify that.',
    remedy: 'Give the machine the new root, or forget it on that member. If it never existed, revoke that member.',
  },
  revoked: {
    class: 'unwatched',
    sentence: 'An operator has revoked the node, and so knows of it.',
    remedy: 'To watch the machine again, run `starling leave` there, and join with a new invitation.',
  },

  'planned-stop': {
    class: 'waiting',
    maxMs: 5 * minuteMs,
    sentence: 'A machine or a service was stopped on request, and may return soon.',
    remedy: '`STARLING_SHUTDOWN_GRACE` sets the wait for each stop.',
  },
  'recovering-from-stop': {
    class: 'waiting',
    maxMs: 2 * minuteMs,
    sentence: 'A planned stop has just ended, and its services may still be starting.',
    remedy: 'Wait for the services to start.',
  },
  'just-started': {
    class: 'waiting',
    maxMs: 150_000,
    sentence: 'The node has just started, and the service on its machine may not listen yet.',
    remedy: "The wait is 90 s and one interval of the check, which the check's `every` sets.",
  },
  'only-late': {
    class: 'waiting',
    maxMs: 3 * minuteMs,
    sentence: 'The machine is only late, and will soon be back or count as missing.',
    remedy: 'If the machine is often late, check its load and its connection.',
  },
  'may-be-stalled': {
    class: 'waiting',
    maxMs: 2 * minuteMs,
    sentence: 'A node has stalled lately, so the silent machine may still run.',
    remedy: 'Wait for the message, and give the stalling nodes more CPU time or memory.',
  },
  'delayed-by-policy': {
    class: 'waiting',
    maxMs: 60 * minuteMs,
    sentence: 'The policy delays the messages about missing machines.',
    remedy: 'Shorten or remove `notifyAfter` in the section `missing` of the policy.',
  },
  'awaits-peers': {
    class: 'waiting',
    maxMs: 2 * minuteMs,
    sentence: 'The node has lost its peers again, and cannot learn whether they have sent the message.',
    remedy: 'Ask another node.',
  },
  'awaits-other-overloads': {
    class: 'waiting',
    maxMs: 75_000,
    sentence: 'The overload has just begun, and machines that starve together share one message.',
    remedy: 'Wait for the message.',
  },
  'awaits-other-machines': {
    class: 'waiting',
    maxMs: minuteMs,
    sentence: 'The same fault has just appeared on most Kubernetes machines, which will share one message.',
    remedy: 'The wait is a fifth of `STARLING_MACHINE_GRACE`.',
  },
  'awaits-kubelet': {
    class: 'waiting',
    maxMs: 30_000,
    sentence: 'Kubernetes will soon show whether the machine or only its pod network has failed.',
    remedy: 'Wait for the message.',
  },
  'awaits-uplink-test': {
    class: 'waiting',
    maxMs: 40_000,
    sentence: 'The other outside checks are being probed, because the uplink may be at fault.',
    remedy: "The wait is 20 s and four times the check's `timeout`.",
  },
  'awaits-result': {
    class: 'waiting',
    maxMs: 15 * minuteMs,
    sentence: 'The check has no result yet, as after a reboot or a new policy.',
    remedy: '`starling checks` shows which results are missing.',
  },
  'awaits-delivery': {
    class: 'waiting',
    maxMs: 90_000,
    sentence: 'A sender has just returned, and its failed deliveries may succeed now.',
    remedy: '`starling notify test` tries the receivers.',
  },

  'line-down': {
    class: 'told',
    sentence:
      'The line of these machines is down or has just returned, which explains the failure of their name servers.',
    remedy: '`starling status` shows whether the machines are connected.',
  },
  'already-announced': {
    class: 'told',
    sentence: 'A silence or a mute is announced only while it is new.',
    remedy: '`starling silence list` and `starling mute list` show what is in force.',
  },
  'probers-absent': {
    class: 'told',
    sentence: 'The machines that probe the check are absent, which is a finding of its own.',
    remedy: 'Bring these machines back, or let other machines probe the check.',
  },
  'told-by-check': {
    class: 'told',
    sentence: 'The certificate has expired, so the check itself fails.',
    remedy: 'Renew the certificate.',
  },
  'told-with-cause': {
    class: 'told',
    sentence: 'Another incident has covered these stalls, kills or bad answers.',
    remedy: 'Read that incident. New stalls, kills or bad answers send a message again.',
  },

  'stopped-on-request': {
    class: 'harmless',
    sentence: 'Somebody has asked the service to stop, and no harm is seen.',
    remedy: 'Start the service if the stop was a mistake. A check of the service tells of a stop that lasts.',
  },
  'perhaps-on-purpose': {
    class: 'harmless',
    sentence: 'The node cannot tell this finding from an intended stop, restart or removal.',
    remedy: 'If the service must run, add a check with `starling check add`.',
  },
  'ephemeral-machine': {
    class: 'harmless',
    sentence: 'The machine may come and go.',
    remedy: 'If the machine must stay, remove `STARLING_EPHEMERAL` from its settings.',
  },
  'often-harmless': {
    class: 'harmless',
    sentence: 'Healthy machines often have this finding too.',
    remedy: 'Add a check for the service that could suffer, or a rule of your own for the metric.',
  },
  'default-threshold': {
    class: 'harmless',
    sentence: 'Healthy machines also cross the default threshold of this rule.',
    remedy: 'Give the rule another threshold in the policy, and it sends messages.',
  },
  'served-by-others': {
    class: 'harmless',
    sentence: 'Another server works for the same clients.',
    remedy: 'Repair this server before the other server fails too.',
  },
  'visitors-are-served': {
    class: 'harmless',
    sentence: "The site refuses Starling's request, but its reverse proxy counts good answers to visitors as before.",
    remedy: "Let the site's access rules and the firewall admit the machines that probe it.",
  },
  'no-change-before': {
    class: 'harmless',
    sentence: "No change on the site's path came just before, and scanners or dead links cause such answers too.",
    remedy: 'Record releases that Starling cannot see with `starling mark`, or add a check of the path that matters.',
  },
  'reached-by-others': {
    class: 'harmless',
    sentence: 'Other machines reach the service.',
    remedy: 'Check the route, the DNS and the firewall of the machines that fail.',
  },
  'some-attempts-work': {
    class: 'harmless',
    sentence: 'The client still gets some connections to this port.',
    remedy: 'If every connection matters, add a check of the client with `starling check add`.',
  },
  'only-monitors-fail': {
    class: 'harmless',
    sentence: 'The failing clients are monitoring programs.',
    remedy: 'Repair the target, or remove it from these programs.',
  },
  'checks-decide': {
    class: 'harmless',
    sentence: 'An unknown program still calls a stopped service, and the checks above it show any harm.',
    remedy: 'Find the program that calls the port, or start the service.',
  },
  'no-failed-call': {
    class: 'harmless',
    sentence: 'No call to the Service has been seen to fail.',
    remedy: 'Give the Service its pods back, or stop its callers.',
  },
  'pods-still-ready': {
    class: 'harmless',
    sentence: 'The rollout is stuck, but the workload is not down.',
    remedy: 'Repair or undo the rollout.',
  },
  'explained-by-stalls': {
    class: 'harmless',
    sentence: 'Stalls have delayed the records of the machine, so its clock may be right.',
    remedy: 'End the overload, and see whether the finding stays.',
  },
  'loses-no-alert': {
    class: 'harmless',
    sentence: 'The finding is about Starling itself, and no alert is known to be lost.',
    remedy: 'Follow the advice of the finding when you have time.',
  },
} as const satisfies Record<string, QuietReason>;

export const quietReasons: ReadonlyMap<string, QuietReason> = new Map(Object.entries(table));

/** A reason as people read it. */
export interface ShownQuietReason extends Explanation {
  /** The reason's name as words, such as `stopped on request`. */
  readonly label: string;
}

/** Returns a line such as `No message (muted): A mute of the policy covers the finding.` */
export function describeQuietReason({ label, sentence }: ShownQuietReason): string {
  return `No message (${label}): ${sentence}`;
}

/**
 * Returns why the findings of an incident send no message. The list is empty if any finding alerts, or if the findings
 * come from an incidents.json of release 0.6.0 or earlier. Waits are left out beside a lasting reason, because no message
 * follows such a wait.
 */
export function explainQuiet(findings: readonly Pick<Finding, 'isQuiet' | 'quietReasons'>[]): ShownQuietReason[] {
  if (!findings.every(({ isQuiet }) => isQuiet === true)) return [];
  const names = findings.flatMap(({ quietReasons: own = [] }) => {
    const lasting = own.filter((name) => quietReasons.get(name)?.class !== 'waiting');
    return lasting.length > 0 ? lasting : own;
  });
  return [...new Set(names)].map((name) => {
    const label = printable(name).replaceAll('-', ' ');
    const { sentence, remedy } = quietReasons.get(name) ?? {
      sentence: `A later release gives the reason "${printable(name)}".`,
      remedy: 'The manual of that release explains the reason.',
    };
    return { label, sentence, remedy };
  });
}
