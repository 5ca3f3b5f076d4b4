/**
 * Keeps Alertmanager in sync with the announced problems: repeats firing alerts, and resolves alerts that no longer
 * apply.
 */
import { muteNameOf } from '@starling/monitor/api';
import type { Notification, MessageContext, MessageItem } from './message.ts';
import { labelsOf } from './receivers/alertmanager.ts';

const intervalMs = 60_000;
/** A resolved alert is sent to Alertmanager repeatedly for this long, as Alertmanager expects of its clients. */
const repeatEndMs = 300_000;

export class Reminders {
  /** The firing alerts, keyed by their labels as JSON. */
  #firing: ReadonlyMap<string, MessageItem> = new Map();
  readonly #ended = new Map<string, { readonly item: MessageItem; readonly atMs: number }>();
  #remindedAtMs = Number.NEGATIVE_INFINITY;

  /**
   * Updates the lists of firing and resolved alerts, and returns true if they should be sent to Alertmanager now. An
   * alert that is silenced in Starling is sent as resolved, because Alertmanager would otherwise keep notifying about
   * it. A cause that the policy mutes keeps firing while it has an alerting victim.
   */
  update(announced: readonly MessageItem[], context: Pick<MessageContext, 'cluster'>, nowMs: number): boolean {
    const [firing, silenced] = [new Map<string, MessageItem>(), new Set<string>()];
    const alertingCauseKeys = new Set(
      announced.flatMap(({ finding, incident }) => (finding.silence === undefined ? (incident?.causeKey ?? []) : [])),
    );
    for (const item of announced) {
      const labels = labelsOf(item, context);
      const isMutedCause = muteNameOf(item.finding) !== null && alertingCauseKeys.has(item.finding.key);
      if (item.finding.silence === undefined || isMutedCause) firing.set(JSON.stringify(labels), { ...item, labels });
      else silenced.add(JSON.stringify(labels));
    }
    const gone = [...this.#firing].filter(([key]) => !firing.has(key));
    for (const [key, item] of gone) {
      const note = silenced.has(key) ? 'silenced' : undefined;
      this.#ended.set(key, { item: { ...item, status: 'ended', note }, atMs: nowMs });
    }
    const returned = [...this.#ended.keys()].filter((key) => firing.has(key));
    for (const [key, { atMs }] of this.#ended)
      if (firing.has(key) || nowMs - atMs > repeatEndMs) this.#ended.delete(key);
    this.#firing = firing;
    if (gone.length + returned.length === 0 && nowMs - this.#remindedAtMs < intervalMs) return false;
    this.#remindedAtMs = nowMs;
    return true;
  }

  /** Returns the message that repeats the selected alerts for Alertmanager, or null if there is nothing to repeat. */
  message(isSelected: (item: MessageItem) => boolean): Notification | null {
    const items = [...this.#firing.values(), ...[...this.#ended.values()].map(({ item }) => item)];
    const [first, ...others] = items.filter(isSelected);
    return first === undefined ? null : { items: [first, ...others] };
  }
}
