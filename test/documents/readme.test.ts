/** Every command of the README, of the tour of the demo and of the short way to install hosts is run by a test. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  clusterLines,
  commandsIn,
  commandsRunElsewhere,
  composeLine,
  demoWalkthrough,
  notificationWalkthrough,
  operatorWalkthrough,
  optionsWalkthrough,
  readmeLine,
} from '../support/readme-commands.ts';

const textOf = (path: string): string => readFileSync(join(import.meta.dirname, '..', '..', path), 'utf8');

const tour = textOf('docs/start/demo.md');
const [networkTour = '', shopTour = ''] = tour.split("## Break the demo's shop");

/** The page about hosts begins with the commands that install two hosts. */
const [hostsIntroduction = ''] = textOf('docs/start/hosts.md').split(/^## /m);

it('the search finds commands in indented blocks, fenced blocks and sentences, and ignores outputs', () => {
  const markdown = [
    'Run `make all`, not `make`:',
    '```text\nweb-1 is missing\n```',
    '    ls -l   # lists\n    echo "a\n        b"',
    '```sh\ncurl example.org\n```',
  ].join('\n\n');
  expect(commandsIn(markdown)).toEqual(['ls -l', 'echo "a b"', 'curl example.org', 'make all']);
});

it('each command of the first pages has a test, and each tested command is on one of these pages', () => {
  const steps = [...demoWalkthrough, ...optionsWalkthrough, ...notificationWalkthrough, ...operatorWalkthrough];
  const inReadme = commandsIn(textOf('README.md'));
  const commands = [...new Set([...inReadme, ...[tour, hostsIntroduction].flatMap(commandsIn)])];
  const readByTests = [...Object.values(clusterLines), composeLine].map(readmeLine);
  const tested = [...[...steps, ...commandsRunElsewhere].map(({ command }) => command), ...readByTests];
  expect(commands.sort(), 'Update test/support/readme-commands.ts').toEqual(tested.sort());
});

it.each(commandsRunElsewhere)('$file runs $command', ({ file, lines }) => {
  const source = textOf(file);
  expect(lines.filter((line) => !source.includes(line))).toEqual([]);
});

it.each([
  ['network', networkTour],
  ['shop', shopTour],
])('the test plays the tour of the %s in the order of the page', (_, text) => {
  const inSecondTerminal = commandsIn(text).filter((command) => command.startsWith('npx '));
  const played = demoWalkthrough.map(({ command }) => command).filter((command) => inSecondTerminal.includes(command));
  expect(played).not.toEqual([]);
  expect(inSecondTerminal).toEqual(played);
});

it('the page about hosts installs the tarball that `npm pack` makes', () => {
  const { name, version } = JSON.parse(textOf('package.json')) as { name: string; version: string };
  expect(hostsIntroduction.match(/[\w.-]+\.tgz/g)).toEqual([`${name}-${version}.tgz`]);
});
