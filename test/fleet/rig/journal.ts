/** The journal of a made-up machine, and the `journalctl` that reads the journal. */
import type { Machine } from './machine.ts';

export class Journal {
  /** The unit of each call of `journalctl`. */
  readonly reads: string[] = [];
  readonly #machine: Machine;
  readonly #entries = new Map<string, { readonly second: number; readonly line: string }[]>();

  constructor(machine: Machine) {
    this.#machine = machine;
    machine.programs.set('journalctl', (args) => this.#read(args));
  }

  write(unit: string, line: string): void {
    const entries = this.#entries.get(unit) ?? [];
    this.#entries.set(unit, entries);
    entries.push({ second: this.#machine.wallMs() / 1_000, line });
  }

  /** Prints the newest entry first, as `--reverse` does. */
  #read(args: readonly string[]): string {
    const valueOf = (name: string): string => new RegExp(`--${name}=@?(\\S+)`).exec(args.join(' '))?.[1] ?? '';
    const since = Number(valueOf('since'));
    const until = Number(valueOf('until'));
    this.reads.push(valueOf('unit'));
    return (this.#entries.get(valueOf('unit')) ?? [])
      .filter(({ second }) => second >= since && second <= until)
      .slice(-Number(valueOf('lines')))
      .reverse()
      .map(({ second, line }) => `${second.toFixed(6)} x[7]: ${line}\n`)
      .join('');
  }
}
