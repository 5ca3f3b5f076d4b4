/** Compares the labels of a node, and what the listed kinds of records add to it, with the signed records. */
import type { NodeStatus } from '@starling/contract';
import type { RecordKind } from '@starling/telemetry/records';
import { type Bundle, decodeDescriptor, kinds } from '@starling/gossip/format';
import { bundleNumberOf, type Check, failed, passed, skipped } from './checks.ts';

interface SignedRecord {
  readonly number: string;
  readonly payload: Uint8Array;
}

/** `bundles`: verified, newest first. */
function currentRecord(bundles: readonly Bundle[], kind: number): SignedRecord | null {
  for (const bundle of bundles) {
    const payload = bundle.records.find((record) => record.kind === kind)?.payload;
    if (payload !== undefined && bundle.incarnation === bundles[0]?.incarnation)
      return { number: bundleNumberOf(bundle), payload };
  }
  return null;
}

/** Names the signed record of each listed kind. `bundles`: verified, newest first. */
export function listRecords(bundles: readonly Bundle[], listed: readonly RecordKind[]): Check[] {
  const found = listed.flatMap((kind) => {
    const record = currentRecord(bundles, kind.number);
    if (record === null) return [];
    return `${kind.name} (${record.number}${kind.decode(record.payload) === null ? ', unreadable' : ''})`;
  });
  return found.length === 0 ? [] : [passed('Records', `The signature covers ${found.join(', ')}.`)];
}

/** `bundles`: verified, newest first. */
export function compareStatus(bundles: readonly Bundle[], node: NodeStatus, listed: readonly RecordKind[]): Check[] {
  const isSameMoment = bundles[0] !== undefined && bundleNumberOf(bundles[0]) === bundleNumberOf(node);
  // An honest node may publish between the request for its status and that for its record.
  const differs = (title: string, text: string): Check =>
    isSameMoment ? failed(title, text) : skipped(title, `${text} The node may have published since: verify again.`);
  return [
    compareLabels(bundles, node, differs),
    ...listed.flatMap((kind) => compareKind(bundles, node, kind, differs)),
  ];
}

function compareLabels(bundles: readonly Bundle[], { name, labels }: NodeStatus, differs: typeof failed): Check {
  const title = 'Labels shown';
  const record = currentRecord(bundles, kinds.descriptor);
  const signed = record && decodeDescriptor(record.payload);
  if (record === null || signed === null) return skipped(title, 'This record has no readable name and labels.');
  if (name !== signed.name) return differs(title, 'The node was shown under a name that it did not sign.');
  const keys = new Set([...Object.keys(signed.labels), ...Object.keys(labels)]);
  const different = [...keys].find((key) => labels[key] !== signed.labels[key]);
  if (different !== undefined) return differs(title, `The label ${different} was not shown as it was signed.`);
  return passed(title, `The name and the labels (${keys.size}) match signed record ${record.number}.`);
}

function compareKind(bundles: readonly Bundle[], node: NodeStatus, kind: RecordKind, differs: typeof failed): Check[] {
  const { name, nodeField } = kind;
  if (nodeField === undefined) return [];
  const title = `${name.charAt(0).toUpperCase()}${name.slice(1)} shown`;
  // The API omits an empty list.
  const shown: unknown = (node as unknown as Record<string, unknown>)[nodeField] ?? [];
  const record = currentRecord(bundles, kind.number);
  // Nothing proves that a record does not exist, so its absence is no check that passed.
  if (record === null) return isShownAs([], shown) ? [] : [differs(title, `The node signed no record of ${name}.`)];
  const value = kind.decode(record.payload);
  if (value === null) return [skipped(title, `Record ${record.number} is signed, but this version cannot read it.`)];
  const signed: unknown = JSON.parse(JSON.stringify(kind.toJson?.(value) ?? value));
  if (!isShownAs(signed, shown)) return [differs(title, `What was shown differs from signed record ${record.number}.`)];
  return [passed(title, `What was shown matches signed record ${record.number}.`)];
}

/** Deep equality of JSON, except that a shown object may have further fields, which a later release may add. */
function isShownAs(signed: unknown, shown: unknown): boolean {
  if (typeof signed !== 'object' || signed === null || typeof shown !== 'object' || shown === null)
    return signed === shown;
  if (Array.isArray(signed) && !(Array.isArray(shown) && shown.length === signed.length)) return false;
  return Object.entries(signed).every(([key, value]) => isShownAs(value, (shown as Record<string, unknown>)[key]));
}
