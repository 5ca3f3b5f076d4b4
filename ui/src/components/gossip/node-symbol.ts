/** Draws a node of the graph: colour for the metric, shape for the state, opacity for the age of the value. */
import type { Spot } from '../../domain/graph-seats.ts';
import type { NodeState } from '../../domain/node-state.ts';
import type { Problem } from '../../plug-in.ts';

/** The colours of the style sheet. */
export type Palette = ReturnType<typeof readPalette>;

export function readPalette() {
  const style = getComputedStyle(document.documentElement);
  const read = (name: string) => style.getPropertyValue(name).trim();
  return {
    background: read('--surface'),
    text: read('--text'),
    textSecondary: read('--text-secondary'),
    accent: read('--accent'),
    ring: read('--ring'),
    badLink: read('--bad-link'),
    edge: read('--edge'),
    place: read('--background'),
    border: read('--border'),
    states: {
      alive: read('--alive'),
      suspect: read('--suspect'),
      failed: read('--failed'),
      left: read('--text-muted'),
    },
  };
}

export interface NodeStyle {
  readonly state: NodeState;
  /** The severity of the node's worst problem; null if the node has no problem. */
  readonly severity: Problem['severity'] | null;
  /** Colour of the metric value; null when the value is unknown. */
  readonly fill: string | null;
  readonly isStale: boolean;
  /** A ring marks the node whose view is shown, or the machine through which a place hangs on the rest. */
  readonly role: 'viewer' | 'hinge' | null;
  readonly isBehindRouter: boolean;
  /** True once the played record has arrived. */
  readonly isReached: boolean;
}

const staleAlpha = 0.45;
const line = 1.6;

export function drawSymbol(ctx: CanvasRenderingContext2D, style: NodeStyle, spot: Spot, palette: Palette): void {
  const { x, y, radius } = spot;
  const circle = (size: number): void => {
    ctx.beginPath();
    ctx.arc(x, y, Math.max(0, size), 0, 2 * Math.PI);
  };
  const isAlive = style.state === 'alive';
  // A translucent or hollow symbol first hides the lines behind it.
  Object.assign(ctx, { globalAlpha: 1, lineWidth: line, fillStyle: palette.place });
  circle(radius);
  if (!isAlive || style.isStale) ctx.fill();
  ctx.strokeStyle = isAlive ? palette.accent : palette.states[style.state];
  if (style.state === 'failed') drawCrossedBox(ctx, x, y, radius * 0.88);
  else if (isAlive) {
    Object.assign(ctx, { globalAlpha: style.isStale ? staleAlpha : 1, fillStyle: style.fill ?? palette.edge });
    ctx.fill();
    if (style.isReached) ctx.stroke();
  } else {
    ctx.setLineDash(style.state === 'suspect' ? [radius / 2.5] : []);
    ctx.stroke();
    ctx.setLineDash([]);
  }
  ctx.globalAlpha = 1;
  if (style.role !== null) {
    ctx.strokeStyle = style.role === 'viewer' ? palette.text : palette.states.suspect;
    circle(radius + 3.5);
    ctx.stroke();
  }
  if (style.isBehindRouter) drawRoof(ctx, spot, palette);
  if (isAlive && style.severity !== null)
    drawBadge(ctx, x + radius * 0.8, y - radius * 0.8, Math.max(3, radius * 0.65), palette, style.severity);
}

function drawRoof(ctx: CanvasRenderingContext2D, { x, y, radius }: Spot, palette: Palette): void {
  ctx.strokeStyle = palette.textSecondary;
  ctx.beginPath();
  ctx.moveTo(x - 1.4 * radius, y - 0.5 * radius);
  ctx.lineTo(x, y - 1.65 * radius);
  ctx.lineTo(x + 1.4 * radius, y - 0.5 * radius);
  ctx.stroke();
}

function problemColour({ states }: Palette, severity: Problem['severity']): string {
  return severity === 'critical' ? states.failed : states.suspect;
}

/** The shapes match the list "Needs attention": a triangle for a warning, a square for a critical problem. */
function drawBadge(
  ctx: CanvasRenderingContext2D,
  x: number,
  y: number,
  half: number,
  palette: Palette,
  severity: Problem['severity'],
): void {
  ctx.fillStyle = problemColour(palette, severity);
  ctx.strokeStyle = palette.background;
  ctx.lineWidth = half * 0.4;
  ctx.beginPath();
  if (severity === 'critical') ctx.rect(x - half * 0.8, y - half * 0.8, half * 1.6, half * 1.6);
  else {
    ctx.moveTo(x, y - half);
    ctx.lineTo(x + half * 1.1, y + half * 0.9);
    ctx.lineTo(x - half * 1.1, y + half * 0.9);
    ctx.closePath();
  }
  ctx.stroke();
  ctx.fill();
}

function drawCrossedBox(ctx: CanvasRenderingContext2D, x: number, y: number, half: number): void {
  const arm = half * 0.45;
  ctx.beginPath();
  ctx.rect(x - half, y - half, 2 * half, 2 * half);
  ctx.moveTo(x - arm, y - arm);
  ctx.lineTo(x + arm, y + arm);
  ctx.moveTo(x + arm, y - arm);
  ctx.lineTo(x - arm, y + arm);
  ctx.stroke();
}
