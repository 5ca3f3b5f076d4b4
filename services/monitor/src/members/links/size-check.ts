/**
 * Detects MTU problems on the path to one address. A large UDP packet serves as a cheap first test. If it is lost, a
 * TCP probe decides, because MSS clamping may still make the path work for TCP.
 */
import type { Address, NodeId } from '@starling/gossip';
import type { ProbeResult } from '@starling/runtime';
import type { Links } from '../../core/feature/links.ts';
import type { LinkReport } from './record.ts';

const minFailures = 3;
/**
 * A path that drops large UDP packets may still work over TCP. Once a TCP probe has shown that, lost UDP probes are
 * ignored for this many evaluation windows.
 */
const pauseWindows = 20;

export class SizeCheck {
  readonly #windowMs: number;
  #failures = 0;
  /**
   * True if small UDP packets arrive but large packets do not. If a TLS handshake then hangs too, the MTU is taken to
   * be the cause.
   */
  #isUdpLimited = false;
  #hasStalled = false;
  #isPending = false;
  #probedAtMs = Number.NEGATIVE_INFINITY;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  get isSuspect(): boolean {
    return this.#failures > 0;
  }

  get isBad(): boolean {
    return this.#failures >= minFailures;
  }

  get probedAtMs(): number {
    return this.#probedAtMs;
  }

  /**
   * Returns true if this network path should get an MTU probe now. A healthy path is probed only if `isWanted` is true.
   * The caller sets that flag for one path at a time, and for more paths when an MTU fault is suspected.
   */
  isDue(isWanted: boolean, nowMs: number): boolean {
    if (this.#isPending) return false;
    if (this.isSuspect) return !this.isBad || nowMs - this.#probedAtMs >= this.#windowMs;
    return isWanted && nowMs - this.#probedAtMs >= this.#windowMs / 2;
  }

  /** Forgets the failed MTU probes, because they had another cause, such as packet loss. */
  forgive(): void {
    this.#failures = 0;
  }

  probe(links: Links, address: Address, nowMs: number): void {
    this.#isPending = true;
    this.#probedAtMs = nowMs;
    this.#isUdpLimited = false;
    const probeTcp = (): void => links.probe(address, 'large-frame', (result) => this.#onResult(result, nowMs));
    // If an MTU fault is already suspected, skip the UDP probe and test with TCP only. But if the last TCP probe hung,
    // start with UDP again, to tell an MTU fault from a slow peer.
    if (this.isSuspect && !this.#hasStalled) return probeTcp();
    links.probe(address, 'large-packet', (large) => {
      if (large === 'passed' || nowMs < this.#pausedUntilMs) {
        [this.#isPending, this.#failures] = [false, 0];
        return;
      }
      links.probe(address, 'packet', (small) => {
        this.#isUdpLimited = large === 'lost' && small === 'passed';
        probeTcp();
      });
    });
  }

  #onResult(result: ProbeResult, nowMs: number): void {
    this.#isPending = false;
    this.#hasStalled = result === 'stalled';
    if (result === 'lost' || (result === 'stalled' && this.#isUdpLimited)) {
      this.#failures = Math.min(this.#failures + 1, minFailures + 1);
      return;
    }
    if (result === 'passed' && !this.isSuspect) this.#pausedUntilMs = nowMs + pauseWindows * this.#windowMs;
    // A single inconclusive probe does not clear a confirmed MTU fault.
    this.#failures = result !== 'passed' && this.#failures > minFailures ? minFailures : 0;
  }
}

/**
 * Another node has reported an MTU problem. Returns a predicate for this node's links that may have the same problem,
 * because they lead to the same node or connect the same zones. These links are then probed at once.
 */
export function mtuSuspicion(
  reports: Iterable<readonly [NodeId, LinkReport]>,
  zoneOf: (node: NodeId) => string | null,
): (self: NodeId, peer: NodeId) => boolean {
  const zonesOf = (a: NodeId, b: NodeId): string | null =>
    zoneOf(a) === zoneOf(b) ? null : JSON.stringify([zoneOf(a), zoneOf(b)].sort());
  const nodes = new Set<NodeId>();
  const zonePairs = new Set<string | null>();
  for (const [witness, { bad }] of reports)
    for (const { peer } of bad.filter(({ fault }) => fault === 'mtu')) {
      nodes.add(witness).add(peer);
      zonePairs.add(zonesOf(witness, peer));
    }
  zonePairs.delete(null);
  return (self, peer) => nodes.has(peer) || (zonePairs.size > 0 && zonePairs.has(zonesOf(self, peer)));
}
