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
  /** On a ring, the tags stand beyond the label, where they cover no arrow. Elsewhere they stand opposite the label. */
  readonly isOnRing?: boolean;
}

/** The room for a machine with its name, its value and its tags. */
export const seatSize = { width: 104, height: 68 } as const;
const minLabelWidth = 84;
const maxLabelWidth = 170;
const labelHeight = 28;
const tagHeight = 14;
/** The distance between a symbol and its texts. */
export const textGap = 4;
const honeycombRadius = 8;
const maxRingSeats = 25;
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

/** Returns the area that a machine's symbol, label and tags may cover. The boxes of two named seats never overlap. */
export function boxOf({ x, y, radius, labelWidth, isLabelAbove, isOnRing = false }: Spot): Area {
  const gap = radius + textGap;
  const areTagsAbove = isLabelAbove === isOnRing;
  const top = y - gap - (isLabelAbove ? labelHeight : 0) - (areTagsAbove ? tagHeight : 0);
  return { left: x - labelWidth / 2, top, width: labelWidth, height: 2 * gap + labelHeight + tagHeight };
}

/** Returns the seats of a folded place, which fill its disc like the seeds of a sunflower. */
export function seatsInDisc(count: number, { left, top, width }: Area): Spot[] {
  const step = (0.47 * width) / Math.sqrt(count + 1);
  return Array.from({ length: count }, (_, index) => ({
    x: left + width / 2 + step * Math.sqrt(index + 0.5) * Math.cos(index * goldenAngle),
    y: top + width / 2 + step * Math.sqrt(index + 0.5) * Math.sin(index * goldenAngle),
    radius: Math.min(7, 0.48 * step),
    labelWidth: 0,
    // A tag stands opposite the label, and so points to the centre of the disc, away from the title.
    isLabelAbove: Math.sin(index * goldenAngle) < 0,
  }));
}

/** Returns the seats of an open place: a ring, whose lines cross no label, or else a honeycomb. */
export function seatsInCard(count: number, area: Area): Spot[] {
  const honeycomb = seatsInHoneycomb(count, area);
  const ring = count <= maxRingSeats ? seatsOnRing(count, area) : [];
  const wantedWidth = Math.min(0.9 * seatSize.width, honeycomb[0]?.labelWidth ?? 0);
  return (ring[0]?.labelWidth ?? 0) >= Math.max(minLabelWidth, wantedWidth) ? ring : honeycomb;
}

/** Returns the height at which an open place of this width names all its machines. */
export function heightOfSeats(count: number, width: number): number {
  // A narrow place accepts shorter names, because a single column would be twice as high.
  const columns = Math.max(1, Math.floor(width / seatSize.width), Math.min(2, Math.floor(width / minLabelWidth)));
  return seatSize.height * (1 + honeycombRowOf(count - 1, columns));
}

/** The labels point outwards. The last seat, which is the spare seat, is in the centre. */
function seatsOnRing(count: number, { left, top, width, height }: Area): Spot[] {
  const rimCount = count < 3 ? count : count - 1;
  const radius = height > 4 * seatSize.height ? 11 : 9;
  const margin = Math.min(maxLabelWidth / 2, Math.max(seatSize.width / 2 - 4, width / 7));
  const halfWidth = Math.min(width / 2 - margin, Math.max(150, 55 * rimCount));
  const halfHeight = Math.min(height / 2 - radius - textGap - labelHeight - tagHeight, 45 * rimCount);
  if (halfWidth < 0 || halfHeight < 0) return [];
  const points = [...pointsOnEllipse(rimCount, halfWidth, halfHeight), { x: 0, y: 0 }].slice(0, count);
  const seats = points.map(({ x, y }) => ({
    x: left + width / 2 + x,
    y: top + height / 2 + y,
    radius,
    labelWidth: 0,
    isLabelAbove: y < -1,
    isOnRing: true,
  }));
  const labelWidth = Math.min(
    maxLabelWidth,
    width - 2 * Math.max(...points.map(({ x }) => Math.abs(x))),
    widestLabel(seats),
  );
  return seats.map((seat) => ({ ...seat, labelWidth }));
}

