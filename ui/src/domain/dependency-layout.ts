/**
 * Places the boxes of the dependency layer, with clients before their servers, and leads each arrow around the other boxes.
 * Only lasting boxes and arrows decide the places, so nothing moves when an incident begins. All lengths are CSS pixels.
 */
import type { Arrow, Box } from './dependency-map.js';

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The centre and the size of a box. */
export interface Place extends Point {
  readonly width: number;
  readonly height: number;
}

export interface Structure {
  /** A bare box has nothing to show but its name. */
  readonly boxes: readonly (Pick<Box, 'key' | 'isTransient'> & { readonly isBare?: boolean })[];
  readonly arrows: readonly Pick<Arrow, 'from' | 'to' | 'isTransient'>[];
}

export interface DependencyLayout {
  /** The place of each box, by its key. */
  readonly places: ReadonlyMap<string, Place>;
  /** The corners of each arrow, in the order of the arrows. */
  readonly routes: readonly (readonly Point[])[];
  /** Exceeds the given height if the boxes need more room. */
  readonly height: number;
}

const boxSize = { width: 152, height: 62 } as const;
const cell = { width: 178, height: 92 } as const;
const shelfHeight = 84;
const bareSize = { width: 128, height: 30 } as const;
const bareCell = { width: 150, height: 52 } as const;
/** The distance that an arrow keeps from a box. */
const clearance = 7;

export function layoutDependencies(structure: Structure, width: number, height: number): DependencyLayout {
  const tiers = tiersOf(structure.arrows.filter(({ isTransient }) => !isTransient));
  const linked = new Set(tiers.flat());
  const loose = structure.boxes.filter(({ key }) => !linked.has(key));
  const perRow = Math.max(1, Math.floor(width / cell.width));
  const barePerRow = Math.max(1, Math.floor(width / bareCell.width));
  const isWide = tiers.length <= perRow && perRow > 2;
  const rows = isWide ? [] : tiers.flatMap((tier) => chunks(tier, perRow));
  const tierRows = isWide ? Math.max(0, ...tiers.map((tier) => tier.length)) : rows.length;
  // Boxes without arrows stand below the others: first the bare boxes, then a shelf with a spare place for a cause.
  const bareRows = chunks(
    loose.filter(({ isBare, isTransient }) => isBare === true && !isTransient),
    barePerRow,
  );
  const lasting = loose.filter(({ isBare, isTransient }) => isBare !== true && !isTransient);
  const shelf = chunks([...lasting, ...loose.filter(({ isTransient }) => isTransient)], perRow);
  const bareHeight = bareRows.length * bareCell.height;
  const freeHeight = height - bareHeight - Math.ceil((lasting.length + 1) / perRow) * shelfHeight;
  const rowHeight = Math.max(cell.height, freeHeight / Math.max(1, tierRows));
  const bareTop = tierRows * rowHeight;
  const shelfTop = bareTop + bareHeight;
  const places = new Map<string, Place>();
  const place = (key: string, across: number, y: number, size: Omit<Place, 'x' | 'y'> = boxSize): void =>
    void places.set(key, { ...size, x: Math.round(across * width), y: Math.round(y) });
  if (isWide)
    tiers.forEach((tier, i) =>
      tier.forEach((key, j) => place(key, (i + 0.5) / tiers.length, ((j + 0.5) * bareTop) / tier.length)),
    );
  rows.forEach((row, i) => row.forEach((key, j) => place(key, (j + 0.5) / row.length, (i + 0.5) * rowHeight)));
  bareRows.forEach((row, i) =>
    row.forEach(({ key }, j) => place(key, (j + 0.5) / barePerRow, bareTop + (i + 0.5) * bareCell.height, bareSize)),
  );
  shelf.forEach((row, i) =>
    row.forEach(({ key }, j) => place(key, (j + 0.5) / perRow, shelfTop + (i + 0.5) * shelfHeight)),
  );
  const routes = structure.arrows.map(({ from, to }) => routeOf(places.get(from), places.get(to), places));
  return { places, routes, height: Math.floor(shelfTop + shelf.length * shelfHeight) };
}

