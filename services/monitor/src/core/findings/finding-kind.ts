/** What a feature declares about each kind of finding that it reports. docs/develop/extending.md has an example. */
import type { Statement } from '@starling/monitor/api';
import type { Rule } from '../rules/rule.ts';
import type { SubjectType } from '../causes/subject.ts';
import type { Quiet } from './quiet.ts';

/** The wording of a fault for one machine and for several: `['has a full disk', 'have full disks']`. */
export type Phrases = readonly [one: string, several: string];

/**
 * Where the fault is:
 * - `absence`: a node or a zone does not report, whatever the reason.
 * - `network`: on the paths between machines.
 * - `machine`: on one machine, or in a workload on that machine.
 * - `service`: in a service that machines use or offer, such as DNS, a web server or the Kubernetes API.
 * - `monitoring`: in Starling or its configuration.
 */
export type FaultClass = 'absence' | 'network' | 'machine' | 'service' | 'monitoring';

/**
 * What the affected machine has published about a condition of a default rule: the values of the placeholders in the rule's
 * text, and the facts of the reading and of its explanations. An absent fact is undefined.
 */
export interface RuleFacts {
  readonly [name: string]: string | undefined;
  /** The name of the affected machine. */
  readonly machine: string;
  /** The evaluated value with its unit, such as `97.1 %`. */
  readonly value: string;
}

/**
 * How the findings of a kind end. By default, a finding is resolved when its finder no longer returns it, its machine is
 * alive, and no other finding continues it (incidents/outcome.ts). A kind that needs a function for its end lists
 * that function in its feature's `outcome.ts` (`KindEnd`).
 */
export interface Ending {
  /** How long the finding may outlast its cause and still be its victim, if that is longer than two minutes. */
  readonly recoveryMs?: number;
  /** True if the finding is about the check in its fact `check`, and is withdrawn when that check is removed. */
  readonly endsWithCheck?: true;
  /**
   * True if probes have found an outage. The first good probe then dates the end of a hang behind that outage, and the
   * fault of a workload is not resolved while its site has such a finding.
   */
  readonly isProbedOutage?: true;
  /** True if a victim that was muted through its silenced cause stays muted while it recovers. */
  readonly keepsMuteOfCause?: true;
  /** True if the fault can grow or shrink to another location, as from a pair to a zone, and stays one incident. */
  readonly canRelocate?: true;
  /** True if the finding lasts long after its machine is back, so that it does not continue the absence of that machine. */
  readonly outlastsAbsence?: true;
  /** True if the finding is about new errors in a log, which a service that is still starting causes in its clients. */
  readonly isLoggedError?: true;
  /** True if the subject may still be starting when the finding ends, so that only logged errors continue its incident. */
  readonly endsBeforeStartup?: true;
}

