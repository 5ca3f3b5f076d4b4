/**
 * Identifies the other end of short connections, which end too soon for a hint (addresses.ts). The node dials the host
 * of that end as a peer, and after the handshake both nodes know the address of the other node. A host that runs no
 * node merely sees three failed dials a day.
 */
import { dayMs } from '@starling/contract';
import { isPrivateAddress } from '@starling/runtime/private-addresses';
import { isAllowedAddress } from '../../platform/probes/address-guard.ts';
import type { Flow } from './flows.ts';

/** The gossip drops a dial while two other dials are pending, so an address gets further attempts. */
const attempts = { perDay: 3, pauseMs: 5 * 60_000, perScan: 2 } as const;
/** A crawler of a private network makes the node dial this many addresses a day. */
const maxAddresses = 64;

export class Introductions {
  readonly #dial: (host: string) => void;
  /** The times of the dials of each address, the latest first. */
  readonly #dialledAtMs = new Map<string, readonly [number, ...number[]]>();

  constructor(dial: (host: string) => void) {
    this.#dial = dial;
  }

  /**
   * @param unknown the flows whose address belongs to no known member
   * @param mayBeMember returns true if the other end of a flow may be a member of unknown address
   * @param waitedPorts the ports for which a service waits without an edge, because its connections leave no traces
   */
  update(
    unknown: readonly Flow[],
    mayBeMember: (flow: Flow) => boolean,
    nowMs: number,
    waitedPorts: readonly number[] = [],
  ): void {
    for (const [address, [lastMs]] of this.#dialledAtMs) if (nowMs - lastMs >= dayMs) this.#dialledAtMs.delete(address);
    let room: number = attempts.perScan;
    for (const flow of unknown) {
      const { address, clientPorts, closedPorts } = flow;
      // Lasting connections are matched by hints, which also follow an address that moves to another member.
      const isShort = closedPorts.length > clientPorts.size || waitedPorts.includes(flow.port);
      if (room <= 0 || !isShort || !this.#isDue(address, nowMs)) continue;
      if (!mayBeMember(flow) || !isPrivateAddress(address) || !isAllowedAddress(address)) continue;
      this.#dialledAtMs.set(address, [nowMs, ...(this.#dialledAtMs.get(address) ?? [])]);
      this.#dial(address);
      room--;
    }
  }

  #isDue(address: string, nowMs: number): boolean {
    const earlierMs = this.#dialledAtMs.get(address);
    if (earlierMs === undefined) return this.#dialledAtMs.size < maxAddresses;
    return earlierMs.length < attempts.perDay && nowMs - earlierMs[0] >= attempts.pauseMs;
  }
}
