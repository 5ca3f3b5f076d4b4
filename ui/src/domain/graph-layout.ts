/**
 * The layout of the graph. Places stand in rows: an open place is a card, and a folded place is a disc. The sides of a
 * partition, an opened place, and the places between branches get rows of their own. The layout is computed, not
 * simulated, so the graph is at rest. All lengths are CSS pixels.
 */
import { groupBy } from '@starling/contract';
import { heightOfSeats, type Seating, seatsInCard, seatsInDisc, type Spot } from './graph-seats.ts';
import type { MeshPlace } from './mesh.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Area {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

export interface Frame extends Area {
  readonly isFolded: boolean;
  /** The title of a disc stands on the side that points away from the other discs. */
  readonly isTitleBelow: boolean;
}

export interface GraphLayout {
  /** By node id. */
  readonly spots: ReadonlyMap<string, Spot>;
  /** By the key of the place. */
  readonly frames: ReadonlyMap<string, Frame>;
  /** The vertical position of each line between two sides of a partition. */
  readonly tears: readonly number[];
  readonly height: number;
}

export interface GraphRoom {
  readonly width: number;
  readonly height: number;
  /** The graph grows up to this height if the names need the room. */
  readonly maxHeight: number;
  /** The keys of the folded places. */
  readonly folded: ReadonlySet<string>;
  readonly opened: string | null;
}

interface Cell {
  readonly place: MeshPlace;
  readonly seats: readonly (string | null)[];
  readonly isFolded: boolean;
  readonly weight: number;
  readonly minWidth: number;
}

const cardTitleHeight = 26;
const discTitleHeight = 36;
const discTitleWidth = 110;
const minDiscSize = 64;

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

/** Returns the keys of the places that are too large to name their machines, if the graph has room for `maxNames`. */
export function largePlaces(places: readonly MeshPlace[], maxNames: number): string[] {
  if (sum(places.map(({ machines }) => machines.length)) <= maxNames) return [];
  const maxSize = Math.max(2, maxNames / places.length / 2);
  return places.flatMap(({ key, machines }) => (machines.length > maxSize ? key : []));
}

export function layoutGraph(places: readonly MeshPlace[], seating: Seating, room: GraphRoom): GraphLayout {
  const gap = Math.min(36, room.width / 32);
  const rows = rowsOf(cellsOf(places, seating, room), room);
  const sizes = measureRows(rows, room, gap);
  const spots = new Map<string, Spot>();
  const frames = new Map<string, Frame>();
  const tears: number[] = [];
  let top = 0;
  sizes.forEach(({ widths, height, gapAbove, isTorn }, rowIndex) => {
    if (isTorn) tears.push(top + gapAbove / 2);
    top += gapAbove;
    let left = (room.width - sum(widths) - gap * (widths.length - 1)) / 2;
    rows[rowIndex]?.forEach((cell, index) => {
      const area = { left, top, width: widths[index] ?? 0, height };
      const frame = frameOf(cell, area, rowIndex > (rows.length - 1) / 2);
      const inner = { ...frame, top: frame.top + cardTitleHeight, height: frame.height - cardTitleHeight - 4 };
      const seats = cell.isFolded ? seatsInDisc(cell.seats.length, frame) : seatsInCard(cell.seats.length, inner);
      frames.set(cell.place.key, frame);
      cell.seats.forEach((id, seat) => id !== null && spots.set(id, seats[seat] as Spot));
      left += area.width + gap;
    });
    top += height;
  });
  return { spots, frames, tears, height: Math.round(top) };
}

function cellsOf(places: readonly MeshPlace[], seating: Seating, { folded, opened }: GraphRoom): Cell[] {
  return places.map((place) => {
    const seats = seating.get(place.key) ?? [];
    const isFolded = folded.has(place.key);
    const weight = isFolded && opened !== null ? 1 : Math.sqrt(seats.length + 3);
    return { place, seats, isFolded, weight, minWidth: isFolded ? discTitleWidth : seats.length > 7 ? 300 : 150 };
  });
}

function rowsOf(cells: readonly Cell[], { width, height, opened }: GraphRoom): Cell[][] {
  const bands = [...groupBy(cells, ({ place }) => place.side).values()]
    .flatMap((side) => {
      const others = side.filter(({ place }) => place.key !== opened);
      const branches = others.filter(({ place }) => place.isBehindRouter);
      const half = Math.ceil(branches.length / 2);
      const reachable = others.filter(({ place }) => !place.isBehindRouter);
      const open = side.filter(({ place }) => place.key === opened);
      return [branches.slice(0, half), reachable, branches.slice(half), open];
    })
    .filter((band) => band.length > 0);
  const squareColumns = Math.round(Math.sqrt((cells.length * width) / (1.1 * height)));
  return bands.flatMap((band) => {
    const fitting = Math.floor(width / Math.max(...band.map(({ minWidth }) => minWidth)));
    const columns = Math.max(1, bands.length > 1 ? fitting : Math.min(fitting, squareColumns));
    const rowCount = Math.ceil(band.length / columns);
    const startOf = (row: number): number => Math.ceil((row * band.length) / rowCount);
    return Array.from({ length: rowCount }, (_, row) => band.slice(startOf(row), startOf(row + 1)));
  });
}

