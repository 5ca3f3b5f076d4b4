/** Finds which network interface causes the errors in `system.network.errors`, a metric that sums all interfaces. */
import type { Reading } from '@starling/telemetry/feature';
import { parseInterfaces } from '@starling/telemetry/machine';

/**
 * Each network interface has a score of its recent errors. Whenever new errors occur, all scores are first multiplied
 * by this factor. Old errors thus fade, and the interface that is failing now gets the blame.
 */
const decay = 0.5;

export class InterfaceErrors {
  readonly #readTable: () => string;
  /**
   * The network error counts for each direction (receive and transmit). Each entry has the machine's total, and for
   * each interface its error count and a score of its recent errors.
   */
  readonly #seen = new Map<
    string,
    { total: number; interfaces: ReadonlyMap<string, { count: number; recent: number }> }
  >();

  /**
   * `readTable` returns the text of /proc/net/dev. It is called only when the machine's total error count has changed.
   */
  constructor(readTable: () => string) {
    this.#readTable = readTable;
  }

  update(readings: readonly Reading[]): void {
    for (const { metric, value: total } of readings) {
      if (metric.name !== 'system.network.errors' || total === undefined) continue;
      const direction = metric.attributes['network.io.direction'] ?? '';
      const before = this.#seen.get(direction);
      if (before?.total === total) continue;
      const interfaces = [...parseInterfaces(this.#readTable())].map(([name, counts]) => {
        const count = (direction === 'receive' ? counts.receiveErrors : counts.sendErrors) ?? 0;
        const known = before?.interfaces.get(name) ?? { count, recent: 0 };
        return [name, { count, recent: known.recent * decay + Math.max(0, count - known.count) }] as const;
      });
      this.#seen.set(direction, { total, interfaces: new Map(interfaces) });
    }
  }

  /**
   * Returns a phrase such as `on eth1` that names the network interface with the most errors. Up to three interfaces
   * are named, because a bonded interface also counts the errors of its members.
   */
  describe(direction: string): string | undefined {
    const interfaces = [...(this.#seen.get(direction)?.interfaces ?? [])];
    const highest = Math.max(0, ...interfaces.map(([, { recent }]) => recent));
    const names = interfaces.filter(([, { recent }]) => recent > highest / 2).map(([name]) => name);
    return names.length === 0 ? undefined : `on ${names.slice(0, 3).join(', ')}`;
  }
}
