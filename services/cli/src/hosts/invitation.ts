/** An invitation: all that a host needs to join, as text that survives a mail. */
import { createHash } from 'node:crypto';
import { parseJson, printable, soleUriOf } from '@starling/contract';
import { descriptorError, isClusterName, isNodeId, parseSpiffeId } from '@starling/gossip/format';
import { describeJoinedLabels, parseSeeds, readLabels } from '@starling/runtime';
import { parseCertificates } from '@starling/runtime/certificates';
import { CommandError } from '../usage.ts';

/** What all hosts of a network have in common. */
export interface NetworkSettings {
  readonly cluster: string;
  readonly seeds: readonly string[];
  readonly operatorKeys: readonly string[];
  /** Further settings of every node, by variable. `join` writes the settings that the host's file lacks. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
  /** The address of the first host that `invite --ssh --page` has joined. An address in `settings` takes precedence. */
  readonly defaultPageUrl?: string | undefined;
}

/** The settings that a new network puts into its invitations. */
export const newNetworkSettings: Readonly<Record<string, string>> = {
  // The gateway of one host asks the seeds if its own node fails.
  STARLING_API_REMOTE: 'true',
};

/** PEM. */
export interface InvitedLeaf {
  readonly certificate: string;
  /** Absent if the host has made the key itself. */
  readonly key?: string;
}

export interface Invitation extends NetworkSettings {
  readonly name: string;
  /** As in `STARLING_LABELS`. */
  readonly labels: string;
  /** As in `STARLING_NOTIFY`; absent if the host keeps its present receivers. */
  readonly notify?: string;
  /** PEM; the root of the operator comes first. */
  readonly roots: string;
  readonly node: InvitedLeaf;
  readonly page?: InvitedLeaf;
  /** In place of `page`: a certificate that only a host with a gateway installs. */
  readonly renewedPage?: InvitedLeaf;
  /** Present if `defaultPageUrl` leads to this host. */
  readonly servesDefaultPage?: true;
}

type VersionedFields = Partial<Invitation> & { readonly version?: unknown };

export const maxInvitationBytes = 1_000_000;
const version = 1;
const checksumBytes = 32;
const begin = '-----BEGIN STARLING INVITATION-----';
const end = '-----END STARLING INVITATION-----';

export function isHostName(name: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(name);
}

/** Returns why a node would not take these labels from its settings file, or null. */
function labelsError(text: string): string | null {
  if (/["'#\\\p{Cc}]/u.test(text)) return 'labels cannot contain quotes, backslashes, "#" or control characters';
  const labels = readLabels(text);
  if (!labels.ok) return labels.reason;
  return descriptorError({ name: 'host', version: '0', labels: labels.value, metrics: [], slowMetrics: [] });
}

/** Returns what is wrong with the value of `--labels`, or null. A stored invitation may have joined labels, and stays valid. */
export function typedLabelsError(text: string): string | null {
  const labels = readLabels(text);
  return labelsError(text) ?? (labels.ok ? describeJoinedLabels(labels.value) : null);
}

/** Returns what is wrong with the settings, or null. They come from a file, so their types are not certain. */
export function networkSettingsError({
  cluster,
  seeds,
  operatorKeys,
  settings,
  defaultPageUrl,
}: Partial<NetworkSettings>): string | null {
  // The value is left out of the message, since it may be a secret.
  for (const [variable, value] of Object.entries<unknown>(settings ?? {}))
    if (!/^STARLING_[A-Z\d_]+$/.test(variable) || typeof value !== 'string' || /["'\\\p{Cc}]|\s#/u.test(value))
      return `the setting ${printable(variable)} needs a name that begins with STARLING_, and a text without quotes as its value`;
  if (
    defaultPageUrl !== undefined &&
    (typeof defaultPageUrl !== 'string' ||
      !/^http:\/\/[\w.:[\]-]+\/$/.test(defaultPageUrl) ||
      !URL.canParse(defaultPageUrl))
  )
    return 'the default address of the web UI needs the form http://web-1:8080/';
  if (typeof cluster !== 'string' || !isClusterName(cluster))
    return 'the cluster needs a name of 1 to 63 characters (a-z, 0-9, and hyphens inside)';
  if (!isTextList(operatorKeys) || !operatorKeys.every(isNodeId)) return 'an operator key has 64 hexadecimal digits';
  if (!isTextList(seeds) || seeds.length === 0) return 'at least one seed is needed, such as web-1:9740';
  const parsed = parseSeeds(seeds);
  return parsed.ok ? null : parsed.reason;
}

/** Returns true if the invitation's certificate has only the rights of a program. */
export function isForProgram({ node }: Invitation): boolean {
  return parseSpiffeId(soleUriOf(parseCertificates(node.certificate)?.[0]) ?? '')?.form === 'program';
}

export function formatInvitation(invitation: Invitation): string {
  const body = Buffer.from(JSON.stringify({ version, ...invitation }));
  const lines = Buffer.concat([body, checksumOf(body)])
    .toString('base64')
    .match(/.{1,64}/g);
  const command = isForProgram(invitation) ? `starling join FILE --dir ${invitation.name}` : 'sudo starling join FILE';
  return [
    `Starling invitation for ${invitation.name}. On that host, run: ${command}`,
    'Keep it secret: it admits a host until it is revoked.',
    begin,
    ...(lines ?? []),
    `${end}\n`,
  ].join('\n');
}

export function looksLikeInvitation(text: string): boolean {
  return compact(text).includes(compact(begin));
}

/** `source` is what messages call the text. They never quote it. @throws CommandError */
export function parseInvitation(text: string, source: string): Invitation {
  const [, block, ...others] = compact(text).split(compact(begin));
  if (block === undefined) throw new CommandError(`${source} is not an invitation: it lacks the line "${begin}".`);
  if (others.length > 0) throw new CommandError(`${source} contains several invitations: keep only that of this host.`);
  if (!block.includes(compact(end))) throw new CommandError(`${source} is truncated: copy the whole invitation again.`);
  const bytes = Buffer.from(block.slice(0, block.indexOf(compact(end))), 'base64');
  const body = bytes.subarray(0, -checksumBytes);
  const isWhole = checksumOf(body).equals(bytes.subarray(-checksumBytes));
  const fields = (isWhole ? (parseJson(body.toString()) ?? null) : null) as VersionedFields | null;
  if (fields !== null && fields.version !== version)
    throw new CommandError(`${source} was made by a newer Starling: upgrade this host first.`);
  if (fields === null || !isInvitation(fields))
    throw new CommandError(`${source} is damaged: copy the invitation again.`);
  return fields;
}

/** Without what mail programs add: line breaks, indentation and the marks of a quotation. */
function compact(text: string): string {
  return text.replaceAll(/[\s>\u200b\u2060]/g, '');
}

function checksumOf(body: Uint8Array): Buffer {
  return createHash('sha256').update(body).digest();
}

function isInvitation(fields: Partial<Invitation>): fields is Invitation {
  const { name, labels, notify = '', roots, node, page, renewedPage } = fields;
  const isLeaf = (leaf?: InvitedLeaf): boolean => isTextList([leaf?.certificate, leaf?.key ?? '']);
  return (
    networkSettingsError(fields) === null &&
    isTextList([name, labels, notify, roots]) &&
    !/["'\\\s\p{Cc}]/u.test(notify) &&
    isHostName(name ?? '') &&
    labelsError(labels ?? '') === null &&
    isLeaf(node) &&
    [page, renewedPage].every((leaf) => leaf === undefined || isLeaf(leaf))
  );
}

export function isTextList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
