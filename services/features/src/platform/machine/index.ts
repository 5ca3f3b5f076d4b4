export { isLoopback } from './connections.js';
export * from './errors.js';
export type * from './host.js';
export * from './machine.js';
export { type Mount, parseMounts, readRawMounts, toByteString } from './mount-table.js';
export { withOwnAddress } from './own-address.js';
export { askPath, parseStat } from './statfs.js';
export { openSystemHost } from './system-host.js';
