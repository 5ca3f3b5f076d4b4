/**
 * Secret request headers of checks. The policy only names a secret. Its value, and the hosts that may receive it, stand
 * in a file on the node, so a policy cannot send the secret elsewhere:
 *
 *     shop-token:
 *       hosts: [shop.example, 'http://app-1:8080']
 *       headers: { Authorization: Bearer 2f9c }
 */
import type { Result } from '@starling/gossip/format';
import type { ServiceCheck } from '../base/policy/check-definition.js';
import { readHeaders } from '../base/policy/check-headers.js';
import { type DocumentNode, fieldsOf, InvalidValue, itemsOf, parseDocument, textOf } from '../base/policy/document.js';
import type { ProbeRequest } from '../shared/probes/probes.js';
import { type CheckTarget, parseTarget } from '../shared/probes/target.js';

type SecretHeaders = NonNullable<ProbeRequest['secretHeadersFor']>;

const maxFileLength = 262_144;

/** Finds the secret of a check in the text of the file. The reason of a failure never quotes the file. */
export async function findSecret(text: string, check: ServiceCheck): Promise<Result<SecretHeaders>> {
  const document = text.length > maxFileLength ? null : await parseDocument(text);
  if (document?.ok !== true) return { ok: false, reason: 'the file is no valid YAML or JSON of at most 256 KiB' };
  try {
    const entry = document.value?.type === 'object' ? fieldsOf(document.value).get(check.secret ?? '') : undefined;
    if (entry === undefined) return { ok: false, reason: 'the file has no entry of that name' };
    const headersFor = readEntry(entry, check);
    if (headersFor(check.target) !== null) return { ok: true, value: headersFor };
    return {
      ok: false,
      reason: '"hosts" lacks the host and port of the check. Without verified TLS, write http://HOST:PORT',
    };
  } catch (error) {
    if (error instanceof InvalidValue) return { ok: false, reason: error.message };
    throw error;
  }
}

/** @throws InvalidValue */
function readEntry(entry: DocumentNode, { skipsVerification = false }: ServiceCheck): SecretHeaders {
  const fields = entry.type === 'object' ? fieldsOf(entry) : new Map<string, DocumentNode>();
  const hostsNode = fields.get('hosts');
  const headersNode = fields.get('headers');
  if (hostsNode === undefined || headersNode === undefined || fields.size > 2)
    throw new InvalidValue('an entry has the two fields "hosts" and "headers"', entry);
  const headers = readHeaders(headersNode);
  const hosts = itemsOf(hostsNode).map((item) => {
    const text = textOf(item) ?? '';
    const host = parseTarget(text.includes('://') ? text : `https://${text}`);
    if (typeof host !== 'string' && host.protocol.startsWith('http') && host.path === '/') return host;
    throw new InvalidValue('"hosts" lists hosts without a path, such as shop.example or http://app-1:8080', item);
  });
  return (target) => {
    const isVerified = target.protocol === 'https' && !skipsVerification;
    const allows = ({ protocol, host, port }: CheckTarget): boolean =>
      host === target.host && port === target.port && (isVerified || protocol === 'http');
    return hosts.some(allows) ? headers : null;
  };
}
