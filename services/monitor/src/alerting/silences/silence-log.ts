/**
 * Remembers the silences of the last day with their true ends, so that a past moment shows the silences that were in force.
 * The replicated list cannot tell that, because a cancellation replaces its silence, and an expired silence is dropped.
 * The log also has the maintenance windows and the mutes, because a later policy may add or remove them.
 */
import { dayMs, personSources, printable } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import type { Silence } from '@starling/monitor/api';
import { type State, type StateDeclaration, stored } from '@starling/runtime';
import { confirmedEntries } from '../../core/replicated/confirmed-entries.ts';
import { type Mute, silencesOf } from './findings.ts';
import { silencesKind } from './record.ts';

export type LoggedSilence = SignedSilence | PolicySilence;

interface SignedSilence {
  readonly silence: Silence;
  /** The Unix time at which the silence has ended, or will end. */
  readonly endMs: number;
}

/** One rule of a maintenance window or of a mute, for one period in which that rule was in force. */
interface PolicySilence {
  readonly silence: Mute;
  /** The Unix time at which the window has opened, or at which the policy has arrived if that is later. */
  readonly startMs: number;
  readonly endMs: number;
}

/** Beyond this number, the silences that ended first are dropped. */
const maxLogged = 1_000;
/** Mutes have no end, so this limit keeps them from pushing all signed silences out. */
const maxPolicySilences = 500;
const optionalText = stored.orNull(stored.text);

export const silenceLogFile: StateDeclaration<readonly LoggedSilence[]> = {
  name: 'silence-log.json',
  maxBytes: 2 ** 21,
  content: 'silences of the last day',
  schema: stored.list(
    stored.object(
      {
        silence: stored.object(
          {
            id: stored.text,
            node: optionalText,
            label: optionalText,
            rule: optionalText,
            reason: stored.text,
            by: stored.text,
            since: stored.text,
            until: stored.text,
          },
          {
            signer: { type: 'string', pattern: '^[0-9a-f]{64}$' },
            requestedBy: stored.text,
            person: stored.object({ name: stored.text, source: { enum: personSources } }),
            on: stored.map(stored.list(stored.text)),
            severity: { const: 'warning' },
            isOfPolicy: { type: 'boolean' },
          },
        ),
        endMs: stored.time,
      },
      { startMs: stored.time },
    ),
  ),
};

export class SilenceLog {
  readonly #state: State<readonly LoggedSilence[]>;
  #logged: readonly LoggedSilence[];

  constructor(state: State<readonly LoggedSilence[]>) {
    this.#state = state;
    this.#logged = state.loaded ?? [];
  }

  get all(): readonly LoggedSilence[] {
    return this.#logged;
  }

  /** Returns the silences that were in force at a Unix time, the longest-lasting first. */
  at(atMs: number): Silence[] {
    return this.#signed
      .filter(({ silence, endMs }) => Date.parse(silence.since) <= atMs && atMs < endMs)
      .map(({ silence }) => silence)
      .sort((a, b) => b.until.localeCompare(a.until));
  }

  /** Returns the maintenance windows that were open at a Unix time, and then the mutes that were in force. */
  policySilencesAt(atMs: number): Mute[] {
    return this.#ofPolicy
      .filter(({ startMs, endMs }) => startMs <= atMs && atMs < endMs)
      .map(({ silence }) => silence)
      .sort((a, b) => a.until.localeCompare(b.until));
  }

  /**
   * Notes the open maintenance windows and the mutes, and the ends of the windows and mutes that the policy has lost.
   * @param policySinceMs the Unix time since which this node has had the present policy
   */
  observePolicy(silences: readonly Mute[], policySinceMs: number, nowMs: number): void {
    const present = new Map(silences.slice(0, maxPolicySilences).map((silence) => [contentOf(silence), silence]));
    const open = this.#ofPolicy.filter(({ endMs }) => endMs > nowMs);
    const openContents = new Set(open.map(({ silence }) => contentOf(silence)));
    const ended = open.flatMap((logged) =>
      present.has(contentOf(logged.silence)) ? [] : { ...logged, endMs: Math.round(nowMs) },
    );
    const begun = [...present].flatMap(([content, silence]) => {
      const startMs = Math.max(Date.parse(silence.since), Math.floor(policySinceMs));
      return openContents.has(content) ? [] : { silence, startMs, endMs: Date.parse(silence.until) };
    });
    if (ended.length + begun.length > 0) this.#merge([...ended, ...begun], nowMs);
  }

