/**
 * Places the boxes of the picture on a grid, each client to the left of what it needs. A frame takes a rectangle of cells.
 * Arrows run only between the columns and between the rows, so they cross no box. A narrow picture has one column. All
 * lengths are CSS pixels.
 */
import { groupBy } from '@starling/contract';
import type { Arrow, Box, DependencyMap, Frame } from './dependency-map.ts';
import type { Area } from '../../domain/graph-layout.ts';

export interface PictureLayout {
  readonly height: number;
  readonly boxes: ReadonlyMap<string, Area>;
  readonly frames: readonly (Area & { readonly frame: Frame })[];
  /** An SVG path for each arrow of the map, and the point for its label. */
  readonly routes: readonly { readonly path: string; readonly x: number; readonly y: number }[];
}

interface Cell {
  readonly column: number;
  readonly row: number;
}

const minBoxWidth = 116;
const maxBoxWidth = 190;
const minGutter = 40;
const maxGutter = 96;
const framePadding = 10;
const titleHeight = 24;
const rowGap = 16;
/** The estimated width of a letter of a name, and the height of its line. A long name takes several lines. */
const letterWidth = 8.6;
const lineHeight = 18;
/** The room at the right of a single column, for the arrows that skip a box. */
const sideRoom = 34;

export function isNarrow(width: number): boolean {
  return width < 3 * (minBoxWidth + minGutter);
}

export function layoutPicture(map: DependencyMap, width: number): PictureLayout {
  const order = clientsFirst(map);
  const room = width - 2 * framePadding;
  const maxColumns = Math.floor((room + minGutter) / (minBoxWidth + minGutter));
  const cells = isNarrow(width) ? stack(map, order) : arrange(map, order, columnsOf(map, order, maxColumns));
  const columnCount = 1 + Math.max(0, ...[...cells.values()].map(({ column }) => column));
  const boxWidth = isNarrow(width)
    ? room - sideRoom
    : Math.min(maxBoxWidth, (room + minGutter) / columnCount - minGutter);
  const gutter = Math.min(maxGutter, (room - columnCount * boxWidth) / Math.max(1, columnCount - 1));
  const cellOf = (key: string): Cell => cells.get(key) ?? { column: 0, row: 0 };
  const spans = [...groupBy(order, ({ frame }) => frame)].flatMap(([frame, boxes]) =>
    frame === null ? [] : { frame, boxes, rows: boxes.map(({ key }) => cellOf(key).row) },
  );
  const firstRows = new Set(spans.map(({ rows }) => Math.min(...rows)));
  const lastRows = new Set(spans.map(({ rows }) => Math.max(...rows)));
  const boxes = new Map<string, Area>();
  let top = 0;
  let height = 0;
  for (const [row, members] of [...groupBy(order, ({ key }) => cellOf(key).row)].sort(([a], [b]) => a - b)) {
    const lines = Math.max(...members.map(({ name }) => Math.ceil((name.length * letterWidth) / (boxWidth - 22))));
    const rowHeight = 14 + lineHeight * (1 + Math.max(1, lines));
    top += firstRows.has(row) ? titleHeight : 0;
    for (const { key } of members)
      boxes.set(key, {
        left: framePadding + cellOf(key).column * (boxWidth + gutter),
        top,
        width: boxWidth,
        height: rowHeight,
      });
    height = top + rowHeight + framePadding;
    top += rowHeight + rowGap + (lastRows.has(row) || isNarrow(width) ? 4 : 0);
  }
  const areaOf = (key: string): Area => boxes.get(key) as Area;
  const frames = spans.map(({ frame, boxes: members }) => ({
    frame,
    ...around(members.map(({ key }) => areaOf(key))),
  }));
  const routes = map.arrows.map(({ from, to }) =>
    isNarrow(width)
      ? routeInColumn(areaOf(from), areaOf(to), cellOf(from).row, cellOf(to).row)
      : routeOnGrid(areaOf(from), areaOf(to), gutter, [...boxes.values()]),
  );
  return { height, boxes, frames, routes };
}