/** Returns the boxes by their distance from the last server, the furthest first. The arrow that closes a cycle is ignored. */
function tiersOf(arrows: Structure['arrows']): string[][] {
  const depths = new Map<string, number>();
  const depthOf = (key: string): number => {
    if (!depths.has(key)) {
      depths.set(key, -1);
      depths.set(key, 1 + Math.max(-1, ...arrows.filter(({ from }) => from === key).map(({ to }) => depthOf(to))));
    }
    return depths.get(key) ?? 0;
  };
  for (const { from } of arrows) depthOf(from);
  const tiers: string[][] = [];
  for (const [key, depth] of depths) (tiers[depth] ??= []).push(key);
  // Each box stands as near as possible to its servers, so that few arrows cross.
  const positions = new Map<string, number>();
  const meanOf = (key: string): number => {
    const servers = arrows.flatMap(({ from, to }) => (from === key ? (positions.get(to) ?? []) : []));
    return servers.reduce((sum, position) => sum + position / servers.length, 0);
  };
  for (const tier of tiers)
    tier.sort((a, b) => meanOf(a) - meanOf(b)).forEach((key, i) => positions.set(key, (i + 0.5) / tier.length));
  return tiers.reverse();
}

function chunks<Item>(items: readonly Item[], size: number): Item[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));
}

/** Finds the shortest way along the corners of the other boxes with the A* algorithm. */
function routeOf(start: Place | undefined, end: Place | undefined, places: ReadonlyMap<string, Place>): Point[] {
  if (start === undefined || end === undefined) return [];
  const others = [...places.values()].filter((other) => other !== start && other !== end);
  const sidesOf = (length: number): number[] => [-1, 1].map((sign) => sign * (length / 2 + clearance + 3));
  const corners = others.flatMap(({ x, y, width, height }) =>
    sidesOf(width).flatMap((i) => sidesOf(height).map((j) => ({ x: x + i, y: y + j }))),
  );
  const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);
  const open = new Map<Point, { length: number; way: Point[] }>([[start, { length: 0, way: [start] }]]);
  const unvisited = new Set<Point>([end, ...corners]);
  while (open.size > 0) {
    const [point, { length, way }] = [...open].reduce((a, b) =>
      a[1].length + distance(a[0], end) <= b[1].length + distance(b[0], end) ? a : b,
    );
    const isFree = (next: Point): boolean => !others.some((centre) => crosses(point, next, centre));
    if (isFree(end)) return [borderOf(start, way[1] ?? end, 0), ...way.slice(1), borderOf(end, point, 3)];
    open.delete(point);
    unvisited.delete(point);
    for (const next of unvisited) {
      const total = length + distance(point, next);
      if (total < (open.get(next)?.length ?? Infinity) && isFree(next))
        open.set(next, { length: total, way: [...way, next] });
    }
  }
  return [];
}

/** Returns true if the line from `a` to `b` comes too close to the box around `centre`. */
function crosses(a: Point, b: Point, centre: Place): boolean {
  const spanOf = (axis: 'x' | 'y', half: number): [number, number] => {
    const times = [-half, half].map((side) => (centre[axis] + side - a[axis]) / (b[axis] - a[axis] || 1e-9));
    return [Math.min(...times), Math.max(...times)];
  };
  const x = spanOf('x', centre.width / 2 + clearance);
  const y = spanOf('y', centre.height / 2 + clearance);
  return Math.max(0, x[0], y[0]) < Math.min(1, x[1], y[1]);
}

/** Returns the point at which a line from the centre of a box leaves the box. */
function borderOf(centre: Place, towards: Point, gap: number): Point {
  const dx = towards.x - centre.x;
  const dy = towards.y - centre.y;
  const share = Math.min((centre.width / 2 + gap) / Math.abs(dx), (centre.height / 2 + gap) / Math.abs(dy));
  return { x: centre.x + share * dx, y: centre.y + share * dy };
}
