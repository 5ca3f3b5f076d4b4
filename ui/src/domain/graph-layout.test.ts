import { describe, expect, it } from 'vitest';
import { blendLayouts, type GraphLayout, largePlaces, layoutGraph, overlap, titleAreaOf } from './graph-layout.ts';
import { areaOfFigure, fitName, fitNote, fitTags, type Line, placeFigures, shortQuantity } from './graph-scene.ts';
import { boxOf, reseat, type Seating } from './graph-seats.ts';
import type { MeshPlace } from './mesh.ts';

function placeOf(key: string, size: number, fields: Partial<MeshPlace> = {}): MeshPlace {
  const machines = Array.from({ length: size }, (_, index) => `${key}-${index}`);
  return { key, name: key, side: 0, machines, isBehindRouter: false, isOutOfReach: false, ...fields };
}
const placesOf = (sizes: readonly number[]): MeshPlace[] => sizes.map((size, index) => placeOf(`p${index}`, size));

interface Options {
  readonly width?: number;
  readonly opened?: string;
  readonly seating?: Seating;
}

function layoutOf(places: readonly MeshPlace[], { width = 930, opened, seating }: Options = {}): GraphLayout {
  const folded = new Set(largePlaces(places, 60).filter((key) => key !== opened));
  const room = { width, height: Math.min(640, width), maxHeight: 2_600, folded, opened: opened ?? null };
  return layoutGraph(places, reseat(seating ?? new Map(), places), room);
}

describe.each([930, 350])('a graph that is %i pixels wide', (width) => {
  it.each([
    [[3]],
    [[5, 5]],
    [[10, 10, 10, 10]],
    [[57, 1, 2]],
    [[75, 75, 75, 75]],
    [[1_000]],
    [Array<number>(24).fill(3)],
  ])('keeps the machines of %j apart, each in the frame of its place', (sizes) => {
    const places = placesOf(sizes);
    const { spots, frames, height } = layoutOf(places, { width });
    const strays = places.flatMap(({ key, machines }) =>
      machines.filter((id) => {
        const frame = frames.get(key);
        const { x = Number.NaN, y = Number.NaN } = spots.get(id) ?? {};
        const isInGraph = x > 0 && x < width && y > 0 && y < height;
        return !(
          isInGraph &&
          frame &&
          x > frame.left &&
          x < frame.left + frame.width &&
          y > frame.top &&
          y < frame.top + frame.height
        );
      }),
    );
    const all = [...spots.values()];
    const touching = all.filter((a) => all.some((b) => a !== b && Math.hypot(a.x - b.x, a.y - b.y) < 2 * a.radius));
    expect([strays, touching]).toEqual([[], []]);
  });

  it('names each of 40 machines, and each machine of an opened place of 75', () => {
    const countNames = ({ spots }: GraphLayout): number =>
      [...spots.values()].filter(({ labelWidth }) => labelWidth > 0).length;
    expect(countNames(layoutOf(placesOf([10, 10, 10, 10]), { width }))).toBe(40);
    expect(countNames(layoutOf(placesOf([75, 75, 75, 75]), { width }))).toBe(0);
    expect(countNames(layoutOf(placesOf([75, 75, 75, 75]), { width, opened: 'p2' }))).toBe(75);
  });
});

describe.each([
  ['a phone', 348, 380],
  ['a window of 1,000 pixels', 570, 340],
  ['a window of 1,280 pixels', 810, 340],
  ['a window of 1,920 pixels', 1_210, 700],
])('on %s', (_, width, height) => {
  it.each([1, 2, 3, 4, 6])('up to 50 machines in %i places have names, and no text overlaps another', (placeCount) => {
    for (let count = placeCount; count <= 50; count++) {
      const sizes = Array.from({ length: placeCount }, (_size, index) => Math.floor((count + index) / placeCount));
      const places = placesOf(sizes);
      // Machines that join later take the spare seats.
      const seating = new Map(
        reseat(new Map(), places)
          .entries()
          .map(([key, seats]) => [key, seats.map((id, index) => id ?? `${key}-spare-${index}`)]),
      );
      const layout = layoutGraph(places, seating, { width, height, maxHeight: 2_600, folded: new Set(), opened: null });
      const ids = [...layout.spots.keys()];
      const lines = ids.flatMap((from) =>
        ids.slice(0, 3).map((to): Line => ({ from, to, type: 'bad', isTcp: false, figure: 'slow: 180 ms' })),
      );
      const boxes = [...layout.spots.values()].map(boxOf);
      const areas = [
        ...boxes,
        ...layout.frames.values().map(titleAreaOf),
        ...placeFigures(lines, layout).map(areaOfFigure),
      ];
      const overlapping = areas.filter((a) => areas.some((b) => a !== b && overlap(a, b)));
      expect(overlapping, `${count} machines`).toEqual([]);
      expect(Math.min(...boxes.map((box) => box.width)), `${count} machines`).toBeGreaterThanOrEqual(84);
    }
  });
});

