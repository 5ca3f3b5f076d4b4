/** The difference between two policies, line by line. */

const contextLines = 2;
/** Above this number of pairs of lines, all lines count as changed, since the comparison takes quadratic time. */
const maxPairs = 16_000_000;

/** Returns the removed lines after `- `, the added lines after `+ `, and a few unchanged lines around them. */
export function describeDifference(before: string, after: string): string[] {
  const lines = compareLines(linesOf(before), linesOf(after));
  const isShown = (index: number): boolean =>
    lines.slice(Math.max(0, index - contextLines), index + contextLines + 1).some((line) => !line.startsWith(' '));
  return lines.flatMap((line, index) => (isShown(index) ? [line] : index > 0 && isShown(index - 1) ? ['  ...'] : []));
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

/** Keeps a longest common subsequence of the lines. */
function compareLines(before: readonly string[], after: readonly string[]): string[] {
  if (before.length * after.length > maxPairs)
    return [...before.map((line) => `- ${line}`), ...after.map((line) => `+ ${line}`)];
  const width = after.length + 1;
  const lengths = new Uint16Array((before.length + 1) * width);
  const commonFrom = (old: number, next: number): number => lengths[old * width + next] ?? 0;
  for (let old = before.length - 1; old >= 0; old--)
    for (let next = after.length - 1; next >= 0; next--)
      lengths[old * width + next] =
        before[old] === after[next]
          ? commonFrom(old + 1, next + 1) + 1
          : Math.max(commonFrom(old + 1, next), commonFrom(old, next + 1));
  const lines: string[] = [];
  for (let old = 0, next = 0; old < before.length || next < after.length;) {
    if (before[old] === after[next]) {
      lines.push(`  ${before[old++]}`);
      next++;
    } else if (next === after.length || (old < before.length && commonFrom(old + 1, next) >= commonFrom(old, next + 1)))
      lines.push(`- ${before[old++]}`);
    else lines.push(`+ ${after[next++]}`);
  }
  return lines;
}
