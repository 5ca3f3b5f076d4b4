export { TraceParticipant } from './participant.ts';
export { isReporter, maxReporters, traceIntervalMs } from './sample.ts';
