/** Pure helpers for every layer. They also run in the browser, so they import nothing. */
export * from './group-by.js';
export * from './host-names.js';
export * from './parse-json.js';
export * from './printable.js';
export * from './schema-validator.js';
export * from './times.js';
