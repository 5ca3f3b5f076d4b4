/** The version and the stored files are the same in the sources and the manual. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { currentVersion, lastRelease, root } from '../processes/compatibility/releases.ts';
import { declaredDataFiles } from '../processes/compatibility/stored-files.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Returns the cells of the table below a heading of docs/reference/stored-files.md, without the header. */
function tableBelow(heading: string): string[][] {
  const section =
    read('docs/reference/stored-files.md')
      .split(/^## /m)
      .find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const rows = section.split('\n').filter((line) => line.startsWith('|'));
  return rows.slice(2).map((row) =>
    row
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim().replaceAll('`', '')),
  );
}

it('every workspace and the chart have the version of the package', () => {
  const { packages } = JSON.parse(read('package-lock.json')) as { packages: Record<string, { version?: string }> };
  for (const workspace of Object.keys(packages).filter((path) => !path.includes('node_modules'))) {
    const { version } = JSON.parse(read(join(workspace, 'package.json'))) as { version: string };
    expect([version, packages[workspace]?.version], workspace).toEqual([currentVersion, currentVersion]);
  }
  expect(read('charts/starling/Chart.yaml')).toContain(`version: ${currentVersion}\nappVersion: "${currentVersion}"\n`);
});

it('the manual lists every file of the data directory', () => {
  const listed = tableBelow('Stored files').flatMap(([names = '']) => names.split(', '));
  expect(listed.sort()).toEqual(declaredDataFiles());
});

const changelogHeadings = [
  'Required actions',
  'Telemetry',
  'Members and the library',
  'Detection',
  'Messages and incidents',
  'Web UI, commands and API',
  'Installation and operation',
  'Cost',
  'Security',
];

it('the changelog gives the last release a date', () => {
  const titles =
    read('CHANGELOG.md')
      .match(/^## .*/gm)
      ?.join('\n') ?? '';
  const dated = [...titles.matchAll(/(\S+) \(\d{4}-\d\d-\d\d\)/g)].map(([, version]) => version);
  expect(dated).toContain(lastRelease);
});

it('each release of the changelog begins with its required actions, and has the usual headings in their order', () => {
  const sections = read('CHANGELOG.md').split(/^## /m).slice(1);
  for (const release of sections.filter((section) => /^\d/.test(section))) {
    const [title = '', ...lines] = release.trim().split('\n');
    if (lines.length === 0 && title.endsWith('(unreleased)')) continue;
    const headings = lines.filter((line) => line.startsWith('### ')).map((line) => line.slice(4));
    expect(headings[0], title).toBe(changelogHeadings[0]);
    expect(headings, title).toEqual(changelogHeadings.filter((heading) => headings.includes(heading)));
  }
});
