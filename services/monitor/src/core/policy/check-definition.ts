/** Parses and validates the definition of a service check in the policy file. */
import { createHash } from 'node:crypto';
import { formatDuration, readDuration } from '@starling/runtime';
import { type DocumentNode, InvalidValue, itemsOf, knownFieldsOf, textOf } from './document.ts';
import { readHeaders } from './check-headers.ts';
import { type DeclaredNeed, readNeeds } from './needs.ts';
import { type NodeSelector, readSelector } from './selector.ts';
import type { AgreedEntrance } from '../../records/entrances/agreed.ts';
import { checkTypes } from '../../platform/probes/check-types.ts';
import { type CheckTarget, parseTarget, urlExamples } from '../../platform/probes/target.ts';
import type { QualityLimits } from '../verdicts/attempts.ts';

export interface ServiceCheck {
  readonly name: string;
  /**
   * A hash of the check's name and settings. Probe results carry this id, so results of an older definition are
   * ignored.
   */
  readonly id: number;
  readonly url: string;
  readonly target: CheckTarget;
  /** The HTTP statuses that pass; null for 200 to 299. */
  readonly statuses: readonly number[] | null;
  readonly contains: string | null;
  readonly absent?: string;
  readonly followsRedirects: boolean;
  /** Request headers, with lower-case names. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The name of an entry in the nodes' file of secrets. */
  readonly secret?: string;
  readonly skipsVerification?: boolean;
  readonly timeoutMs: number;
  readonly intervalMs: number;
  /** True if the policy sets the interval. */
  readonly hasOwnInterval: boolean;
  /** An outage counts only when it has lasted this long. */
  readonly allowedOutageMs: number;
  /** Selects the nodes that may run this check. */
  readonly on: NodeSelector;
  /**
   * True if each node that may run the check probes it and reports a separate result. If false, three nodes probe the
   * service, and their majority decides whether it is up.
   */
  readonly isOnEachNode: boolean;
  /** Name of the node that runs the service, if the policy states it. */
  readonly machine: string | null;
  /** The severity of an outage. */
  readonly severity: 'critical' | 'warning';
  readonly limits: QualityLimits;
  readonly needs: readonly DeclaredNeed[];
  /** Present if nobody has typed the check, because it stands for an entrance. */
  readonly entrance?: AgreedEntrance;
}

export const checkFields = [
  'url',
  'status',
  'contains',
  'absent',
  'redirects',
  'headers',
  'secret',
  'verify',
  'timeout',
  'every',
  'for',
  'on',
  'each',
  'machine',
  'severity',
  'slow',
  'unreliable',
  'needs',
] as const;
const checkNamePattern = /^[\p{L}\p{N}][\p{L}\p{N}._-]{0,62}$/u;

type Fields = ReadonlyMap<string, DocumentNode>;

const maxTextLength = 1_000;

/**
 * Parses a check from the policy, written either as a plain URL or as an object with a `url` and options.
 * @throws InvalidValue
 */
export function readCheck(name: string, node: DocumentNode): ServiceCheck {
  if (!checkNamePattern.test(name))
    throw new InvalidValue('a name has 1 to 63 letters, digits, dots, hyphens and underscores', node);
  const fields: Fields = node.type === 'object' ? knownFieldsOf(node, checkFields, '') : new Map([['url', node]]);
  const urlNode = fields.get('url');
  if (urlNode?.type !== 'string') throw new InvalidValue(`it needs a "url", such as ${urlExamples}`, urlNode ?? node);
  const url = (readText(fields, 'url') ?? '').trim();
  const target = parseTarget(url);
  if (typeof target === 'string') throw new InvalidValue(`"url" ${target}`, urlNode);
  rejectForeignFields(fields, target);
  const probe = {
    name,
    url,
    statuses: readStatuses(fields.get('status')),
    // Normalize the expected text, since some editors save an accented letter as two code points while servers send
    // one.
    contains: readText(fields, 'contains')?.normalize() ?? null,
    followsRedirects: readSwitch(fields, 'redirects'),
    timeoutMs: readTime(fields, 'timeout', 10, 30_000) ?? 5_000,
    ...readOptionalFields(fields),
  };
  return {
    ...probe,
    id: createHash('sha256').update(JSON.stringify(probe)).digest().readUInt32BE(0),
    target,
    intervalMs: readTime(fields, 'every', 1_000, 3_600_000) ?? 60_000,
    hasOwnInterval: fields.has('every'),
    allowedOutageMs: readTime(fields, 'for', 0, 3_600_000) ?? 0,
    on: readSelector(fields.get('on')),
    isOnEachNode: readSwitch(fields, 'each'),
    machine: readText(fields, 'machine'),
    severity: readSeverity(fields),
    limits: { slowMs: readSlowLimit(fields, probe.timeoutMs), unreliableShare: readUnreliableLimit(fields) },
    needs: readNeeds(fields.get('needs')),
  };
}

export function doubtsAboutCheck({ url, target, headers = {} }: ServiceCheck): string[] {
  const doubts = Object.keys(headers)
    .filter((name) => /key|token|secret|password/.test(name))
    .map((name) => `every node can read the header ${name} in the policy. For a credential, use "secret"`);
  if (target.host === '' && /^dns:\/\/[^/]/i.test(url))
    doubts.push(
      `it asks each machine's resolver for the name ${target.path}. To ask that server, write dns://${target.path}/NAME`,
    );
  return doubts;
}

