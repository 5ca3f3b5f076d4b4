/** Puts the real publisher between a feature and a test. */
import type { RecordKind } from './record-kind.ts';
import { blindSpotsKind } from './blind-spots.ts';
import type { FeatureContext } from '../feature/feature.ts';
import { RecordPublisher } from './record-publisher.ts';

/** Returns a function `publish` for a feature. `receive` gets what the other nodes would read, except blind spots. */
export function publishingTo(
  receive: (kind: RecordKind, value: never, sent: { payload: Uint8Array; isUrgent: boolean }) => unknown,
): FeatureContext['publish'] {
  const kinds = new Map<number, RecordKind>();
  const publisher = new RecordPublisher({
    kinds: [],
    submit: (records) => {
      for (const { kind: number, payload, isUrgent = false } of records) {
        const kind = kinds.get(number);
        if (kind !== undefined && kind !== blindSpotsKind)
          receive(kind, kind.decode(payload) as never, { payload, isUrgent });
      }
    },
  });
  return (kind, value, options) => {
    kinds.set(kind.number, kind);
    publisher.publish(kind, value, options);
  };
}
