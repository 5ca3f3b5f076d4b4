/** Reads the last minutes of a service's log, from the journal or the container engine, and from the service's log files. */
import { quoteForeignText } from '../../platform/foreign-text.ts';
import { reasonOf, type Unknown, unknown } from '@starling/telemetry/machine';
import { type Machine, scanIntervalMs } from '../../machine/machine.ts';
import { processesAt, processesIn } from '../../machine/processes.ts';
import { isContainerUnit } from '../../machine/unit-names.ts';
import { LogFile, openLogsOf, ownedLogsOf } from './log-files.ts';
import type { Excerpt } from './log-patterns.ts';
import type { Excerpts, Log } from './log-source.ts';

const searchIntervalMs = 10 * 60_000;
/** The journal and the engine are asked for a number of lines, and answer in one piece. */
const bytesPerLine = 256;
const maxAnswerBytes = 16 * 1_024 * 1_024;
const journalEntry = /^(\d+\.\d+) ([^:\n]*): (.*(?:\n .*)*)/gm;

export class ServiceLog implements Log {
  readonly #machine: Machine;
  readonly #unit: string;
  readonly #closedJournal: () => Unknown | null;
  #files: readonly LogFile[] = [];
  #searchedAtMs = Number.NEGATIVE_INFINITY;

  /** @param closedJournal tells why the journal is closed, since journalctl may answer from a user's journal instead of failing */
  constructor(machine: Machine, unit: string, closedJournal = (): Unknown | null => null) {
    this.#closedJournal = closedJournal;
    this.#machine = machine;
    this.#unit = unit;
  }

  get hasOpenFiles(): boolean {
    return this.#files.length > 0 && this.obstacle === undefined;
  }

  get obstacle(): string | undefined {
    return this.#files.find(({ obstacle }) => obstacle !== undefined)?.obstacle;
  }

