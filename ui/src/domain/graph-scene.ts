/** Chooses the lines and texts of the graph, so that the graph stays readable with thousands of connections. */
import { cutMiddle, formatQuantity, formatRoundTrip, formatSpan } from './format.ts';
import { centreOf, type GraphLayout, type Point, pointOnCurve } from './graph-layout.ts';
import type { Mesh, MeshLink } from './mesh.ts';

export interface Line {
  /** Node ids, or for a band the keys of two places. */
  readonly from: string;
  readonly to: string;
  /** A `marked` line is a connection of the chosen machine. A `band` stands for all connections between two places. */
  readonly type: 'plain' | 'marked' | 'bad' | 'band';
  readonly isTcp: boolean;
  /** The fault of a bad line, or the round trip of a band. It may be empty. */
  readonly figure: string;
}

/** More lines between places would hide the way of a record, so bands replace these lines. */
const maxCrossingLines = 50;
const maxFigures = 8;
/** Half the size of a figure such as `30 % loss`. */
const figureReach = { x: 32, y: 10 } as const;
const letterWidth = 6.9;

export function linesOf({ links, paths, placeKeys }: Mesh, folded: ReadonlySet<string>, chosen: string | null): Line[] {
  const placeOf = (id: string): string => placeKeys.get(id) ?? '';
  const isCrossing = ({ from, to }: MeshLink): boolean => placeOf(from) !== placeOf(to);
  const open = links.filter(({ from, to }) => !folded.has(placeOf(from)) && !folded.has(placeOf(to)));
  const isCrowded = open.filter(isCrossing).length > maxCrossingLines;
  const usual = new Set(isCrowded ? open.filter((link) => !isCrossing(link)) : open);
  const lines = links.flatMap((link): Line[] => {
    const { from, to, fault, tcpReason } = link;
    const type = fault !== null ? 'bad' : from === chosen || to === chosen ? 'marked' : 'plain';
    return type === 'plain' && !usual.has(link)
      ? []
      : [{ from, to, type, isTcp: tcpReason !== null, figure: fault ?? '' }];
  });
  const bands = paths.flatMap(({ from, to, roundTripSeconds }): Line[] => {
    const { number, unit } = formatRoundTrip(roundTripSeconds);
    const figure = roundTripSeconds !== null && folded.has(from) && folded.has(to) ? `${number} ${unit}` : '';
    const replacesLines = isCrowded || folded.has(from) || folded.has(to);
    return replacesLines ? [{ from, to, type: 'band', isTcp: false, figure }] : [];
  });
  return [...lines, ...bands];
}

/** Returns the position of a machine, or the centre of a place. */
export function endOf({ spots, frames }: GraphLayout, id: string): Point | undefined {
  const frame = frames.get(id);
  return frame === undefined ? spots.get(id) : centreOf(frame);
}

/** Returns a point on each line for its figure. A figure is left out if it would cover a label, a disc or a figure. */
export function placeFigures(lines: readonly Line[], layout: GraphLayout): (Point & { readonly line: Line })[] {
  const taken = [...layout.spots.values()]
    .filter(({ labelWidth }) => labelWidth > 0)
    .map(({ x, y, isLabelAbove }) => ({ x, y: y + (isLabelAbove ? -18 : 18), reachX: figureReach.x, reachY: 26 }));
  const isOnDisc = ({ x, y }: Point): boolean =>
    [...layout.frames.values()].some(
      (frame) => frame.isFolded && Math.hypot(centreOf(frame).x - x, centreOf(frame).y - y) < frame.width / 2 + 16,
    );
  const isFree = ({ x, y }: Point): boolean =>
    taken.every(
      (box) => Math.abs(box.x - x) > box.reachX + figureReach.x || Math.abs(box.y - y) > box.reachY + figureReach.y,
    );
  return lines
    .filter(({ figure }) => figure !== '')
    .slice(0, maxFigures)
    .flatMap((line) => {
      const from = endOf(layout, line.from);
      const to = endOf(layout, line.to);
      if (from === undefined || to === undefined) return [];
      const point = [0.5, 0.4, 0.6, 0.3, 0.7]
        .map((share) => pointOnCurve(from, to, share))
        .find((candidate) => isFree(candidate) && (line.type === 'bad' || !isOnDisc(candidate)));
      if (point === undefined) return [];
      taken.push({ ...point, reachX: figureReach.x, reachY: figureReach.y });
      return { ...point, line };
    });
}

/** Shortens a machine's name to a width in pixels. The name of the place goes first, because the place's title has it. */
export function fitName(name: string, place: string, width: number): string {
  const maxLength = Math.floor(width / letterWidth);
  if (name.length <= maxLength) return name;
  return cutMiddle(
    place.length > 2 && name !== place ? name.replace(place, '…').replace(/-?…-?/, '…') : name,
    maxLength,
  );
}

/** Returns a value with a short unit, such as `3 %` for `3 % of a CPU`, because a label has no room for a long unit. */
export function shortQuantity(value: number, metric: { readonly name: string; readonly unit: string }): string {
  return formatQuantity(value, metric.unit, metric.name).replace(/ of .*/, '');
}

/** Returns an age in its largest unit, such as `0.4 s` or `10 min`. */
export function shortAge(seconds: number): string {
  return formatSpan(seconds).split(' ').slice(0, 2).join(' ');
}
