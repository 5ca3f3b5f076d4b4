/**
 * Parses and validates the policy, the network-wide configuration of rules and checks. `starling apply` and the nodes
 * both use this parser.
 */
import type { NodeStatus } from '@starling/contract';
import type { Result } from '@starling/gossip/format';
import { formatSize, suggestName } from '@starling/runtime';
import { type ServiceCheck, doubtsAboutCheck, readCheck } from '../../checks/definition.js';
import { maxChecks } from '../../checks/record.js';
import { changeRule, defaultRuleSet, type LineAt, lineFinderOf, type RuleSet } from '../conditions/rules-file.js';
import { type DocumentNode, fieldsOf, InvalidValue, itemsOf, parseDocument, textOf } from './document.js';
import { maxPolicyBytes, policyVersionOf } from './packing.js';
import type { PolicySource } from './record.js';
import { isSelected, type NodeSelector, readSelector } from './selector.js';

/**
 * One override of a rule in the policy, for the nodes that `on` selects. Several overrides of a rule apply in order.
 */
export interface RuleChange {
  readonly name: string;
  readonly on: NodeSelector;
  /** The fields that this override changes in the rule. They have the same format as in a node's local rules file. */
  readonly change: DocumentNode;
}

export interface Policy {
  /** The policy's source text, including its comments. */
  readonly text: string;
  /** The policy's version: a hash of its text, as eight hexadecimal digits. */
  readonly version: string;
  readonly rules: readonly RuleChange[];
  readonly checks: readonly ServiceCheck[];
  /** The names of the custom metrics that get a month and a year of history. */
  readonly history: readonly string[];
  /** An error message with a line number for each rule or check that was invalid and was skipped. */
  readonly errors: readonly string[];
  /** Warnings about rules and checks that are valid, but may not do what their author meant. */
  readonly doubts: readonly string[];
}

/** The network-wide policy as it applies to one node. */
export interface PolicyInForce extends Policy {
  readonly source: Exclude<PolicySource, 'none'>;
  /** The rules of this node: the default rules with the policy's matching overrides applied. */
  readonly ruleSet: RuleSet;
}

export const policySections = ['rules', 'checks', 'history'] as const;
export const maxHistoryMetrics = 16;

/**
 * Parses a policy. Fails only if the text as a whole is unreadable; an invalid rule or check is skipped and listed in
 * `errors`.
 */
export async function readPolicy(text: string): Promise<Result<Policy>> {
  if (Buffer.byteLength(text) > maxPolicyBytes)
    return { ok: false, reason: `it is larger than ${formatSize(maxPolicyBytes)}` };
  const document = await parseDocument(text);
  if (!document.ok) return document;
  // Reject an empty file. An editor or a failed script can leave one behind, and that must not remove all checks.
  if (document.value === undefined) return { ok: false, reason: 'it is empty. For a policy without content, write {}' };
  if (document.value.type !== 'object')
    return { ok: false, reason: `line 1: it must be an object with the sections ${policySections.join(', ')}` };
  const reader = new PolicyReader(lineFinderOf(text));
  reader.readSections(document.value);
  const { rules, checks, history, errors, doubts } = reader;
  return { ok: true, value: { text, version: policyVersionOf(text), rules, checks, history, errors, doubts } };
}

/** Returns a node's rules: the default rules, with the policy's overrides for this node applied. */
export function ruleSetFor({ text, rules }: Policy, node: Pick<NodeStatus, 'name' | 'labels'>): RuleSet {
  const lineAt = lineFinderOf(text);
  return rules.reduce((ruleSet, { name, on, change }) => {
    const changed = isSelected(on, node) ? changeRule(ruleSet, name, change, lineAt) : null;
    return changed?.ok === true ? changed.value : ruleSet;
  }, defaultRuleSet);
}

class PolicyReader {
  readonly rules: RuleChange[] = [];
  readonly checks: ServiceCheck[] = [];
  readonly history: string[] = [];
  readonly errors: string[] = [];
  readonly doubts: string[] = [];
  readonly #lineAt: LineAt;

