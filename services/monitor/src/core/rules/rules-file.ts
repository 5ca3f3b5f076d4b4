/** Parses a rules file, and applies its changes to the default rules. */
import { dayMs } from '@starling/contract';
import type { Result } from '@starling/gossip';
import { firstErrors, readDuration, suggestName } from '@starling/runtime';
import { getNodeValue, type Node as JsonNode, type ParseError, parseTree, printParseErrorCode } from 'jsonc-parser';
import { findingKinds } from '../findings/finding-kinds.ts';
import { checkRule, type CheckedRule } from './rule-doubts.ts';
import { type AttributeFilter, defaultRules, faultMetrics, measures, type Rule, type Rules } from './rules.ts';
import { findQuestionError, isServiceRule } from './services/question.ts';
import { readThreshold } from './thresholds.ts';

export interface RuleSet {
  readonly rules: Rules;
  /** For each rule name, the reasons why the rule may not do what its author meant. */
  readonly doubts: ReadonlyMap<string, readonly string[]>;
}

/** A parsed value. `source` keeps a scalar as typed, so that the label `1.10` does not become 1.1. */
export type SourceNode = JsonNode & { readonly source?: string };

/** An object takes two levels of a tree: one for itself, and one for its properties. */
const maxTreeDepth = 128;

const thresholdFields = ['above', 'below', 'critical'] as const;
type ThresholdField = (typeof thresholdFields)[number];

type Change = Partial<Rule> & { readonly isOptional?: boolean; readonly isNeverCritical?: boolean };
/**
 * A rule's fields as written in the file. A threshold such as "10GB" stays a string until the rule's metric is known.
 */
type WrittenChange = Omit<Change, ThresholdField> & { readonly [Field in ThresholdField]?: number | string };
/**
 * How to read one field of a rule: a parser that returns null for an invalid value, and a text that says what is valid.
 */
type FieldReader = readonly [read: (value: unknown) => WrittenChange | null, expected: string];

const defaults: ReadonlyMap<string, Rule> = new Map(Object.entries(defaultRules));
const aThreshold =
  'a number without quotes, such as 0.8 for 80 %, a size, such as "10GB", or a duration, such as "25h"';
const aDuration = 'a duration of at most a day, such as "5m"';
const aFilter = 'an object with a text or a list of texts for each attribute, such as { "mountpoint": "/mnt/*" }';

const fields: ReadonlyMap<string, FieldReader> = new Map([
  ['metric', field('metric', readWords, 'the name of a metric')],
  ['measure', field('measure', (value) => measures.find((one) => one === value), `one of ${measures.join(', ')}`)],
  ['above', field('above', readWrittenThreshold, aThreshold)],
  ['below', field('below', readWrittenThreshold, aThreshold)],
  ['critical', [readCritical, `${aThreshold}, or false`]],
  ['over', field('overSeconds', (value) => readSeconds(value, dayMs), aDuration)],
  ['keep', field('keepSeconds', (value) => readSeconds(value, dayMs), aDuration)],
  ['where', field('where', readFilter, aFilter)],
  ['except', field('except', readFilter, aFilter)],
  ['quantile', field('quantile', readQuantile, 'a number between 0 and 1 without quotes, such as 0.99 for p99')],
  ['share', field('share', readFilter, 'the labels of the events that count, such as { "status": "5*" }')],
  ['sum', field('sum', readFlag, 'true or false')],
  ['optional', field('isOptional', readFlag, 'true or false')],
  ['text', field('text', readWords, 'a text')],
]);

export const defaultRuleSet: RuleSet = { rules: defaultRules, doubts: new Map() };

/** Returns the number of the line that contains an offset of a text. */
export type LineAt = (offset: number) => number;

export function lineFinderOf(text: string): LineAt {
  const lineFeeds = [...text.matchAll(/\n/g)].map(({ index }) => index);
  return (offset) => {
    let low = 0;
    let high = lineFeeds.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((lineFeeds[middle] as number) < offset) low = middle + 1;
      else high = middle;
    }
    return low + 1;
  };
}

/** The result of a parser. A failure has the line of the mistake, if the parser knows that line. */
export type Parsed<Value> = Result<Value> & { readonly line?: number };

