import { globSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { createVitest } from 'vitest/node';
import { stages, type Step } from './stages.ts';

const root = join(import.meta.dirname, '..');
let projectFiles: { project: string; file: string }[] = [];

beforeAll(async () => {
  const vitest = await createVitest({ root, watch: false });
  const specifications = await vitest.globTestSpecifications();
  projectFiles = specifications.map(({ project, moduleId }) => ({
    project: project.name,
    file: relative(root, moduleId),
  }));
  await vitest.close();
});

function filesOf({ projects, filters = [''] }: Step): string[] {
  return projectFiles
    .filter(({ project }) => projects.some((name) => name === project))
    .map(({ file }) => file)
    .filter((file) => filters.some((filter) => file.includes(filter)));
}

const steps = stages.flatMap((stage) => stage.steps);

it('the stages run every test file', () => {
  const files = globSync('{scripts,services,test,ui}/**/*.test.ts', { cwd: root, exclude: ['**/node_modules'] });
  expect([...new Set(steps.flatMap(filesOf))].sort()).toEqual(files.sort());
});

it('a file runs a second time only with other variables', () => {
  const runs = steps.flatMap((step) => filesOf(step).map((file) => `${file} ${JSON.stringify(step.env)}`));
  expect(runs.filter((run, index) => runs.indexOf(run) !== index)).toEqual([]);
});

it("the gate runs the README's lines of all three ways in", () => {
  const inGate = stages.flatMap((stage) => (stage.isInGate ? stage.steps.flatMap(filesOf) : []));
  const folders = ['processes/package', 'hosts/compose', 'hosts/kubernetes'];
  expect(inGate).toEqual(expect.arrayContaining(folders.map((folder) => `test/${folder}/readme.test.ts`)));
});
