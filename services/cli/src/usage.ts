/** Exit codes of `starling`. They let a script distinguish a failed command from an unhealthy network. */
export const commandExitCodes = {
  done: 0,
  /** No cluster is running, or the gateway does not answer. */
  error: 1,
  usage: 2,
  /** The command was carried out, but its result needs attention. */
  unhealthy: 3,
  /** `verify`: successful, but only against the roots provided by the gateway, or with a certificate that has since expired. */
  verifiedWithWarning: 4,
} as const;

export const exitCodeMeanings: Readonly<Record<(typeof commandExitCodes)[keyof typeof commandExitCodes], string>> = {
  0: 'success',
  1: 'the command failed',
  2: 'invalid command line',
  3: 'status: something needs attention; verify: verification failed; join: no peer; apply, revoke: some nodes do not apply it; checks: a check is down or unknown',
  4: 'verify: successful, but only against the roots provided by the gateway, or the certificate has since expired',
};

/** A mistake in the command line. The message is shown with a hint to the usage. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** A command that cannot be carried out. The message is shown without a stack trace. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}

/** A request has got no answer, although the request may have arrived. */
export class NoAnswerError extends CommandError {}
