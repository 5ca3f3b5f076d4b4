/** Draws values over time with uPlot. All plots share one cursor. */
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { axisEndMs, type PlotContent, type PlotLine } from '../../domain/chart-content.ts';
import { formatDateTime, formatQuantity, formatTimeOfDay } from '../../domain/format.ts';
import { wholeSeconds } from '../../domain/page-url.ts';
import { stackedValues } from '../../domain/series-plot.ts';
import { roundCeiling } from '../../domain/series.ts';
import type { Period } from '../../domain/view-history.ts';

export interface PlotListener {
  /** Null when the pointer has left. */
  readonly point: (atMs: number | null) => void;
  readonly zoom: (period: Period) => void;
}

export interface PlotSize {
  readonly width: number;
  readonly height: number;
}

export class TimePlot {
  readonly #plot: uPlot;
  readonly #style = getComputedStyle(document.documentElement);
  #content: PlotContent;

  /** Later contents must have the same lines, and the colour scheme must stay the same. */
  constructor(container: HTMLElement, size: PlotSize, content: PlotContent, listener: PlotListener) {
    this.#content = content;
    this.#plot = new uPlot(this.#options(size, listener), this.#data(), container);
  }

  show(content: PlotContent): void {
    this.#content = content;
    this.#plot.setData(this.#data());
  }

  resize({ width, height }: PlotSize): void {
    if (width !== this.#plot.width || height !== this.#plot.height) this.#plot.setSize({ width, height });
  }

  destroy(): void {
    this.#plot.destroy();
  }

  #read(variable: string): string {
    return this.#style.getPropertyValue(variable).trim();
  }

  #data(): uPlot.AlignedData {
    return [[...this.#content.timesMs], ...this.#drawnValues()];
  }

  /** A stack is drawn from its top down, so that each layer covers the lower part of the layer above it. */
  #drawnValues(): (number | null)[][] {
    const { lines, isStacked } = this.#content;
    return isStacked === true ? stackedValues(lines).reverse() : lines.map(({ values }) => [...values]);
  }

