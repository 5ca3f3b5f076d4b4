/**
 * An acknowledgement says "I am on it". It is an entry in the list of silences that stops the reminders of one incident.
 * The node that signed the entry renews it while the incident lasts, and cancels it afterwards.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { printable, ProblemError } from '@starling/contract';
import type { EntryDraft, ReplicatedEntry } from '@starling/gossip/format';
import {
  checkNamesOf,
  type Finding,
  type FindingGroup,
  groupByIncident,
  incidentLabelOf,
  maxSilenceTextBytes,
  monitorProblem,
  type MonitorRouteHandlers,
  parseIncidentId,
  startMsOf,
} from '@starling/monitor/api';
import type { Needs } from '../../core/feature/needs.ts';
import { finderViewOf } from '../../core/findings/finder.ts';
import { isHarm, kindOf } from '../../core/findings/finding-kinds.ts';
import { type Acknowledgement, decodeAcknowledgement, encodeAcknowledgement, encodeSilence } from './record.ts';

/** An acknowledgement lapses after this time if the node that signed it is gone. */
const lifetimeMs = 86_400_000;
const keyPrefix = 'ack-';
export const acknowledgementCheckMs = 15_000;
/** The clocks of two nodes may differ by this much without a finding. */
const clockToleranceMs = 5_000;
const minClockStepMs = 30_000;
/** After this time, even an idle node has measured the new offset of its clock, and a new process knows all findings. */
const settlingMs = 180_000;

type Context = Needs<'self' | 'clock' | 'network' | 'findings' | 'problems' | 'isRevoked' | 'log'>;

export class Acknowledgements {
  /** The start of this process, or the last step of its clock. */
  #disturbance: { readonly errorMs: number; readonly atMs: number };
  readonly #context: Context;
  readonly #entries: () => readonly ReplicatedEntry[];
  readonly #put: (draft: EntryDraft) => void;
  /** When this node first saw each acknowledgement, by its key and its stated time. */
  #seenAtMs: ReadonlyMap<string, number> = new Map();

  constructor(context: Context, entries: () => readonly ReplicatedEntry[], put: (draft: EntryDraft) => void) {
    this.#context = context;
    this.#disturbance = { errorMs: 0, atMs: context.clock.now().monotonicMs };
    this.#entries = entries;
    this.#put = put;
  }

