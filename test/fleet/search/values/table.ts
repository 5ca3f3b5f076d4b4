/** Prints the value of each exception (test/fleet/search/README.md). */
import type { Difference, SeedValues, Trial } from './values.ts';

const maxListedSeeds = 6;

/** The first five columns count seeds. */
const columns: Readonly<Record<string, (difference: Difference) => number>> = {
  applies: () => 1,
  changes: ({ changesMessage }) => Number(changesMessage),
  mends: ({ mends }) => Number(mends.length > 0),
  hidden: ({ mends }) => Number(mends.includes('told')),
  causes: ({ causes }) => Number(causes.length > 0),
  named: ({ namedCauses }) => namedCauses,
  saved: ({ savedMessages }) => savedMessages,
};

export function tableOf(trials: readonly Trial[], seeds: readonly SeedValues[]): string {
  const width = Math.max('exception'.length, ...trials.map(({ name }) => name.length));
  const lineOf = (name: string, cells: readonly (string | number)[], remark: string): string =>
    `${name.padEnd(width)}${cells.map((cell) => String(cell).padStart(8)).join('')}  ${remark}`.trimEnd();
  const rows = trials.map(({ name }) => {
    const differences = seeds.flatMap(({ differences }) => differences[name] ?? []);
    const sums = Object.values(columns).map((count) => differences.reduce((sum, item) => sum + count(item), 0));
    return lineOf(name, sums, examplesOf(name, seeds));
  });
  const replayed = seeds.filter(({ isFaithful }) => isFaithful !== null).length;
  const faithful = seeds.filter(({ isFaithful }) => isFaithful === true).length;
  const method =
    replayed === 0
      ? `None of ${seeds.length} seeds was replayed.`
      : `${replayed} of ${seeds.length} seeds were replayed. In ${faithful}, the replay named the same problems and victims as the fleet.`;
  return [lineOf('exception', Object.keys(columns), 'seeds'), ...rows, '', method].join('\n');
}

/** Lists seeds such as `17 told`, with hidden harm first. A minus marks a violation that the exception causes. */
function examplesOf(name: string, seeds: readonly SeedValues[]): string {
  const examples = seeds.flatMap(({ seed, differences }) => {
    const { mends = [], causes = [] } = differences[name] ?? {};
    const words = [...mends, ...causes.map((property) => `-${property}`)];
    return words.length === 0 ? [] : `${seed} ${words.join(' ')}`;
  });
  examples.sort((a, b) => Number(b.includes('told')) - Number(a.includes('told')));
  return examples.slice(0, maxListedSeeds).join(', ');
}
