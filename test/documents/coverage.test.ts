import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findingKinds } from '../../services/monitor/src/core/findings/finding-kinds.ts';

it('the page on coverage names only findings that exist', () => {
  const text = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'reference', 'coverage.md'), 'utf8');
  const names = [...text.matchAll(/`([a-z-]+)`/g)].map(([, name = '']) => name);
  expect(names.length).toBeGreaterThan(30);
  expect(names.filter((name) => !findingKinds.has(name))).toEqual([]);
});
