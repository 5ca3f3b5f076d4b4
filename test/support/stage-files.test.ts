import { expect, it } from 'vitest';
import { stages } from '../stages.mjs';
import { filesOf, findTestFiles } from './stage-files.mjs';

const filesOfStage = (name: string): string[] =>
  stages.find((stage) => stage.name === name)?.steps.flatMap(filesOf) ?? [];

it('the stages run every test file that exists, and name no other file', () => {
  const staged = new Set(stages.flatMap(({ name }) => filesOfStage(name)));
  expect([...staged].sort()).toEqual(findTestFiles().sort());
});

it('each step has a file, since vitest runs all files if it gets none', () => {
  expect(stages.flatMap(({ steps }) => steps).filter((step) => filesOf(step).length === 0)).toEqual([]);
});

it('a file runs a second time only with other variables', () => {
  const runs = stages.flatMap(({ steps }) =>
    steps.flatMap((step) => filesOf(step).map((file) => `${file} ${JSON.stringify(step.env)}`)),
  );
  expect(runs.filter((run, index) => runs.indexOf(run) !== index)).toEqual([]);
});

it('the first stage takes no file that needs root, a browser or Docker', () => {
  const needsMore = /^test\/(?:hosts\/(?!field\/)|processes\/(?!integration\/)|documents\/chart\/)/;
  expect(filesOfStage('fast').filter((file) => needsMore.test(file))).toEqual([]);
});

it("the gate runs the README's lines of all three ways in", () => {
  const inGate = stages.flatMap(({ name, isInGate }) => (isInGate ? filesOfStage(name) : []));
  const folders = ['processes/package', 'hosts/compose', 'hosts/kubernetes'];
  expect(inGate).toEqual(expect.arrayContaining(folders.map((folder) => `test/${folder}/readme.test.ts`)));
});
