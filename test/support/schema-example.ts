interface Schema {
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
}

/** Returns a value that has the required fields of the schema. Each text is a valid node id or a time. */
export function exampleOf(schema: Schema): unknown {
  const { type, format, anyOf, required = [], properties = {} } = schema;
  if (schema.enum !== undefined) return schema.enum[0];
  if (anyOf !== undefined) return exampleOf(anyOf[0]!);
  if (type === 'object') return Object.fromEntries(required.map((name) => [name, exampleOf(properties[name]!)]));
  const string = format === 'date-time' ? '2026-12-23T14:00:00.000Z' : 'ab'.repeat(32);
  return { string, integer: 1, number: 1, boolean: false, array: [] }[String(type)] ?? null;
}
