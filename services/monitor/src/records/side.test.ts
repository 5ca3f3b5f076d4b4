import { expect, it } from 'vitest';
import { cutKind } from './cut-record.ts';
import { sideOf } from './side.ts';

it.each([
  ['down', ['works'], 'down'],
  ['works', ['down'], 'works'],
  ['untested', ['works'], 'works'],
  ['untested', ['local'], 'local'],
  ['local', ['down'], 'down'],
  ['untested', ['works', 'down'], 'untested'],
  ['untested', ['works', 'down', 'down'], 'down'],
])('with its own line %s and the reports %j, a node takes the line of its side as %s', (own, others, expected) => {
  const lines = [own, ...others];
  const heard = lines.map((_, id) => ({ id: String(id), state: 'alive', labels: { zone: 'shop' } }));
  const lost = { id: 'vps', state: 'failed', stopReason: 'stopped-answering', ageSeconds: 60, labels: {} };
  const view = {
    asOf: { node: '0', time: '2027-01-04T10:00:00Z' },
    nodes: [...heard, lost],
    record: (kind: unknown, id: string) => (kind === cutKind ? { line: lines[Number(id)] } : undefined),
  };
  expect(sideOf(view as unknown as Parameters<typeof sideOf>[0])?.line).toBe(expected);
});
