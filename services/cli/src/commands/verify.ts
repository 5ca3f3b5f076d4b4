/** `starling verify`: checks the newest record of a node. Trusts neither that node nor the gateway, only the roots. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import {
  type AsOf,
  findNodes,
  type NodeSummary,
  paths,
  printable,
  type RecordResponse,
  schemas,
  type TrustResponse,
} from '@starling/contract';
import { metricIdOf } from '@starling/gossip/format';
import { recapSteps, telemetryKinds } from '@starling/telemetry/kinds';
import { readForeignFile } from '@starling/runtime';
import { parseRoots, readRoots } from '@starling/runtime/certificates';
import type { RecordCheckInput, Verification } from '@starling/verification';
import { ApiClient } from '../api-client.ts';
import { localClusterName } from '../cluster/local-cluster.ts';
import { clusterPaths } from '../cluster/cluster-paths.ts';
import { type Command, defineCommand } from '../command.ts';
import { fetchFrom, isHostFolder, isSavedGateway, queryFlags } from '../gateway-client.ts';
import { openHostFolder } from '../hosts/container.ts';
import { OperatorFolder } from '../hosts/operator-folder.ts';
import { formatHistory } from './history.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

export const verify = verifyCommand(async () => telemetryKinds);

export function verifyCommand(loadRecordKinds: () => Promise<RecordCheckInput['recordKinds']>): Command {
  return defineCommand({
    name: 'verify',
    group: 'Machines',
    summary: "check the signature and certificate of a node's newest record",
    details:
      'With --url, also pass your own copy of the root certificates with --trust. Otherwise the command uses those that the gateway provides, which a malicious gateway could have forged.',
    examples: ['verify host-b --url http://127.0.0.1:8080 --trust /etc/starling/trust'],
    arguments: { node: { help: 'the name of one node, or the beginning of its id', required: true } },
    flags: {
      ...queryFlags,
      trust: { value: 'path', help: 'the root certificates: a directory or a PEM file' },
      cluster: {
        value: 'name',
        help: `the network that the node must belong to; with your own roots, ${localClusterName} by default`,
      },
      history: { help: 'also show its signed history of the last hour, even if the node is missing' },
      ...jsonFlag,
    },
    async run({ node, url, dir, from, ...given }): Promise<number> {
      if (given.json && given.history) throw new UsageError('Choose either --json or --history.');
      const api = await ApiClient.open({ url, dir, from });
      const own = ownTrust(api.url, url, dir);
      const rootsPath = given.trust ?? own.path;
      const roots = rootsPath === undefined ? null : { trust: await readTrustedRoots(rootsPath), path: rootsPath };
      const { nodes } = await api.ask('listNodes');
      const found = findNodes(nodes, node);
      const [only] = found;
      if (only === undefined)
        throw new CommandError(
          `No node is named "${node}". Known nodes: ${nodes
            .map(({ name }) => printable(name))
            .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
            .join(', ')}.`,
        );
      if (found.length > 1)
        throw new CommandError(
          `"${node}" matches several nodes: ${found.map(({ id }) => id).join(', ')}. Use more digits of the id.`,
        );
      const record = await api.ask('getNodeRecord', {}, only.id);
      const trust =
        roots?.trust ?? (await fetchFrom<TrustResponse>(api.url, paths.trust + api.search(), schemas.trustResponse));
      const cluster = clusterOf(record, given.cluster ?? own.cluster, roots);
      // The certificate library is loaded only now, because it would slow down the start of every command.
      // In the bundle, the library's chunk would run before the polyfill that it needs.
      await import('reflect-metadata');
      const { checkRecord } = await import('@starling/verification');
      const verification = await checkRecord({
        nodeId: only.id,
        cluster,
        record,
        trust,
        recordKinds: await loadRecordKinds(),
        status: only,
        nowMs: Date.now(),
      });
      const { verdict, checks, rootFingerprint } = verification;
      printResult(
        given.json,
        { node: only.id, name: only.name, verdict, checks, rootFingerprint, roots: roots?.path ?? null },
        formatVerification(`${only.name} (${only.id})`, verification, roots?.path ?? null),
      );
      if (given.history && verification.verdict !== 'refused') writeHistory(record.asOf, only, verification);
      return exitCodeOf(verification, roots);
    },
  });
}

/** Draws the last hour of the signed values, so that nobody needs to trust the gateway's values. */
function writeHistory(asOf: AsOf, { id, name }: NodeSummary, { history }: Verification): void {
  if (history === undefined)
    throw new CommandError(
      `${printable(name)} has not published a history. A node does so half a minute after its start.`,
    );
  const { recap, metrics } = history;
  const { seconds, max } = recapSteps.hour;
  const series = recap.series.map(({ metric, hour }) => {
    const means = [...Array.from({ length: max - hour.length }, () => null), ...hour.map((value) => value ?? null)];
    return { node: id, name, metric, means, maxima: means };
  });
  const text = formatHistory({
    asOf: { ...asOf, time: new Date(recap.endMs).toISOString() },
    from: new Date(Math.max(0, recap.endMs - 1_000 * seconds * max)).toISOString(),
    stepSeconds: seconds,
    metrics: Object.fromEntries(
      metrics.map(({ name, attributes, unit, type }) => [
        metricIdOf(name, attributes),
        { name, attributes, type: 'gauge', unit: type === 'counter' ? `${unit}/s` : unit, slow: false },
      ]),
    ),
    series,
  });
  process.stdout.write(`\n${text}`);
}

