/** Names the interface behind `system.network.errors`, which is the sum of all interfaces. */
import type { Reading } from '../feature.js';

/** The columns of /proc/net/dev that count errors, by direction. */
const errorColumns: Readonly<Record<string, number>> = { receive: 2, transmit: 10 };
/** Earlier errors count half after each reading that has new errors. */
const decay = 0.5;

export class InterfaceErrors {
  readonly #readTable: () => string;
  /** By direction: the sum of all interfaces, and the count and the recent errors of each interface. */
  readonly #seen = new Map<
    string,
    { total: number; interfaces: ReadonlyMap<string, { count: number; recent: number }> }
  >();

  /** `readTable` returns the text of /proc/net/dev. It is called only when the sum has changed. */
  constructor(readTable: () => string) {
    this.#readTable = readTable;
  }

  update(readings: readonly Reading[]): void {
    for (const { metric, value: total } of readings) {
      if (metric.name !== 'system.network.errors' || total === undefined) continue;
      const direction = metric.attributes['network.io.direction'] ?? '';
      const before = this.#seen.get(direction);
      if (before?.total === total) continue;
      const lines = [...this.#readTable().matchAll(/^ *(\S+): *(\d.*)$/gm)];
      const interfaces = lines.map(([, name = '', counts = '']) => {
        const count = Number(counts.split(/ +/)[errorColumns[direction] ?? -1] ?? 0);
        const known = before?.interfaces.get(name) ?? { count, recent: 0 };
        return [name, { count, recent: known.recent * decay + Math.max(0, count - known.count) }] as const;
      });
      this.#seen.set(direction, { total, interfaces: new Map(interfaces) });
    }
  }

  /**
   * Returns words such as `on eth1`. A bond repeats its links' errors, so up to three interfaces near the highest count
   * are named.
   */
  describe(direction: string): string | undefined {
    const interfaces = [...(this.#seen.get(direction)?.interfaces ?? [])];
    const highest = Math.max(0, ...interfaces.map(([, { recent }]) => recent));
    const names = interfaces.filter(([, { recent }]) => recent > highest / 2).map(([name]) => name);
    return names.length === 0 ? undefined : `on ${names.slice(0, 3).join(', ')}`;
  }
}
