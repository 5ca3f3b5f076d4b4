import { describe, expect, it } from 'vitest';
import { blendLayouts, type GraphLayout, largePlaces, layoutGraph } from './graph-layout.ts';
import { fitName, type Line, placeFigures, shortQuantity } from './graph-scene.ts';
import { reseat, type Seating } from './graph-seats.ts';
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
  const room = { width, height: Math.min(640, width), maxHeight: 2_000, folded, opened: opened ?? null };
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

it('the two zones of the demo are rings that fill their cards on the first screen', () => {
  const places = placesOf([5, 5]);
  const room = { width: 425, height: 300, maxHeight: 380, folded: new Set<string>(), opened: null };
  const spots = [...layoutGraph(places, reseat(new Map(), places), room).spots.values()];
  expect(spots.filter(({ isLabelAbove }) => isLabelAbove)).toHaveLength(6);
  expect(Math.max(...spots.map(({ y }) => y))).toBeGreaterThan(240);
  expect(Math.min(...spots.map(({ labelWidth }) => labelWidth))).toBeGreaterThan(75);
  expect((spots[2]?.x ?? 0) - (spots[3]?.x ?? 0)).toBeGreaterThan(100);
});

it('the sides of a partition on the first screen leave room for a tag between two machines', () => {
  const places = [placeOf('a', 4), placeOf('b', 4, { side: 1 })];
  const room = { width: 400, height: 300, maxHeight: 380, folded: new Set<string>(), opened: null };
  const { spots } = layoutGraph(places, reseat(new Map(), places), room);
  const [upper, lower] = ['a-0', 'a-3'].map((id) => spots.get(id)?.y ?? Number.NaN);
  expect(Math.round(Number(lower) - Number(upper))).toBeGreaterThanOrEqual(36);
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

it('a label has the short unit of CPU time', () => {
  expect(shortQuantity(0.0543, { name: 'process.cpu.time', unit: 's/s' })).toBe('5.43 %');
});
