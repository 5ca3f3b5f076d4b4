/** The two pages of the protocol have the values of the code, and the code cites existing clauses. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { limits, rejectionReasons, reportedLimits } from '@starling/gossip';
import { peerCloseCodes } from '../../services/gossip/src/membership/connection-manager.ts';
import { protocolViolations } from '../../services/gossip/src/format/rejection-reason.ts';
import { expect, it } from 'vitest';
import { root, textOf } from './pages.ts';

const text = textOf('spec/PROTOCOL.md').replaceAll(/\| +/g, '| ');
const paragraphs = text.split('\n\n');
const protocolClauses = paragraphs.flatMap((paragraph) => /^\d+\.\d+(?= )/.exec(paragraph) ?? []);
const recordClauses = textOf('spec/records.md').match(/(?<=^## )\d+\.\d+/gm) ?? [];
const clauses = [...protocolClauses, ...recordClauses.filter((clause) => !protocolClauses.includes(clause))];
const sections = [...text.matchAll(/^## (\d+) /gm)].map(([, section]) => section as string);
/** The numbered rules and checks within clauses, as 7.5.1. */
function* rules(): Generator<string> {
  let clause = '';
  for (const paragraph of paragraphs) {
    clause = /^\d+\.\d+(?= )/.exec(paragraph)?.[0] ?? clause;
    for (const [, rule = ''] of paragraph.matchAll(/^(?:\| )?(\d+)(?:\.| \|) /gm)) yield `${clause}.${rule}`;
  }
}

function section(number: number): string {
  const begin = text.indexOf(`\n## ${number} `);
  const end = text.indexOf('\n## ', begin + 1);
  return text.slice(begin, end === -1 ? undefined : end);
}

it('numbers its clauses without gaps or repetition', () => {
  const expected = sections.flatMap((number) => {
    const count = clauses.filter((clause) => clause.startsWith(`${number}.`)).length;
    return Array.from({ length: count }, (_, i) => `${number}.${i + 1}`);
  });
  expect(sections).toEqual(Array.from({ length: 12 }, (_, i) => String(i + 1)));
  expect(clauses.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }))).toEqual(expected);
});

it('lists the limits of the code', () => {
  const names = [...section(11).matchAll(/^\| `(\w+)` \|/gm)].map(([, name]) => name);
  expect(names).toEqual(Object.keys(limits));
});

it('marks exactly the limits that the code counts', () => {
  const counted = [...section(11).matchAll(/^\| `(\w+)` \|.*\bcounted \|$/gm)].map(([, name]) => name as string);
  expect(counted.sort()).toEqual([...reportedLimits].sort());
});

it('has the close codes of the code', () => {
  const rows = [...section(7).matchAll(/^\| (\d+) \| (\w+) \|/gm)].map(([, code, name]) => [name, Number(code)]);
  expect(rows).toEqual(Object.entries(peerCloseCodes));
});

it('has the reasons and verdicts of the code', () => {
  const quoted = (part: string) => [...part.matchAll(/`([a-z-]+)`/g)].map(([, name]) => name as string);
  const reasons = (verdict: string) =>
    quoted(new RegExp(`\\n- ${verdict}: ([^]*?)\\n(?:-|\\n)`).exec(section(5))?.[1] ?? '').filter(
      (name) => name !== 'credential-',
    );
  expect(reasons('reject')).toEqual([...protocolViolations]);
  expect([...reasons('reject'), ...reasons('ignore')].sort()).toEqual([...rejectionReasons].sort());
});

function* sources(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && !['node_modules', 'dist', 'test-results'].includes(entry.name)) yield* sources(path);
    else if (/\.(ts|vue|mjs|yaml|tpl|md|txt)$/.test(entry.name)) yield path;
  }
}

/** The sections, clauses and rules that a file cites. */
function* citations(path: string): Generator<string> {
  for (const [, list] of readFileSync(path, 'utf8').matchAll(
    /PROTOCOL(?:\.md)?,? (?:sections? )?(\d+(?:\.\d+){0,2}(?:(?:, | and | to )\d+(?:\.\d+){0,2})*)/g,
  ))
    yield* (list as string).split(/, | and | to /);
}

it('has every cited clause', () => {
  const known = new Set([...rules(), ...clauses, ...sections]);
  const cited = ['services', 'ui', 'charts', 'k8s', 'test', 'docs', 'spec']
    .flatMap((folder) => [...sources(join(root, folder))])
    .flatMap((path) => [...citations(path)].map((clause) => ({ path: path.slice(root.length + 1), clause })));
  expect(cited.filter(({ clause }) => !known.has(clause))).toEqual([]);
  expect(cited.length).toBeGreaterThan(60);
});

it('has no rule that the code does not cite', () => {
  const code = [...sources(join(root, 'services'))].filter((path) => !path.endsWith('.test.ts'));
  const cited = new Set(
    code.flatMap((path) => [...citations(path)]).map((clause) => clause.split('.').slice(0, 2).join('.')),
  );
  const rulesForCode = clauses.filter((clause) => !['1', '11', '12'].includes(clause.split('.')[0] as string));
  expect(rulesForCode.filter((clause) => !cited.has(clause))).toEqual([]);
});
