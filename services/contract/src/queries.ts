/** The query parameters of the API, by path. */
const time = (description: string) =>
  ({
    type: 'string',
    description: `${description}: ISO 8601 with a time zone, such as \`2026-12-22T14:00:00Z\`, or how long ago, such as \`2h\``,
  }) as const;

export const queries = {
  nodes: { at: time('The state at a moment of the last day, with the main metrics') },
  /** The query of both history routes: for one node, and for all nodes. */
  history: {
    from: time('Start, by default `1h` and at most `366d`'),
    to: time('End, by default now. The last step is the step in which the period ends'),
    step: {
      type: 'string',
      description: 'Time between two values, such as `30s` or `5m`; chosen by the node if absent',
    },
    metric: {
      type: 'string',
      description:
        'Id of a metric, a name for all its series, or `*` for all metrics of one node; by default the main metrics',
    },
  },
  events: {
    from: time('Start, by default `7d`'),
    node: { type: 'string', description: 'Id or name of a node; by default all' },
    all: {
      type: 'string',
      enum: ['true', 'false'],
      description: "Also the other events of the node's stream, such as connections and rejections",
    },
  },
} as const;
