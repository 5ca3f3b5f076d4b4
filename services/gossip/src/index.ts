/** The engine and its types. Programs that only read or write records import `@starling/gossip/format`. */
export * from './format/index.ts';
export type * from './input.ts';
export type * from './output.ts';
export type * from './config.ts';
export type { Compression } from './format/compression.ts';
export { createEngine, type Engine, type Wakeup } from './engine.ts';
export type { Unconfirmed } from './engine-interface.ts';
export type { EngineStatistics } from './engine-statistics.ts';
export type { Capability } from './state/capabilities.ts';
export type { StoredBundle } from './state/stored-bundle.ts';
export { isPublicAddress } from './membership/address-scope.ts';
export { BoundedMap } from './state/bounded-map.ts';
export { TokenBucket } from './state/token-bucket.ts';
export { submissionLimits } from './dissemination/publisher.ts';
export { aliveForMs, reportedLimits, republishIntervalMs, untilTickMs } from './limits.ts';
export { pickMany, seededRandom } from './state/random.ts';
export { paceOfScrapes } from './state/scrape-pace.ts';
