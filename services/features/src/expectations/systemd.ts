/** Asks systemd about its units. `systemctl` needs no privileges for that. */
import type { MachineAccess } from './machine-access.js';

const properties = [
  'Id',
  'LoadState',
  'ActiveState',
  'SubState',
  'Result',
  'Job',
  'NRestarts',
  'Restart',
  'TriggeredBy',
  'ActiveEnterTimestampMonotonic',
] as const;

/** The properties of a unit, as `systemctl show` prints them. A property that the unit lacks is absent. */
export type UnitProperties = Readonly<Partial<Record<(typeof properties)[number], string>>>;

/** The directory in which systemd keeps a symlink for each running unit. The link's target changes with every start. */
const invocationFolder = '/run/systemd/units';
const maxUnitsPerRequest = 128;
const listOptions = ['--plain', '--no-legend', '--full', '--no-pager'];

export class Systemd {
  readonly #machine: MachineAccess;

  constructor(machine: MachineAccess) {
    this.#machine = machine;
  }

  /** Returns the properties of the given systemd units, by unit name, or null if systemd does not answer. */
  async show(units: readonly string[]): Promise<ReadonlyMap<string, UnitProperties> | null> {
    if (units.length === 0) return new Map();
    const names = [...new Set(units)].slice(0, maxUnitsPerRequest);
    const output = await this.#run('show', `--property=${properties.join(',')}`, '--', ...names);
    if (output === null) return null;
    const blocks = output.split('\n\n').map((block): UnitProperties => {
      const pairs = [...block.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value] as const);
      return Object.fromEntries(pairs);
    });
    return new Map(blocks.map((block) => [block.Id ?? '', block]));
  }

  /** Whether the machine is booting or shutting down. */
  async isInTransition(): Promise<boolean> {
    const state = (await this.#run('show', '--property=SystemState'))?.trim().split('=')[1] ?? '';
    return ['initializing', 'starting', 'stopping'].includes(state);
  }

  /** The services that have ended and wait for their automatic restart. */
  async restartingUnits(): Promise<string[]> {
    const output = await this.#run('list-units', '--type=service', '--state=auto-restart', ...listOptions);
    return [...(output ?? '').matchAll(/^(?:[●*×] +)?(\S+\.service) /gm)].map(([, unit = '']) => unit);
  }

  /** Returns systemd's socket units, keyed by their port, such as `22` or `53/udp`. */
  async socketUnits(): Promise<ReadonlyMap<string, string>> {
    const output = await this.#run('list-sockets', '--show-types', ...listOptions);
    const lines = [...(output ?? '').matchAll(/^\S+:(\d+)\S* +(Stream|Datagram) +(\S+\.socket)/gm)];
    return new Map(lines.map(([, port = '', type, unit = '']) => [type === 'Stream' ? port : `${port}/udp`, unit]));
  }

  /** Returns when a unit last started or stopped, or null on a machine without systemd. */
  changedAtMs(): number | null {
    return this.#machine.modifiedMs(invocationFolder);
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
    return this.#machine.modifiedMs('/run/systemd/system') === null ? null : this.#machine.run('systemctl', args);
  }
}
