/**
 * Parses JSON with comments, or YAML, into one kind of tree. Each value keeps its offset, so that errors can name a
 * line.
 */
import { suggestName } from '@starling/runtime';
import { failureAtLine, lineFinderOf, type Parsed, parseJsonTree, type SourceNode } from '../rules/rules-file.ts';

export type DocumentNode = SourceNode & {
  /** True for a YAML text that is followed by `#` and a word, as in `Order #1`. YAML takes the `#` for a comment. */
  readonly mayBeCut?: boolean;
};

/** Maximum number of values after YAML aliases are expanded. Aliases can otherwise multiply without end. */
const maxValues = 20_000;
const maxDepth = 16;
/** These texts replace the messages of the YAML library that do not name the cause. */
const yamlErrorTexts: Readonly<Record<string, string>> = {
  MULTIPLE_DOCS: 'the file has a second document',
  RESOURCE_EXHAUSTION: 'it is nested too deeply',
};

/** Parses a policy file, in JSON or YAML. The value is undefined if the file is empty or has only comments. */
export async function parseDocument(text: string): Promise<Parsed<DocumentNode | undefined>> {
  const fence = /^\s*```/.exec(text)?.[0];
  if (fence !== undefined)
    return failureAtLine(lineFinderOf(text)(fence.length - 1), 'remove the lines with ```, which belong to Markdown');
  if (!/^[\s\u200b]*(?:[{[]|\/[/*])/.test(text)) return parseYaml(text);
  const json = parseJsonTree(text);
  // YAML may begin with a brace too, but would take the comments of JSON and typographic quotes for text.
  if (json.ok || /(?:^|[\s,{])\/[/*]|[{,]\s*[“”„]/.test(text)) return json;
  const yaml = await parseYaml(text);
  return yaml.ok || /^\s*\{\s*[\w#]/.test(text) ? yaml : json;
}

async function parseYaml(text: string): Promise<Parsed<DocumentNode | undefined>> {
  try {
    return await parseYamlOrThrow(text);
  } catch (error) {
    if (error instanceof RangeError) return { ok: false, reason: 'invalid YAML: it is nested too deeply' };
    throw error;
  }
}

/** @throws RangeError if the stack overflows, since the library reads nested blocks by recursion */
async function parseYamlOrThrow(original: string): Promise<Parsed<DocumentNode | undefined>> {
  // Load the YAML library only when a policy needs it.
  const yaml = await import('yaml');
  // Replace no-break spaces, with which YAML copied from a web page is often indented.
  const text = original.replaceAll(/^[^"'\n]+/gm, (unquoted) =>
    unquoted.replaceAll(/^[ \u00a0]+|(?<=:)\u00a0/g, (spaces) => ' '.repeat(spaces.length)),
  );
  const lineAt = lineFinderOf(text);
  const document = yaml.parseDocument(text, { prettyErrors: false, uniqueKeys: false, logLevel: 'error' });
  const [error] = [...document.errors, ...document.warnings];
  if (error !== undefined)
    return failureAtLine(lineAt(error.pos[0]), `invalid YAML: ${yamlErrorTexts[error.code] ?? error.message}`);
  // The library's `resolve` would walk the whole document for each alias.
  const anchors = new Map<string, unknown>();
  const targets = new Map<unknown, unknown>();
  yaml.visit(document, {
    Node: (_key, node) => {
      if (yaml.isAlias(node)) targets.set(node, anchors.get(node.source));
      else if (node.anchor !== undefined) anchors.set(node.anchor, node);
    },
  });
  let values = 0;
  // oxlint-disable-next-line complexity
  const convert = (node: unknown, parentOffset: number, depth: number): DocumentNode => {
    const offset = (yaml.isNode(node) ? node.range?.[0] : undefined) ?? parentOffset;
    const invalid = (reason: string): Error => new InvalidValue(`invalid YAML: ${reason}`, { offset });
    if (++values > maxValues || depth > maxDepth) throw invalid('it has too many values, or is nested too deeply');
    const place = { offset, length: ((yaml.isNode(node) ? node.range?.[1] : undefined) ?? offset) - offset };
    if (yaml.isAlias(node)) {
      const target = targets.get(node);
      if (target === undefined) throw invalid(`there is no anchor ${node.source}. Put a text with * in quotes`);
      return convert(target, offset, depth + 1);
    }
    if (yaml.isSeq(node))
      return { ...place, type: 'array', children: node.items.map((item) => convert(item, offset, depth + 1)) };
    if (yaml.isMap(node)) {
      const properties = node.items.map(({ key, value }) => {
        const keyNode = convert(key, offset, depth + 1);
        const name: DocumentNode = { ...keyNode, type: 'string', value: textOf(keyNode) ?? '' };
        const children = [name, convert(value, keyNode.offset, depth + 1)];
        return { ...place, type: 'property' as const, children };
      });
      return { ...place, type: 'object', children: withMergedKeys(properties) };
    }
    if (!yaml.isScalar(node) || node.value === null) return { ...place, type: 'null', value: null };
    const { value, source = '' } = node;
    if (typeof value === 'number') return { ...place, type: 'number', value, source };
    if (typeof value === 'boolean') return { ...place, type: 'boolean', value, source };
    // The line feed that ends a block after `>` or `|` is syntax to the writer, and no part of the text.
    const typed = node.type?.startsWith('BLOCK') === true ? source.trimEnd() : source;
    return {
      ...place,
      type: 'string',
      value: typed,
      mayBeCut: node.type === 'PLAIN' && isHashInText(text, node.range?.[1] ?? 0),
    };
  };
  try {
    const root = convert(document.contents, 0, 0);
    return { ok: true, value: root.type === 'null' ? undefined : root };
  } catch (cause) {
    if (cause instanceof InvalidValue) return failureAtLine(lineAt(cause.offset), cause.message);
    return { ok: false, reason: (cause as Error).message };
  }
}

function isHashInText(text: string, offset: number): boolean {
  return /^ #\S/.test(text.slice(offset, offset + 3));
}

/** Returns the keys and values of a tree that pass the test. */
export function findTexts(node: DocumentNode, test: (node: DocumentNode) => boolean): DocumentNode[] {
  return test(node) ? [node] : (node.children ?? []).flatMap((child) => findTexts(child, test));
}

/** Replaces YAML's merge key `<<` by the properties that it refers to. The object's own properties take precedence. */
function withMergedKeys(properties: readonly DocumentNode[]): DocumentNode[] {
  const keyOf = (property: DocumentNode): unknown => property.children?.[0]?.value;
  const result = properties.filter((property) => keyOf(property) !== '<<');
  const known = new Set(result.map(keyOf));
  for (const property of properties.filter((candidate) => keyOf(candidate) === '<<')) {
    const value = property.children?.[1];
    for (const source of value?.type === 'array' ? (value.children ?? []) : [value]) {
      // Leave an invalid merge in place, so that the caller reports `<<` as an unknown key.
      if (source?.type !== 'object') return [...properties];
      const merged = (source.children ?? []).filter((candidate) => !known.has(keyOf(candidate)));
      result.push(...merged);
      for (const added of merged) known.add(keyOf(added));
    }
  }
  return result;
}

/** Returns a string, number or boolean of the policy as the user typed it. Returns undefined for any other value. */
export function textOf(node: DocumentNode): string | undefined {
  if (node.type === 'string') return String(node.value);
  return node.type === 'number' || node.type === 'boolean' ? (node.source ?? String(node.value)) : undefined;
}

/** Returns the items of a list. A single value counts as a list of one item. */
export function itemsOf(node: DocumentNode): readonly DocumentNode[] {
  return node.type === 'array' ? (node.children ?? []) : [node];
}

/** The error for an invalid value in the policy. The caller adds the item's name and the line number to the message. */
export class InvalidValue extends Error {
  override readonly name = 'InvalidValue';
  readonly offset: number;

  constructor(message: string, { offset }: Pick<DocumentNode, 'offset'>) {
    super(message);
    this.offset = offset;
  }
}

/**
 * Returns the fields of an object in the policy. The key `true` is read as `on`, because Helm converts `on` to `true`.
 * @throws InvalidValue
 */
export function fieldsOf(object: DocumentNode): Map<string, DocumentNode> {
  const fields = new Map<string, DocumentNode>();
  for (const { children: [key, value] = [] } of object.children ?? []) {
    if (key === undefined || value === undefined) continue;
    const name = key.value === 'true' ? 'on' : String(key.value);
    if (fields.has(name)) throw new InvalidValue(`"${name}" is given twice`, key);
    fields.set(name, value);
  }
  return fields;
}

/**
 * Returns the fields of an object that may have only the given fields.
 * @throws InvalidValue
 */
export function knownFieldsOf(
  node: DocumentNode,
  names: readonly string[],
  example: string,
): Map<string, DocumentNode> {
  if (node.type !== 'object') throw new InvalidValue(`it must be an object, such as ${example}`, node);
  const fields = fieldsOf(node);
  for (const [name, value] of fields)
    if (!names.includes(name))
      throw new InvalidValue(
        `"${name}" is not one of ${names.join(', ')}${suggestName(name.toLowerCase(), names)}`,
        value,
      );
  return fields;
}

/**
 * Returns the texts of a field that holds one text or a list. An absent field has none.
 * @throws InvalidValue
 */
export function textsOf<Text extends string = string>(
  fields: ReadonlyMap<string, DocumentNode>,
  name: string,
  choices?: readonly Text[],
): Text[] {
  const node = fields.get(name);
  if (node === undefined) return [];
  const typed = itemsOf(node).map((item) => textOf(item)?.trim() ?? '');
  const texts = typed.map((text) => choices?.find((choice) => choice === text.toLowerCase()) ?? (text as Text));
  if (texts.length > 0 && texts.every((text) => choices?.includes(text) ?? /^[^,]+$/.test(text))) return texts;
  throw new InvalidValue(
    `"${name}" must be ${choices ? `one of ${choices.join(', ')}` : 'a name'}, or a list such as ["a", "b"]`,
    node,
  );
}
