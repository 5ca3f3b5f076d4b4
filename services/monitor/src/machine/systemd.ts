/** Asks systemd about its units. `systemctl` needs no privileges for that. */
import { type Files, isAbsence, NoAnswerError, orUnknown, reasonOf } from '@starling/telemetry/machine';

const properties = [
  'Id',
  'LoadState',
  'UnitFileState',
  'ActiveState',
  'SubState',
  'Result',
  'Job',
  'NRestarts',
  'Restart',
  'TriggeredBy',
  'Type',
  'MemoryMax',
  'RuntimeMaxUSec',
  'ExecStop',
  'ExecMainCode',
  'ExecMainStatus',
  'ExecMainExitTimestampMonotonic',
  'InactiveExitTimestampMonotonic',
  'ActiveEnterTimestampMonotonic',
  'ActiveExitTimestampMonotonic',
  'InactiveEnterTimestampMonotonic',
] as const;

/** The properties of a unit, as `systemctl show` prints them. A property that the unit lacks is absent. */
export type UnitProperties = Readonly<Partial<Record<(typeof properties)[number], string>>>;

export type Units = ReadonlyMap<string, UnitProperties>;

/** The directory in which systemd keeps a symlink for each running unit. The link's target changes with every start. */
const invocationFolder = '/run/systemd/units';
export const maxUnitsPerRequest = 512;
const listOptions = ['--plain', '--no-legend', '--full', '--no-pager'];
/** A unit can fail without a run, so the list of ended units is renewed after this time even if no unit has started. */
const maxListAgeMs = 5 * 60_000;
/** Matches the error of systemctl on a machine without D-Bus. Version 253 and later say "system scope bus". */
const lacksBusPattern = /^Failed to connect to .*bus.*: No such file or directory/;

export class Systemd {
  readonly #machine: Files;
  readonly #listeners: ((units: Units | null) => void)[] = [];
  #hasAnswered = false;
  #error = '';
  #isTimeout = false;
  #hasJustFailed = false;
  #endedCount = 0;
  #ended: { readonly units: Units; readonly changedAtMs: number | null; readonly atMs: number } | null = null;

  constructor(machine: Files) {
    this.#machine = machine;
  }

  /** False without systemd, and in a container that observes its host. All answers are then empty. */
  get isPresent(): boolean {
    return this.#machine.root === '' && this.#machine.stat('/run/systemd/system') !== null;
  }

  /** Why systemd gave no answer the last time that it gave none. */
  get error(): string {
    return this.#error;
  }

  /** True if `error` is a timeout. */
  get isTimeout(): boolean {
    return this.#isTimeout;
  }

  /** True if the machine has no D-Bus, which `systemctl` needs unless it runs as root. All answers are then empty. */
  get lacksBus(): boolean {
    return !this.#hasAnswered && lacksBusPattern.test(this.#error);
  }

  /** True if the machine has systemd, but `systemctl` has failed on every call of this node. */
  get isOutOfReach(): boolean {
    return !this.#hasAnswered && this.#hasJustFailed;
  }

  /** Why the units of a machine with systemd are unknown, or null. The machines of a cluster are watched by their pods. */
  get obstacle(): string | null {
    const { root, host, stat } = this.#machine;
    if (root !== '' && host.system.container === 'container' && orUnknown(() => stat('/run/systemd/system')) !== null)
      return 'the node runs in a container';
    if (this.lacksBus) return 'systemctl needs D-Bus; install the package dbus';
    return this.#hasJustFailed ? this.#error : null;
  }

  /** True if more units have ended than `endedUnits` returns. */
  get hasTooManyEndedUnits(): boolean {
    return this.#endedCount > maxUnitsPerRequest;
  }

