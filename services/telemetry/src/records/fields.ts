/**
 * Declares the fields of a record once. The declaration yields the encoder, the decoder, the largest size, and the layout
 * in the manual, in the notation of PROTOCOL 1.1:
 *
 *     const problem = field.object({ name: field.text(64), sinceMs: field.time });
 *     const problemsKind = { name, number, summary, examples, ...codecOf(field.list(field.sized(problem), 16)) };
 */
import { fromHex, Reader, toHex, truncateText, varintBytes, Writer } from '@starling/gossip/format';
import type { Layout, RecordKind } from './record-kind.ts';

export interface Field<Value> {
  readonly maxBytes: number;
  layout(): Layout;
  write(writer: Writer, value: Value): void;
  /** Returns undefined for a value that only a later release knows. Invalid bytes make the reader fail. */
  read(reader: Reader): Value | undefined;
}

type Fields<Value> = { readonly [Name in keyof Value]: Field<Value[Name]> };

/** An integer from 0 to `max`. The encoder rounds and clamps its value, so that a record can always be decoded. */
function integer(max: number = Number.MAX_SAFE_INTEGER): Field<number> {
  return {
    maxBytes: varintBytes(max),
    layout: () => ({ type: max === Number.MAX_SAFE_INTEGER ? 'varint' : `varint (0 to ${max})` }),
    write: (writer, value) => void writer.varint(Math.min(max, Math.max(0, Math.round(value) || 0))),
    read: (reader) => reader.varintUpTo(max),
  };
}

const boolean: Field<boolean> = {
  maxBytes: 1,
  layout: () => ({ type: 'flag' }),
  write: (writer, value) => void writer.u8(Number(value)),
  read: (reader) => reader.u8() !== 0,
};

/** A text. The encoder truncates the text to `maxBytes` of UTF-8, and replaces its control characters. */
function text(maxBytes: number): Field<string> {
  return {
    maxBytes: varintBytes(maxBytes) + maxBytes,
    layout: () => ({ type: `text (at most ${maxBytes} bytes)` }),
    write: (writer, value) => void writer.text(truncateText(value, maxBytes)),
    read: (reader) => reader.text(maxBytes),
  };
}

/** One of the given values, written as its index. A later release may append values, which are read as `fallback`. */
function oneOf<Value>(values: readonly Value[], fallback?: Value): Field<Value> {
  return {
    maxBytes: 1,
    layout: () => {
      const nameOf = (value: Value): string => String(value ?? '') || 'none';
      const choices = values.map((value, index) => `${index} ${nameOf(value)}`).join(', ');
      return { type: `u8 (${choices}${fallback === undefined ? '' : `; otherwise ${nameOf(fallback)}`})` };
    },
    write: (writer, value) => void writer.u8(values.indexOf(value)),
    read: (reader) => values[reader.u8()] ?? fallback,
  };
}

/** A list of at most `maxCount` items. The encoder omits further items, and the decoder skips unknown items. */
function list<Item>(item: Field<Item>, maxCount: number): Field<readonly Item[]> {
  return {
    maxBytes: varintBytes(maxCount) + maxCount * item.maxBytes,
    layout: () => prefixed(`list (at most ${maxCount}) of`, item.layout()),
    write: (writer, values) => {
      const kept = values.slice(0, maxCount);
      writer.varint(kept.length);
      for (const value of kept) item.write(writer, value);
    },
    read: (reader) => {
      const values: Item[] = [];
      for (let left = reader.varintUpTo(maxCount); left > 0 && !reader.failed; left--) {
        const value = item.read(reader);
        if (value !== undefined) values.push(value);
      }
      // Decoded records are cached, and an array that grew by `push` has room for at least 17 items.
      return values.slice();
    },
  };
}

/** The fields in the order of their declaration. An object with an unknown value in a field is unknown as a whole. */
function object<Value>(fields: Fields<Value>): Field<Value> {
  const names = Object.keys(fields) as (keyof Value)[];
  return {
    maxBytes: names.reduce((sum, name) => sum + fields[name].maxBytes, 0),
    layout: () => ({ type: '', parts: names.map((name) => [String(name), fields[name].layout()]) }),
    write: (writer, value) => {
      for (const name of names) fields[name].write(writer, value[name]);
    },
    read: (reader) => {
      const value: Partial<Value> = {};
      let isKnown = true;
      for (const name of names) {
        value[name] = fields[name].read(reader);
        isKnown &&= value[name] !== undefined;
      }
      return isKnown ? (value as Value) : undefined;
    },
  };
}

/** Writes a value that may be absent as a list of at most one item. */
function optional<Value, Absent extends '' | null>(item: Field<Value>, absent: Absent): Field<Value | Absent> {
  return mapped<Value | Absent, readonly Value[]>(
    list(item, 1),
    (value) => (value === absent ? [] : [value as Value]),
    ([value]) => value ?? absent,
  );
}

/** A field whose value has another form on the wire, such as a share that is sent in thousandths. */
function mapped<Value, Wire>(
  wire: Field<Wire>,
  toWire: (value: Value) => Wire,
  fromWire: (value: Wire) => Value | undefined,
): Field<Value> {
  return {
    maxBytes: wire.maxBytes,
    layout: () => wire.layout(),
    write: (writer, value) => wire.write(writer, toWire(value)),
    read: (reader) => {
      const value = wire.read(reader);
      return value === undefined ? undefined : fromWire(value);
    },
  };
}

/**
 * Writes an item's length before the item, so that a later release can append fields to the item (PROTOCOL 1.1).
 * The decoder skips what follows the last known field. Use `sized` for the items of every new list.
 */