/** A kind whose rule can also fire on a healthy machine names that reason with `quietIf`, and sends no notification. */
export interface FindingKind extends Quiet, Ending {
  readonly class: FaultClass;
  /** How the summary headline words this kind of finding. A single finding may override the wording. */
  readonly phrases: Phrases;
  /** Explains this kind of finding to users, in one or two full sentences. Backticks mark code. */
  readonly meaning: string;
  /** Further thresholds and exceptions, one rule in each item. Only docs/reference/findings.md shows them. */
  readonly details?: readonly string[];
  /** What the operator should do about this kind of finding, in one or two full sentences. Backticks mark code. */
  readonly advice: string;
  /**
   * The subject in the graph of a finding about one node: its type, and the attribute of the rule's metric that holds its
   * name. Other findings set `about` themselves. A finding without a subject is neither a cause nor a victim.
   */
  readonly about?: readonly [type: SubjectType, attribute?: string];
  /**
   * What the fault does to whatever needs its subject. `stops` makes the finding a cause, and `impairs` makes it a possible
   * cause. A finding without an effect, such as a forecast, is never the cause of another subject's fault.
   */
  readonly effect?: 'stops' | 'impairs' | 'impairs-if-critical';
  /**
   * A finding with one of these causes and the same subject is a victim of this finding. So a disk that crosses its warning
   * threshold sends no second message after its forecast. Once that disk is critically full, the forecast is the victim.
   * A finding about a whole machine, such as its memory, or about a disk also covers the listed findings about the whole machine.
   */
  readonly covers?: readonly string[];
  /**
   * True if the fault lets most requests through, as slow or lossy DNS does. Such a fault explains an outage only over
   * edges that are known to be in use.
   */
  readonly isPartial?: true;
  /** The type of subject whose findings this fault never explains, because the fault is their consequence. */
  readonly spares?: SubjectType;
  /** How long after its cause the finding can begin, if that is longer than a few minutes. */
  readonly noticeMs?: number;
  /**
   * How long a restarted node needs to find the fault again, if the evidence was only in its memory. The fault is not
   * resolved before that time. For a finding of the whole network, the restart of any node counts.
   */
  readonly relearnMs?: number;
  /** True if the finding counts recent events, and so lasts longer than their harm (incidents/past-events.ts). */
  readonly countsEvents?: boolean;
  /** True if the fault usually has a deeper cause, as a failed check has. Its first message waits briefly for evidence. */
  readonly isSymptom?: true;
  /**
   * Set if the finding is an observation that many faults can produce, such as new errors in a log. A message then never
   * says "because" of the finding, and lists it as a lead of this type (causes/leads.ts).
   */
  readonly leadType?: 'wait' | 'errors' | 'fault';
  /** True if the fault lies at the machines that probe. Its failed checks prove no harm, so no title begins with them. */
  readonly isOfProbers?: true;
  /** True if a service runs but does not answer. */
  readonly isHang?: true;
  /** True if the fault is seen directly at the next scan, so that a finding that is older is not its victim. */
  readonly isSeenAtOnce?: true;
  /**
   * True if the finding means that users or their work are harmed, as a check that is down does. New harm always causes a
   * message, even if its incident was announced, acknowledged or silenced before.
   */
  readonly isHarm?: true;
  /**
   * True if the finding is harm only after a change. Its finder gives the reason `no-change-before`, which the feature `changes`
   * removes. That happens after the grouping, so the finding is neither a cause nor a victim.
   */
  readonly needsChange?: true;
  /** True if the finding says all about its subject, so that it inhibits the other findings about that subject. */
  readonly isDiagnosis?: true;
  /**
   * The wording of one finding for most machines, as in "DNS fails on 4 of 5 machines". The findings of the single machines
   * become its victims.
   */
  readonly everywhere?: {
    readonly name: string;
    readonly verb: string;
    readonly pastVerb: string;
    readonly end: string;
  };
  /** What the finding says about the service behind its port or unit, for the title `postgresql on db-1 is down`. */
  readonly serviceState?: string;
  /** The fact `ended` of every finding of this kind, if the kind itself says that a service has crashed. */
  readonly ended?: 'by-itself';
  /** True if the rule's metric exists only during a fault. A rule about such a metric does not report missing data. */
  readonly isFaultMetric?: true;
  /**
   * The key of the main measured value in the finding's `evidence` object. The default key is `value`. An incident
   * records the worst value that was seen under this key.
   */
  readonly valueName?: string;
  /**
   * True for a brief and harmless kind of finding, such as a node that reports late. Incident lists omit it by default.
   */
  readonly isTransient?: true;
  /** True if the finding tells of an act and not of a fault, so that people get no message about its end. */
  readonly isEvent?: true;
  /** True if only the node that computes the finding can know it, so that this node need not wait for other senders. */
  readonly isLocal?: true;
  /** True if the finding stands for conditions that did not fit into their record, whose state is then unknown. */
  readonly isOverflow?: true;
  /** The built-in threshold rule that raises this kind of finding. The rule is named after the kind of finding. */
  readonly rule?: Rule;
  /**
   * Words a condition of this kind. A kind that has a finder of its own gets its statement from that finder.
   * @param measured the evaluated value in the unit of its metric
   */
  readonly says?: (facts: RuleFacts, measured: number) => Statement;
}

/**
 * Maps a cause name, such as `filesystem-full`, to its declaration. Never rename a cause: silences and alert routes use
 * it.
 */
export type FindingKinds = Readonly<Record<string, FindingKind>>;

/** Looks up a kind by its name. Logic takes the table in this form, so that it depends on no feature. */
export type KindOf = (name: string) => FindingKind;