/** Returns the boxes with each client before its servers, with the boxes of one chain together, and the longest chain first. */
function clientsFirst({ boxes, arrows }: DependencyMap): Box[] {
  const boxesByKey = new Map(boxes.map((box) => [box.key, box]));
  const needs = groupBy(arrows, ({ from }) => from);
  const servers = new Set(arrows.map(({ to }) => to));
  const visited = new Set<string>();
  const serversFirst: Box[] = [];
  const visit = (key: string): void => {
    if (visited.has(key)) return;
    visited.add(key);
    for (const { to } of [...(needs.get(key) ?? [])].reverse()) visit(to);
    serversFirst.push(boxesByKey.get(key) as Box);
  };
  // The order is reversed in the end, so the sites are visited last. Only a cycle has boxes that no root leads to.
  const roots = boxes.filter(({ key }) => !servers.has(key));
  const sizes = new Map(roots.map(({ key }) => [key, chainSizeFrom(key, needs)]));
  const sitesFirst = roots.sort(
    (a, b) => Number(a.frame !== null) - Number(b.frame !== null) || (sizes.get(b.key) ?? 0) - (sizes.get(a.key) ?? 0),
  );
  for (const { key } of [...sitesFirst.reverse(), ...boxes]) visit(key);
  return serversFirst.reverse();
}

function chainSizeFrom(root: string, needs: ReadonlyMap<string, readonly Arrow[]>): number {
  const chain = new Set([root]);
  for (const key of chain) for (const { to } of needs.get(key) ?? []) chain.add(to);
  return chain.size;
}

function columnsOf({ arrows }: DependencyMap, order: readonly Box[], maxColumns: number): Map<string, number> {
  const clients = groupBy(arrows, ({ to }) => to);
  const needs = groupBy(arrows, ({ from }) => from);
  // The first column belongs to the sites, if there are any.
  const firstOfFrames = Number(order.some(({ key, frame }) => frame === null && !clients.has(key)));
  const columns = new Map<string, number>();
  for (const { key, frame } of order) {
    const after = (clients.get(key) ?? []).map(({ from }) => (columns.get(from) ?? -1) + 1);
    columns.set(key, Math.min(maxColumns - 1, Math.max(frame === null ? 0 : firstOfFrames, ...after)));
  }
  // A service without a client moves next to its server, which shortens its arrow.
  for (const { key } of order.filter((box) => box.frame !== null && !clients.has(box.key))) {
    const nearest = Math.min(maxColumns, ...(needs.get(key) ?? []).map(({ to }) => columns.get(to) ?? 0));
    columns.set(key, Math.max(columns.get(key) ?? 0, nearest - 1));
  }
  return columns;
}

/** Places the frames one after the other, each as near to its client as there is room. The boxes without a frame follow. */
function arrange(
  { arrows }: DependencyMap,
  order: readonly Box[],
  columns: ReadonlyMap<string, number>,
): Map<string, Cell> {
  const cells = new Map<string, Cell>();
  const taken = new Set<string>();
  const place = (inner: ReadonlyMap<string, Cell>, wantedRow: number): void => {
    const used = [...inner.values()];
    const left = Math.min(...used.map(({ column }) => column));
    const across = 1 + Math.max(...used.map(({ column }) => column)) - left;
    const down = 1 + Math.max(...used.map(({ row }) => row));
    const rectangleAt = (top: number): string[] =>
      Array.from({ length: across * down }, (_, i) => `${left + (i % across)} ${top + Math.floor(i / across)}`);
    let top = wantedRow;
    while (rectangleAt(top).some((cell) => taken.has(cell))) top++;
    for (const cell of rectangleAt(top)) taken.add(cell);
    for (const [key, { column, row }] of inner) cells.set(key, { column, row: top + row });
  };
  const rowNear = (boxes: readonly Box[]): number => neighbourRow(boxes, arrows, cells) ?? 0;
  const groups = groupBy(order, ({ frame }) => frame);
  for (const [frame, boxes] of groups)
    if (frame !== null) place(arrangeInFrame(boxes, arrows, columns), rowNear(boxes));
  for (const box of groups.get(null) ?? [])
    place(new Map([[box.key, { column: columns.get(box.key) ?? 0, row: 0 }]]), rowNear([box]));
  return cells;
}

