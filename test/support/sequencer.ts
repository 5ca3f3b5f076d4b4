/**
 * Starts the longest files of the gate first. Vitest knows durations only after a run, and otherwise goes by the size of a
 * file. A short table of many stories would then start last, and leave the other CPUs idle for minutes.
 */
import { matchesGlob, relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const longestFiles = [
  'test/fleet/{causes,kubernetes,application,circumstances,healthy-week,search/seeds,numbers/oracle}.test.ts',
  'test/protocol/simulation/plans.test.ts',
  'test/processes/{compatibility/mixed-network,integration/partition,ui/page}.test.ts',
  'test/hosts/{incidents/shop,compose/readme}.test.ts',
  'test/hosts/kubernetes/{variants,certificates,upgrade}.test.ts',
];

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLongest = ({ moduleId }: TestSpecification): boolean =>
      longestFiles.some((pattern) => matchesGlob(relative(this.ctx.config.root, moduleId), pattern));
    return (await super.sort(files)).sort((a, b) => Number(isLongest(b)) - Number(isLongest(a)));
  }
}
