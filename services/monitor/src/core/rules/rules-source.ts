/**
 * Provides this node's rules. The network's policy file overrides the built-in rules, and the node's own rules
 * file overrides both.
 */
import type { MetricDefinition } from '@starling/gossip';
import type { FileContent } from '../feature/watch-file.ts';
import type { Notice } from './condition-monitor.ts';
import { defaultRuleSet, readRules, type RuleSet } from './rules-file.ts';
import { defaultRules } from './rules.ts';
import { findSeriesDoubts } from './series-doubts.ts';

export class RulesSource {
  /** The default rules with the network-wide policy applied, but without this node's own rules file. */
  #base: RuleSet;
  #ruleSet: RuleSet;
  /** The last valid content of the rules file. */
  #validText = '{}';
  /** Why the current content of the rules file was rejected; null if it is in force. */
  #error: string | null = null;
  #seriesDoubts: RuleSet['doubts'] = new Map();
  /** The current content of the rules file; null if the node has no such file. */
  #content: FileContent | null = null;
  #hasChanged = false;

  constructor(base: RuleSet = defaultRuleSet) {
    this.#base = base;
    this.#ruleSet = base;
  }

  /** Applies new rules from the network-wide policy, with the local rules file on top. */
  setBase(base: RuleSet = defaultRuleSet): void {
    if (base === this.#base) return;
    this.#hasChanged = true;
    this.#base = base;
    const lastValid = readRules(this.#validText, base);
    this.#ruleSet = lastValid.ok ? lastValid.value : base;
    if (this.#content !== null) this.setFile(this.#content);
  }

  /** Returns true if the policy's rules or the rules file have changed since the last call. */
  takeChange(): boolean {
    const hasChanged = this.#hasChanged;
    this.#hasChanged = false;
    return hasChanged;
  }

  get ruleSet(): RuleSet {
    return this.#ruleSet;
  }

  /**
   * The warnings about likely mistakes in each rule, found either in its text or by comparing it with the machine's
   * metrics.
   */
  get doubts(): RuleSet['doubts'] {
    const doubts = new Map(this.#ruleSet.doubts);
    for (const [name, reasons] of this.#seriesDoubts) doubts.set(name, [...(doubts.get(name) ?? []), ...reasons]);
    return doubts;
  }

  /**
   * Looks for mistakes in the user's rules, such as a misspelled attribute, by comparing them with this machine's
   * metrics.
   */
  compareWith(metrics: readonly MetricDefinition[]): void {
    const defaults = new Set<unknown>(Object.values(defaultRules));
    const changed = Object.entries(this.#ruleSet.rules).filter(([, rule]) => !defaults.has(rule));
    this.#seriesDoubts = findSeriesDoubts(Object.fromEntries(changed), metrics);
  }

  get notices(): Notice[] {
    const doubts = [...this.doubts].map(([name, reasons]) => ({
      id: `rule-doubtful:${name}`,
      text: `The rule ${name} is doubtful: ${reasons.join('; ')}`,
      facts: { value: reasons.join('; '), rule: name },
    }));
    if (this.#error === null) return doubts;
    const text = `The old rules apply, since the file is invalid: ${this.#error}`;
    return [{ id: 'rules-invalid', text, facts: { value: this.#error } }, ...doubts];
  }

  /** Applies the content of the rules file. Returns why the content was rejected, or null if the content is in force. */
  setFile(content: FileContent): string | null {
    this.#content = content;
    this.#hasChanged = true;
    if (typeof content !== 'string') {
      this.#error = `it cannot be read (${content.code === 'EFBIG' ? content.message : (content.code ?? content.message)})`;
      return this.#error;
    }
    const read = readRules(content, this.#base);
    this.#error = read.ok ? null : read.reason;
    if (read.ok) {
      this.#ruleSet = read.value;
      this.#validText = content;
    }
    return this.#error;
  }
}