/** Roots on this machine, and their path. */
interface OwnRoots {
  readonly trust: TrustResponse;
  readonly path: string;
}

/** Returns the roots and the network's name that this machine knows without asking the gateway. */
function ownTrust(
  url: string,
  givenUrl: string | undefined,
  dir: string | undefined,
): { readonly path?: string | undefined; readonly cluster?: string | undefined } {
  if (isHostFolder(url)) {
    const settings = openHostFolder(url).runningSettings();
    return { path: settings['STARLING_TRUST_DIR'], cluster: settings['STARLING_CLUSTER'] };
  }
  if (!isSavedGateway(url)) return givenUrl === undefined ? { path: join(clusterPaths().certs, 'trust') } : {};
  const folder = new OperatorFolder(dir);
  return folder.exists ? { path: folder.file('trust'), cluster: folder.network().cluster } : {};
}

/**
 * Every *.crt and *.pem of a directory, or one file whatever its name.
 * @throws CommandError if there is no root, or a root that cannot be read
 */
async function readTrustedRoots(path: string): Promise<TrustResponse> {
  try {
    const roots = statSync(path).isFile()
      ? parseRoots(new Map([[path, readForeignFile(path)]]), path)
      : await readRoots(path, '--trust');
    return roots.toResponse();
  } catch (error) {
    throw new CommandError(`The roots of ${path} cannot be used: ${(error as Error).message}`);
  }
}

/** With own roots the gateway must not choose the cluster either, since one authority may serve several. */
function clusterOf(record: RecordResponse, given: string | undefined, roots: OwnRoots | null): string {
  const cluster = given ?? (roots === null ? record.cluster : localClusterName);
  if (given === undefined && cluster !== record.cluster)
    throw new CommandError(
      `The gateway shows the cluster "${printable(record.cluster)}", not "${cluster}". If that is correct, pass it with --cluster.`,
    );
  return cluster;
}

function exitCodeOf({ verdict }: Verification, roots: OwnRoots | null): number {
  if (verdict === 'unavailable') return commandExitCodes.error;
  if (verdict === 'refused') return commandExitCodes.unhealthy;
  return roots === null || verdict === 'expired' ? commandExitCodes.verifiedWithWarning : commandExitCodes.done;
}

const marks = { passed: 'ok     ', expired: 'EXPIRED', failed: 'FAILED ', skipped: 'UNKNOWN' } as const;

/** `rootsPath`: null if the roots come from the gateway. */
export function formatVerification(
  node: string,
  { verdict, checks, rootFingerprint }: Verification,
  rootsPath: string | null,
): string {
  const lines = checks.map(({ title, outcome, text }) => `  ${marks[outcome]}  ${title}: ${printable(text)}`);
  if (rootFingerprint !== null) lines.push(`  root     ${rootFingerprint}`);
  lines.push(
    rootsPath === null
      ? '  Verified only against the roots that this gateway provides. A malicious gateway could have forged everything. Pass your own roots with --trust.'
      : `  Against the roots in ${rootsPath}`,
  );
  return `${printable(node)}: ${resultOf(verdict, rootsPath)}\n${lines.join('\n')}\n`;
}

function resultOf(verdict: Verification['verdict'], rootsPath: string | null): string {
  if (verdict !== 'verified' && verdict !== 'expired') return 'verification failed';
  const roots = rootsPath === null ? ' against the roots of this gateway only' : '';
  return `verified${roots}${verdict === 'expired' ? ', but the certificate has since expired' : ''}`;
}
