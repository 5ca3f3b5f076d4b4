/**
 * Remembers the silences of the last day with their true ends, so that a past moment shows the silences that were in force.
 * The replicated list cannot tell that, because a cancellation replaces its silence, and an expired silence is dropped.
 */
import { dayMs, personSources, printable } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import type { Silence } from '@starling/monitor/api';
import { type State, type StateDeclaration, stored } from '@starling/runtime';
import { confirmedEntries } from '../../core/replicated/confirmed-entries.ts';
import { silencesOf } from './findings.ts';
import { silencesKind } from './record.ts';

export interface LoggedSilence {
  readonly silence: Silence;
  /** The Unix time at which the silence has ended, or will end. */
  readonly endMs: number;
}

/** Beyond this number, the silences that ended first are dropped. */
const maxLogged = 1_000;
const optionalText = stored.orNull(stored.text);

export const silenceLogFile: StateDeclaration<readonly LoggedSilence[]> = {
  name: 'silence-log.json',
  maxBytes: 2 ** 21,
  content: 'silences of the last day',
  schema: stored.list(
    stored.object({
      silence: stored.object(
        {
          id: stored.text,
          node: optionalText,
          label: optionalText,
          rule: optionalText,
          reason: stored.text,
          by: stored.text,
          signer: { type: 'string', pattern: '^[0-9a-f]{64}$' },
          since: stored.text,
          until: stored.text,
        },
        { requestedBy: stored.text, person: stored.object({ name: stored.text, source: { enum: personSources } }) },
      ),
      endMs: stored.time,
    }),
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
    return this.#logged
      .filter(({ silence, endMs }) => Date.parse(silence.since) <= atMs && atMs < endMs)
      .map(({ silence }) => silence)
      .sort((a, b) => b.until.localeCompare(a.until));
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
    const ended = this.#logged.flatMap(({ silence }) => {
      const endMs = endsMs.get(silence.id);
      return endMs === undefined ? [] : { silence, endMs: Math.round(endMs) };
    });
    // A signer can move a silence by signing it again, as after a jump of its clock.
    const sinceById = new Map(valid.map(({ id, since }) => [id, since]));
    const moved = this.#logged.flatMap(({ silence }) =>
      (sinceById.get(silence.id) ?? silence.since) === silence.since ? [] : { silence, endMs: Math.round(nowMs) },
    );
    this.#merge(
      [...valid.map((silence) => ({ silence, endMs: Date.parse(silence.until) })), ...ended, ...moved],
      nowMs,
    );
  }

  /** Adds the silences and the ends that this node has missed, from the logs of its peers. */
  adopt(copies: readonly (readonly LoggedSilence[])[], nowMs: number): void {
    const told = confirmedEntries(copies, keyOf, ({ endMs }) => endMs);
    this.#merge(told.filter(hasValidTimes).map(withPrintableTexts), nowMs);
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

function keyOf({ silence: { id, since } }: LoggedSilence): string {
  return `${since} ${id}`;
}

function hasValidTimes({ silence: { since, until } }: LoggedSilence): boolean {
  return [since, until].every((time) => new Date(time).toJSON() === time);
}

function withPrintableTexts({ silence, endMs }: LoggedSilence): LoggedSilence {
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
