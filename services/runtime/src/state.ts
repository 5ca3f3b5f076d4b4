/**
 * State that a node keeps across restarts, in a JSON file of the data directory. This file loads and validates the
 * state, and saves the state when it has changed and when the node stops.
 */
import { compileValidator, type Schema } from './basics/index.ts';
import type { StoredFile, StoredFileOptions } from './stored-file.ts';

/** Declares a JSON file that holds a `Value`. The test of stored data expects `name`, `maxBytes` and `content` first. */
export interface StateDeclaration<Value, Stored = Value> extends StoredFileOptions {
  /** The JSON schema of `Stored`, built from the parts in `stored`. A file that violates the schema counts as damaged. */
  readonly schema: Schema;
  /** Converts the file's JSON to the value, if the two differ. Returns null if the file is damaged. */
  fromStored?(stored: Stored): Value | null;
  toStored?(value: Value): Stored;
}

export interface State<Value> {
  /** The value from the previous run; null if the file is absent or damaged. */
  readonly loaded: Value | null;
  readonly wasDamaged?: boolean;
  /**
   * Names the function that returns the present value. The value is then saved when the node stops, and also each
   * minute if the file `hasMeasurements`.
   */
  track(current: () => Value): void;
  /** Saves the present value now, unless the file already has that value. Never rejects. */
  save(): Promise<void>;
  /** Brings the next minute's save forward, if the file `hasMeasurements`. Never rejects. */
  checkpoint?(): Promise<void>;
}

/** The parts from which the schemas of stored files are built. */
export const stored = {
  text: { type: 'string' },
  number: { type: 'number' },
  integer: { type: 'integer' },
  boolean: { type: 'boolean' },
  /** A Unix time in milliseconds that a `Date` and a record can hold. */
  time: { type: 'integer', minimum: 0, maximum: 8.64e15 },
  list: (items: Schema): Schema => ({ type: 'array', items }),
  map: (values: Schema): Schema => ({ type: 'object', additionalProperties: values }),
  orNull: (schema: Schema): Schema => ({ anyOf: [{ type: 'null' }, schema] }),
  /** Unknown fields are allowed, so that a file written by a later release still opens. */
  object: (required: Readonly<Record<string, Schema>>, optional: Readonly<Record<string, Schema>> = {}): Schema => ({
    type: 'object',
    required: Object.keys(required),
    properties: { ...required, ...optional },
  }),
} as const;

/** @throws Error if the file is damaged */
export function parseState<Value, Stored>(declaration: StateDeclaration<Value, Stored>, text: string): Value {
  const json: unknown = JSON.parse(text);
  if (!compileValidator(declaration.schema)(json)) throw new Error('The file has an unknown format.');
  const value = declaration.fromStored === undefined ? (json as Value) : declaration.fromStored(json as Stored);
  if (value === null) throw new Error('The file has an unreadable value.');
  return value;
}

export function formatState<Value, Stored>(declaration: StateDeclaration<Value, Stored>, value: Value): string {
  return `${JSON.stringify(declaration.toStored === undefined ? value : declaration.toStored(value))}\n`;
}

/** Loads the state from its file. The caller must call `save` when the node stops. */
export async function openState<Value, Stored>(
  declaration: StateDeclaration<Value, Stored>,
  file: StoredFile,
): Promise<State<Value>> {
  let hasFile = false;
  const loaded = await file.read((text) => {
    hasFile = true;
    return parseState(declaration, text);
  });
  let savedText = loaded === null ? null : formatState(declaration, loaded);
  let currentValue: (() => Value) | null = null;
  let lastWrite = Promise.resolve();
  const save = (): Promise<void> => {
    const text = currentValue === null ? null : formatState(declaration, currentValue());
    // A failed write is repeated even if the value has not changed since.
    if (text === null || (text === savedText && file.hasWriteError !== true)) return lastWrite;
    savedText = text;
    lastWrite = file.write(text);
    return lastWrite;
  };
  return {
    loaded,
    wasDamaged: hasFile && loaded === null,
    track: (current) => {
      currentValue = current;
      file.keepSaved?.(() => formatState(declaration, current()));
    },
    save,
    checkpoint: async () => file.checkpoint?.(),
  };
}