  #format(value: number): string {
    const { unit, name } = this.#content.chart;
    return formatQuantity(value, unit, name).replace(/(\.\d*[1-9])0+\b|\.0+\b/, '$1');
  }

  #valueRange(): [number, number] {
    const { chart, thresholds } = this.#content;
    if (chart.isShare) return [0, 1];
    const known = [...thresholds, ...this.#drawnValues().flatMap((values) => values.filter((value) => value !== null))];
    const isBytes = chart.unit.startsWith('By');
    const low = -roundCeiling(-Math.min(0, ...known), isBytes);
    const high = roundCeiling(Math.max(chart.minTop, ...known), isBytes);
    return [low, high > low ? high : 1];
  }

  #options({ width, height }: PlotSize, listener: PlotListener): uPlot.Options {
    const { lines, isStacked } = this.#content;
    const axis = {
      stroke: this.#read('--text-muted'),
      font: `11px ${this.#read('--font-sans')}`,
      ticks: { show: false },
    };
    const isFilled =
      this.#content.lines.filter(({ isComparison }) => !isComparison).length === 1 ||
      this.#content.chart.name.includes('filesystem');
    return {
      width,
      height,
      ms: 1,
      // The last label of the time axis may have seconds, and half of that label extends beyond the plot.
      padding: [8, 26, 0, 0],
      legend: { show: false },
      cursor: { y: false, sync: { key: 'machine' }, drag: { setScale: false, dist: 6 }, points: { size: 6 } },
      scales: {
        x: { range: () => [wholeSeconds(this.#content.period.fromMs), wholeSeconds(axisEndMs(this.#content))] },
        y: { range: () => this.#valueRange() },
      },
      axes: [
        {
          ...{ ...axis, size: 22, gap: 4, space: 64, grid: { show: false } },
          values: (_, times, _axis, _space, stepMs) => times.map((atMs) => axisTime(atMs, stepMs)),
        },
        {
          ...{ ...axis, gap: 6, grid: { stroke: this.#read('--border'), width: 1 } },
          // Most plots share one width of this axis. A long label, such as `16 min 40 s`, widens its own axis.
          size: (_, labels: string[] | null) => Math.max(68, ...(labels ?? []).map(({ length }) => 7 * length + 6)),
          splits: (_, _axis, low, high) => [low, (low + high) / 2, high],
          values: (_, values) => values.map((value) => (value === 0 ? '0' : this.#format(value))),
        },
      ],
      series: [
        {},
        ...(isStacked === true
          ? lines.map((line) => this.#layer(line)).reverse()
          : lines.map((line, i) => this.#series(line, isFilled && i === 0))),
      ],
      hooks: {
        draw: [
          (plot) => this.#drawBands(plot),
          (plot) => this.#drawThresholds(plot),
          (plot) => this.#drawTicks(plot),
          (plot) => this.#drawForecasts(plot),
        ],
        setCursor: [
          (plot) => {
            const { left = -1, event } = plot.cursor;
            // Without an event, this plot only follows the cursor of another one.
            if (event) listener.point(left < 0 ? null : plot.posToVal(left, 'x'));
          },
        ],
        setSelect: [
          (plot) => {
            const { left, width: length } = plot.select;
            if (length > 0)
              listener.zoom({ fromMs: plot.posToVal(left, 'x'), toMs: plot.posToVal(left + length, 'x') });
            plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
          },
        ],
      },
    };
  }

  #series({ colour, isComparison }: PlotLine, isFilled: boolean): uPlot.Series {
    const stroke = this.#read(colour);
    return {
      ...{ stroke, width: isComparison ? 1.2 : 1.5 },
      ...(isComparison && { dash: [2 * devicePixelRatio, 3 * devicePixelRatio] }),
      ...(isFilled && { fill: `${stroke}12` }),
      // A value between two gaps has no line.
      points: { show: false, size: 3, fill: stroke, filter: (plot, index) => loneIndexes(plot.data[index] ?? []) },
    };
  }

  #layer(line: PlotLine): uPlot.Series {
    return { ...this.#series(line, false), width: 1, fill: this.#read(line.colour) };
  }

  #drawBands(plot: uPlot): void {
    const { ctx, bbox } = plot;
    const xOf = (atMs: number): number =>
      Math.min(bbox.left + bbox.width, Math.max(bbox.left, plot.valToPos(atMs, 'x', true)));
    ctx.save();
    for (const { fromMs, toMs, colour, label } of this.#content.bands) {
      const [left, width] = [xOf(fromMs), Math.max(2, xOf(toMs) - xOf(fromMs))];
      ctx.fillStyle = `${this.#read(colour)}1f`;
      ctx.fillRect(left, bbox.top, width, bbox.height);
      Object.assign(ctx, { fillStyle: this.#read(colour), textAlign: 'left', textBaseline: 'top' });
      ctx.font = `${11 * devicePixelRatio}px ${this.#read('--font-sans')}`;
      if (ctx.measureText(label).width + 12 * devicePixelRatio < width)
        ctx.fillText(label, left + 6 * devicePixelRatio, bbox.top + 6 * devicePixelRatio);
    }
    ctx.restore();
  }

  /** Each change is a triangle above the plot, and a faint line through it. */
  #drawTicks(plot: uPlot): void {
    const { ctx, bbox } = plot;
    const size = 4 * devicePixelRatio;
    ctx.save();
    ctx.fillStyle = this.#read('--accent');
    for (const { atMs } of this.#content.ticks) {
      const x = Math.round(plot.valToPos(atMs, 'x', true));
      if (x < bbox.left || x > bbox.left + bbox.width) continue;
      ctx.globalAlpha = 0.3;
      ctx.fillRect(x, bbox.top, devicePixelRatio, bbox.height);
      ctx.globalAlpha = 1;
      ctx.beginPath();
      ctx.moveTo(x - size, bbox.top - 1.75 * size);
      ctx.lineTo(x + size, bbox.top - 1.75 * size);
      ctx.lineTo(x, bbox.top);
      ctx.fill();
    }
    ctx.restore();
  }

  #drawForecasts(plot: uPlot): void {
    const { ctx, bbox } = plot;
    const pointOf = (atMs: number, value: number): [number, number] => [
      plot.valToPos(atMs, 'x', true),
      plot.valToPos(value, 'y', true),
    ];
    ctx.save();
    ctx.beginPath();
    ctx.rect(bbox.left, 0, bbox.width, bbox.top + bbox.height);
    ctx.clip();
    ctx.lineWidth = 2 * devicePixelRatio;
    ctx.lineCap = 'round';
    ctx.setLineDash([0, 5 * devicePixelRatio]);
    for (const { fromMs, fromValue, fullAtMs, colour } of this.#content.forecasts) {
      ctx.strokeStyle = this.#read(colour);
      ctx.beginPath();
      ctx.moveTo(...pointOf(fromMs, fromValue));
      ctx.lineTo(...pointOf(fullAtMs, 1));
      ctx.stroke();
    }
    ctx.restore();
  }

  #drawThresholds(plot: uPlot): void {
    const { ctx, bbox } = plot;
    ctx.save();
    for (const value of this.#content.thresholds) {
      const y = Math.round(plot.valToPos(value, 'y', true));
      ctx.strokeStyle = this.#read('--suspect');
      ctx.lineWidth = devicePixelRatio;
      ctx.setLineDash([4 * devicePixelRatio, 3 * devicePixelRatio]);
      ctx.beginPath();
      ctx.moveTo(bbox.left, y);
      ctx.lineTo(bbox.left + bbox.width, y);
      ctx.stroke();
    }
    ctx.restore();
  }
}

/** Returns `2026-11`, `11-24`, `14:10` or `14:10:05`, by the distance between two labels. Midnight is a date. */
function axisTime(atMs: number, stepMs: number): string {
  const dayMs = 86_400_000;
  const time = formatTimeOfDay(atMs);
  if (stepMs < dayMs && time !== '00:00:00') return time.slice(0, stepMs < 60_000 ? 8 : 5);
  const dateTime = formatDateTime(new Date(atMs).toISOString());
  return stepMs < 28 * dayMs ? dateTime.slice(5, 10) : dateTime.slice(0, 7);
}

function loneIndexes(values: ArrayLike<number | null | undefined>): number[] {
  const isKnown = (i: number): boolean => typeof values[i] === 'number';
  return Array.from(values, (_, i) => i).filter((i) => isKnown(i) && !isKnown(i - 1) && !isKnown(i + 1));
}
