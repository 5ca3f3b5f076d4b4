/** Asks the API of a seed from the operator's computer, where no gateway is connected. */
import { compileValidator } from '@starling/contract';
import { formatSpiffeId } from '@starling/gossip/format';
import { type MonitorAnswers, monitorRoutes } from '@starling/monitor/api';
import { readRoots } from '@starling/runtime/certificates';
import { makeLeaf } from '@starling/network/issuance';
import { readRoot } from '../../authority/authority.ts';
import { seedsAsTargets } from '../../hosts/addresses.ts';
import { makeLeafKey, publicKeyInfoOf } from '../../hosts/keys.ts';
import { requestMember } from '../../hosts/member-request.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';

/** Requests a route that has no parameters. */
export type Ask = <Id extends 'listNodes' | 'listReceivers'>(operationId: Id) => Promise<MonitorAnswers[Id]>;

/** A firewall may drop the request, and the command then waits this long. */
const timeoutMs = 5_000;
/** The certificate lasts an hour, which allows for a seed whose clock is a little ahead. */
const certificateDays = 1 / 24;

/** Returns the addresses of the seeds' APIs, as a gateway uses them. */
export function seedApiUrls(folder: OperatorFolder): string[] {
  return seedsAsTargets(folder.network().seeds.join(','), '', []).map((target) => target.replace(/^[^=]*=/, ''));
}

/** Returns a client for each address. The clients share the certificate of a gateway, whose key exists only in memory. */
export async function openSeedApis(folder: OperatorFolder, urls: readonly string[]): Promise<Ask[]> {
  const key = makeLeafKey();
  const uri = formatSpiffeId({ form: 'gateway', cluster: folder.network().cluster, name: 'operator' });
  const root = await readRoot(folder.path, null);
  const leaf = await makeLeaf(root, Uint8Array.from(publicKeyInfoOf(key)), uri, certificateDays);
  const { certificates } = await readRoots(folder.file('trust'), '--dir');
  const ca = [root.certificate.toString('pem'), ...certificates.map(({ x509 }) => x509.toString())];
  const tls = { key, cert: leaf.toString('pem'), ca };
  return urls.map((url): Ask => async (operationId) => {
    const { path, response } = monitorRoutes[operationId];
    const request = { method: 'GET', signal: AbortSignal.timeout(timeoutMs) };
    const answer: unknown = await (await requestMember(`${url}${path}`, request, tls)).json();
    if (!compileValidator(response)(answer)) throw new Error(`${url}${path} has not given the expected answer.`);
    return answer as never;
  });
}
