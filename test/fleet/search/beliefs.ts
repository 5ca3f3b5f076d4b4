/** Compares what the webhook and the pager believe to be open with the status of a node, every few seconds of a run. */
import { type Finding, groupByIncident, raisesAlert } from '@starling/monitor/api';
import { keyOf } from '../../../services/monitor/src/alerting/notifications/told-counts.ts';
import type { Fleet } from '../rig/fleet.ts';
import type { Delivery, WebhookBody } from '../rig/receivers.ts';
import { maxMessageDelayMs } from '../rig/starvation.ts';
import { Waits } from './waits.ts';

/** These times count only while the receiver works and a sender runs. */
export const beliefLimits = {
  /** The longest wait is the two minutes in which a victim may recover after its cause. */
  usualMs: 180_000,
  /** The end of a problem that comes and goes is sent after ten minutes. */
  flappingMs: 780_000,
} as const;

const sampleMs = 10_000;
const receiverHosts = { webhook: 'webhook.example', pagerduty: 'pager.example' } as const;

type ReceiverType = keyof typeof receiverHosts;

export class Beliefs {
  readonly errors: string[] = [];
  /** Reading a status makes its node compute the findings, so the waits are measured in the status that is read here. */
  readonly waits = new Waits();
  readonly #fleet: Fleet;
  readonly #startMs: number;
  /** The sentence of each open alert, by the counter key of its problem. A pager's key ends with the severity. */
  readonly #open = { webhook: new Map<string, string>(), pagerduty: new Map<string, string>() };
  readonly #flapping = new Set<string>();
  /** How much of its time limit each difference between a belief and the status has used. */
  #differences = new Map<string, number>();

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    this.#startMs = fleet.nowMs;
    fleet.receivers.onDelivery = (delivery) => this.#onDelivery(delivery);
    fleet.every(sampleMs, () => this.#compare());
  }

  #onDelivery({ type, body }: Delivery): void {
    if (type === 'pagerduty') {
      const event = JSON.parse(body) as { event_action: string; dedup_key: string; payload?: { summary: string } };
      const key = event.dedup_key.split('/').slice(-2).join('/');
      if (event.event_action === 'resolve') this.#open.pagerduty.delete(key);
      if (event.payload !== undefined) this.#open.pagerduty.set(key, event.payload.summary);
    }
    if (type !== 'webhook') return;
    const { status, findings, missed } = JSON.parse(body) as WebhookBody;
    for (const finding of [...missed, ...findings]) {
      if (finding.note === 'flapping') this.#flapping.add(keyOf(finding));
      if (findings.includes(finding) === (status === 'begun')) this.#open.webhook.set(keyOf(finding), finding.sentence);
      else this.#open.webhook.delete(keyOf(finding));
    }
  }

  #compare(): void {
    const fleet = this.#fleet;
    const senders = fleet.machines.filter(({ spec, node }) => spec.isSender && node.api !== undefined);
    const status = senders[0]?.node.api?.findings;
    if (status === undefined) return;
    const findings = status.recent();
    this.waits.observe(senders[0]?.name ?? '', findings, fleet.nowMs - this.#startMs);
    const lasting = [
      ...findings,
      ...status.incidents().flatMap(({ outcome, finding }) => (outcome === 'open' ? finding : [])),
    ];
    const incidents = groupByIncident(findings);
    const due: Record<ReceiverType, readonly Finding[]> = {
      webhook: findings.filter(raisesAlert),
      pagerduty: incidents.flatMap(({ cause }) => (raisesAlert(cause) ? cause : [])),
    };
    const areSendersStalling = senders.every(({ node }) => (node.process?.pausedUntilMs ?? 0) > fleet.nowMs - sampleMs);
    const before = this.#differences;
    this.#differences = new Map();
    for (const type of ['webhook', 'pagerduty'] as const) {
      const host = receiverHosts[type];
      if (!senders.every(({ node }) => node.settings['STARLING_NOTIFY']?.includes(host))) continue;
      const believed = new Map([...this.#open[type]].map(([key, text]) => [key.split('/')[0] ?? key, text]));
      // A finding that a receiver fails is not sent to that receiver.
      const untold = due[type].filter((finding) => !believed.has(keyOf(finding)) && !finding.id.includes(host));
      const stale = [...believed].filter(([key]) => !lasting.some((finding) => keyOf(finding) === key));
      const differences = [
        ...untold.map((finding) => [keyOf(finding), `has not heard of "${finding.sentence}"`] as const),
        ...stale.map(([key, text]) => [key, `still has "${text}" as open`] as const),
      ];
      for (const [key, text] of fleet.receivers.failing.has(host) ? [] : differences) {
        const id = `${type} ${key} ${believed.has(key)}`;
        const limitMs = this.#flapping.has(key) ? beliefLimits.flappingMs : beliefLimits.usualMs;
        // While all senders stall, count the time more slowly, so that the limit lasts as long as the manual allows.
        const stepMs = areSendersStalling ? (sampleMs * limitMs) / Math.max(limitMs, maxMessageDelayMs) : sampleMs;
        const usedMs = before.get(id) ?? 0;
        this.#differences.set(id, usedMs + stepMs);
        if (usedMs <= limitMs && usedMs + stepMs > limitMs)
          this.errors.push(`at ${Math.round((fleet.nowMs - this.#startMs) / 1_000)} s, the ${type} ${text}`);
      }
    }
  }
}
