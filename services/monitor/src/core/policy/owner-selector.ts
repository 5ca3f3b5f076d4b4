/**
 * The keys `namespace` and `labels.KEY` of a selector, which select findings by their Kubernetes namespace, and by the labels
 * of their namespace or workload. These keys stand among the labels of machines.
 */
import type { Owner } from '@starling/monitor/api';
import { type DocumentNode, fieldsOf, InvalidValue } from './document.ts';
import { isSelected, type NodeSelector } from './selector.ts';

const labelPrefix = 'labels.';

export function isOwnerKey(key: string): boolean {
  return key === 'namespace' || key.startsWith(labelPrefix);
}

/** An empty pattern matches every machine without the label, so such a key keeps its meaning for machines. */
export function selectsOwners(selector: NodeSelector): boolean {
  return Object.entries(selector).some(([key, patterns]) => isOwnerKey(key) && !patterns.includes(''));
}

/**
 * Returns true if a selector matches an owner of a finding.
 * @param machines the machines of the finding, one of which must match any other keys of the selector
 */
export function isOwnerSelected(
  selector: NodeSelector,
  { namespace, labels = {} }: Owner,
  machines: readonly Parameters<typeof isSelected>[1][] = [],
): boolean {
  if (!selectsOwners(selector)) return false;
  const entries = Object.entries(selector);
  const ofMachines = Object.fromEntries(entries.filter(([key]) => !isOwnerKey(key)));
  const matches = ([key, patterns]: (typeof entries)[number]): boolean => {
    const label = key.slice(labelPrefix.length);
    const value = key === 'namespace' ? namespace : Object.hasOwn(labels, label) ? labels[label] : undefined;
    return isSelected({ value: patterns }, { name: '', labels: value === undefined ? {} : { value } });
  };
  return (
    entries.filter(([key]) => isOwnerKey(key)).every(matches) &&
    (Object.keys(ofMachines).length === 0 || machines.some((machine) => isSelected(ofMachines, machine)))
  );
}

/** Reads the `label` of a silence, such as `namespace=shop,labels.app=web`. Returns null for a label of machines. */
export function ownerSelectorOf(label: string | null): NodeSelector | null {
  const pairs = (label ?? '').split(',').map((pair) => /^([^=]+)=(.+)$/.exec(pair));
  const entries = pairs.flatMap((pair) => (pair !== null && isOwnerKey(pair[1] ?? '') ? [[pair[1], [pair[2]]]] : []));
  const selector = Object.fromEntries(entries) as NodeSelector;
  return Object.keys(selector).length === pairs.length ? selector : null;
}

/**
 * Names the right place for a namespace or a label that stands beside `on` in a route or a window.
 * @throws InvalidValue
 */
export function rejectOwnerFields(item: DocumentNode): void {
  for (const [name, value] of item.type === 'object' ? fieldsOf(item) : [])
    if (isOwnerKey(name) || name === 'namespaces' || name === 'labels')
      throw new InvalidValue(
        `"${name}" belongs under "on", as in { "namespace": "shop", "labels.team": "pay" }`,
        value,
      );
}

/** Returns the keys of the Kubernetes labels that the selectors use. */
export function labelKeysOf(selectors: readonly NodeSelector[]): string[] {
  const keys = selectors.flatMap((selector) => Object.keys(selector)).filter((key) => key.startsWith(labelPrefix));
  return [...new Set(keys.map((key) => key.slice(labelPrefix.length)))].sort();
}