  constructor(lineAt: LineAt) {
    this.#lineAt = lineAt;
  }

  readSections(root: DocumentNode): void {
    this.#forEachProperty('section', root, (name, node) => {
      if (name === '$schema') return;
      if (!policySections.some((section) => section === name)) {
        const advice = suggestName(name.toLowerCase(), policySections) || '. Rules belong in the section rules';
        throw new InvalidValue(`it is not one of ${policySections.join(', ')}${advice}`, node);
      }
      // In YAML, a section whose items are all commented out is null.
      if (node.type === 'null') return;
      if (name === 'history') return this.#readHistory(node);
      if (node.type !== 'object') throw new InvalidValue('it must be an object with an item under each name', node);
      if (name === 'rules') this.#forEachProperty('rule', node, (rule, value) => this.#readRule(rule, value));
      else this.#forEachProperty('check', node, (check, value) => this.#readCheck(check, value));
    });
  }

  /**
   * Calls `read` for each property of an object. An invalid property is recorded as an error, and the others are still
   * read.
   */
  #forEachProperty(noun: string, object: DocumentNode, read: (name: string, value: DocumentNode) => void): void {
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
        this.errors.push(`${noun} ${name}: ${error.message} (line ${this.#lineAt(error.offset)})`);
      }
    }
  }

  #readRule(name: string, node: DocumentNode): void {
    if (itemsOf(node).length === 0) throw new InvalidValue('the list is empty', node);
    const changes = itemsOf(node).map((item) => ({ name, ...splitRuleChange(item) }));
    // Validate each override of a rule on top of the earlier overrides that apply to all nodes. Leave out earlier
    // overrides that apply only to some nodes, because the rule must also be complete on the other nodes.
    let common = defaultRuleSet;
    for (const { on, change } of changes) {
      const changed = changeRule(common, name, change, this.#lineAt);
      if (!changed.ok) return void this.errors.push(`rule ${changed.reason}`);
      if (Object.keys(on).length === 0) common = changed.value;
      this.doubts.push(...(changed.value.doubts.get(name) ?? []).map((doubt) => `rule ${name}: ${doubt}`));
    }
    if (changes.slice(1).some(({ on }) => Object.keys(on).length === 0))
      this.doubts.push(`rule ${name}: an item without "on" overrides the items before it. Put that item first`);
    this.rules.push(...changes);
  }

  #readCheck(name: string, node: DocumentNode): void {
    if (this.checks.length === maxChecks) throw new InvalidValue(`a policy has at most ${maxChecks} checks`, node);
    const check = readCheck(name, node);
    this.checks.push(check);
    this.doubts.push(...doubtsAboutCheck(check).map((doubt) => `check ${name}: ${doubt}`));
  }

  #readHistory(node: DocumentNode): void {
    const names = itemsOf(node).map((item) => {
      const name = item.type === 'string' ? textOf(item) : undefined;
      if (name === undefined || !/^[a-zA-Z_:][\w.:]*$/.test(name))
        throw new InvalidValue('it must list names of metrics, such as ["queue_length"]', item);
      return name;
    });
    if (names.length > maxHistoryMetrics) throw new InvalidValue(`it has more than ${maxHistoryMetrics} names`, node);
    this.history.push(...new Set(names));
  }
}

/**
 * Splits a rule in the policy into its node selector (`on`) and its ordinary fields. `enabled: false` switches the rule
 * off.
 */
function splitRuleChange(node: DocumentNode): Omit<RuleChange, 'name'> {
  if (node.type !== 'object') return { on: {}, change: node };
  const fields = fieldsOf(node);
  const on = readSelector(fields.get('on'));
  const enabled = fields.get('enabled');
  if (enabled !== undefined && enabled.type !== 'boolean')
    throw new InvalidValue('"enabled" must be true or false', enabled);
  if (enabled?.value === false) return { on, change: enabled };
  const ownValues = [fields.get('on'), enabled];
  const children = (node.children ?? []).filter((property) => !ownValues.includes(property.children?.[1]));
  return { on, change: { ...node, children } };
}
