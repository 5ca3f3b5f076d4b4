/**
 * A JSON Schema validator for the keywords of the API's schemas. The page needs it because its content security policy
 * forbids the generated code of other validators. It differs from the standard in three points: unknown properties are
 * always accepted, since a later version may send more; integers must be exact; `date-time` must be a valid time.
 */
export interface Schema {
  readonly type?: TypeName | readonly TypeName[];
  readonly const?: string;
  readonly enum?: readonly string[];
  readonly pattern?: string;
  readonly format?: 'date-time';
  readonly minimum?: number;
  readonly maximum?: number;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: boolean | Schema;
  readonly items?: Schema;
  readonly maxItems?: number;
  readonly anyOf?: readonly Schema[];
  readonly description?: string;
}

type TypeName = 'string' | 'number' | 'integer' | 'boolean' | 'null' | 'object' | 'array';
type Validator = (value: unknown) => boolean;
type Fields = Readonly<Record<string, unknown>>;

const types: Readonly<Record<TypeName, Validator>> = {
  string: (value) => typeof value === 'string',
  number: Number.isFinite,
  integer: Number.isSafeInteger,
  boolean: (value) => typeof value === 'boolean',
  null: (value) => value === null,
  object: (value) => typeof value === 'object' && value !== null && !Array.isArray(value),
  array: Array.isArray,
};

/** A keyword that applies to one type accepts values of all other types. */
const keywords: Readonly<Record<keyof Schema, (schema: Schema) => Validator>> = {
  type: ({ type = [] }) => {
    const checks = [type].flat().map((name) => types[name]);
    return (value) => checks.some((check) => check(value));
  },
  const: (schema) => (value) => value === schema.const,
  enum: (schema) => (value) => schema.enum?.includes(value as string) === true,
  pattern: ({ pattern = '' }) => {
    const expression = new RegExp(pattern, 'u');
    return (value) => typeof value !== 'string' || expression.test(value);
  },
  format: () => (value) => typeof value !== 'string' || !Number.isNaN(Date.parse(value)),
  minimum:
    ({ minimum = 0 }) =>
    (value) =>
      typeof value !== 'number' || value >= minimum,
  maximum:
    ({ maximum = 0 }) =>
    (value) =>
      typeof value !== 'number' || value <= maximum,
  required:
    ({ required = [] }) =>
    (value) =>
      !types.object(value) || required.every((name) => Object.hasOwn(value as object, name)),
  properties: ({ properties = {} }) => {
    const checks = Object.entries(properties).map(([name, schema]) => [name, compileValidator(schema)] as const);
    return (value) =>
      !types.object(value) ||
      checks.every(([name, check]) => !Object.hasOwn(value as object, name) || check((value as Fields)[name]));
  },
  additionalProperties: ({ additionalProperties, properties = {} }) => {
    if (typeof additionalProperties !== 'object') return () => true;
    const check = compileValidator(additionalProperties);
    return (value) =>
      !types.object(value) ||
      Object.keys(value as Fields).every((name) => Object.hasOwn(properties, name) || check((value as Fields)[name]));
  },
  items: ({ items = {} }) => {
    const check = compileValidator(items);
    return (value) => !Array.isArray(value) || value.every(check);
  },
  maxItems:
    ({ maxItems = 0 }) =>
    (value) =>
      !Array.isArray(value) || value.length <= maxItems,
  anyOf: ({ anyOf = [] }) => {
    const checks = anyOf.map(compileValidator);
    return (value) => checks.some((check) => check(value));
  },
  description: () => () => true,
};

/** @throws Error if the schema contains an unsupported keyword */
export function compileValidator(schema: Schema): Validator {
  const checks = (Object.keys(schema) as (keyof Schema)[]).map((name) => {
    if (!Object.hasOwn(keywords, name)) throw new Error(`unsupported JSON Schema keyword "${name}"`);
    return keywords[name](schema);
  });
  return (value) => checks.every((check) => check(value));
}
