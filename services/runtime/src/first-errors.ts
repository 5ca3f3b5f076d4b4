const maxErrorLength = 1_200;

/** Returns the first errors of a user's file and the number of the other errors, so that a refusal stays short. */
export function firstErrors(errors: readonly string[], maxErrors: number = 10): string[] {
  const half = maxErrorLength / 2;
  // An error begins with the name of its item, which may be very long, and ends with the mistake and its line.
  const shorten = (error: string): string =>
    error.length <= maxErrorLength ? error : `${error.slice(0, half)} ... ${error.slice(-half)}`;
  const first = errors.slice(0, maxErrors).map(shorten);
  return errors.length <= maxErrors ? first : [...first, `these are the first ${maxErrors} of ${errors.length} errors`];
}
