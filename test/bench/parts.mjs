/** The parts of the benchmark, in their order; each is a file here. */
export const parts = [
  'quic',
  'tcp',
  'delivery',
  'latency',
  'idle',
  'crowd',
  'telemetry',
  'consumers',
  'expectations',
  'history',
  'past',
  'page',
  'memory',
  'scale',
  'simulator',
  'gossipsub',
];
