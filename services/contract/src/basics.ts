/** The few helpers that the runtime needs. Through this file, the network does not reach the monitor's API. */
export * from './group-by.js';
export * from './host-names.js';
export * from './parse-json.js';
export * from './printable.js';
export * from './schema-validator.js';
export * from './times.js';