  /**
   * Marks the cause of each acknowledged incident, unless the incident has become worse, has new harm or has begun anew.
   * A withdrawn acknowledgement is marked too, for the report.
   */
  attach(findings: readonly Finding[]): readonly Finding[] {
    const byKey = new Map(this.#current().map((known) => [known.entry.key, known]));
    const cancellations = new Map(
      this.#entries()
        .filter(({ key, value }) => key.startsWith(keyPrefix) && decodeAcknowledgement(value) === null)
        .map((entry) => [entry.key, entry]),
    );
    if (byKey.size + cancellations.size === 0) return findings;
    const { network } = this.#context;
    const { nameOf } = finderViewOf({ asOf: network.asOf(), nodes: network.statuses() });
    const marked = new Map<Finding, Finding>();
    for (const { cause, affected, severity } of groupByIncident(findings)) {
      // The start of a finding is by the clock of this machine, and an acknowledgement by the clock of the majority.
      const errorMs = this.#context.clock.errorMs?.() ?? 0;
      // A cancellation from before the incident only tidied up after an earlier incident.
      const { version = 0, signer = '' } = cancellations.get(entryKeyOf(cause)) ?? {};
      if (version > startMsOf(cause) - errorMs && version <= this.#networkTimeMs + clockToleranceMs)
        marked.set(cause, {
          ...cause,
          unacknowledged: { time: new Date(version).toISOString(), signedBy: nameOf(signer) },
        });
      const { entry, value, coversUntilMs = 0 } = byKey.get(entryKeyOf(cause)) ?? {};
      if (entry === undefined || value === undefined || (severity === 'critical' && !value.isCritical)) continue;
      const isLater = (finding: Finding): boolean => startMsOf(finding) - errorMs > coversUntilMs;
      if ([cause, ...affected.filter(isHarm)].some(isLater)) continue;
      const time = new Date(value.atMs).toISOString();
      marked.set(cause, {
        ...cause,
        acknowledged: {
          by: printable(value.client?.name ?? value.by),
          comment: printable(value.comment),
          time,
          signedBy: nameOf(entry.signer),
          ...(value.person && { person: value.person }),
        },
      });
    }
    return findings.map((finding) => marked.get(finding) ?? finding);
  }

  readonly acknowledge: MonitorRouteHandlers['acknowledge'] = ({ query, client, person }) => {
    const { name = '', replaces } = query;
    const given = query.comment?.trim();
    const { self, network, findings, log } = this.#context;
    if (Buffer.byteLength(given ?? '') > maxSilenceTextBytes)
      throw new ProblemError('malformed-request', `The comment is longer than ${maxSilenceTextBytes} bytes.`);
    const incidents = this.#incidentsNamed(name);
    const inForce = this.#inForce();
    for (const { cause } of replaces === undefined ? [] : incidents) {
      const present = printable(inForce.get(cause.key)?.comment ?? '');
      if (present !== replaces && present !== given)
        throw monitorProblem(
          'edit-conflict',
          `Somebody else has changed the comment to "${present}". Nothing was changed.`,
        );
    }
    const atMs = this.#networkTimeMs;
    for (const { cause, severity } of incidents) {
      const present = inForce.get(cause.key);
      const comment = given ?? present?.comment ?? '';
      const value = {
        isCritical: severity === 'critical',
        atMs,
        comment,
        by: self.name,
        client,
        person,
      };
      if (present !== undefined && isRepetition(value, present)) continue;
      this.#put({ key: entryKeyOf(cause), expiresAtMs: atMs + lifetimeMs, value: encodeAcknowledgement(value) });
      log.info({ finding: cause.key, comment, client: client?.name, person }, 'Incident acknowledged');
    }
    const keys = new Set(incidents.map(({ cause }) => cause.key));
    return { asOf: network.asOf(), causes: this.attach(findings()).filter(({ key }) => keys.has(key)) };
  };

  readonly withdraw: MonitorRouteHandlers['withdrawAcknowledgement'] = ({ query: { name = '' }, client, person }) => {
    const { network, log } = this.#context;
    const causes = this.#incidentsNamed(name).flatMap(({ cause }) => (cause.acknowledged === undefined ? [] : cause));
    if (causes.length === 0) throw monitorProblem('unknown-incident', `Nobody has acknowledged "${name}".`);
    const expiresAtMs = this.#networkTimeMs + lifetimeMs;
    for (const cause of causes) {
      this.#put({ key: entryKeyOf(cause), expiresAtMs, value: encodeSilence(null) });
      log.info({ finding: cause.key, client: client?.name, person }, 'Acknowledgement withdrawn');
    }
    return { asOf: network.asOf(), causes: causes.map(({ acknowledged: _, ...cause }) => cause) };
  };

  /** Renews or cancels the acknowledgements that this node has signed. */
  maintain(): void {
    const { self, network, problems, findings } = this.#context;
    const own = this.#current().filter(({ entry }) => entry.signer === self.id);
    if (this.#isSettling() || own.length === 0 || network.asOf().catchingUpSince !== undefined) return;
    const open = new Set([...problems.open()].map(({ finding }) => entryKeyOf(finding)));
    const nowMs = this.#networkTimeMs;
    const warnings = new Set(
      groupByIncident(findings())
        .filter(isMereWarning)
        .map(({ cause }) => entryKeyOf(cause)),
    );
    for (const { entry, value } of own) {
      const { key, expiresAtMs } = entry;
      // An incident that has improved is acknowledged only as a warning, so that a relapse is told.
      const hasImproved = value.isCritical && warnings.has(key);
      const next = hasImproved ? encodeAcknowledgement({ ...value, isCritical: false }) : entry.value;
      if (!open.has(key)) this.#put({ key, expiresAtMs, value: encodeSilence(null) });
      else if (hasImproved || (expiresAtMs ?? 0) - nowMs < lifetimeMs / 2)
        this.#put({ key, expiresAtMs: nowMs + lifetimeMs, value: next });
    }
  }

  /** Returns the acknowledgements in force, by the key of the cause. */
  #inForce(): Map<string, Acknowledgement | undefined> {
    const byKey = new Map(this.#current().map(({ entry, value }) => [entry.key, value]));
    const causes = this.attach(this.#context.findings()).filter(({ acknowledged }) => acknowledged !== undefined);
    return new Map(causes.map((cause) => [cause.key, byKey.get(entryKeyOf(cause))]));
  }

  /** The Unix time by the clocks of most nodes. */
  get #networkTimeMs(): number {
    const { clock } = this.#context;
    return Math.floor(clock.now().wallMs - (clock.errorMs?.() ?? 0));
  }

  /**
   * Returns true while an incident may only seem to be over. After a start, findings need time to return. After a step of
   * this machine's clock, the records of other nodes seem outdated here until the offset is measured.
   */
  #isSettling(): boolean {
    const { clock } = this.#context;
    const errorMs = clock.errorMs?.() ?? 0;
    const nowMs = clock.now().monotonicMs;
    if (Math.abs(errorMs - this.#disturbance.errorMs) >= minClockStepMs) this.#disturbance = { errorMs, atMs: nowMs };
    return nowMs - this.#disturbance.atMs < settlingMs;
  }

  /** @throws ProblemError if no open incident has the name */
  #incidentsNamed(name: string): FindingGroup[] {
    const { findings } = this.#context;
    if (name === '') throw new ProblemError('malformed-request', 'Name an incident, or its machine or check.');
    const incidents = groupByIncident(findings()).filter((incident) => !incident.isQuiet && isNamed(incident, name));
    if (incidents.length === 0)
      throw monitorProblem(
        'unknown-incident',
        `No open incident has the id, machine or check "${name}". "starling status" lists what is wrong.`,
      );
    return incidents;
  }

  #current(): { readonly entry: ReplicatedEntry; readonly value: Acknowledgement; readonly coversUntilMs: number }[] {
    const seenAtMs = new Map<string, number>();
    const current = this.#entries().flatMap((entry) => {
      const value = decodeAcknowledgement(entry.value);
      if (value === null || (value.client && this.#context.isRevoked(value.client.key))) return [];
      // An acknowledgement that is dated in the future must not cover the faults that begin until then.
      const id = `${entry.key} ${value.atMs}`;
      const firstMs = this.#seenAtMs.get(id) ?? this.#networkTimeMs;
      seenAtMs.set(id, firstMs);
      return { entry, value, coversUntilMs: Math.min(value.atMs, firstMs) + clockToleranceMs };
    });
    this.#seenAtMs = seenAtMs;
    return current;
  }
}

/** Returns true if the same person gives the same comment again. A new entry would add a line to the report, and a message. */
function isRepetition(next: Acknowledgement, present: Acknowledgement): boolean {
  const senderOf = ({ person, client }: Acknowledgement): unknown => person ?? client?.name;
  return next.comment === present.comment && isDeepStrictEqual(senderOf(next), senderOf(present));
}

/** A check that has no result while its probers restart is shown as a warning, but has not improved. */
function isMereWarning({ cause, affected, severity }: FindingGroup): boolean {
  return severity === 'warning' && [cause, ...affected].every((finding) => kindOf(finding.cause).isTransient !== true);
}

/** A later acknowledgement of the same finding replaces the earlier entry, so a recurring problem does not fill the list. */
function entryKeyOf({ key }: Finding): string {
  return `${keyPrefix}${createHash('sha256').update(key).digest('hex').slice(0, 16)}`;
}

function isNamed({ cause, affected }: FindingGroup, text: string): boolean {
  const hash = parseIncidentId(text)?.hash;
  return [cause, ...affected].some(
    ({ key, name, node, incident, evidence }) =>
      [key, name, node, incident, ...checkNamesOf({ evidence })].includes(text) || incidentLabelOf(key) === hash,
  );
}
