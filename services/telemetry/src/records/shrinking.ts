/** How the value of a record becomes smaller when its node lacks room (records/record-publisher.ts). */
import type { RecordKind, Shrinking } from './record-kind.ts';

/** Shrinks a list from its end, so the feature must state the most important items first. */
export function firstItems<Item>(what: string): Shrinking<readonly Item[]> {
  return { what, count: (items) => items.length, keep: (items, count) => items.slice(0, count) };
}

type ListName<Value> = { [Name in keyof Value]-?: Value[Name] extends readonly unknown[] ? Name : never }[keyof Value];

/** Shrinks the named lists of an object from their ends. The list that is named last loses its items first. */
export function firstItemsOf<Value>(what: string, ...names: readonly ListName<Value>[]): Shrinking<Value> {
  const listOf = (value: Value, name: ListName<Value>): readonly unknown[] => value[name] as readonly unknown[];
  return {
    what,
    count: (value) => names.reduce((sum, name) => sum + listOf(value, name).length, 0),
    keep: (value, count) => {
      let kept = value;
      let left = count;
      for (const name of names) {
        kept = { ...kept, [name]: listOf(value, name).slice(0, left) };
        left -= listOf(kept, name).length;
      }
      return kept;
    },
  };
}

/** Adds the items that `shrinking` leaves out to the field `omitted`, which the readers of the record show. */
export function countingOmitted<Value extends { readonly omitted: number }>(
  shrinking: Shrinking<Value>,
  maxCount: number = Number.POSITIVE_INFINITY,
): Shrinking<Value> {
  return {
    ...shrinking,
    keep: (value, count, maxBytes) => {
      const kept = shrinking.keep(value, Math.min(count, maxCount), maxBytes);
      return { ...kept, omitted: value.omitted + shrinking.count(value) - shrinking.count(kept) };
    },
  };
}

export function isEmptyList(items: readonly unknown[]): boolean {
  return items.length === 0;
}

/** Encodes as many items of a value as fit into `maxBytes`. If no item fits, the payload may exceed `maxBytes`. */
export function encodeWithin<Value>(kind: RecordKind<Value>, value: Value, maxBytes: number): Uint8Array {
  const { shrinks } = kind;
  if (shrinks === undefined) return kind.encode(value);
  const payloadOf = (count: number): Uint8Array => kind.encode(shrinks.keep(value, count, maxBytes));
  let tooMany = shrinks.count(value);
  const whole = payloadOf(tooMany);
  if (whole.length <= maxBytes) return whole;
  let fitting = 0;
  while (tooMany - fitting > 1) {
    const count = Math.floor((fitting + tooMany) / 2);
    if (payloadOf(count).length <= maxBytes) fitting = count;
    else tooMany = count;
  }
  return payloadOf(fitting);
}
