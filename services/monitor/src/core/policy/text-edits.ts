/** Changes single properties in a text of YAML or JSON, and keeps all other characters. */
import { parseJsonTree } from '../rules/rules-file.ts';
import type { DocumentNode } from './document.ts';

/** Returns the same text if the object lacks the property. */
export function removeProperty(text: string, object: DocumentNode, name: string): string {
  const [key, value] = object.children?.find(({ children }) => children?.[0]?.value === name)?.children ?? [];
  if (key === undefined || value === undefined) return text;
  const valueEnd = endOf(text, value);
  const followingComma = /^\s*,[ \t]*/.exec(text.slice(valueEnd))?.[0] ?? '';
  const end = valueEnd + followingComma.length;
  const lineStart = text.lastIndexOf('\n', key.offset) + 1;
  const hasOwnLines = text.slice(lineStart, key.offset).trim() === '' && isRestOfLineComment(text, end);
  const start = hasOwnLines ? lineStart : key.offset;
  let edited = splice(text, start, hasOwnLines ? endOfLine(text, end) + lineEndOf(text).length : end, '');
  // Strict JSON allows no comma after the last property.
  const previous = object.children?.filter(({ children }) => (children?.[0]?.offset ?? 0) < key.offset).at(-1);
  const previousEnd = previous === undefined ? 0 : endOf(text, previous);
  if (followingComma === '' && previous !== undefined && edited[previousEnd] === ',')
    edited = splice(
      edited,
      previousEnd,
      edited.startsWith(',  }', previousEnd) ? previousEnd + 2 : previousEnd + 1,
      '',
    );
  return edited;
}

/** Writes the value as JSON on the line of its key, which is valid in place of a YAML block too. */
export function replaceValue(text: string, object: DocumentNode, name: string, value: unknown): string {
  const [key, old] = object.children?.find(({ children }) => children?.[0]?.value === name)?.children ?? [];
  if (key === undefined || old === undefined) return text;
  return splice(text, key.offset + key.length, endOf(text, old), `: ${JSON.stringify(value)}`);
}

export function appendProperty(text: string, object: DocumentNode, property: string): string {
  const last = object.children?.at(-1);
  if (last === undefined) return splice(text, object.offset + 1, object.offset + 1, ` ${property} `);
  const end = endOf(text, last);
  const hasBraces = isInBraces(text, object);
  if (hasBraces && !isRestOfLineComment(text, end)) return splice(text, end, end, `, ${property}`);
  const lineEnd = endOfLine(text, end);
  const indent = indentAt(text, last.children?.[0]?.offset ?? 0);
  const extended = splice(text, lineEnd, lineEnd, `${lineEndOf(text)}${indent}${property}`);
  return hasBraces && !/^\s*,/.test(text.slice(end)) ? splice(extended, end, end, ',') : extended;
}

export function formatterOf(text: string, root: DocumentNode): (name: string, value: unknown) => Promise<string> {
  return isInBraces(text, root) && parseJsonTree(text).ok ? formatJsonProperty : formatYamlProperty;
}

async function formatJsonProperty(name: string, value: unknown): Promise<string> {
  return `${JSON.stringify(name)}: ${JSON.stringify(value, null, 1).replaceAll(/\n */g, ' ')}`;
}

async function formatYamlProperty(name: string, value: unknown): Promise<string> {
  const { stringify } = await import('yaml');
  const options = { collectionStyle: 'flow', lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity } as const;
  return stringify({ [name]: value }, options)
    .trim()
    .slice('{ '.length, -' }'.length);
}

export function isInBraces(text: string, { offset }: DocumentNode): boolean {
  return text[offset] === '{' || text[offset] === '[';
}

/** Returns the offset after the node's last character. The length of a YAML block includes the comments that follow it. */
export function endOf(text: string, node: DocumentNode): number {
  const last = node.children?.at(-1);
  if (last !== undefined && (node.type === 'property' || !isInBraces(text, node))) return endOf(text, last);
  return text.slice(0, node.offset + node.length).trimEnd().length;
}

export function endOfLine(text: string, offset: number): number {
  return offset + text.slice(offset).search(/\r?\n|$/);
}

function isRestOfLineComment(text: string, offset: number): boolean {
  return /^\s*,?\s*(?:#|\/\/|$)/.test(text.slice(offset, endOfLine(text, offset)));
}

export function indentAt(text: string, offset: number): string {
  return /^[ \t\u00a0]*/.exec(text.slice(text.lastIndexOf('\n', offset) + 1))?.[0] ?? '';
}

export function lineEndOf(text: string): string {
  return text.includes('\r\n') ? '\r\n' : '\n';
}

export function splice(text: string, start: number, end: number, replacement: string): string {
  return text.slice(0, start) + replacement + text.slice(end);
}
