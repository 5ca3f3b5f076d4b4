/** The command line of the oracle for numbers (test/README.md). */
import { parseArgs } from 'node:util';
import { judge } from './judge.ts';
import { judgeServices } from './judge-services.ts';
import { play } from './play.ts';
import { playServices } from './play-services.ts';
import { serviceStoryOf } from './service-story.ts';
import { type Story, storyOf } from './story.ts';

const usage = `Usage: npm run oracle -- [OPTIONS]

  --from N    the first seed (default: 1)
  --seeds N   the number of seeds (default: 100)
  --seed N    play one seed, and print its story and all its faults
  --only S    play only one of a seed's two stories: machines or services

The exit code is 1 if a door has shown a wrong number, and 2 for a wrong option.`;

const listedFaults = 4;
const reportedSeeds = 25;

function readOptions(): Readonly<Partial<Record<'from' | 'seeds' | 'seed' | 'only', string>>> {
  const text = { type: 'string' } as const;
  try {
    const { values } = parseArgs({ options: { from: text, seeds: text, seed: text, only: text } });
    const { only = 'machines', ...numbers } = values;
    if (!['machines', 'services'].includes(only)) throw new Error('--only takes machines or services.');
    if (Object.values(numbers).every((value) => /^\d+$/.test(value))) return values;
    throw new Error('--from, --seeds and --seed take a whole number.');
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${usage}`);
    process.exit(2);
  }
}

function describeStory({ startOfDay, outages, series }: Story): string[] {
  return [
    `The story begins at ${new Date(1_000 * startOfDay).toISOString().slice(11, 19)}.`,
    ...outages.map(({ machine, kind, from, to }) => `${machine}: ${kind} from ${from} s to ${to} s`),
    ...series.map(({ machine, metric, owner, pieces }) => {
      const texts = pieces.map(({ from, to, value, total }) => `${value} from ${from} s to ${to} s (total ${total})`);
      return `${machine}: ${metric} of ${owner}: ${texts.join(', ')}`;
    }),
  ];
}

const { from = '1', seeds = '100', seed: singleSeed, only } = readOptions();
const isSingle = singleSeed !== undefined;
const unplayable = (error: unknown): string[] => [`the story cannot be played: ${String(error)}`];

function faultsOfMachines(seed: number): Promise<readonly string[]> {
  const story = storyOf(seed);
  if (isSingle) console.log(describeStory(story).join('\n'));
  return play(story).then((transcript) => judge(story, transcript), unplayable);
}

function faultsOfServices(seed: number): Promise<readonly string[]> {
  const story = serviceStoryOf(seed);
  if (isSingle) console.dir(story, { depth: null, breakLength: 120 });
  return playServices(story).then((rounds) => judgeServices(story, rounds), unplayable);
}

const all = isSingle ? [Number(singleSeed)] : Array.from({ length: Number(seeds) }, (_, i) => Number(from) + i);
let failed = 0;
for (const seed of all) {
  const faults = [
    ...(only === 'services' ? [] : await faultsOfMachines(seed)),
    ...(only === 'machines' ? [] : await faultsOfServices(seed)),
  ];
  failed += Number(faults.length > 0);
  for (const fault of isSingle ? faults : faults.slice(0, listedFaults)) console.log(`seed ${seed}: ${fault}`);
  if (!isSingle && seed % reportedSeeds === 0) console.log(`Seeds ${from} to ${seed} are done.`);
}
const { user, system } = process.cpuUsage();
console.log(
  `${failed} of ${all.length} seeds have faults. The run took ${Math.round((user + system) / 1e6)} s of CPU time.`,
);
process.exit(failed > 0 ? 1 : 0);
