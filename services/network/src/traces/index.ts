export { TraceParticipant } from './participant.js';
export { isReporter, maxReporters, traceIntervalMs } from './sample.js';
