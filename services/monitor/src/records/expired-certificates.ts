/**
 * What an expired certificate means for the view of the network.
 *
 * A node without peers only suspects the others, and decides no check alone, because its own line may be dead. If a
 * certificate has expired, the reason for the silence is known. The nodes that the expiry separates from this node then
 * count as failed for that reason. So this node takes over their checks, and blames neither a line nor a machine.
 */
import type { NodeStatus } from '@starling/contract';
import { isPresent } from '@starling/telemetry/records';
import type { NetworkSnapshot } from './finder-view.ts';

/**
 * Hosts that were invited one after the other expire one after the other, and the first does not hear the later ones any
 * more. So a certificate explains a silence that began at most this long before the expiry.
 */
const togetherMs = 3_600_000;

/** Returns when the certificate of the answering node expired, or undefined while that certificate is valid. */
export function ownExpiryOf({ asOf, nodes }: Pick<NetworkSnapshot, 'asOf' | 'nodes'>): string | undefined {
  return nodes.find(({ id, certificateExpiredAt }) => certificateExpiredAt !== undefined && id === asOf.node)
    ?.certificateExpiredAt;
}

/** Returns true for a failed node that may well run, because its certificate explains why this node does not hear it. */
export function isShutOut(stopReason: NodeStatus['stopReason']): boolean {
  return stopReason === 'certificate-expired' || stopReason === 'certificate-untrusted';
}

export function withExpiredCertificates(view: NetworkSnapshot): NetworkSnapshot {
  if (view.nodes.every(({ certificateExpiredAt }) => certificateExpiredAt === undefined)) return view;
  const { cutOffSince, ...connected } = view.asOf;
  const ownExpiry = ownExpiryOf(view);
  const isOther = ({ id }: NodeStatus): boolean => id !== connected.node;
  if (ownExpiry !== undefined) {
    const nodes = view.nodes.map((node) => (isOther(node) && isPresent(node) ? asExpired(node, ownExpiry) : node));
    // This node knows as little about the others as a node that is cut off, so none of their problems may end.
    const asOf = nodes.some(isOther) ? { ...connected, cutOffSince: cutOffSince ?? ownExpiry } : connected;
    return { ...view, asOf, nodes };
  }
  const nodes = view.nodes.map((node) => {
    const { state, ageSeconds, certificateExpiredAt } = node;
    const isSilent = state === 'alive' ? cutOffSince !== undefined : state !== 'left';
    if (certificateExpiredAt === undefined || !isSilent) return node;
    const heardAtMs = Date.parse(connected.time) - 1_000 * ageSeconds;
    return Date.parse(certificateExpiredAt) <= heardAtMs + togetherMs ? asExpired(node, certificateExpiredAt) : node;
  });
  const isLastValid =
    nodes.some(({ stopReason }) => stopReason === 'certificate-expired') && !nodes.filter(isOther).some(isPresent);
  return { ...view, asOf: isLastValid ? connected : view.asOf, nodes };
}

function asExpired(node: NodeStatus, expiredAt: string): NodeStatus {
  return { ...node, state: 'failed', stopReason: 'certificate-expired', missingSince: node.missingSince ?? expiredAt };
}
