/** Draws what lies below the machines and their connections: the bands, the places, the bad links, and the deliveries of a record. */
import { type GraphLayout, type Point, pointOnCurve } from '../../domain/graph-layout.ts';
import { endOf, type Line } from '../../domain/graph-scene.ts';
import type { Hop } from '../../domain/spread.ts';
import type { NodeStyle, Palette } from './node-symbol.ts';

export interface Scene {
  readonly layout: GraphLayout;
  readonly lines: readonly Line[];
  readonly styles: ReadonlyMap<string, NodeStyle>;
  readonly hops: readonly Hop[];
  /** The machines whose deliveries are emphasized. */
  readonly route: ReadonlySet<string>;
  /** The keys of the places that are out of reach. */
  readonly lostPlaces: readonly string[];
  readonly palette: Palette;
}

const curveSteps = 12;

export function drawBackdrop(ctx: CanvasRenderingContext2D, scene: Scene): void {
  const { layout, palette } = scene;
  ctx.save();
  Object.assign(ctx, { globalAlpha: 1, lineCap: 'round', lineJoin: 'round', lineWidth: 8, strokeStyle: palette.ring });
  strokeLines(ctx, scene, 'band');
  for (const [key, { left, top, width, height, isFolded }] of layout.frames) {
    const isLost = scene.lostPlaces.includes(key);
    Object.assign(ctx, { lineWidth: 1, fillStyle: palette.place });
    ctx.strokeStyle = isLost ? palette.states.failed : palette.border;
    ctx.setLineDash(isLost ? [4, 4] : []);
    ctx.beginPath();
    ctx.roundRect(left + 0.5, top + 0.5, width - 1, height - 1, isFolded ? width / 2 : 14);
    ctx.fill();
    ctx.stroke();
  }
  ctx.setLineDash([]);
  // A bad link gets a pale underlay, on which the arrows stay clear.
  Object.assign(ctx, { lineWidth: 6, strokeStyle: palette.badLink });
  strokeLines(ctx, scene, 'bad');
  Object.assign(ctx, { strokeStyle: palette.accent, fillStyle: palette.accent });
  for (const hop of scene.hops) drawHop(ctx, hop, scene);
  ctx.restore();
}

function strokeLines(ctx: CanvasRenderingContext2D, { lines, layout }: Scene, type: Line['type']): void {
  for (const { from, to } of lines.filter((line) => line.type === type)) {
    const start = endOf(layout, from);
    const end = endOf(layout, to);
    if (start && end) strokeCurve(ctx, (share) => pointOnCurve(start, end, share), 1);
  }
}

/** A delivery under way ends in a dot, and a finished delivery in an arrowhead. */
function drawHop(ctx: CanvasRenderingContext2D, { from, to, share }: Hop, { layout, route }: Scene): void {
  const start = layout.spots.get(from);
  const end = layout.spots.get(to);
  if (start === undefined || end === undefined) return;
  // A delivery follows the line of its connection, which vis-network bends from the smaller id to the larger id.
  const pointAt = (part: number): Point =>
    from < to ? pointOnCurve(start, end, part) : pointOnCurve(end, start, 1 - part);
  const length = Math.max(1, Math.hypot(end.x - start.x, end.y - start.y));
  const isMain = route.has(to);
  const headLength = Math.min(isMain ? 10 : 7, length / 3);
  const tipShare = Math.max(0, 1 - (end.radius + 3) / length);
  const baseShare = share < 1 ? share : tipShare - headLength / length;
  ctx.lineWidth = isMain ? 2.2 : 1.2;
  ctx.globalAlpha = isMain ? 1 : share < 1 || end.labelWidth > 0 ? 0.6 : 0.22;
  strokeCurve(ctx, pointAt, baseShare);
  const base = pointAt(baseShare);
  const tip = pointAt(tipShare);
  ctx.beginPath();
  if (share < 1) ctx.arc(base.x, base.y, isMain ? 4.5 : 3, 0, 2 * Math.PI);
  else {
    const side = { x: 0.42 * (tip.y - base.y), y: 0.42 * (base.x - tip.x) };
    ctx.moveTo(tip.x, tip.y);
    ctx.lineTo(base.x + side.x, base.y + side.y);
    ctx.lineTo(base.x - side.x, base.y - side.y);
  }
  ctx.fill();
}

function strokeCurve(ctx: CanvasRenderingContext2D, pointAt: (share: number) => Point, endShare: number): void {
  ctx.beginPath();
  for (let step = 0; step <= curveSteps; step++) {
    const { x, y } = pointAt((endShare * step) / curveSteps);
    ctx.lineTo(x, y);
  }
  ctx.stroke();
}
