/**
 * Secret request headers of checks. The policy only names a secret. Its value, and the hosts that may receive it, stand
 * in a file on the node, so a policy cannot send the secret elsewhere:
 *
 *     shop-token:
 *       hosts: [shop.example, 'http://app-1:8080']
 *       headers: { Authorization: Bearer 2f9c }
 *
 * Like the policy, the file is parsed when it changes, and a mistake leaves the last good entries in force. No error
 * quotes a value of the file.
 */
import type { Result } from '@starling/gossip/format';
import { lineFinderOf } from '../../core/rules/rules-file.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { readHeaders } from '../../core/policy/check-headers.ts';
import {
  type DocumentNode,
  fieldsOf,
  InvalidValue,
  itemsOf,
  parseDocument,
  textOf,
} from '../../core/policy/document.ts';
import type { ProbeRequest } from '../../platform/probes/probes.ts';
import { type CheckTarget, parseTarget } from '../../platform/probes/target.ts';
import type { FileContent } from '../../core/feature/watch-file.ts';

type SecretHeaders = NonNullable<ProbeRequest['secretHeadersFor']>;

interface Secret {
  readonly hosts: readonly CheckTarget[];
  readonly headers: Readonly<Record<string, string>>;
}

export const maxSecretsBytes = 262_144;

export class Secrets {
  /** What is wrong with the present content of the file; null if nothing is. */
  error: string | null = null;
  #entries: ReadonlyMap<string, Secret> = new Map();

  async receive(content: FileContent): Promise<void> {
    this.error = typeof content === 'string' ? await this.#read(content) : content.message;
  }

  find({ secret: name = '', target, skipsVerification = false }: ServiceCheck): Result<SecretHeaders> {
    const secret = this.#entries.get(name);
    if (secret === undefined) return { ok: false, reason: this.error ?? 'the file has no entry of that name' };
    const headersFor: SecretHeaders = (destination) => {
      const isVerified = destination.protocol === 'https' && !skipsVerification;
      const allows = ({ protocol, host, port }: CheckTarget): boolean =>
        host === destination.host && port === destination.port && (isVerified || protocol === 'http');
      return secret.hosts.some(allows) ? secret.headers : null;
    };
    if (headersFor(target) !== null) return { ok: true, value: headersFor };
    return {
      ok: false,
      reason: '"hosts" lacks the host and port of the check. Without verified TLS, write http://HOST:PORT',
    };
  }

  /** Takes the entries of the text, and returns the first error. */
  async #read(text: string): Promise<string | null> {
    const document = await parseDocument(text);
    // The parser's own message may quote the line.
    if (!document.ok)
      return `${document.line === undefined ? 'it' : `line ${document.line}`} is no valid YAML or JSON in UTF-8. Indent with spaces, and put a value with special characters in quotes`;
    if (document.value === undefined)
      return this.#entries.size === 0 ? null : 'it is empty. To remove all secrets, write {}';
    if (document.value.type !== 'object') return 'it must have an entry under the name of each secret';
    const entries = new Map<string, Secret>();
    let firstError: string | null = null;
    for (const { children: [key, node] = [] } of document.value.children ?? []) {
      if (key === undefined || node === undefined) continue;
      const name = String(key.value);
      try {
        if (entries.has(name)) throw new InvalidValue('an earlier entry has the same name', key);
        const earlier = this.#entries.get(name);
        if (earlier !== undefined) entries.set(name, earlier);
        entries.set(name, readSecret(node));
      } catch (error) {
        if (!(error instanceof InvalidValue)) throw error;
        // The error reaches other nodes, and omits the name, which may be a secret that has slipped out of its place.
        firstError ??= `line ${lineFinderOf(text)(error.offset)}: ${error.message}`;
      }
    }
    this.#entries = entries;
    return firstError;
  }
}

/** @throws InvalidValue */
function readSecret(entry: DocumentNode): Secret {
  const fields = entry.type === 'object' ? fieldsOf(entry) : new Map<string, DocumentNode>();
  const hostsNode = fields.get('hosts');
  const headersNode = fields.get('headers');
  if (hostsNode === undefined || headersNode === undefined || fields.size > 2)
    throw new InvalidValue('an entry has the two fields "hosts" and "headers"', entry);
  const hosts = itemsOf(hostsNode).map((item) => {
    const text = textOf(item) ?? '';
    const host = parseTarget(text.includes('://') ? text : `https://${text}`);
    if (typeof host !== 'string' && host.protocol.startsWith('http') && host.path === '/') return host;
    throw new InvalidValue('"hosts" lists hosts without a path, such as shop.example or http://app-1:8080', item);
  });
  return { hosts, headers: readHeaders(headersNode) };
}
