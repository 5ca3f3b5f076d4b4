/** The paths of the monitor's routes that clients name without the route table. */
export const monitorPaths = {
  /** What is wrong. */
  findings: '/v1/findings',
  notificationTest: '/v1/notifications/test',
  /** The rules of one node, and what they match. */
  rules: '/v1/rules',
  /** GET lists them, POST adds one. */
  silences: '/v1/silences',
  /** POST. */
  cancelSilence: (id: string) => `/v1/silences/${id}/cancel`,
  /** Loss and round trip between the nodes. */
  network: '/v1/network',
  /** GET returns the signed address of the web UI, POST spreads a new address. */
  page: '/v1/page',
  /** GET returns the policy in force, POST spreads a signed one. */
  policy: '/v1/policy',
  /** Gateway only. POST passes one edit to the policy editor, if the gateway has one. */
  policyEdits: '/v1/policy/edits',
  checks: '/v1/checks',
} as const;
