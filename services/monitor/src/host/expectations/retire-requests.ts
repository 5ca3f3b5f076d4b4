/**
 * Keeps the `starling retire` requests that users have made on this node. Each asks some node to stop expecting a port
 * or mount, and reaches that node by gossip.
 */
import { createHash, randomBytes } from 'node:crypto';
import type { Schema } from '@starling/contract';
import { type State, type StateDeclaration, stored } from '@starling/runtime';
import { type RetireRequest, retireRequestLimits } from './record.ts';

/**
 * How long a `starling retire` request stays published. The time is longer if the target node is down, so that the node
 * still receives the request when it returns.
 */
const lifetimesMs = { alive: 5 * 60_000, absent: 7 * 86_400_000 } as const;

export function retireSubject(node: string, expectationId: string): string {
  const hash = createHash('sha256').update(`${node} ${expectationId}`).digest('hex');
  return hash.slice(0, 2 * retireRequestLimits.subjectBytes);
}

interface StoredRequests {
  /** `untilMs` is a Unix time. */
  readonly requests: readonly (RetireRequest & { readonly untilMs: number })[];
}

const hexOf = (bytes: number): Schema => ({ type: 'string', pattern: `^[0-9a-f]{${2 * bytes}}$` });

export const retireRequestsFile: StateDeclaration<StoredRequests> = {
  name: 'retire-requests.json',
  maxBytes: 65_536,
  content: 'list of requests to retire expectations',
  schema: stored.object({
    requests: stored.list(
      stored.object({
        subject: hexOf(retireRequestLimits.subjectBytes),
        nonce: hexOf(retireRequestLimits.nonceBytes),
        untilMs: stored.number,
      }),
    ),
  }),
};

export class RetireRequests {
  readonly #publish: (requests: readonly RetireRequest[], isUrgent: boolean) => void;
  readonly #state: State<StoredRequests>;
  #requests: StoredRequests['requests'];

  constructor(
    state: State<StoredRequests>,
    nowMs: number,
    publish: (requests: readonly RetireRequest[], isUrgent: boolean) => void,
  ) {
    this.#state = state;
    this.#publish = publish;
    this.#requests = state.loaded?.requests.filter(({ untilMs }) => untilMs > nowMs) ?? [];
    if (this.#requests.length > 0) publish(this.#requests, false);
  }

  /** Publishes requests to stop expecting ports or mounts. Returns false, and adds nothing, if too many are pending. */
  add(subjects: readonly string[], isNodeAlive: boolean, nowMs: number): boolean {
    const untilMs = nowMs + (isNodeAlive ? lifetimesMs.alive : lifetimesMs.absent);
    const requests = [
      ...this.#requests.filter((request) => request.untilMs > nowMs && !subjects.includes(request.subject)),
      ...subjects.map((subject) => ({
        subject,
        nonce: randomBytes(retireRequestLimits.nonceBytes).toString('hex'),
        untilMs,
      })),
    ];
    if (requests.length > retireRequestLimits.count) return false;
    this.#requests = requests;
    this.#publish(requests, true);
    this.#state.track(() => ({ requests }));
    void this.#state.save();
    return true;
  }

  dropExpired(nowMs: number): void {
    if (this.#requests.every(({ untilMs }) => untilMs > nowMs)) return;
    this.#requests = this.#requests.filter(({ untilMs }) => untilMs > nowMs);
    this.#publish(this.#requests, false);
  }
}
