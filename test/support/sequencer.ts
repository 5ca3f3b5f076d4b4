/**
 * Starts the files that test/stages.mjs names first, in the order of that table. Vitest knows the longest files only after
 * it has timed a run, so in a fresh clone they would start last and leave the CPUs idle at the end.
 */
import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { namedFiles } from './stage-files.mjs';

export class NamedFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => {
      const index = namedFiles.indexOf(relative(this.ctx.config.root, moduleId));
      return index === -1 ? namedFiles.length : index;
    };
    return (await super.sort(files)).sort((a, b) => rankOf(a) - rankOf(b));
  }
}
