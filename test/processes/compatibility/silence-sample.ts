/** The silence that samples.ts stores. */
export const silence = {
  node: 'web-2',
  label: 'zone=a',
  rule: 'missing',
  reason: 'repair',
  by: 'web-1',
  client: { name: 'web-3', key: 'cd'.repeat(16) },
};
