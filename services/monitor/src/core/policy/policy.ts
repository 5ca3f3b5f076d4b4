/**
 * Parses and validates the policy, the network-wide configuration of rules and checks. `starling apply` and the nodes
 * both use this parser.
 */
import { isDeepStrictEqual } from 'node:util';
import type { NodeStatus } from '@starling/contract';
import type { Result } from '@starling/gossip/format';
import { firstErrors, formatSize, suggestName } from '@starling/runtime';
import { defaultRuleSet, lineFinderOf, type RuleSet, RuleSetEditor } from '../rules/rules-file.ts';
import { type DocumentNode, findTexts, InvalidValue, parseDocument } from './document.ts';
import { doubtsAboutNeeds } from './needs.ts';
import { maxPolicyBytes, policyVersionOf } from './packing.ts';
import type { PolicySource } from './record.ts';
import { PolicyReport } from './section.ts';
import { checksSection } from './sections/checks.ts';
import { historySection } from './sections/history.ts';
import { jobsSection } from './sections/jobs.ts';
import { missingSection } from './sections/missing.ts';
import { mutesSection } from './sections/mutes.ts';
import { routesSection } from './sections/routes.ts';
import { rulesSection } from './sections/rules.ts';
import { windowsSection } from './sections/windows.ts';
import { isSelected } from './selector.ts';

/** To add a section, write its file in `sections/` and list it here. It then becomes a field of `Policy`. */
export const policySections = {
  rules: rulesSection,
  checks: checksSection,
  history: historySection,
  jobs: jobsSection,
  missing: missingSection,
  mutes: mutesSection,
  routes: routesSection,
  windows: windowsSection,
} as const;

type SectionName = keyof typeof policySections;
type Sections = { readonly [Name in SectionName]: (typeof policySections)[Name]['empty'] };

const sectionNames = Object.keys(policySections) as SectionName[];

export interface Policy extends Sections {
  /** The policy's source text, including its comments. */
  readonly text: string;
  /** The policy's version: a hash of its text, as eight hexadecimal digits. */
  readonly version: string;
  /** An error message with a line number for each item that was invalid and was skipped. */
  readonly errors: readonly string[];
  /** Warnings about items that are valid, but may not do what their author meant. `findDoubts` adds further doubts. */
  readonly doubts: readonly string[];
  /** Doubts that need no finding about the policy, because the rule or the check gets a finding of its own. */
  readonly hints: readonly string[];
}

/** The network-wide policy as it applies to one node. */
export interface PolicyInForce extends Policy {
  readonly source: Exclude<PolicySource, 'none'>;
  /** The rules of this node: the default rules with the policy's matching overrides applied. */
  readonly ruleSet: RuleSet;
  /** Returns the rules of another member, such as a program whose numbers this node evaluates. */
  readonly ruleSetOf: (member: Pick<NodeStatus, 'name' | 'labels'>) => RuleSet;
}

/**
 * Parses a policy. Fails only if the text as a whole is unreadable; an invalid item is skipped and listed in
 * `errors`.
 */
export async function readPolicy(text: string): Promise<Result<Policy>> {
  if (Buffer.byteLength(text) > maxPolicyBytes)
    return { ok: false, reason: `it is larger than ${formatSize(maxPolicyBytes)}` };
  const document = await parseDocument(text);
  if (!document.ok) return { ok: false, reason: document.reason };
  // Reject an empty file. An editor or a failed script can leave one behind, and that must not remove all checks.
  if (document.value === undefined) return { ok: false, reason: 'it is empty. For a policy without content, write {}' };
  if (document.value.type !== 'object')
    return { ok: false, reason: `line 1: it must be an object with the sections ${sectionNames.join(', ')}` };
  const report = new PolicyReport(lineFinderOf(text));
  const sections = readSections(document.value, report);
  const { doubts, hints } = report;
  const errors = firstErrors(report.errors);
  doubts.push(...doubtsAboutNeeds(sections.checks, sections.jobs));
  for (const { offset } of findTexts(document.value, ({ mayBeCut }) => mayBeCut === true))
    doubts.push(`line ${report.lineAt(offset)}: # begins a comment. If it belongs to the text, put the text in quotes`);
  return { ok: true, value: { ...sections, text, version: policyVersionOf(text), errors, doubts, hints } };
}

/** Returns true if any section of the policy has an item. */
export function hasContent(policy: Policy): boolean {
  return sectionNames.some((name) => !isDeepStrictEqual(policy[name], policySections[name].empty));
}

/** Returns the policy as it applies to one node. */
export function applyPolicy(
  policy: Policy,
  source: PolicyInForce['source'],
  node: Pick<NodeStatus, 'name' | 'labels'>,
): PolicyInForce {
  return { ...policy, source, ruleSet: ruleSetFor(policy, node), ruleSetOf: (member) => ruleSetFor(policy, member) };
}

/** Returns a node's rules: the default rules, with the policy's overrides for this node applied. */
export function ruleSetFor({ text, rules }: Policy, node: Pick<NodeStatus, 'name' | 'labels'>): RuleSet {
  const selected = rules.filter(({ on }) => isSelected(on, node));
  if (selected.length === 0) return defaultRuleSet;
  const editor = new RuleSetEditor(defaultRuleSet, lineFinderOf(text));
  for (const { name, change } of selected) editor.change(name, change);
  return editor.ruleSet();
}

function readSections(root: DocumentNode, report: PolicyReport): Sections {
  const values = new Map<string, unknown>(sectionNames.map((name) => [name, policySections[name].empty]));
  const seen = new Set<string>();
  report.forEachItem('section', root, (typedName, node) => {
    // A stored signed policy may have its mutes under `x-mutes`, and no node can sign that policy anew.
    const name = typedName === 'x-mutes' ? 'mutes' : typedName;
    if (seen.has(name)) throw new InvalidValue('a policy has either "mutes" or "x-mutes". Join the two sections', node);
    seen.add(name);
    // As in a Compose file, a section that begins with `x-` holds YAML anchors.
    if (name === '$schema' || name.startsWith('x-')) return;
    const known = sectionNames.find((section) => section === name);
    if (known === undefined) {
      const advice =
        suggestName(name.toLowerCase(), sectionNames) ||
        '. Rules belong in the section rules, and YAML anchors in a section whose name begins with x-';
      throw new InvalidValue(`it is not one of ${sectionNames.join(', ')}${advice}`, node);
    }
    // In YAML, a section whose items are all commented out is null.
    if (node.type !== 'null') values.set(name, policySections[known].read(node, report));
  });
  return Object.fromEntries(values) as Sections;
}
