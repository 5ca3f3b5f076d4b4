/** Chooses the lines and texts of the graph, so that the graph stays readable with thousands of connections. */
import { cutMiddle, formatQuantity, formatRoundTrip, formatSpan } from './format.ts';
import {
  type Area,
  centreOf,
  type GraphLayout,
  overlap,
  type Point,
  pointOnCurve,
  titleAreaOf,
} from './graph-layout.ts';
import { boxOf } from './graph-seats.ts';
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

export type Tag = 'starts here' | 'this view' | 'only way' | 'TCP' | 'joined';

/** More lines between places would hide the way of a record, so bands replace these lines. */
const maxCrossingLines = 50;
/** More figures on bad lines would hide the arrows. The connections of a chosen machine list the other figures. */
const maxFigures = { bad: 3, band: 8 } as const;
const figureHeight = 20;
/** The mean width of a letter in the widest usual font. The style sheet cuts a text that is wider than that. */
const letterWidths = { name: 7.2, note: 5.7, metric: 6.6, tag: 5.6 } as const;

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

export interface Figure extends Point {
  readonly line: Line;
}

/** Returns the area that a figure may cover. */
export function areaOfFigure({ x, y, line }: Figure): Area {
  const width = line.figure.length * letterWidths.name + 14;
  return { left: x - width / 2, top: y - figureHeight / 2, width, height: figureHeight };
}

/** Returns a point on each line for its figure. A figure is left out if it would cover any other text, or a disc. */
export function placeFigures(lines: readonly Line[], layout: GraphLayout): Figure[] {
  const frames = [...layout.frames.values()];
  const taken = [
    ...[...layout.spots.values()].filter(({ labelWidth }) => labelWidth > 0).map(boxOf),
    ...frames.map(titleAreaOf),
    ...frames.filter(({ isFolded }) => isFolded),
  ];
  const figures: Figure[] = [];
  for (const line of lines) {
    const from = endOf(layout, line.from);
    const to = endOf(layout, line.to);
    if (line.figure === '' || from === undefined || to === undefined) continue;
    const placedCount = figures.filter((figure) => figure.line.type === line.type).length;
    if (placedCount >= maxFigures[line.type === 'band' ? 'band' : 'bad']) continue;
    const figure = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8]
      .map((share) => ({ ...pointOnCurve(from, to, share), line }))
      .find((candidate) => !taken.some((area) => overlap(area, areaOfFigure(candidate))));
    if (figure === undefined) continue;
    figures.push(figure);
    taken.push(areaOfFigure(figure));
  }
  return figures;
}

/** Shortens a machine's name to a width in pixels. The name of the place goes first, because the place's title has it. */
export function fitName(name: string, place: string, width: number): string {
  const maxLength = Math.floor(width / letterWidths.name);
  if (name.length <= maxLength) return name;
  return cutMiddle(
    place.length > 2 && name !== place ? name.replace(place, '…').replace(/-?…-?/, '…') : name,
    maxLength,
  );
}

/** Shortens a text such as `38.4 MiB · 0.9 s`, which loses its age first. The name of a program's metric takes the rest. */
export function fitNote(note: string, ownMetric: string | undefined, width: number): string {
  const whole = ownMetric === undefined ? note : `${ownMetric}: ${note}`;
  const value = whole.length * letterWidths.note > width ? note.replace(/ · .*/, '') : note;
  if (ownMetric === undefined) return value;
  const spareLetters = Math.floor((width - (value.length + 2) * letterWidths.note) / letterWidths.metric);
  return spareLetters < 3 ? value : `${cutMiddle(ownMetric, spareLetters)}: ${value}`;
}

/** Returns the first tags that fit side by side. */
export function fitTags(tags: readonly string[], width: number): string[] {
  let usedWidth = 0;
  return tags.filter((tag) => (usedWidth += tag.length * letterWidths.tag + 12) <= width);
}

/** Returns a value with a short unit, such as `3 %` for `3 % of a CPU`, because a label has no room for a long unit. */
export function shortQuantity(value: number, metric: { readonly name: string; readonly unit: string }): string {
  return formatQuantity(value, metric.unit, metric.name).replace(/ of .*/, '');
}

/** Returns an age in its largest unit, such as `0.4 s` or `10 min`. */
export function shortAge(seconds: number): string {
  return formatSpan(seconds).split(' ').slice(0, 2).join(' ');
}