function sized<Item>(item: Field<Item>): Field<Item> {
  return {
    maxBytes: varintBytes(item.maxBytes) + item.maxBytes,
    layout: () => prefixed('blob with', item.layout()),
    write: (writer, value) => {
      const itemWriter = new Writer();
      item.write(itemWriter, value);
      writer.blob(itemWriter.finish());
    },
    read: (reader) => {
      // The item of a later release may exceed `item.maxBytes`, so only the end of the payload limits the length.
      const itemReader = new Reader(reader.blob(reader.remaining));
      const value = item.read(itemReader);
      if (itemReader.failed) reader.fail();
      return value;
    },
  };
}

/**
 * A field that was appended to a released record, or to a `sized` item. A payload or an item that ends before the field
 * yields `fallback`.
 */
function appended<Value>(last: Field<Value>, fallback: Value): Field<Value> {
  return {
    ...last,
    layout: () => prefixed('optional', last.layout()),
    read: (reader) => (reader.remaining === 0 ? fallback : last.read(reader)),
  };
}

/**
 * A released list whose items are not `sized` and have gained optional fields. The new fields follow the whole list, so that a stored
 * payload without them still opens, and only the items that have such a field take room there.
 * The list must be the end of its record.
 * @param added the new fields. A field that is zero, false or empty is absent from the decoded item.
 * @param later the new fields that were added after a release of the other new fields. They follow in a list of their own.
 */
function extendedList<Item extends object, Name extends keyof Item>(
  item: Field<Omit<Item, Name>>,
  maxCount: number,
  added: {
    readonly [Key in Name]: readonly [field: Field<NonNullable<Item[Key]> | ''>, empty: NonNullable<Item[Key]> | ''];
  },
  later: readonly Name[] = [],
): Field<readonly Item[]> {
  const first = (Object.keys(added) as Name[]).filter((name) => !later.includes(name));
  const groups = later.length === 0 ? [first] : [first, later];
  const isEmpty = (value: unknown): boolean => !value || (Array.isArray(value) && value.length === 0);
  const additionBytes = groups
    .flat()
    .reduce((sum, name) => sum + added[name as Name][0].maxBytes, groups.length * varintBytes(maxCount));
  return {
    maxBytes: (1 + groups.length) * varintBytes(maxCount) + maxCount * (item.maxBytes + additionBytes),
    layout: () => {
      const additionsOf = (names: readonly Name[]): Layout => ({
        type: `optional list (at most ${maxCount}) of`,
        parts: [
          ['index', integer(maxCount).layout()],
          ...names.map((name) => [String(name), added[name][0].layout()] as const),
        ],
      });
      const additions = groups.map((names) => ['additions', additionsOf(names)] as const);
      return { type: '', parts: [['items', list(item, maxCount).layout()], ...additions] };
    },
    write: (writer, values) => {
      list(item, maxCount).write(writer, values);
      for (const names of groups) {
        const extended = [...values.slice(0, maxCount).entries()].filter(([, value]) =>
          names.some((name) => !isEmpty(value[name])),
        );
        // The count is written even if it is 0, so that a later release can append further fields.
        writer.varint(extended.length);
        for (const [index, value] of extended) {
          writer.varint(index);
          for (const name of names) added[name][0].write(writer, value[name] ?? added[name][1]);
        }
      }
    },
    read: (reader) => {
      // Unknown items keep their places until the additions have been assigned by index.
      const items: (Partial<Item> | undefined)[] = [];
      for (let left = reader.varintUpTo(maxCount); left > 0 && !reader.failed; left--)
        items.push(item.read(reader) as Partial<Item> | undefined);
      for (const names of groups)
        for (let left = reader.remaining === 0 ? 0 : reader.varintUpTo(maxCount); left > 0 && !reader.failed; left--) {
          const target = items[reader.varintUpTo(maxCount)];
          for (const name of names) {
            const value = added[name][0].read(reader);
            if (target !== undefined && !isEmpty(value)) target[name] = value as Item[Name];
          }
        }
      return items.filter((value) => value !== undefined) as Item[];
    },
  };
}

/** A Unix time in milliseconds. */
const time: Field<number> = { ...integer(8.64e15), layout: () => ({ type: 'time' }) };

/** A fixed number of bytes, whose value is their hexadecimal digits. A shorter value is filled with zeros. */
function hex(bytes: number): Field<string> {
  return {
    maxBytes: bytes,
    layout: () => ({ type: `bytes[${bytes}]` }),
    write: (writer, digits) => void writer.bytes(fromHex(digits.padEnd(2 * bytes, '0')) ?? new Uint8Array(bytes)),
    read: (reader) => toHex(reader.bytes(bytes)),
  };
}

function prefixed(words: string, layout: Layout): Layout {
  return { ...layout, type: `${words} ${layout.type}`.trim() };
}

export const field = {
  integer,
  time,
  hex,
  boolean,
  text,
  oneOf,
  list,
  object,
  optional,
  mapped,
  sized,
  appended,
  extendedList,
} as const;

type Codec<Value> = Required<Pick<RecordKind<Value>, 'maxBytes' | 'layout' | 'encode' | 'decode'>>;

export function codecOf<Value>(payloadField: Field<Value>): Codec<Value> {
  return {
    maxBytes: payloadField.maxBytes,
    layout: () => payloadField.layout(),
    encode: (value) => {
      const writer = new Writer();
      payloadField.write(writer, value);
      return writer.finish();
    },
    decode: (payload) => {
      const reader = new Reader(payload);
      const value = payloadField.read(reader);
      return reader.failed ? null : (value ?? null);
    },
  };
}
