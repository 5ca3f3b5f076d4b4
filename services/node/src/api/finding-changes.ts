import { isDeepStrictEqual } from 'node:util';
import type { Finding } from '@starling/contract';
import type { FindingsReader } from '@starling/telemetry/view/network-reader';

/** The findings as the streams know them, so that a message repeats only the findings that changed. */
export class FindingChanges {
  readonly #reader: FindingsReader;
  #list: readonly Finding[] = [];
  #byKey: ReadonlyMap<string, Finding> = new Map();

  constructor(reader: FindingsReader) {
    this.#reader = reader;
  }

  /** The findings at the last `update`, in their order. */
  get byKey(): ReadonlyMap<string, Finding> {
    return this.#byKey;
  }

  /** Returns the keys of the findings that began, changed or ended since the last call. */
  update(): string[] {
    const list = this.#reader.recent();
    if (list === this.#list) return [];
    const before = this.#byKey;
    this.#list = list;
    this.#byKey = new Map(list.map((finding) => [finding.key, finding]));
    const keys = new Set([...before.keys(), ...this.#byKey.keys()]);
    return [...keys].filter((key) => !isDeepStrictEqual(before.get(key), this.#byKey.get(key)));
  }
}