function measureRows(rows: readonly (readonly Cell[])[], room: GraphRoom, gap: number) {
  const totalOf = (row: readonly Cell[]): number => sum(row.map(({ weight }) => weight));
  const widthPerWeight = room.width / Math.max(...rows.map(totalOf));
  const rowWeights = rows.map((row) => Math.max(...row.map(({ weight }) => weight)));
  const wanted = rows.map((row, index) => {
    const isTorn = index > 0 && row[0]?.place.side !== rows[index - 1]?.[0]?.place.side;
    const spareWidth = room.width - gap * (row.length - 1) - sum(row.map(({ minWidth }) => minWidth));
    // A small place that is alone in its row does not take the whole width.
    const widths = row.map(({ weight, minWidth }) =>
      Math.min(minWidth + (spareWidth * weight) / totalOf(row), Math.max(2 * minWidth, 1.2 * widthPerWeight * weight)),
    );
    const share = ((room.height - gap * (rows.length - 1)) * (rowWeights[index] ?? 0)) / sum(rowWeights);
    const height = Math.max(share, ...row.map((cell, column) => heightFor(cell, widths[column] ?? 0)));
    return { widths, height, isTorn, gapAbove: isTorn ? gap + 24 : index > 0 ? gap : 0 };
  });
  const gaps = sum(wanted.map(({ gapAbove }) => gapAbove));
  const scale = Math.min(1, Math.max(1, room.maxHeight - gaps) / sum(wanted.map(({ height }) => height)));
  return wanted.map((row) => ({ ...row, height: scale * row.height }));
}

function heightFor({ seats, isFolded }: Cell, width: number): number {
  if (isFolded) return discTitleHeight + minDiscSize;
  return cardTitleHeight + 12 + heightOfSeats(seats.length, width);
}

function frameOf({ seats, isFolded }: Cell, area: Area, isTitleBelow: boolean): Frame {
  if (!isFolded) return { ...area, isFolded, isTitleBelow: false };
  const height = area.height - discTitleHeight;
  const size = Math.max(8, Math.min(0.8 * area.width, height - 2, 30 * Math.sqrt(seats.length + 1)));
  const left = area.left + (area.width - size) / 2;
  const top = area.top + (height - size) / 2 + (isTitleBelow ? 0 : discTitleHeight);
  return { left, top, width: size, height: size, isFolded, isTitleBelow };
}

/** Returns a layout on the way from one layout to the next, so that machines glide when the layout must change. */
export function blendLayouts(from: GraphLayout, to: GraphLayout, share: number): GraphLayout {
  const blend = <Item extends object>(before: ReadonlyMap<string, Item>, after: ReadonlyMap<string, Item>) =>
    new Map(
      [...after].map(([id, item]) => {
        const start: Partial<Record<string, unknown>> = before.get(id) ?? item;
        const fields = Object.entries(item).map(([name, end]: [string, unknown]) => [
          name,
          typeof end === 'number' && name !== 'labelWidth' ? end + (1 - share) * (Number(start[name]) - end) : end,
        ]);
        return [id, Object.fromEntries(fields) as Item];
      }),
    );
  return share >= 1 ? to : { ...to, spots: blend(from.spots, to.spots), frames: blend(from.frames, to.frames) };
}

/** Returns the area that the title of a place may cover. */
export function titleAreaOf({ left, top, width, height, isFolded, isTitleBelow }: Frame): Area {
  if (!isFolded) return { left, top, width, height: cardTitleHeight };
  const titleWidth = Math.max(width, discTitleWidth);
  return {
    left: left + (width - titleWidth) / 2,
    top: isTitleBelow ? top + height : top - discTitleHeight,
    width: titleWidth,
    height: discTitleHeight,
  };
}

/** Areas that only touch do not overlap. */
export function overlap(a: Area, b: Area): boolean {
  const sharedWidth = Math.min(a.left + a.width, b.left + b.width) - Math.max(a.left, b.left);
  const sharedHeight = Math.min(a.top + a.height, b.top + b.height) - Math.max(a.top, b.top);
  return sharedWidth > 0.01 && sharedHeight > 0.01;
}

export function centreOf({ left, top, width, height }: Area): Point {
  return { x: left + width / 2, y: top + height / 2 };
}

/** Lines are slightly bent, so that a line between two machines of one row passes the machines between them. */
export const roundness = 0.12;

/** Returns a point on the curve that vis-network draws as `curvedCW`. `share` runs from 0 at `from` to 1 at `to`. */
export function pointOnCurve(from: Point, to: Point, share: number): Point {
  const factor = (1 + roundness) / 2;
  const reach = factor * Math.hypot(to.x - from.x, to.y - from.y);
  const angle = Math.atan2(from.y - to.y, to.x - from.x) + factor * Math.PI;
  const along = (start: number, offset: number, end: number): number =>
    (1 - share) ** 2 * start + 2 * share * (1 - share) * (start + offset) + share ** 2 * end;
  return { x: along(from.x, reach * Math.sin(angle), to.x), y: along(from.y, reach * Math.cos(angle), to.y) };
}
