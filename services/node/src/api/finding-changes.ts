import { isDeepStrictEqual } from 'node:util';
import type { FindingsReader } from '@starling/telemetry/feature';

type Finding = ReturnType<FindingsReader['recent']>[number];

/** The findings as the streams know them, so that a message repeats only the findings that changed. */
export class FindingChanges {
  readonly #reader: FindingsReader | undefined;
  #list: readonly Finding[] = [];
  #byKey: ReadonlyMap<string, Finding> = new Map();

  constructor(reader: FindingsReader | undefined) {
    this.#reader = reader;
  }

  /** Returns the field of a snapshot with the findings at the last `update`. An empty list would say that all is well. */
  fieldsOfSnapshot(): object {
    return this.#reader === undefined ? {} : { findings: [...this.#byKey.values()] };
  }

  /** Returns the fields of a message that tells of the findings with these keys. */
  fieldsOfChanges(keys: readonly string[]): object {
    const findings = keys.flatMap((key) => this.#byKey.get(key) ?? []);
    const endedFindings = keys.filter((key) => !this.#byKey.has(key));
    return { ...(findings.length > 0 && { findings }), ...(endedFindings.length > 0 && { endedFindings }) };
  }

  /** Returns the keys of the findings that began, changed or ended since the last call. */
  update(): string[] {
    const list = this.#reader?.recent() ?? this.#list;
    if (list === this.#list) return [];
    const before = this.#byKey;
    this.#list = list;
    this.#byKey = new Map(list.map((finding) => [finding.key, finding]));
    const keys = new Set([...before.keys(), ...this.#byKey.keys()]);
    return [...keys].filter((key) => !isDeepStrictEqual(before.get(key), this.#byKey.get(key)));
  }
}
