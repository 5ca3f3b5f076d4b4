export * from './address-memory.js';
export { canonicalIp, formatHostPort, type HostPort, isLoopbackName } from './host-port.js';
export type * from './link-readings.js';
export { createLog, type Level, type Log, type LogOptions } from './log.js';
export { LogOutput } from './log-output.js';
export * from './scheduler.js';
export { parseSeed, parseSeeds, type Seed } from './seeds.js';
export { ignoreSignals, skippedSignals } from './signals.js';
export * from './setting-readers.js';
export {
  describeIgnoredSettings,
  flagOf,
  requiredSetting,
  readTable,
  readVariable,
  type SettingDefinition,
  setting,
  type SettingValues,
  type ValidSettingValues,
  settingsHelp,
  settingsMessage,
  strayCharacterError,
  suggestName,
  variableOf,
} from './settings.js';
export * from './settings-file.js';
export { followStalls, type LostTime, StallMeter } from './stall-meter.js';
export * from './state.js';
export type * from './stored-file.js';
export {
  decodeText,
  encodingOf,
  garbledReason,
  isGarbled,
  loadTextFile,
  readTextFile,
  TextStreamDecoder,
} from './text-file.js';
export { chunksInSlices, flatMapInSlices, forEachInSlices } from './time-slices.js';
export * from './units.js';
export { V8Tuning } from './v8-tuning.js';
