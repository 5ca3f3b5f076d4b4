/** Temperatures of the machine: the highest of each kind of sensor, such as the sensors of all cores. */
import type { Files } from '../../machine/files.ts';
import { Unmeasurable } from '../../machine/errors.ts';
import type { Collected, Collector } from '../collector.ts';
import { parseNumber, words } from '../../machine/proc.ts';
import { gauge, type Measurement, rounding, unmeasurable } from '../reading.ts';
import type { SourceReport } from '../source.ts';

/** Sensors without a chip behind them return values outside of this range, degrees Celsius. */
const plausible = { from: -60, to: 125 };
/** Chips that watch a mainboard. They have more inputs than most boards connect, and an open input reads as hot. */
const boardChip = /^(?:nct\d|it8\d|w83\d|f71\d)/;
/** A board input that has never been below this is not connected, degrees Celsius. */
const maxBoardCelsius = 85;
/**
 * The threshold of the default rule. Cooler inputs of a kind do not replace an input that was above the threshold and
 * is lost.
 */
const hotCelsius = 90;
/** So many kinds are published before the series of users. */
const maxLeading = 8;
/** Asking a disk restarts its timer for spinning down. After so many readings without I/O, it is left alone. */
const maxIdleReadings = 30;

export const temperature: Collector = {
  name: 'temperature',
  description: 'The highest temperature of each kind of sensor',
  speed: 'slow',
  open: (files) => {
    const sensors = new Sensors(files);
    return () => sensors.collect();
  },
};

interface Input {
  /** The name of the driver, or the type of the thermal zone. */
  readonly kind: string;
  readonly label: string;
  readonly path: string;
  /** Undefined without a valid value. */
  readonly celsius?: number | undefined;
  /** Whether the value counts. */
  readonly isConnected: boolean;
  /** A disk that was not asked. */
  readonly isIdle?: boolean;
}

class Sensors {
  readonly #files: Files;
  /** Paths of inputs that have had a value which an open input does not have. */
  readonly #connected = new Set<string>();
  /** Paths of inputs whose last valid value was hot. */
  readonly #hot = new Set<string>();
  readonly #disks = new Map<string, { readonly operations: string; readonly idleReadings: number }>();

  constructor(files: Files) {
    this.#files = files;
  }

