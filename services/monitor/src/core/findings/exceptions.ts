/**
 * The logic of causes and messages has a few principles, and exceptions from them. Each exception is a named entry of a
 * table, so that the search for wrong answers can switch the exception off and measure what it is worth.
 */

/**
 * Where the fault behind an exception has shown itself. `Story` is followed by words from the title of a test that
 * fails without the exception.
 */
type Ground = 'Seeds' | 'Real software' | 'Hidden harm' | 'Story';

export interface NamedException {
  /** The name for `npm run search -- --without NAME`, in kebab case. It is unique among all tables. */
  readonly name: string;
  /** One sentence for people, which gives a concrete case. */
  readonly reason: string;
  /** The fault that earns the exception its place, with the seeds, the commit or the story that record the fault. */
  readonly mends: `${Ground}: ${string}`;
}

export interface Exception<Case> extends NamedException {
  /** Returns true if the exception changes what the principle would decide about the case. Must be pure. */
  readonly applies: (given: Case) => boolean;
}

/** Only the search has another switch than `allExceptions`. No setting turns an exception off. */
export interface ExceptionSwitch {
  /**
   * Called each time that an exception applies, which tells the search that the exception has decided something.
   * Returns false if the exception is switched off.
   */
  readonly allows: (name: string) => boolean;
}

export const allExceptions: ExceptionSwitch = { allows: () => true };

/** Returns true if the exception applies to the case, and is switched on. */
export function holds<Case>(exception: Exception<Case>, given: Case, exceptions: ExceptionSwitch): boolean {
  return exception.applies(given) && exceptions.allows(exception.name);
}

/** Returns the first entry of the table that holds for the case. */
export function findException<Case, Entry extends Exception<Case>>(
  table: readonly Entry[],
  given: Case,
  exceptions: ExceptionSwitch,
): Entry | undefined {
  return table.find((exception) => holds(exception, given, exceptions));
}
