/**
 * Gives each machine a seat in its place. A machine keeps its seat, and each place has spare seats, so that no machine
 * moves when another machine joins or is forgotten. All lengths are CSS pixels.
 */
import type { Area, Point } from './graph-layout.ts';
import type { MeshPlace } from './mesh.ts';

/** The node id on each seat, by the key of the place. A free seat is null. */
export type Seating = ReadonlyMap<string, readonly (string | null)[]>;

export interface Spot extends Point {
  readonly radius: number;
  /** 0 if the machine has no room for its name and value. */
  readonly labelWidth: number;
  readonly isLabelAbove: boolean;
  /** True if tags above the machine would cover the title of its place. */
  readonly areTagsBeside?: boolean;
}

/** The room for a machine with its name and value. */
export const seatSize = { width: 104, height: 60 } as const;
const minLabel = { width: 68, height: 44 } as const;
const maxLabelWidth = 170;
/** A label reaches this far from the centre of its machine. */
const labelReach = 46;
/** Tags reach this far from the centre of their machine. */
const tagReach = 23;
const maxRingSeats = 13;
const goldenAngle = Math.PI * (3 - Math.sqrt(5));

export function reseat(before: Seating, places: readonly Pick<MeshPlace, 'key' | 'machines'>[]): Seating {
  return new Map(
    places.map(({ key, machines }) => {
      const present = new Set<string | null>(machines);
      const kept = (before.get(key) ?? []).map((id) => (present.has(id) ? id : null));
      const seated = new Set(kept);
      const waiting = machines.filter((id) => !seated.has(id));
      const seats = kept.map((id) => id ?? waiting.shift() ?? null);
      if (waiting.length === 0 && seats.length <= 2 * machines.length) return [key, seats];
      const spareCount = machines.length < 3 ? 0 : Math.max(1, Math.floor(machines.length / 10));
      return [key, [...seats.filter((id) => id !== null), ...waiting, ...Array<null>(spareCount).fill(null)]];
    }),
  );
}

/** Returns the seats of a folded place, which fill its disc like the seeds of a sunflower. */
export function seatsInDisc(count: number, { left, top, width }: Area): Spot[] {
  const step = (0.47 * width) / Math.sqrt(count + 1);
  return Array.from({ length: count }, (_, index) => ({
    x: left + width / 2 + step * Math.sqrt(index + 0.5) * Math.cos(index * goldenAngle),
    y: top + width / 2 + step * Math.sqrt(index + 0.5) * Math.sin(index * goldenAngle),
    radius: Math.min(7, 0.48 * step),
    labelWidth: 0,
    isLabelAbove: false,
  }));
}

/** Returns the seats of an open place: a ring, whose lines cross no label, or else a honeycomb. */
export function seatsInCard(count: number, area: Area): Spot[] {
  const honeycomb = seatsInHoneycomb(count, area);
  const ring = count <= maxRingSeats ? seatsOnRing(count, area) : [];
  // A small place accepts shorter names on its ring, because the spare seat would take a whole row of a honeycomb.
  const wantedWidth = Math.min((count <= 6 ? 0.72 : 0.85) * seatSize.width, honeycomb[0]?.labelWidth ?? 0);
  const seats = (ring[0]?.labelWidth ?? 0) >= Math.max(minLabel.width, wantedWidth) ? ring : honeycomb;
  return seats.map((seat) => ({ ...seat, areTagsBeside: !seat.isLabelAbove && seat.y - area.top < tagReach }));
}

/** The labels point outwards. The last seat, which is the spare seat, is in the centre. */
function seatsOnRing(count: number, { left, top, width, height }: Area): Spot[] {
  const rimCount = count < 3 ? count : count - 1;
  const halfHeight = rimCount < 3 ? 0 : Math.min(height / 2 - labelReach, 40 * rimCount);
  const halfWidth =
    rimCount < 2 ? 0 : Math.min(width / 2 - Math.min(70, width / (rimCount < 3 ? 4 : 5.6)), 50 * rimCount);
  if (halfHeight < 0 || height < minLabel.height) return [];
  // No seat is at the bottom of a ring, and only an odd number has a seat at the top, so the ring is stretched to the whole height.
  const depth = rimCount < 3 ? 1 : Math.cos(Math.PI / rimCount);
  const peak = rimCount % 2 === 0 ? depth : 1;
  const rim = Array.from({ length: rimCount }, (_, index) => {
    const angle = (2 * Math.PI * (index - (rimCount % 2 === 0 ? 0.5 : 0))) / rimCount;
    const across = halfWidth * Math.sin(angle);
    // Two neighbours at the top or bottom of a narrow ring move apart, so that their labels do not touch.
    const minAcross = Math.abs(across) < 1 ? 0 : Math.min(halfWidth, seatSize.width / 2);
    const x = Math.sign(across) * Math.max(Math.abs(across), minAcross);
    return { x, y: halfHeight * ((2 * (peak - Math.cos(angle))) / (peak + depth) - 1) };
  });
  const isLabelAbove = ({ y }: Point): boolean => y < -1;
  const collide = (a: Point, b: Point): boolean =>
    a !== b && Math.abs(a.y - b.y) < (isLabelAbove(a) === isLabelAbove(b) ? labelReach + 4 : 24);
  const widths = rim.flatMap((a) => [
    width - 2 * Math.abs(a.x),
    ...rim.filter((b) => collide(a, b)).map((b) => Math.abs(a.x - b.x)),
  ]);
  const labelWidth = Math.min(maxLabelWidth, ...widths);
  return [...rim, { x: 0, y: 0 }].slice(0, count).map((point) => ({
    x: left + width / 2 + point.x,
    y: top + height / 2 + point.y - (rimCount < 3 ? labelReach / 3 : 0),
    radius: labelWidth > 120 ? 11 : 9,
    labelWidth,
    isLabelAbove: isLabelAbove(point),
  }));
}

/** Every second row has one seat less. The seats are in reading order, so the names are sorted. */
function seatsInHoneycomb(count: number, { left, top, width, height }: Area): Spot[] {
  const rowOf = (index: number, columns: number): number =>
    columns === 1 ? index : 2 * Math.floor(index / (2 * columns - 1)) + Number(index % (2 * columns - 1) >= columns);
  const rowsFor = (columns: number): number => 1 + rowOf(count - 1, columns);
  const roomFor = (columns: number): number =>
    Math.min(width / columns / seatSize.width, height / rowsFor(columns) / seatSize.height);
  let columns = 1;
  for (let more = 2; more <= count; more++) if (roomFor(more) > roomFor(columns)) columns = more;
  const across = width / columns;
  const down = height / rowsFor(columns);
  const isNamed = across >= minLabel.width && down >= minLabel.height;
  const seatsInTwoRows = 2 * columns - 1;
  return Array.from({ length: count }, (_, index) => {
    const position = index % seatsInTwoRows;
    const isShortRow = position >= columns;
    const row = rowOf(index, columns);
    return {
      x: left + across * (isShortRow ? position - columns + 1 : position + 0.5),
      y: top + down * row + (isNamed ? Math.min(down / 2 - 6, down - labelReach + 8) : down / 2),
      radius: Math.max(1, Math.min(7, 0.25 * Math.min(across, down))),
      labelWidth: isNamed ? Math.min(maxLabelWidth, across) : 0,
      isLabelAbove: false,
    };
  });
}
