/** How this program appears to the others. A changed descriptor travels with a sample, and at a limited rate. */
import { isDeepStrictEqual } from 'node:util';
import { type Descriptor, descriptorError, type Input, modeLabel, replicaLabel } from '@starling/gossip';
import type { Clock } from '../clock.ts';
import { reservedLabels } from '../settings.ts';

/** A descriptor has up to 8 kB, and goes to every member. */
const minSendIntervalMs = 1_000;

export interface OwnDescriptorOptions extends Pick<Descriptor, 'name' | 'version' | 'labels'> {
  readonly isReplica: boolean;
  readonly clock: Clock;
  /** Asks for a sample by this time of the monotonic clock. */
  readonly requestSample: (atMs: number) => void;
}

export class OwnDescriptor {
  readonly #options: OwnDescriptorOptions;
  /** The descriptor without its metrics. */
  #current: Descriptor;
  #metrics: Descriptor['metrics'] = [];
  #isChanged = false;
  #sentAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: OwnDescriptorOptions) {
    const { name, version, labels } = options;
    this.#options = options;
    this.#current = { name, version, labels: this.#withReserved(labels), metrics: [], slowMetrics: [] };
  }

  get current(): Descriptor {
    return this.#current;
  }

  /** @throws TypeError or RangeError, and then changes nothing */
  setLabels(labels: Descriptor['labels']): void {
    checkLabels(labels);
    const descriptor = { ...this.#current, labels: this.#withReserved(labels) };
    const error = descriptorError(descriptor);
    if (error !== null) throw new RangeError(`The labels cannot be published: ${error}.`);
    if (JSON.stringify(descriptor) === JSON.stringify(this.#current)) return;
    this.#current = descriptor;
    this.#isChanged = true;
    this.requestSample();
  }

  /** Asks for a sample as soon as the rate of descriptors allows. */
  requestSample(): void {
    const { clock, requestSample } = this.#options;
    requestSample(Math.max(clock.now().monotonicMs, this.#sentAtMs + minSendIntervalMs));
  }

  /** Returns the inputs that must precede the next sample. */
  takeChange(metrics: Descriptor['metrics'] = []): Input[] {
    if (!this.#isChanged && isDeepStrictEqual(metrics, this.#metrics)) return [];
    this.#metrics = metrics;
    this.#isChanged = false;
    this.#sentAtMs = this.#options.clock.now().monotonicMs;
    return [{ type: 'descriptor-changed', descriptor: { ...this.#current, metrics } }];
  }

  #withReserved(labels: Descriptor['labels']): Descriptor['labels'] {
    const given = Object.entries(labels).filter(([key]) => !reservedLabels.includes(key));
    return {
      ...Object.fromEntries(given),
      [modeLabel]: 'library',
      ...(this.#options.isReplica && { [replicaLabel]: 'true' }),
    };
  }
}

/** @throws TypeError or RangeError */
export function checkLabels(labels: unknown): void {
  if (typeof labels !== 'object' || labels === null || Symbol.iterator in labels)
    throw new TypeError("The labels must be a plain object, such as { role: 'primary' }.");
  for (const [key, value] of Object.entries(labels)) {
    if (typeof value !== 'string')
      throw new TypeError(`The label "${key}" must be a string, but it is of the type ${typeof value}.`);
    // Two keys with halves of surrogate pairs could arrive as one key, which makes the descriptor unreadable.
    if (/[\p{Cc}\p{Cs}]/u.test(`${key} ${value}`))
      throw new RangeError(`The label ${JSON.stringify(key)} has a control character or half of a surrogate pair.`);
  }
}
