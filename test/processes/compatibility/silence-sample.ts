/** The silence that samples.ts stores. */
export const silence = {
  node: 'web-2',
  label: 'zone=a',
  rule: 'missing',
  reason: 'repair',
  by: 'web-1',
  client: { name: 'web-3', key: 'cd'.repeat(16) },
};

/** A silence of two hours that was cancelled after a minute. */
export const loggedSilence = {
  silence: {
    id: '0123abcd',
    node: 'web-2',
    label: null,
    rule: 'missing',
    reason: 'repair',
    by: 'web-1',
    signer: '0e'.repeat(32),
    requestedBy: 'gateway/web-1',
    since: '2027-01-15T08:00:00.000Z',
    until: '2027-01-15T10:00:00.000Z',
  },
  endMs: 1_800_000_060_000,
};
