/** Sorts and lists names for people. */

const maxNames = 3;

let collator: Intl.Collator | undefined;

/** `node-2` comes before `node-10`. The collator is created on first use, because its tables take memory. */
export function compareNumerically(a: string, b: string): number {
  return (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b);
}

export function compareNames(a: { readonly name: string }, b: { readonly name: string }): number {
  return compareNumerically(a.name, b.name);
}

/** `node-1, node-2, node-3 and 4 more` */
export function listOf(names: readonly string[], maxShown = maxNames): string {
  const shown = names.slice(0, maxShown);
  const more = names.length - shown.length;
  if (more > 0) return `${shown.join(', ')} and ${more} more`;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1) ?? ''}`;
}
