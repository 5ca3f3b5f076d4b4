/** The field `on` of a rule or a check, which selects nodes by their labels. */
import { type NodeStatus, withPlainZoneLabel } from '@starling/contract';
import type { AttributeFilter } from '../rules/rules.ts';
import { fits } from '../rules/selection.ts';
import { type DocumentNode, fieldsOf, InvalidValue, itemsOf, textOf } from './document.ts';

/**
 * Selects nodes by label. A node must match one of the patterns for each listed label. An empty selector selects all
 * nodes.
 */
export type NodeSelector = AttributeFilter;

/**
 * Returns true if a selector matches a node. The key `name` matches the node's name, unless the node has a label
 * `name`.
 */
export function isSelected(selector: NodeSelector, { name, labels }: Pick<NodeStatus, 'name' | 'labels'>): boolean {
  return Object.keys(selector).length === 0 || fits(selector, { name, ...labels, ...withPlainZoneLabel(labels) });
}

/** Returns a selector as text, such as `role=db, zone=a|b`. */
export function describeSelector(selector: NodeSelector): string {
  return Object.entries(selector)
    .map(([label, patterns]) => `${label}=${patterns.join('|')}`)
    .join(', ');
}

/**
 * Parses the `on` field of a rule or check, which selects nodes by label.
 * @throws InvalidValue
 */
export function readSelector(node: DocumentNode | undefined): NodeSelector {
  if (node === undefined) return {};
  const message = '"on" must give a text or a list of texts for each label, such as { "role": "db" }';
  const fields = node.type === 'object' ? [...fieldsOf(node)] : [];
  if (fields.length === 0) throw new InvalidValue(message, node);
  return Object.fromEntries(
    fields.map(([label, value]) => {
      const patterns = itemsOf(value).map(textOf);
      if (patterns.length === 0 || !patterns.every((pattern) => pattern !== undefined))
        throw new InvalidValue(message, value);
      return [label, patterns];
    }),
  );
}