  /** Notes the new silences among the replicated entries, and the ends of cancelled and revoked silences. */
  observe(entries: readonly ReplicatedEntry[], isRevoked: (keyId: string) => boolean, nowMs: number): void {
    const valid = silencesOf(entries, isRevoked);
    const validIds = new Set(valid.map(({ id }) => id));
    // The version of an entry is the time of its signature, so all nodes give a cancellation the same time.
    const endsMs = new Map(
      entries
        .filter(({ key }) => !validIds.has(printable(key)))
        .map((entry) => [printable(entry.key), silencesKind.isCancellation?.(entry) === true ? entry.version : nowMs]),
    );
    const ended = this.#signed.flatMap(({ silence }) => {
      const endMs = endsMs.get(silence.id);
      return endMs === undefined ? [] : { silence, endMs: Math.round(endMs) };
    });
    // A signer can move a silence by signing it again, as after a jump of its clock.
    const sinceById = new Map(valid.map(({ id, since }) => [id, since]));
    const moved = this.#signed.flatMap(({ silence }) =>
      (sinceById.get(silence.id) ?? silence.since) === silence.since ? [] : { silence, endMs: Math.round(nowMs) },
    );
    this.#merge(
      [...valid.map((silence) => ({ silence, endMs: Date.parse(silence.until) })), ...ended, ...moved],
      nowMs,
    );
  }

  /** Adds the silences and the ends that this node has missed, from the logs of its peers. */
  adopt(copies: readonly (readonly LoggedSilence[])[], nowMs: number): void {
    const signed = confirmedEntries(
      copies.map((copy) => copy.filter(isSigned)),
      keyOf,
      ({ endMs }) => endMs,
    );
    // Each node dates the arrival of a policy itself, so the copies are matched by content. The latest period counts.
    const ofPolicy = confirmedEntries(
      copies.map((copy) => copy.filter(isOfPolicy).sort((a, b) => a.endMs - b.endMs || b.startMs - a.startMs)),
      ({ silence }) => contentOf(silence),
      ({ endMs }) => endMs,
    );
    this.#merge(
      [
        ...signed.filter(hasValidTimes).map(withPrintableTexts),
        ...ofPolicy.filter(hasValidTimes).flatMap((told) => this.#correctedBy(told)),
      ],
      nowMs,
    );
  }

  get #signed(): SignedSilence[] {
    return this.#logged.filter(isSigned);
  }

  get #ofPolicy(): PolicySilence[] {
    return this.#logged.filter(isOfPolicy);
  }

  /** Gives the own periods that overlap a peer's period the peer's end, and adds the peer's period if it began earlier. */
  #correctedBy({ silence, startMs, endMs }: PolicySilence): PolicySilence[] {
    const content = contentOf(silence);
    const own = this.#ofPolicy.filter(
      (logged) => logged.startMs < endMs && startMs < logged.endMs && contentOf(logged.silence) === content,
    );
    const isKnown = own.some((logged) => logged.startMs <= startMs);
    const { id, reason, by } = silence;
    const texts = { id: printable(id), reason: printable(reason), by: printable(by) };
    return [
      ...own.map((logged) => ({ ...logged, endMs })),
      ...(isKnown ? [] : [{ silence: { ...silence, ...texts }, startMs, endMs }]),
    ];
  }

  /** The earliest end of a silence counts, since a node can learn of an end late but never early. */
  #merge(news: readonly LoggedSilence[], nowMs: number): void {
    const byKey = new Map(this.#logged.map((logged) => [keyOf(logged), logged]));
    const isRecent = ({ endMs }: LoggedSilence): boolean => endMs > nowMs - dayMs;
    let hasChanged = false;
    for (const logged of news.filter(isRecent)) {
      if (logged.endMs >= (byKey.get(keyOf(logged))?.endMs ?? Number.POSITIVE_INFINITY)) continue;
      byKey.set(keyOf(logged), logged);
      hasChanged = true;
    }
    if (!hasChanged) return;
    this.#logged = [...byKey.values()]
      .filter(isRecent)
      .sort((a, b) => b.endMs - a.endMs)
      .slice(0, maxLogged);
    // The state is tracked only from here on, so that a network without silences has no file.
    this.#state.track(() => this.#logged);
    void this.#state.save();
  }
}

function isSigned(logged: LoggedSilence): logged is SignedSilence {
  return 'signer' in logged.silence && !isOfPolicy(logged);
}

function isOfPolicy(logged: LoggedSilence): logged is PolicySilence {
  return 'startMs' in logged;
}

function contentOf({ id, since, until, node, rule, on, severity, reason }: Mute): string {
  return JSON.stringify([id, since, until, node, rule, on, severity, reason]);
}

function keyOf(logged: LoggedSilence): string {
  const { id, since } = logged.silence;
  return isOfPolicy(logged) ? `${logged.startMs} ${contentOf(logged.silence)}` : `${since} ${id}`;
}

function hasValidTimes({ silence: { since, until } }: LoggedSilence): boolean {
  return [since, until].every((time) => new Date(time).toJSON() === time);
}

function withPrintableTexts({ silence, endMs }: SignedSilence): SignedSilence {
  const { id, node, label, rule, reason, by, signer, since, until, requestedBy, person } = silence;
  return {
    silence: {
      id: printable(id),
      node: node && printable(node),
      label: label && printable(label),
      rule: rule && printable(rule),
      reason: printable(reason),
      by: printable(by),
      signer,
      since,
      until,
      ...(requestedBy !== undefined && { requestedBy: printable(requestedBy) }),
      ...(person && { person: { name: printable(person.name), source: person.source } }),
    },
    endMs,
  };
}
