/** Returns a quantile of the values, such as the median for 0.5, or null if there are no values. */
export function quantileOf(values: readonly number[], share: number): number | null {
  return [...values].sort((a, b) => a - b)[Math.floor(share * (values.length - 1))] ?? null;
}

/**
 * Returns the median. For an even count it is the lower middle value, so that one wrong report cannot raise the result.
 */
export function medianOf(values: readonly number[]): number | null {
  return quantileOf(values, 0.5);
}

/** Groups items by their key. The groups are in the order in which their keys first appear. */
export function groupBy<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}
