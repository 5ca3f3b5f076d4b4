/** Reads the rule of a Traefik router, such as ``Host(`a.example`) && !(PathPrefix(`/admin`) || Method(`POST`))``. */
import type { RouteRule } from '../../platform/kubernetes/routes.ts';
import { literalPathOf } from './names.ts';

/** One way to match a rule. */
export interface Alternative {
  /** Empty if every host name matches. */
  readonly host: string;
  /** Null if a plain GET of a known path is not certain to match. */
  readonly path: string | null;
}

interface Matcher {
  /** The name in lower case, such as `pathprefix`. */
  readonly name: string;
  readonly value: string;
  readonly isNegated: boolean;
}

/** A disjunction of conjunctions. */
type Terms = readonly (readonly Matcher[])[];

const tokenPattern = /`[^`]*`|"[^"]*"|&&|\|\||\w+|\S/g;
const maxTokens = 1_000;
const maxTerms = 200;

class MalformedRule extends Error {}

/** Returns null for a rule that is malformed or too large. */
export function alternativesOf(rule: string): Alternative[] | null {
  return termsOf(rule)?.map(alternativeOf) ?? null;
}

/** Returns the alternatives of a rule in the form of a cluster's routes, or null for a rule that is malformed or too large. */
export function routeMatchesOf(rule: string): Pick<RouteRule, 'host' | 'path' | 'match'>[] | null {
  return termsOf(rule)?.map(routeMatchOf) ?? null;
}

function routeMatchOf(matchers: readonly Matcher[]): Pick<RouteRule, 'host' | 'path' | 'match'> {
  const { host, path } = alternativeOf(matchers);
  const ofPath = matchers.filter(({ name }) => name.startsWith('path'));
  const [longest] = ofPath.filter(({ isNegated }) => !isNegated).sort((a, b) => b.value.length - a.value.length);
  const declared = longest?.value ?? '/';
  if (path !== null) return { host, path: declared, match: longest?.name === 'path' ? 'exact' : 'prefix' };
  const isPattern =
    ofPath.length === 1 &&
    longest?.name === 'pathregexp' &&
    alternativeOf(matchers.filter((matcher) => matcher !== longest)).path !== null;
  return { host, path: declared, match: isPattern ? 'pattern' : 'conditional' };
}

function termsOf(rule: string): Terms | null {
  const tokens = rule.match(tokenPattern) ?? [];
  try {
    if (tokens.length > maxTokens) return null;
    const terms = readOperands('||', tokens, false);
    return tokens.length === 0 ? terms : null;
  } catch (error) {
    if (error instanceof MalformedRule) return null;
    throw error;
  }
}

/** Reads a chain of operands. A negation moves inwards, and turns each operator into the other operator on its way. */
function readOperands(operator: '||' | '&&', tokens: string[], isNegated: boolean): Terms {
  const read = (): Terms =>
    operator === '||' ? readOperands('&&', tokens, isNegated) : readOperand(tokens, isNegated);
  let terms = read();
  while (take(tokens, operator)) terms = combine((operator === '||') !== isNegated, terms, read());
  return terms;
}

function readOperand(tokens: string[], isNegated: boolean): Terms {
  if (take(tokens, '!')) return readOperand(tokens, !isNegated);
  const terms = take(tokens, '(') ? readOperands('||', tokens, isNegated) : readMatcher(tokens, isNegated);
  if (!take(tokens, ')')) throw new MalformedRule();
  return terms;
}

/** Reads a matcher up to its closing bracket. In Traefik 2, several arguments are alternatives. */
function readMatcher(tokens: string[], isNegated: boolean): Terms {
  const name = tokens.shift()?.toLowerCase() ?? '';
  const values: string[] = [];
  if (!take(tokens, '(')) throw new MalformedRule();
  do values.push(tokens.shift() ?? '');
  while (take(tokens, ','));
  if (!values.every((value) => /^[`"]./s.test(value))) throw new MalformedRule();
  const matchers = values.map((value) => ({ name, value: value.slice(1, -1), isNegated }));
  return isNegated ? [matchers] : matchers.map((matcher) => [matcher]);
}

function take(tokens: string[], expected: string): boolean {
  return tokens[0] === expected && tokens.shift() !== undefined;
}

function combine(isDisjunction: boolean, left: Terms, right: Terms): Terms {
  if ((isDisjunction ? left.length + right.length : left.length * right.length) > maxTerms) throw new MalformedRule();
  return isDisjunction ? [...left, ...right] : left.flatMap((first) => right.map((second) => [...first, ...second]));
}

function alternativeOf(matchers: readonly Matcher[]): Alternative {
  const valuesOf = (...names: string[]): string[] =>
    matchers.flatMap(({ name, value, isNegated }) => (names.includes(name) && !isNegated ? value : []));
  const host = valuesOf('host')[0]?.toLowerCase() ?? '';
  const [path = '/'] = valuesOf('path', 'pathprefix').sort((a, b) => b.length - a.length);
  const holds = ({ name, value, isNegated }: Matcher): boolean => {
    if (name === 'host') return (value.toLowerCase() === host) !== isNegated;
    if (name === 'path') return (value === path) !== isNegated;
    if (name === 'pathprefix') return path.startsWith(value) !== isNegated;
    if (name === 'method') return (value.toUpperCase() === 'GET') !== isNegated;
    // A plain request has no query and no special header. The result of any other matcher is unknown.
    return isNegated && /^(?:header|query)/.test(name);
  };
  return { host, path: matchers.every(holds) ? literalPathOf(path) : null };
}