  async collect(): Promise<Collected> {
    const inputs = await this.#readChips();
    // Sensors without a driver of their own are known to the kernel as thermal zones only.
    if (!inputs.some(({ isConnected }) => isConnected)) inputs.push(...(await this.#readZones()));
    if (inputs.length === 0) throw new Unmeasurable('this machine has no temperature sensor');
    const measurements: Measurement[] = [];
    const reports: SourceReport[] = [];
    let measured = 0;
    for (const kind of new Set(inputs.map((input) => input.kind))) {
      const ofKind = inputs.filter((input) => input.kind === kind);
      const metric = gauge('hw.temperature', 'Cel', rounding.whole, { 'hw.name': kind });
      const value = this.#highestOf(ofKind);
      if (value !== undefined)
        measurements.push({ metric, value, rank: measured++ < maxLeading ? 'machine' : 'detail' });
      else if (ofKind.some(({ isIdle }) => isIdle)) measurements.push(unmeasurable(metric, 'the disk is idle'));
      else {
        measurements.push(unmeasurable(metric));
        if (ofKind.some(({ celsius }) => celsius === undefined))
          reports.push({ kind: 'sensor', name: kind, state: 'unmeasured', reason: 'it gives no valid value' });
      }
    }
    const open = inputs.filter(({ isConnected, celsius = 0 }) => !isConnected && celsius > maxBoardCelsius);
    return [
      ...measurements,
      ...reports,
      ...open.map(({ kind, label }): SourceReport => ({
        kind: 'sensor',
        name: `${kind} ${label}`,
        state: 'unmeasured',
        reason: 'it reads like an input that is not connected',
      })),
    ];
  }

  /** Undefined if no input counts, or if the hottest is probably one without a value. */
  #highestOf(inputs: readonly Input[]): number | undefined {
    let highest: number | undefined;
    for (const { path, celsius, isConnected } of inputs) {
      if (!isConnected || celsius === undefined) continue;
      highest = Math.max(celsius, highest ?? celsius);
      if (celsius > hotCelsius) this.#hot.add(path);
      else this.#hot.delete(path);
    }
    const isHotLost = inputs.some(({ path, celsius }) => celsius === undefined && this.#hot.has(path));
    return isHotLost && (highest ?? 0) <= hotCelsius ? undefined : highest;
  }

  async #readChips(): Promise<Input[]> {
    const inputs: Input[] = [];
    for (const chip of this.#files.list('/sys/class/hwmon')) {
      const folder = `/sys/class/hwmon/${chip}`;
      const files = this.#files.list(folder);
      const names = files.flatMap((file) => /^temp\d+(?=_input$)/.exec(file) ?? []);
      const kind = names.length === 0 ? '' : await this.#read(`${folder}/name`);
      if (kind === 'drivetemp' && !(await this.#isDiskActive(folder))) {
        inputs.push(
          ...names.map((name) => ({ kind, label: name, path: `${folder}/${name}`, isConnected: false, isIdle: true })),
        );
        continue;
      }
      const ofChip: Input[] = [];
      for (const name of names) ofChip.push(...(await this.#readInput(kind, folder, name, files)));
      // Where AMD processors have both, Tctl is Tdie plus an offset for the fan control.
      const hasDie = ofChip.some(({ label, isConnected }) => label === 'Tdie' && isConnected);
      inputs.push(...ofChip.filter(({ label }) => !hasDie || label !== 'Tctl'));
    }
    return inputs;
  }

  async #readInput(kind: string, folder: string, name: string, files: readonly string[]): Promise<Input[]> {
    const read = async (item: string) =>
      files.includes(`${name}_${item}`) ? this.#read(`${folder}/${name}_${item}`) : '';
    if ((await read('enable')) === '0') return [];
    const celsius = celsiusOf(await read('input'));
    const label = (await read('label')) || name;
    const path = `${folder}/${name}`;
    if (celsius === undefined || (await read('fault')) === '1') return [{ kind, label, path, isConnected: false }];
    // The value of an open auxiliary input drifts through the whole range.
    if (celsius <= maxBoardCelsius && !label.startsWith('AUXTIN')) this.#connected.add(path);
    const isConnected = !boardChip.test(kind) || /CPU|PECI|TSI|SMBUS/.test(label) || this.#connected.has(path);
    return [{ kind, label, path, celsius, isConnected }];
  }

  async #readZones(): Promise<Input[]> {
    const inputs: Input[] = [];
    for (const zone of this.#files.list('/sys/class/thermal')) {
      if (!zone.startsWith('thermal_zone')) continue;
      const path = `/sys/class/thermal/${zone}`;
      const celsius = celsiusOf(await this.#read(`${path}/temp`));
      const kind = await this.#read(`${path}/type`);
      inputs.push({ kind, label: zone, path, celsius, isConnected: celsius !== undefined });
    }
    return inputs;
  }

  async #isDiskActive(folder: string): Promise<boolean> {
    const [disk] = this.#files.list(`${folder}/device/block`);
    if (disk === undefined) return true;
    const [reads, , , , writes] = words(await this.#read(`${folder}/device/block/${disk}/stat`));
    const operations = `${reads} ${writes}`;
    const before = this.#disks.get(folder) ?? { operations, idleReadings: maxIdleReadings };
    const idleReadings = operations === before.operations ? before.idleReadings + 1 : 0;
    this.#disks.set(folder, { operations, idleReadings });
    return idleReadings < maxIdleReadings;
  }

  /** A sensor whose device is switched off, such as a radio or a graphics card, answers with an error. */
  async #read(path: string): Promise<string> {
    return this.#files.readAsync(path).catch(() => '');
  }
}

function celsiusOf(text: string): number | undefined {
  const celsius = (parseNumber(text) ?? Number.NaN) / 1_000;
  return celsius >= plausible.from && celsius <= plausible.to ? celsius : undefined;
}
