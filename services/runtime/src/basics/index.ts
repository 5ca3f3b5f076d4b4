/** Pure helpers for every layer. They also run in the browser, so they import nothing. */
export * from './group-by.ts';
export * from './host-names.ts';
export * from './label-tag.ts';
export * from './names.ts';
export * from './parse-json.ts';
export * from './printable.ts';
export * from './schema-validator.ts';
export * from './times.ts';