export function failureAtLine(line: number, mistake: string): Parsed<never> {
  return { ok: false, reason: `line ${line}: ${mistake}`, line };
}

/**
 * Parses JSON that may have comments and trailing commas. The value is undefined if the text is empty or only comments.
 */
export function parseJsonTree(text: string): Parsed<SourceNode | undefined> {
  try {
    return parseTreeOrThrow(text);
  } catch {
    return { ok: false, reason: 'the brackets are nested too deeply' };
  }
}

/** @throws RangeError if the text is nested too deeply */
function parseTreeOrThrow(text: string): Parsed<SourceNode | undefined> {
  const syntaxErrors: ParseError[] = [];
  const root = parseTree(withPlainSpaces(text), syntaxErrors, { allowTrailingComma: true });
  const [syntaxError] = syntaxErrors;
  if (root === undefined || syntaxError === undefined) return { ok: true, value: root && withSources(root, text) };
  return failureAtLine(lineFinderOf(text)(syntaxError.offset), describeSyntaxError(syntaxError, text));
}

/** Adds to each number the text that the user typed. @throws RangeError for a tree that could overflow a reader's stack */
function withSources(node: JsonNode, text: string, depth = 0): SourceNode {
  if (depth > maxTreeDepth) throw new RangeError('The tree is too deep.');
  if (node.type === 'number') return { ...node, source: text.slice(node.offset, node.offset + node.length) };
  return node.children
    ? { ...node, children: node.children.map((child) => withSources(child, text, depth + 1)) }
    : node;
}

/**
 * Applies a JSON rules file to the rules of `base`, and reports the first errors at once. Each key is a rule name. The value
 * `false` switches the rule off, and an object overrides fields of the rule or defines a new rule.
 */
export function readRules(text: string, base: RuleSet = defaultRuleSet): Result<RuleSet> {
  const lineAt = lineFinderOf(text);
  const tree = parseJsonTree(text);
  if (!tree.ok) return { ok: false, reason: tree.reason };
  const root = tree.value;
  if (root?.type !== 'object') return { ok: false, reason: 'it must be a JSON object with a rule under each name' };
  const editor = new RuleSetEditor(base, lineAt);
  const errors = [...propertiesOf(root)].flatMap(
    ([name, { node, earlier }]) => editor.change(name, node, describeRepeat('it', node, earlier, lineAt)) ?? [],
  );
  return errors.length > 0
    ? { ok: false, reason: firstErrors(errors).join('; ') }
    : { ok: true, value: editor.ruleSet() };
}

/** Applies the entries of a rules file or of the policy to a copy of a rule set. */
export class RuleSetEditor {
  readonly #rules: Map<string, Rule>;
  readonly #doubts: Map<string, readonly string[]>;
  readonly #lineAt: LineAt;

  constructor(base: RuleSet, lineAt: LineAt) {
    this.#rules = new Map(Object.entries(base.rules));
    this.#doubts = new Map(base.doubts);
    this.#lineAt = lineAt;
  }

