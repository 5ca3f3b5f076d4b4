/**
 * Provides this node's alert rules, and reloads them when they change. The network's policy file overrides the built-in
 * rules, and the node's own rules file overrides both.
 */
import type { MetricDefinition } from '@starling/gossip';
import { loadTextFile, type Log, readTextFile } from '@starling/runtime';
import { FeatureStartError } from '../../feature.js';
import type { Notice } from './condition-monitor.js';
import { defaultRuleSet, readRules, type RuleSet } from './rules-file.js';
import { defaultRules } from './rules.js';
import { findSeriesDoubts } from './series-doubts.js';

/**
 * How often the rules file is read. Unlike a file watcher, polling notices when Kubernetes swaps a volume's symlink.
 */
const pollMs = 1_000;

export class RulesSource {
  readonly #path: string | null;
  readonly #log: Pick<Log, 'info'>;
  /** The default rules with the network-wide policy applied, but without this node's own rules file. */
  #base: RuleSet;
  #ruleSet: RuleSet;
  /** The last valid content of the rules file. */
  #validText = '{}';
  /** Why the current content of the rules file was rejected; null if it is in force. */
  #error: string | null = null;
  #seriesDoubts: RuleSet['doubts'] = new Map();
  /**
   * The rules file is applied only after two polls have read the same content. These fields hold the content that was
   * last applied and the content that was last read. For an unreadable file, the error text counts as the content.
   */
  #applied = '';
  #seen = '';
  #isReadable = true;
  #nextPollAtMs = Number.NEGATIVE_INFINITY;

  /** @throws FeatureStartError if the rules file is unreadable or invalid */
  constructor(path: string | null, log: Pick<Log, 'info'>, policyRules?: RuleSet) {
    this.#base = policyRules ?? defaultRuleSet;
    this.#ruleSet = this.#base;
    this.#path = path;
    this.#log = log;
    if (path === null) return;
    try {
      this.#applied = readTextFile(path);
    } catch (error) {
      throw new FeatureStartError(`STARLING_RULES cannot be read: ${(error as Error).message}`);
    }
    this.#applyFile(this.#applied);
    // Abort the start if the rules file is invalid, but not if the network-wide policy also defines rules. The rules
    // file builds on the policy's rules, so a policy change can make the file invalid. A policy change must never keep
    // nodes from starting.
    if (this.#error !== null && policyRules === undefined)
      throw new FeatureStartError(`STARLING_RULES, ${path}: ${this.#error}`);
  }

  /**
   * Applies new rules from the network-wide policy, with the local rules file on top. Returns true if the policy's
   * rules changed.
   */
  setBase(base: RuleSet = defaultRuleSet): boolean {
    if (base === this.#base) return false;
    this.#base = base;
    const lastValid = readRules(this.#validText, base);
    this.#ruleSet = lastValid.ok ? lastValid.value : base;
    if (this.#path !== null && this.#isReadable) this.#applyFile(this.#applied);
    return true;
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
    }));
    if (this.#error === null) return doubts;
    return [{ id: 'rules-invalid', text: `The old rules apply, since the file is invalid: ${this.#error}` }, ...doubts];
  }

  /**
   * Reloads the rules file, and resolves to true if its content has changed. New content is applied only after two
   * polls have read it, because the file may be half written.
   */
  async poll(nowMs: number): Promise<boolean> {
    if (this.#path === null || nowMs < this.#nextPollAtMs) return false;
    // Block further polls of the file until this read ends, so that reads do not pile up on a hanging file system.
    this.#nextPollAtMs = Number.POSITIVE_INFINITY;
    const content = await loadTextFile(this.#path).catch((error: NodeJS.ErrnoException) => error);
    this.#nextPollAtMs = nowMs + pollMs;
    const text =
      typeof content === 'string'
        ? content
        : `it cannot be read (${content.code === 'EFBIG' ? content.message : (content.code ?? content.message)})`;
    const isSteady = text === this.#seen;
    this.#seen = text;
    if (!isSteady || text === this.#applied) return false;
    this.#applied = text;
    this.#isReadable = typeof content === 'string';
    if (this.#isReadable) this.#applyFile(text);
    else this.#error = text;
    if (this.#error === null) this.#log.info({ path: this.#path }, 'Rules reloaded');
    return true;
  }

  #applyFile(text: string): void {
    const read = readRules(text, this.#base);
    this.#error = read.ok ? null : read.reason;
    if (!read.ok) return;
    this.#ruleSet = read.value;
    this.#validText = text;
  }
}
