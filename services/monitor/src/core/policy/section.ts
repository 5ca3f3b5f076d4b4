/** The interface of one top-level section of the policy. The table in policy.ts lists all sections. */
import type { LineAt } from '../rules/rules-file.ts';
import { type DocumentNode, InvalidValue } from './document.ts';

export interface PolicySection<Value> {
  /** The value of a section that is absent or invalid. */
  readonly empty: Value;
  /** The section's JSON Schema, for editors. It must accept null, which is a YAML section without items. */
  readonly schema: object;
  /** @throws InvalidValue if the section as a whole is invalid */
  read(node: DocumentNode, report: PolicyReport): Value;
}

/** Collects the errors, doubts and hints of all sections. */
export class PolicyReport {
  readonly errors: string[] = [];
  readonly doubts: string[] = [];
  readonly hints: string[] = [];
  readonly lineAt: LineAt;

  constructor(lineAt: LineAt) {
    this.lineAt = lineAt;
  }

  /**
   * Calls `read` for each named item of an object. If `read` throws `InvalidValue`, the error is recorded under the noun
   * and the item's name, and the other items are still read.
   */
  forEachItem(noun: string, object: DocumentNode, read: (name: string, value: DocumentNode) => void): void {
    if (object.type !== 'object') throw new InvalidValue('it must be an object with an item under each name', object);
    const names = new Set<string>();
    for (const { children: [key, value] = [] } of object.children ?? []) {
      if (key === undefined || value === undefined) continue;
      const name = String(key.value);
      try {
        if (names.has(name)) throw new InvalidValue('it is given twice', key);
        names.add(name);
        // Pass the position of the property's name, so that an error about the whole item points to that line.
        read(name, { ...value, offset: key.offset });
      } catch (error) {
        if (!(error instanceof InvalidValue)) throw error;
        this.errors.push(`${noun} ${name}: ${error.message} (line ${this.lineAt(error.offset)})`);
      }
    }
  }
}