/** Rejects options that do not apply to the check's protocol. Silently ignoring them would mislead the user. */
function rejectForeignFields(fields: Fields, { protocol }: CheckTarget): void {
  const fieldsOfType: readonly string[] = checkTypes[protocol].fields;
  for (const field of Object.values(checkTypes).flatMap((type) => type.fields)) {
    const value = fields.get(field);
    if (value !== undefined && !fieldsOfType.includes(field))
      throw new InvalidValue(`"${field}" does not apply to a ${protocol} check`, value);
  }
}

/** Returns only the fields that are set, so that a check keeps the id of its stored results and of other probers. */
function readOptionalFields(fields: Fields): Pick<ServiceCheck, 'absent' | 'headers' | 'secret' | 'skipsVerification'> {
  const absent = readText(fields, 'absent')?.normalize();
  const secret = readText(fields, 'secret');
  const headersNode = fields.get('headers');
  const headers = headersNode && readHeaders(headersNode);
  if (secret !== null && !checkNamePattern.test(secret))
    throw new InvalidValue(
      '"secret" must be the name of an entry in STARLING_CHECKS_SECRETS_FILE',
      fields.get('secret') as DocumentNode,
    );
  if (headersNode !== undefined && Object.keys(headers ?? {}).some((name) => name.endsWith('authorization')))
    throw new InvalidValue(
      'every node can read the policy, so send the header Authorization with "secret"',
      headersNode,
    );
  // A shared proxy or CDN would pass the secret to the site that the header names.
  if (
    headersNode !== undefined &&
    secret !== null &&
    Object.keys(headers ?? {}).some((name) => /(?:^|-)host$|^forwarded$/.test(name))
  )
    throw new InvalidValue('a check with "secret" cannot name another host in a header', headersNode);
  return {
    ...(absent !== undefined && { absent }),
    ...(headers !== undefined && { headers }),
    ...(secret !== null && { secret }),
    ...(fields.has('verify') && !readSwitch(fields, 'verify') && { skipsVerification: true }),
  };
}

function readText(fields: Fields, field: string): string | null {
  const node = fields.get(field);
  if (node === undefined) return null;
  const text = textOf(node);
  if (text !== undefined && text !== '' && text.length <= maxTextLength) return text;
  throw new InvalidValue(`"${field}" must be a text of 1 to ${maxTextLength} characters`, node);
}

function readSwitch(fields: Fields, field: string): boolean {
  const node = fields.get(field);
  if (node !== undefined && node.type !== 'boolean') throw new InvalidValue(`"${field}" must be true or false`, node);
  return node?.value === true;
}

function readTime(fields: Fields, field: string, minMs: number, maxMs: number): number | null {
  const node = fields.get(field);
  if (node === undefined) return null;
  const duration = readDuration(minMs, maxMs)(textOf(node) ?? '');
  if (!duration.ok) throw new InvalidValue(`"${field}": ${duration.reason}`, node);
  return Math.round(duration.value);
}

function readStatuses(node: DocumentNode | undefined): number[] | null {
  if (node === undefined) return null;
  const texts = itemsOf(node).map((item) => textOf(item) ?? '');
  if (texts.length > 0 && texts.every((text) => /^[2-5]\d\d$/.test(text))) return texts.map(Number);
  throw new InvalidValue('"status" must be an HTTP status or a list of statuses, such as [200, 401]', node);
}

function readSeverity(fields: Fields): ServiceCheck['severity'] {
  const severity = readText(fields, 'severity')?.toLowerCase() ?? 'critical';
  if (severity === 'critical' || severity === 'warning') return severity;
  throw new InvalidValue('"severity" must be critical or warning', fields.get('severity') as DocumentNode);
}

function isOff(node: DocumentNode | undefined): boolean {
  return node?.value === false || node?.value === 'off';
}

function readSlowLimit(fields: Fields, timeoutMs: number): number | null {
  const node = fields.get('slow');
  if (node === undefined || isOff(node)) return node === undefined ? null : Number.POSITIVE_INFINITY;
  const slowMs = readTime(fields, 'slow', 1, 30_000) ?? 0;
  if (slowMs < timeoutMs) return slowMs;
  throw new InvalidValue(
    `"slow" must be below the timeout of ${formatDuration(timeoutMs)}, at which a probe fails`,
    node,
  );
}

function readUnreliableLimit(fields: Fields): number | null {
  const node = fields.get('unreliable');
  if (node === undefined || isOff(node)) return node === undefined ? null : Number.POSITIVE_INFINITY;
  const [, digits, percentSign] = /^(\d+(?:\.\d+)?) ?(%)?$/.exec(textOf(node) ?? '') ?? [];
  const share = Number(digits) / (percentSign === undefined ? 1 : 100);
  if (share >= 0.01 && share <= 0.5) return share;
  throw new InvalidValue('"unreliable" must be a share of failed probes from 1% to 50%, such as 5%, or false', node);
}
