/**
 * The comparisons, by the name of their trial. Each ratio is Starling's value against the better of the `rivals`, so a
 * lower ratio is better. The other `peers` are only printed.
 */
export const comparisons = {
  rate: {
    members: 16,
    hasMessages: true,
    peers: ['gossipsub', 'serf'],
    rivals: ['gossipsub'],
    ratios: [
      {
        quantity: 'rate',
        name: 'highest rate at which 99 % arrive within a second',
        unit: 'deliveries/s',
        isHigherBetter: true,
        atMost: 0.5,
      },
    ],
  },
  cpu: {
    members: 16,
    hasMessages: true,
    peers: ['gossipsub'],
    rivals: ['gossipsub'],
    ratios: [{ quantity: 'cpu', name: 'CPU time of a delivery at 960 a second', unit: 'ms', atMost: 0.5 }],
  },
  lone: {
    members: 8,
    hasMessages: true,
    favours: 'delay',
    peers: ['gossipsub', 'serf'],
    rivals: ['gossipsub'],
    ratios: [{ quantity: 'delay', name: 'median delay of a lone message', unit: 'ms', atMost: 1 }],
  },
  change: {
    members: 16,
    peers: ['gossipsub'],
    rivals: ['gossipsub'],
    ratios: [{ quantity: 'bytes', name: 'bytes of a delivery when 8 bytes change among 8 kB', unit: 'B', atMost: 0.5 }],
  },
  death: {
    members: 8,
    peers: ['serf'],
    rivals: ['serf'],
    ratios: [{ quantity: 'time', name: 'time from a kill until all know it', unit: 's', atMost: 1 }],
  },
  rest: {
    members: 16,
    peers: ['gossipsub', 'serf'],
    rivals: ['gossipsub', 'serf'],
    ratios: [
      { quantity: 'bytes', name: 'bytes at rest', unit: 'B/s', atMost: 1 },
      { quantity: 'cpu', name: 'CPU time at rest', unit: '%', atMost: 1 },
    ],
  },
};

/**
 * @param {(typeof comparisons)[keyof typeof comparisons]} comparison
 * @param {Record<string, Record<string, number>>} results The values of each contender that ran.
 * @param {string} size
 * @returns {import('../verdict.mjs').Figure[]}
 */
export function figuresOf({ rivals, ratios }, results, size) {
  const present = rivals.filter((rival) => rival in results);
  return ratios.map(({ quantity, name, unit, isHigherBetter, atMost }) => {
    const own = results.starling[quantity];
    const ratioTo = (rival) => (isHigherBetter ? results[rival][quantity] / own : own / results[rival][quantity]);
    const sides = ['starling', present.join(' and ')];
    const describe = ([contender, { [quantity]: value, delivered = 1 }]) =>
      `${contender} ${Number(value.toPrecision(3))} ${unit}${delivered < 1 ? ` (${(100 * delivered).toFixed(1)} % arrived)` : ''}`;
    return {
      name: `${name}, ${size}, ${(isHigherBetter ? sides.toReversed() : sides).join(' against ')}`,
      value: Math.max(...present.map(ratioTo)),
      unit: 'x',
      atMost,
      from: Object.entries(results).map(describe).join(', '),
    };
  });
}