it.each([5, 10, 75])('no machine moves when one machine joins a place of %i, or is forgotten', (size) => {
  const [first, second] = placesOf([size, size]) as [MeshPlace, MeshPlace];
  const seating = reseat(new Map(), [first, second]);
  const before = layoutOf([first, second], { seating }).spots;
  for (const machines of [['a-new-name', ...first.machines], first.machines.slice(1)]) {
    const after = layoutOf([{ ...first, machines }, second], { seating }).spots;
    const stayed = [...after].filter(([id]) => before.has(id));
    expect([after.size, stayed]).toEqual([size + machines.length, stayed.map(([id]) => [id, before.get(id)])]);
  }
});

it('ten machines use the whole height of their place, and leave room for a tag below its title', () => {
  const { spots, frames } = layoutOf(placesOf([10, 10, 10, 10]));
  const { top = 0, height = 0 } = frames.get('p0') ?? {};
  expect((spots.get('p0-0')?.y ?? 0) - top).toBeGreaterThan(48);
  expect(top + height - (spots.get('p0-9')?.y ?? 0)).toBeLessThan(60);
});

it.each([[[5]], [[10]], [[5, 6]], [[10, 10]]])('the places %j are rings on the first screen', (sizes) => {
  const places = placesOf(sizes);
  const room = { width: 865, height: 560, maxHeight: 2_600, folded: new Set<string>(), opened: null };
  const { spots, height } = layoutGraph(places, reseat(new Map(), places), room);
  expect(places.map(({ machines: [first = ''] }) => spots.get(first)?.isLabelAbove)).toEqual(sizes.map(() => true));
  expect(height).toBe(room.height);
});

it('machines glide to their new seats when a place has no spare seat', () => {
  const before = layoutOf(placesOf([5]));
  const after = layoutOf(placesOf([8]));
  const xOf = ({ spots }: GraphLayout): number => spots.get('p0-2')?.x ?? Number.NaN;
  expect(xOf(after)).not.toBeCloseTo(xOf(before));
  expect(xOf(blendLayouts(before, after, 0.25))).toBeCloseTo(0.75 * xOf(before) + 0.25 * xOf(after));
});

it('a small place stays open beside large places', () => {
  expect(largePlaces(placesOf([100, 100, 2]), 60)).toEqual(['p0', 'p1']);
});

it('a line divides the sides of a partition', () => {
  const { frames, tears } = layoutOf([placeOf('near', 4), placeOf('far', 4, { side: 1 })]);
  const { top = 0, height = 0 } = frames.get('near') ?? {};
  expect(tears.map((y) => y > top + height && y < (frames.get('far')?.top ?? 0))).toEqual([true]);
});

it('the seeds stand between the branches', () => {
  const branches = ['a', 'b'].map((key) => placeOf(key, 3, { isBehindRouter: true }));
  const { frames } = layoutOf([...branches, placeOf('seeds', 2)]);
  expect([...frames].sort(([, a], [, b]) => a.top - b.top).map(([key]) => key)).toEqual(['a', 'seeds', 'b']);
});

it('a figure is left out if it would cover another figure', () => {
  const line: Line = { from: 'p0-0', to: 'p0-1', type: 'bad', isTcp: false, figure: '30 % loss' };
  const figures = placeFigures([line, line, line, line], layoutOf(placesOf([2])));
  expect(figures).toHaveLength(1);
});

it('a long name loses the name of its place first', () => {
  expect(fitName('postgres-eu-west-1a-02', 'eu-west-1a', 170)).toBe('postgres-eu-west-1a-02');
  expect(fitName('postgres-eu-west-1a-02', 'eu-west-1a', 90)).toBe('postgres…02');
});

it('a narrow label loses the age of its value, then the name of its metric, but never the value', () => {
  expect([170, 84].map((width) => fitNote('38.4 MiB · 0.9 s', undefined, width))).toEqual([
    '38.4 MiB · 0.9 s',
    '38.4 MiB',
  ]);
  expect(fitNote('2.99 /s · 4.6 s', 'orders', 125)).toBe('orders: 2.99 /s');
  expect([170, 104, 60].map((width) => fitNote('1.25 /s', 'open_requests', width))).toEqual([
    'open_requests: 1.25 /s',
    'ope…sts: 1.25 /s',
    '1.25 /s',
  ]);
});

it('a machine shows only the first tags that fit into its seat', () => {
  expect(fitTags(['this view', 'TCP', '+12 ms'], 104)).toEqual(['this view', 'TCP']);
});

it('a label has the short unit of CPU time', () => {
  expect(shortQuantity(0.0543, { name: 'process.cpu.time', unit: 's/s' })).toBe('5.43 %');
});