  async mark(group: string | undefined, nowMs: number): Promise<void> {
    const machine = this.#machine;
    const { ownAddress } = machine.host.system;
    const formerFiles = this.#files;
    // The paths of a container's files mean nothing on its machine.
    if (group !== undefined && !isContainerUnit(this.#unit) && nowMs - this.#searchedAtMs >= searchIntervalMs) {
      const processes = processesIn(machine, group);
      const open = openLogsOf(machine, processes);
      // A service between two runs has no process that could prove anything, and keeps its files.
      if (processes.length > 0 || this.#files.length === 0)
        this.#follow(open.length > 0 ? open : ownedLogsOf(machine, this.#unit, processes));
      if (processes.length > 0) this.#searchedAtMs = nowMs;
    }
    // On a shared machine, the service without a unit is the program that listens at the address of this node.
    if (this.#unit === '' && this.#files.length === 0 && ownAddress !== undefined)
      this.#follow(openLogsOf(machine, await processesAt(machine, ownAddress)));
    const dropped = formerFiles.filter((file) => !this.#files.includes(file));
    for (const file of [...this.#files, ...dropped]) {
      await file.mark(nowMs);
      if (file.isGone && group !== undefined) file.checkDeletion(processesIn(machine, group));
    }
    // The search misses a file whose folder or owner has changed. A closed file stays, so that its loss is reported.
    const closed = dropped.find(({ obstacle }) => obstacle !== undefined);
    const hasSuccessor = this.#files.some((file) => !formerFiles.includes(file));
    if (closed !== undefined && !hasSuccessor) this.#files = [...this.#files, closed];
    if (this.#files.some(({ isGone }) => isGone)) this.searchAgain();
  }

  searchAgain(): void {
    this.#searchedAtMs = Number.NEGATIVE_INFINITY;
  }

  async read(fromMs: number, untilMs: number, maxBytes: number): Promise<Excerpts> {
    const excerpts: Excerpts = new Map(this.#files.map((file) => [file.path, file.read(fromMs, untilMs, maxBytes)]));
    const answerBytes = Math.min(maxBytes, maxAnswerBytes);
    if (isContainerUnit(this.#unit))
      excerpts.set('container', await this.#readContainerLog(fromMs, untilMs, Math.ceil(answerBytes / bytesPerLine)));
    else if (this.#machine.systemd.isPresent && this.#unit !== '')
      excerpts.set('journal', this.#closedJournal() ?? (await this.#readJournal(fromMs, untilMs, answerBytes)));
    return excerpts;
  }

  #startedAtMs(): number {
    const workloads = this.#machine.inventory(scanIntervalMs).workloads();
    return workloads?.find(({ name }) => name === this.#unit)?.createdMs ?? 0;
  }

  #follow(paths: readonly string[]): void {
    const known = new Map(this.#files.map((file) => [file.path, file]));
    this.#files = paths.map((path) => known.get(path) ?? new LogFile(this.#machine, path));
  }

  /**
   * The engine takes the last lines of the whole log before it applies the end of the span. So the node asks up to the present,
   * because only then does the number of lines show whether the answer reaches back to the start of the span.
   */
  async #readContainerLog(fromMs: number, untilMs: number, maxLines: number): Promise<Excerpt | Unknown> {
    const { engine, clock } = this.#machine;
    const nowMs = Math.max(untilMs, clock.now().wallMs);
    let asked = maxLines;
    let entries = await engine.readLog(this.#unit, fromMs, nowMs, asked);
    // Long lines make the answer too large.
    entries ??= await engine.readLog(this.#unit, fromMs, nowMs, (asked = Math.ceil(maxLines / 8)));
    if (entries === null) return unknown('the engine gives no log; check its logging driver and its proxy');
    const oldestMs = entries[0]?.atMs ?? untilMs;
    const startedAtMs = this.#startedAtMs();
    // A container that was only restarted has kept the lines of its earlier runs.
    const isYoung = startedAtMs > fromMs && (await engine.readLog(this.#unit, 0, fromMs, asked))?.length === 0;
    const startMs = entries.length >= asked ? oldestMs : isYoung ? Math.min(oldestMs, startedAtMs) : fromMs;
    const lines = entries.flatMap(({ atMs, line }) => (atMs >= fromMs && atMs < untilMs ? `${line}\n` : []));
    const beginsWithService = isYoung && entries.length < asked;
    return { text: lines.join(''), spanMs: Math.max(0, untilMs - startMs), beginsWithService };
  }

  async #readJournal(fromMs: number, untilMs: number, maxBytes: number): Promise<Excerpt | Unknown> {
    const maxLines = Math.ceil((2 * maxBytes) / bytesPerLine);
    // The entries up to the start of the unit show whether it has run before.
    const endMs = Math.max(untilMs, Math.min(this.#startedAtMs() + 1_000, this.#machine.clock.now().wallMs));
    const span = [`--since=@${Math.floor(fromMs / 1_000)}`, `--until=@${Math.ceil(endMs / 1_000)}`];
    const output = await askJournal(this.#machine, [`--unit=${this.#unit}`, `--lines=${maxLines}`, ...span], maxBytes);
    if (typeof output !== 'string') return output;
    const entries = [...output.matchAll(journalEntry)].reverse();
    // An output that a limit has ended lacks its last line end, and its oldest entry is incomplete.
    const isCut = entries.length >= maxLines || (output !== '' && !output.endsWith('\n'));
    const isYoung = entries[0]?.[2] === 'systemd[1]' && /^Start(?:ing|ed) /.test(entries[0][3] ?? '');
    const oldestMs = isCut || isYoung ? 1_000 * Number(entries.shift()?.[1] ?? untilMs / 1_000) : fromMs;
    const lines = entries.flatMap(([, seconds = '', program = '', message = '']) => {
      const atMs = Math.round(1_000 * Number(seconds));
      // The findings about a unit already say what systemd logs about the unit.
      if (program === 'systemd[1]' || atMs < fromMs || atMs >= untilMs) return [];
      // journalctl aligns the further lines of a message with its first line.
      return `${message.replaceAll(`\n${' '.repeat(seconds.length + program.length + 3)}`, '\n')}\n`;
    });
    return { text: lines.join(''), spanMs: Math.max(0, untilMs - oldestMs) };
  }
}

/** Returns the entries that `args` select, the latest first, so that a limit cuts off the oldest entries. */
export async function askJournal(
  { host, root }: Machine,
  args: readonly string[],
  maxBytes: number,
): Promise<string | Unknown> {
  if (root !== '') return unknown('the journal is closed to a container; install the node on the host');
  const format = ['--output=short-unix', '--no-hostname', '--quiet', '--no-pager', '--reverse'];
  return host.run('journalctl', [...args, ...format], maxBytes).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return unknown('journalctl is not installed');
    const isClosed = /permission/i.test(reasonOf(error));
    return unknown(
      isClosed ? 'the journal is closed; add the node to the group systemd-journal' : quoteForeignText(reasonOf(error)),
    );
  });
}
