/** The peers that a run with `--ratios` leaves out. */
export const slowPeers = ['gossipsub', 'serf'];

/**
 * The comparisons, by the name of their trial. Each ratio is Starling's value against the better of the `rivals`, so a
 * lower ratio is better. The other `peers` are only printed.
 */
export const comparisons = {
  rate: {
    members: 16,
    hasMessages: true,
    peers: ['go-gossipsub', 'go-gossipsub-batches', 'nats', 'gossipsub', 'serf'],
    rivals: ['go-gossipsub'],
    counted:
      "Rate, against go-gossipsub: Starling's rate comes from batching, since the messages of a batch share one signature. " +
      'go-gossipsub signs each message, and the program of go-gossipsub-batches batches as Starling does. NATS has one ' +
      'server, and signs nothing.',
    ratios: [
      {
        quantity: 'rate',
        name: 'highest rate at which 99 % arrive within a second',
        unit: 'deliveries/s',
        isHigherBetter: true,
        atMost: 1 / 8,
      },
    ],
  },
  cpu: {
    members: 16,
    hasMessages: true,
    peers: ['go-gossipsub', 'nats', 'gossipsub'],
    rivals: ['go-gossipsub'],
    counted:
      'Delivery, against go-gossipsub: one message that reaches one member. The CPU time is that of all members, and of the server of NATS.',
    ratios: [
      { quantity: 'cpu', name: 'CPU time of a delivery at 960 a second', unit: 'ms', atMost: 1 },
      { quantity: 'delay', name: 'median delay of a delivery at 960 a second', unit: 'ms' },
    ],
  },
  lone: {
    members: 8,
    hasMessages: true,
    favours: 'delay',
    peers: ['go-gossipsub', 'nats', 'gossipsub', 'serf'],
    rivals: ['go-gossipsub'],
    counted: 'Lone message, against go-gossipsub: the time until the last member has the message.',
    ratios: [{ quantity: 'delay', name: 'median delay of a lone message', unit: 'ms', atMost: 1.5 }],
  },
  change: {
    members: 16,
    peers: ['gossipsub'],
    rivals: ['gossipsub'],
    counted: 'Change, against gossipsub: all IP packets. gossipsub keeps no values, and sends only the changed value.',
    ratios: [{ quantity: 'bytes', name: 'bytes of a delivery when 8 bytes change among 8 kB', unit: 'B', atMost: 0.5 }],
  },
  death: {
    members: 8,
    peers: ['serf'],
    rivals: ['serf'],
    counted: 'Kill, against serf: the killed process leaves a closed port.',
    ratios: [{ quantity: 'time', name: 'time from a kill until all know it', unit: 's', atMost: 1 }],
  },
  rest: {
    members: 16,
    peers: ['go-gossipsub', 'nats', 'gossipsub', 'serf'],
    rivals: ['gossipsub', 'serf'],
    counted: 'Rest, against the better of gossipsub and serf: the mean of one member.',
    ratios: [
      { quantity: 'bytes', name: 'bytes at rest', unit: 'B/s', atMost: 1 },
      { quantity: 'cpu', name: 'CPU time at rest', unit: '%', atMost: 1 },
    ],
  },
};
