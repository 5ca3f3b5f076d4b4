/** The engine and its types. Programs that only read or write records import `@starling/gossip/format`. */
export * from './format/index.js';
export type * from './input.js';
export type * from './output.js';
export type * from './config.js';
export type { Compression } from './format/compression.js';
export { createEngine, type Engine, type Wakeup } from './engine.js';
export type { EngineStatistics } from './engine-statistics.js';
export type { Capability } from './state/capabilities.js';
export type { StoredBundle } from './state/stored-bundle.js';
export { isPublicAddress } from './membership/address-scope.js';
export { BoundedMap } from './state/bounded-map.js';
export { TokenBucket } from './state/token-bucket.js';
export { submissionLimits } from './dissemination/publisher.js';
export { aliveForMs, reportedLimits, republishIntervalMs, untilTickMs } from './limits.js';
export { pickMany, seededRandom } from './state/random.js';
export { paceOfScrapes } from './state/scrape-pace.js';