  /** Returns the properties of the given systemd units, by unit name, or null if systemd does not answer. */
  async show(units: readonly string[]): Promise<Units | null> {
    if (units.length === 0) return new Map();
    const names = [...new Set(units)].slice(0, maxUnitsPerRequest);
    const output = await this.#run('show', `--property=${properties.join(',')}`, '--', ...names);
    if (output === null) return null;
    const blocks = output.split('\n\n').map((block): UnitProperties => {
      const pairs = [...block.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value] as const);
      // A unit with several stop commands has a line for each command. Keep the first line.
      return Object.fromEntries(pairs.reverse());
    });
    return new Map(blocks.flatMap((block) => (block.Id === undefined ? [] : [[block.Id, block]])));
  }

  /** Returns the answer of `systemctl show` for other properties than `show` asks for, or null if systemd does not answer. */
  async showText(units: readonly string[], names: readonly string[]): Promise<string | null> {
    return units.length === 0 ? '' : this.#run('show', `--property=${names.join(',')}`, '--', ...units);
  }

  /** Returns false if the machine is known to be neither booting nor shutting down. */
  async mayBeInTransition(): Promise<boolean> {
    const output = await this.#run('show', '--property=SystemState');
    return output === null || /=(?:initializing|starting|stopping)/.test(output);
  }

  /** Returns true only if systemd confirms that the machine is shutting down. */
  async confirmsShutdown(): Promise<boolean> {
    return (await this.#run('show', '--property=SystemState'))?.includes('=stopping') === true;
  }

  /**
   * Returns the units that have failed, are stopping, or wait for their automatic restart; null if systemd does not
   * answer. No program is started while all units are well and none has started or ended.
   */
  async endedUnits(): Promise<Units | null> {
    const units = await this.#askForEndedUnits();
    for (const listener of this.#listeners) listener(units);
    return units;
  }

  /** Calls `listener` with each result of `endedUnits`, whichever feature has asked for the scan. */
  onEndedUnits(listener: (units: Units | null) => void): void {
    this.#listeners.push(listener);
  }

  async #askForEndedUnits(): Promise<Units | null> {
    const atMs = this.#machine.clock.now().monotonicMs;
    const changedAtMs = this.changedAtMs();
    const isCurrent =
      changedAtMs !== null && changedAtMs === this.#ended?.changedAtMs && atMs - this.#ended.atMs < maxListAgeMs;
    const known = isCurrent ? this.#ended?.units : undefined;
    if (known?.size === 0) return known;
    const output = await this.#run('list-units', '--state=failed,auto-restart,deactivating', ...listOptions);
    if (output === null) return null;
    // Old versions print a bullet before the unit's name.
    const names = [...output.matchAll(/^(?:[●*×] +)?(\S+) /gm)].map(([, unit = '']) => unit);
    this.#endedCount = names.length;
    const isStillFailed = (name: string): boolean => known?.get(name)?.ActiveState === 'failed';
    if (known?.size === names.length && names.every(isStillFailed)) return known;
    const units = await this.show(names);
    if (units !== null) this.#ended = { units, changedAtMs, atMs };
    return units;
  }

  /** Returns systemd's socket units, keyed by their port, such as `22` or `53/udp`; null if systemd does not answer. */
  async socketUnits(): Promise<ReadonlyMap<string, string> | null> {
    const output = await this.#run('list-sockets', '--show-types', ...listOptions);
    if (output === null) return null;
    const lines = [...output.matchAll(/^\S+:(\d+)\S* +(Stream|Datagram) +(\S+\.socket)/gm)];
    return new Map(lines.map(([, port = '', type, unit = '']) => [type === 'Stream' ? port : `${port}/udp`, unit]));
  }

  /** Returns when a unit last started or stopped, or null on a machine without systemd. */
  changedAtMs(): number | null {
    return this.#machine.stat(invocationFolder)?.mtimeMs ?? null;
  }

  /**
   * Returns systemd's invocation id for each running service. The ids are read from /run, without starting `systemctl`.
   */
  invocations(): ReadonlyMap<string, string> {
    const links = this.#machine.list(invocationFolder).filter((name) => /^invocation:.*\.service$/.test(name));
    return new Map(
      links.map((link) => [link.slice('invocation:'.length), this.#machine.readLink(`${invocationFolder}/${link}`)]),
    );
  }

  /** Calls `listener` whenever a unit starts or ends, however short its run is. */
  onRunChange(listener: (unit: string) => void): void {
    this.#machine.watch(invocationFolder, (name) => {
      if (name.startsWith('invocation:')) listener(name.slice('invocation:'.length));
    });
  }

  async #run(...args: string[]): Promise<string | null> {
    if (!this.isPresent) return '';
    try {
      const output = await this.#machine.host.run('systemctl', args);
      this.#hasAnswered = true;
      this.#hasJustFailed = false;
      return output;
    } catch (error) {
      this.#error = reasonOf(error);
      this.#isTimeout = error instanceof NoAnswerError;
      this.#hasJustFailed = true;
      return isAbsence(error) || this.lacksBus ? '' : null;
    }
  }
}