  /** Changes, adds or switches off one rule. Returns the error of an invalid entry, which changes nothing. */
  change(name: string, node: JsonNode, knownDoubts: readonly string[] = []): string | null {
    const read = readRule(name, node, this.#lineAt, this.#rules.get(name));
    if (!read.ok) return read.reason;
    if (read.value === null) this.#rules.delete(name);
    else this.#rules.set(name, read.value.rule);
    const doubts = [...knownDoubts, ...(read.value?.doubts ?? [])];
    if (doubts.length > 0) this.#doubts.set(name, doubts);
    else this.#doubts.delete(name);
    return null;
  }

  ruleSet(): RuleSet {
    return { rules: Object.fromEntries(this.#rules), doubts: this.#doubts };
  }
}

/**
 * Parses one entry of a rules file into a rule, or into null if the entry switches the rule off. `present` is the rule of
 * the same name that earlier entries have left, if there is such a rule.
 */
export function readRule(name: string, node: JsonNode, lineAt: LineAt, present?: Rule): Result<CheckedRule | null> {
  const original = present ?? defaults.get(name);
  const invalid = (reason: string, { offset } = node): Result<never> => ({
    ok: false,
    reason: `${name}: ${reason} (line ${lineAt(offset)})`,
  });
  const suggest = (): string => suggestName(name.toLowerCase(), defaults.keys());
  if (node.value === false && original === undefined && findingKinds.has(name))
    return invalid(
      `this finding has no rule to switch off. To stop its messages, run "starling mute --rule ${name}", or write "mutes": { "${name}": { "rule": "${name}" } } in the policy`,
    );
  if (node.value === false)
    return original === undefined
      ? invalid(`it is not a default rule${suggest() || ` (${[...defaults.keys()].join(', ')})`}`)
      : { ok: true, value: null };
  if (node.type !== 'object') return invalid('it must be an object, or false to switch it off');
  let written: WrittenChange = {};
  const repeats: string[] = [];
  for (const [key, { node: value, earlier }] of propertiesOf(node)) {
    const [read, expected] = fields.get(key) ?? [];
    if (read === undefined) return invalid(`"${key}" is not one of ${[...fields.keys()].join(', ')}`, value);
    const change = read(value.type === 'object' ? filterValueOf(value) : getNodeValue(value));
    if (change === null) return invalid(`"${key}" must be ${expected}`, value);
    written = { ...written, ...change };
    repeats.push(...describeRepeat(`"${key}"`, value, earlier, lineAt));
  }
  const { given, doubts: unitDoubts } = convertThresholds(written, original);
  const rule = merge(given, original);
  if (rule.metric === '') return invalid(`"metric" is missing${suggest()}`);
  const error = findRuleError(name, rule, written);
  if (error !== null) return invalid(error);
  const checked = checkRule(rule, given, original);
  return { ok: true, value: { ...checked, doubts: [...repeats, ...unitDoubts, ...checked.doubts] } };
}

function findRuleError(name: string, rule: Rule, written: WrittenChange): string | null {
  if ((rule.above === undefined) === (rule.below === undefined)) return 'it needs either "above" or "below"';
  if (isServiceRule(rule) && findingKinds.has(name))
    return 'a built-in finding cannot judge a whole service. Give the new rule its own name';
  const withUnit = thresholdFields.find((key) => typeof written[key] === 'string');
  if (rule.share !== undefined && withUnit !== undefined)
    return `"${withUnit}" must be a share from 0 to 1, such as 0.05 for 5 %`;
  return findQuestionError(rule);
}

function convertThresholds(written: WrittenChange, original: Rule | undefined): { given: Change; doubts: string[] } {
  const subject = { metric: '', ...original, ...written };
  const converted: Partial<Record<ThresholdField, number>> = {};
  const doubts: string[] = [];
  for (const key of thresholdFields) {
    const text = written[key];
    const threshold = typeof text === 'string' ? readThreshold(text, subject) : null;
    if (threshold === null) continue;
    converted[key] = threshold.value;
    if (threshold.doubt !== undefined) doubts.push(`"${key}": "${text}" ${threshold.doubt}`);
  }
  return { given: { ...written, ...converted } as Change, doubts };
}

function merge({ isOptional, isNeverCritical, ...given }: Change, original: Rule | undefined): Rule {
  const isPast = given.measure === 'age' && (given.above ?? given.below ?? 0) >= 0;
  const text = isPast ? '{metric} is {value} old' : `{metric} is ${given.measure === 'age' ? '{time}' : '{value}'}`;
  const base: Rule = original ?? { metric: '', text };
  const { above, below, critical, ...kept } = base;
  const hasThreshold = given.above !== undefined || given.below !== undefined;
  const isReversed = hasThreshold && (given.above === undefined) !== (above === undefined);
  const hasNewMetric = given.metric !== undefined && given.metric !== base.metric;
  const isSpecific = hasNewMetric || given.where !== undefined;
  const usuallyExpectsValues = isSpecific
    ? !faultMetrics.has(given.metric ?? base.metric)
    : base.expectsValues === true;
  return {
    ...kept,
    ...(!hasThreshold && { above, below }),
    ...(!isReversed && isNeverCritical !== true && critical !== undefined && { critical }),
    ...given,
    ...(hasNewMetric && original !== undefined && { fallback: original }),
    expectsValues: isOptional === undefined ? usuallyExpectsValues : !isOptional,
  };
}

/** Returns the properties of a JSON object. If a name is repeated, the last value wins, as with `JSON.parse`. */
export function propertiesOf(object: JsonNode): Map<string, { node: JsonNode; earlier: JsonNode | undefined }> {
  const properties: ReturnType<typeof propertiesOf> = new Map();
  for (const { children: [key, node] = [] } of object.children ?? []) {
    const name = String(key?.value);
    if (node !== undefined) properties.set(name, { node, earlier: properties.get(name)?.node });
  }
  return properties;
}

function describeRepeat(subject: string, node: JsonNode, earlier: JsonNode | undefined, lineAt: LineAt): string[] {
  if (earlier === undefined) return [];
  return [
    `${subject} is given twice, in lines ${lineAt(earlier.offset)} and ${lineAt(node.offset)}. Only the last counts`,
  ];
}

function describeSyntaxError({ error, offset, length }: ParseError, text: string): string {
  const words = printParseErrorCode(error).replaceAll(/(?<=.)[A-Z]/g, ' $&');
  const found = text.slice(offset, offset + Math.min(length, 30));
  const advice = /^['\u2018-\u201f]/.test(found)
    ? '. Use plain double quotes'
    : found.startsWith('#')
      ? '. A comment begins with //'
      : '';
  return `invalid JSON: ${words.toLowerCase()} at ${found || 'the end'}${advice}`;
}

/**
 * Replaces the no-break spaces that JSON copied from a web page has between its tokens. String contents are not
 * touched.
 */
function withPlainSpaces(text: string): string {
  return text.replaceAll(/"(?:[^"\\\n]|\\.)*"?|[\u00a0\u200b\u202f]/g, (token) =>
    token.startsWith('"') ? token : ' ',
  );
}

function field<Key extends keyof WrittenChange>(
  key: Key,
  read: (value: unknown) => WrittenChange[Key] | undefined,
  expected: string,
): FieldReader {
  const readChange = (value: unknown): WrittenChange | null => {
    const result = read(value);
    return result === undefined ? null : { [key]: result };
  };
  return [readChange, expected];
}

function readCritical(value: unknown): WrittenChange | null {
  if (value === false) return { isNeverCritical: true };
  const critical = readWrittenThreshold(value);
  return critical === undefined ? null : { critical };
}

function readWords(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function readFlag(value: unknown): boolean | undefined {
  return typeof value === 'boolean' ? value : undefined;
}

function readQuantile(value: unknown): number | undefined {
  return typeof value === 'number' && value > 0 && value < 1 ? value : undefined;
}

function readSeconds(value: unknown, maxMs: number): number | undefined {
  const duration = typeof value === 'string' ? readDuration(0, maxMs)(value) : null;
  return duration?.ok === true ? duration.value / 1_000 : undefined;
}

function readWrittenThreshold(value: unknown): number | string | undefined {
  if (typeof value !== 'string') return Number.isFinite(value) ? (value as number) : undefined;
  return readThreshold(value, { metric: '' }) === null ? undefined : value;
}

/** Returns the value of a filter with each number as the user typed it, so that `{ "version": 1.10 }` selects 1.10. */
function filterValueOf(filter: JsonNode): object {
  const typed = (node: SourceNode): unknown => (node.type === 'number' ? node.source : getNodeValue(node));
  const entries = [...propertiesOf(filter)].map(([key, { node }]) => [
    key,
    node.type === 'array' ? node.children?.map(typed) : typed(node),
  ]);
  return Object.fromEntries(entries) as object;
}

/** Parses a rule's `where` or `except` filter. */
function readFilter(value: unknown): AttributeFilter | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  const entries = Object.entries(value).map(([key, patterns]) => [key, [patterns as unknown].flat()] as const);
  const isPattern = (pattern: unknown): boolean => typeof pattern === 'string';
  if (entries.length === 0 || !entries.every(([, list]) => list.length > 0 && list.every(isPattern))) return undefined;
  return Object.fromEntries(entries.map(([key, patterns]) => [key, patterns.map(String)]));
}
