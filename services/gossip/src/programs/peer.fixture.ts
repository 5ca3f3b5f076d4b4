import {
  bundleOf,
  type CoreRig,
  credentialRecord,
  descriptorRecord,
  sampleRecord,
  type ToyKey,
} from '../../../../test/support/core-rig.ts';
import { kinds } from '../format/bundle.ts';
import { encodeCapabilities, protocolCapabilities } from '../format/capabilities.ts';
import { encodeBatch, eventsKind } from '../format/events.ts';
import { modeLabel } from '../format/member-mode.ts';

/** Returns the first bundle of a member that announces runs and gives receipts. */
export function introductionOf(key: ToyKey, mode: 'node' | 'program', incarnation = 1): Uint8Array {
  const names = [protocolCapabilities.keepsEvents];
  const records = [
    credentialRecord(key),
    descriptorRecord(mode, mode === 'program' ? { [modeLabel]: 'library' } : {}),
    sampleRecord(),
    { kind: kinds.capabilities, payload: encodeCapabilities({ kinds: [kinds.capabilities, eventsKind], names }) },
  ];
  return bundleOf(key, { incarnation, sequence: 1, records });
}

/** Returns the bundle with sequence 2 and the first batch. */
export function firstBatchOf(key: ToyKey, incarnation = 1): Uint8Array {
  const payload = encodeBatch({ number: 1, sinceFirstMs: 0 }, []);
  return bundleOf(key, { incarnation, sequence: 2, records: [{ kind: eventsKind, payload }] });
}

/** Connects such a member, and ends the comparison of the stores. */
export function connectPeer(rig: CoreRig, key: ToyKey, mode: 'node' | 'program' = 'node'): number {
  const peer = rig.connect(key);
  rig.push(peer, [introductionOf(key, mode)]);
  for (let half = 0; half < 2; half++) rig.receive(peer, { type: 'digest-reply', prefixes: [], continueAt: null });
  return peer;
}