/** A box continues the row of its client. A box without a placed neighbour takes the first row that has no box nearby. */
function arrangeInFrame(
  boxes: readonly Box[],
  arrows: readonly Arrow[],
  columns: ReadonlyMap<string, number>,
): Map<string, Cell> {
  const cells = new Map<string, Cell>();
  for (const box of boxes) {
    const used = [...cells.values()];
    const column = columns.get(box.key) ?? 0;
    const nearRow = neighbourRow([box], arrows, cells);
    const distance = nearRow === null ? 1 : 0;
    let row = nearRow ?? 0;
    while (used.some((cell) => Math.abs(cell.column - column) <= distance && cell.row === row)) row++;
    cells.set(box.key, { column, row });
  }
  return cells;
}

/** Returns the highest row with a client or a server of these boxes, or null if none of them is placed yet. */
function neighbourRow(
  boxes: readonly Box[],
  arrows: readonly Arrow[],
  cells: ReadonlyMap<string, Cell>,
): number | null {
  const keys = new Set(boxes.map(({ key }) => key));
  const rows = arrows.flatMap(({ from, to }) => cells.get(keys.has(from) ? to : keys.has(to) ? from : '')?.row ?? []);
  return rows.length === 0 ? null : Math.min(...rows);
}

/** Returns a single column, in which the sites stand above the frame that serves them. */
function stack({ arrows }: DependencyMap, order: readonly Box[]): Map<string, Cell> {
  const stacked = new Set<Box>();
  for (const [frame, boxes] of groupBy(order, (box) => box.frame)) {
    const isClient = ({ key }: Box): boolean =>
      arrows.some(({ from, to }) => from === key && boxes.some((box) => box.key === to));
    if (frame !== null)
      for (const box of [...order.filter((other) => other.frame === null && isClient(other)), ...boxes])
        stacked.add(box);
  }
  return new Map([...new Set([...stacked, ...order])].map(({ key }, row) => [key, { column: 0, row }]));
}

function around(areas: readonly Area[]): Area {
  const left = Math.min(...areas.map((area) => area.left)) - framePadding;
  const top = Math.min(...areas.map((area) => area.top)) - titleHeight;
  const right = Math.max(...areas.map((area) => area.left + area.width)) + framePadding;
  const bottom = Math.max(...areas.map((area) => area.top + area.height)) + framePadding;
  return { left, top, width: right - left, height: bottom - top };
}

function routeOnGrid(from: Area, to: Area, gutter: number, boxes: readonly Area[]): PictureLayout['routes'][number] {
  const startX = from.left + from.width;
  const startY = from.top + from.height / 2;
  const endX = to.left;
  const endY = to.top + to.height / 2;
  const start = `M${startX} ${startY}`;
  const belowTarget = to.top + to.height + 6;
  if (endX < startX) {
    const turn = `C${startX + 24} ${startY} ${startX + 24} ${belowTarget} ${startX} ${belowTarget}`;
    const arrival = `C${endX - 24} ${belowTarget} ${endX - 24} ${endY} ${endX} ${endY}`;
    return { path: `${start}${turn}H${endX}${arrival}`, x: (startX + endX) / 2, y: belowTarget };
  }
  const curve = (x: number, y: number, nextY: number): string =>
    `C${x + gutter / 2} ${y} ${x + gutter / 3} ${nextY} ${x + gutter} ${nextY}`;
  const x = (startX + endX) / 2;
  if (endX - startX < gutter + 1) return { path: start + curve(startX, startY, endY), x, y: (startY + endY) / 2 };
  const isFree = (y: number): boolean =>
    !boxes.some(({ left, top, height }) => left > startX && left < endX && y > top && y < top + height);
  const y = [startY, endY].find(isFree) ?? belowTarget;
  return { path: `${start}${curve(startX, startY, y)}H${endX - gutter}${curve(endX - gutter, y, endY)}`, x, y };
}

function routeInColumn(from: Area, to: Area, fromRow: number, toRow: number): PictureLayout['routes'][number] {
  const right = from.left + from.width;
  const bottom = from.top + from.height;
  if (toRow === fromRow + 1)
    return { path: `M${right - 24} ${bottom}V${to.top}`, x: right - 80, y: (bottom + to.top) / 2 };
  const startY = from.top + from.height / 2 + 6;
  const endY = to.top + to.height / 2 - 6;
  // The arrows to neighbouring boxes take different lanes, or they would look like one arrow.
  const side = right + sideRoom + framePadding - 6 - 10 * (toRow % 3);
  return { path: `M${right} ${startY}H${side}V${endY}H${right}`, x: right - 30, y: bottom + rowGap / 2 };
}
