/** Where the network reports what happens. A node passes its log, and the library passes warnings on to its program. */
export interface NetworkLog {
  info(fields: object, text: string): void;
  warn(fields: object, text: string): void;
  error(fields: object, text: string): void;
}