/** Returns the smallest horizontal distance between two seats whose boxes share some height. */
function widestLabel(seats: readonly Spot[]): number {
  const boxes = seats.map(boxOf);
  const distances = boxes.flatMap((a) =>
    boxes
      .filter((b) => a !== b && a.top < b.top + b.height && b.top < a.top + a.height)
      .map((b) => Math.abs(a.left - b.left)),
  );
  return Math.min(...distances);
}

/**
 * Returns points around the origin that fill an ellipse. Their distance is measured in seats, so the points are closer
 * together at the sides, where labels stand above each other, than at the top and the bottom.
 */
function pointsOnEllipse(count: number, halfWidth: number, halfHeight: number): Point[] {
  if (count < 3)
    return Array.from({ length: count }, (_, index) => ({ x: (2 * index - (count - 1)) * halfWidth, y: 0 }));
  const steps = 720;
  const pointAt = (step: number): Point => {
    const angle = (2 * Math.PI * step) / steps;
    return { x: Math.sin(angle), y: -Math.cos(angle) };
  };
  let length = 0;
  const lengths = Array.from({ length: steps }, (_, step) => {
    const { x, y } = pointAt(step + 0.5);
    length += Math.max((halfWidth * Math.abs(y)) / seatSize.width, (halfHeight * Math.abs(x)) / seatSize.height);
    return length;
  });
  // An odd number of points has one at the top, and an even number has two.
  const points = Array.from({ length: count }, (_, index) => {
    const share = ((index + count - (count % 2 === 0 ? 0.5 : 0)) % count) / count;
    return pointAt(lengths.findIndex((reached) => reached > share * length));
  });
  const right = Math.max(...points.map(({ x }) => Math.abs(x)));
  const upper = Math.min(...points.map(({ y }) => y));
  const lower = Math.max(...points.map(({ y }) => y));
  return points.map(({ x, y }) => ({
    x: (halfWidth * x) / right,
    y: halfHeight * ((2 * (y - upper)) / (lower - upper) - 1),
  }));
}

/** Every second row has one seat less. */
function honeycombRowOf(index: number, columns: number): number {
  if (columns === 1) return index;
  const seatsInTwoRows = 2 * columns - 1;
  return 2 * Math.floor(index / seatsInTwoRows) + Number(index % seatsInTwoRows >= columns);
}

/** The seats are in reading order, so the names are sorted. */
function seatsInHoneycomb(count: number, { left, top, width, height }: Area): Spot[] {
  const boxHeight = 2 * (honeycombRadius + textGap) + labelHeight + tagHeight;
  const grids = Array.from({ length: Math.max(1, count) }, (_, index) => {
    const columns = index + 1;
    const across = width / columns;
    const down = height / (1 + honeycombRowOf(count - 1, columns));
    const isNamed = across >= minLabelWidth && down >= boxHeight;
    return { columns, across, down, isNamed, room: Math.min(across / seatSize.width, down / seatSize.height) };
  });
  const { columns, across, down, isNamed } = grids.reduce((best, grid) =>
    (Number(grid.isNamed) - Number(best.isNamed) || grid.room - best.room) > 0 ? grid : best,
  );
  return Array.from({ length: count }, (_, index) => {
    const position = index % (2 * columns - 1);
    const isShortRow = position >= columns;
    return {
      x: left + across * (isShortRow ? position - columns + 1 : position + 0.5),
      y: top + down * (honeycombRowOf(index, columns) + 0.5) - (isNamed ? (labelHeight - tagHeight) / 2 : 0),
      radius: Math.max(1, Math.min(honeycombRadius, 0.25 * Math.min(across, down))),
      labelWidth: isNamed ? Math.min(maxLabelWidth, across) : 0,
      isLabelAbove: false,
    };
  });
}
