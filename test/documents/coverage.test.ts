import { expect, it } from 'vitest';
import { findingKinds } from '../../services/monitor/src/core/findings/finding-kinds.ts';
import { sectionOf } from '../support/manual-sections.ts';

it('the list of the usual Prometheus alerts names only findings that exist', () => {
  const text = sectionOf('reference/findings.md', 'The usual Prometheus alerts');
  const names = [...text.matchAll(/`([a-z-]+)`/g)].map(([, name = '']) => name);
  expect(names.length).toBeGreaterThan(30);
  expect(names.filter((name) => !findingKinds.has(name))).toEqual([]);
});
