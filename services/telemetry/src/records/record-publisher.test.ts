import { submissionLimits } from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import { faultsKind, listKind, Node } from './publishing-node.fixture.ts';
import { codecOf, field } from './fields.ts';
import { firstItemsOf } from './shrinking.ts';

const causesKind = listKind('causes', 901, 'essential');
const rowsKind = listKind('rows', 902, 'normal');
const pastKind = listKind('past', 903, 'history');

/** Returns items of 100 bytes each. */
function items(count: number): string[] {
  return Array.from({ length: count }, (_, index) => String(index).padEnd(99));
}

describe('a stated value', () => {
  it('is sent only if its bytes have changed', () => {
    const node = new Node();
    const long = 'x'.repeat(200);
    for (const text of ['a', 'a', `${long}1`, `${long}2`, 'a']) node.publish(faultsKind, [text], { isUrgent: true });
    expect(node.submitted.map(({ isUrgent }) => isUrgent)).toEqual([true, true, true]);
  });

  it('is repeated if its kind is volatile, since no repair replaces a lost record', () => {
    const node = new Node();
    for (const text of ['a', 'a']) node.publish({ ...rowsKind, number: 1_900 }, [text]);
    expect(node.submitted).toHaveLength(2);
  });

  it('is sent empty only to replace a value with content', () => {
    const node = new Node();
    for (const value of [[], ['a'], [], []]) node.publish(rowsKind, value);
    expect(node.submitted.map(({ payload }) => rowsKind.decode(payload))).toEqual([['a'], []]);
  });

  it('is urgent when its faults begin or end', () => {
    const node = new Node();
    for (const [step, faults] of [[], ['db'], ['db'], []].entries()) node.publish(faultsKind, [`${step}`], { faults });
    expect(node.submitted.map(({ isUrgent }) => isUrgent)).toEqual([false, true, false, true]);
  });

  it.each([
    ['count', rowsKind, 120],
    ['size', { ...rowsKind, maxBytes: 450 }, 4],
  ])('beyond the largest %s of its kind is cut and reported', (_limit, kind, count) => {
    const node = new Node({ room: submissionLimits });
    node.publish(kind, items(121));
    expect([node.counts(kind), node.blindSpots]).toEqual([[count], ['some rows: their record is full']]);
    node.publish(kind, items(count));
    expect(node.blindSpots).toEqual([]);
  });

  it('that cannot shrink and fits in no bundle is reported', () => {
    const node = new Node();
    const kind = { name: 'text', number: 904, priority: 'normal', summary: '', examples: [] } as const;
    node.publish({ ...kind, ...codecOf(field.text(20_000)) }, 'x'.repeat(20_000));
    expect([node.payloads.has(904), node.blindSpots]).toEqual([false, ['the record "text": the record is too large']]);
  });
});

describe('a node that lacks bytes', () => {
  it('gives late evidence the room of the lowest priority, and lets the cut lists grow again by itself', () => {
    const node = new Node();
    node.publish(pastKind, items(30));
    node.publish(rowsKind, items(40));
    node.submitted.length = 0;
    node.publish(faultsKind, items(70), { isUrgent: true });
    expect(node.counts(faultsKind, rowsKind, pastKind)).toEqual([70, 9, 0]);
    expect(node.submitted.filter(({ isUrgent }) => isUrgent).map(({ kind }) => kind)).toEqual([faultsKind.number]);
    expect(node.submitted.slice(0, 3).at(-1)?.kind).toBe(faultsKind.number);
    expect(node.blindSpots.sort()).toEqual(['some past: their record is full', 'some rows: their record is full']);
    node.publish(faultsKind, []);
    expect([node.counts(faultsKind, rowsKind, pastKind), node.blindSpots]).toEqual([[0, 40, 30], []]);
  });

  it('shares the room equally within a priority, and leaves a small record whole', () => {
    const node = new Node();
    const smallKind = listKind('small', 905, 'essential');
    node.publish(faultsKind, items(90));
    node.publish(smallKind, items(5));
    node.publish(causesKind, items(90));
    expect(node.counts(faultsKind, causesKind, smallKind)).toEqual([37, 37, 5]);
  });

  it('does not publish a cut record again for each small change of another record', () => {
    const node = new Node();
    node.publish(pastKind, items(80));
    node.publish(faultsKind, items(30));
    node.submitted.length = 0;
    for (const count of [35, 30, 40, 31, 45, 30]) {
      node.publish(faultsKind, items(count));
      node.publish(pastKind, items(80));
    }
    expect(node.submitted.map(({ kind }) => kind)).toEqual(Array(6).fill(faultsKind.number));
  });

  it('cuts the list that is named last first', () => {
    const { keep } = firstItemsOf<{ a: number[]; b: number[] }>('', 'a', 'b');
    const value = { a: [1, 2], b: [3, 4] };
    expect([keep(value, 3, 0), keep(value, 1, 0)]).toEqual([
      { a: [1, 2], b: [3] },
      { a: [1], b: [] },
    ]);
  });
});

it('a node that lacks places keeps the places of evidence, and reports the kind that gets none', () => {
  const node = new Node({ room: { totalBytes: 10_000, kinds: 3 } });
  for (const kind of [rowsKind, pastKind, faultsKind]) node.publish(kind, items(1));
  expect(node.counts(rowsKind, pastKind, faultsKind)).toEqual([1, undefined, 1]);
  expect(node.blindSpots).toEqual(['some past: the node publishes too many kinds of records']);
  node.publish(pastKind, []);
  expect(node.blindSpots).toEqual([]);
});
