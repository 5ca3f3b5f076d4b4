import { computed, type ComputedRef } from 'vue';

/** A computed value that stays the same object while its content is unchanged, so that costly work on it is not repeated. */
export function steadyComputed<Value>(compute: () => Value): ComputedRef<Value> {
  let previousText = '';
  return computed<Value>((previous) => {
    const next = compute();
    const text = JSON.stringify(next);
    const isSame = text === previousText;
    previousText = text;
    return isSame && previous !== undefined ? previous : next;
  });
}
