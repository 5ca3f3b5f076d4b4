/** Serves the page with a made-up network: through the API of some of its nodes, and the gateway. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PolicyResponse } from '@starling/monitor/api';
import { gatewayPlugIn } from '@starling/monitor/gateway';
import { readPolicy, ruleSettingsOf } from '@starling/monitor/policy';
import { openGateway } from '@starling/gateway';
import type { NodeId } from '@starling/gossip';
import { createLog } from '@starling/runtime';
import { checkCertificates, TrustedRoots } from '@starling/runtime/certificates';
import { startApi } from '../../../services/node/src/api/api.ts';
import { createTestAuthority } from '../../support/authority.ts';
import { MadeUpNetwork, type MadeUpNetworkOptions } from './made-up-network.ts';
import type { MadeUpView } from './made-up-view.ts';
import { featuresOf } from './stand-in-features.ts';
import type { Api } from '../../../services/node/src/api/api-types.ts';
import { monitorHandlers } from '../../../services/monitor/src/node/handlers.ts';

const cluster = 'acme-prod';
const host = '127.0.0.1';
const deliveryIntervalMs = 100;
const validityMs = 23 * 3_600_000;

export interface StandInOptions extends Pick<MadeUpNetworkOptions, 'nodes' | 'situation' | 'seed'> {
  /** By default any free one. */
  readonly port?: number;
  /** The file with the policy that the nodes report, and the socket of its editor. */
  readonly policyFile?: string;
  readonly policyEditor?: string;
}

export interface StandIn {
  /** The address of the page. */
  readonly url: string;
  close(): Promise<void>;
}

export async function startStandIn({
  port = 0,
  policyFile,
  policyEditor,
  ...options
}: StandInOptions): Promise<StandIn> {
  const authority = await createTestAuthority();
  const roots = new TrustedRoots([new X509Certificate(authority.root)]);
  const issue = async (name: string, nodeId: NodeId | null) => {
    const leaf = await authority.issue([`spiffe://${cluster}/${name}`], {
      notAfter: new Date(Date.now() + validityMs),
    });
    const files = { leafPem: leaf.cert, keyPem: leaf.key, leafName: 'certificate', keyName: 'key' };
    return checkCertificates(files, roots, { cluster, nodeId });
  };
  const certificates = await issue('shared', '0'.repeat(64));
  const network = new MadeUpNetwork({ ...options, cluster, certificates });
  const log = createLog({ level: 'warn', format: 'pretty' }, process.stderr);
  const apis: Api[] = [];
  const installation = options.situation.startsWith('host') ? 'compose' : policyFile ? 'host' : 'kubernetes';
  const serve = async (view: MadeUpView) => {
    const { self, state } = view;
    const { findings, handlers } = featuresOf(network, view);
    const clock = { now: () => ({ monotonicMs: performance.now(), wallMs: Date.now() }) };
    const withPolicy = { ...handlers, getPolicy: () => describePolicy(view, policyFile, installation) };
    const api = await startApi({
      ...{ view: state, cluster, log, version: self.version, listen: { host, port: 0 }, tls: () => certificates },
      clock,
      dismiss: (ids) => network.forget(ids),
      unsavedAmong: () => Promise.resolve([]),
      onViewed: () => undefined,
      findings,
      plugInHandlers: monitorHandlers(findings, clock, handlers),
      loadPlugInApi: () => import('@starling/monitor/api'),
      handlers: withPolicy,
    });
    apis.push(api);
    return { name: self.name, url: new URL(`https://${host}:${api.address.port}`) };
  };
  const [designated, ...others] = await Promise.all(network.views.map(serve));
  if (designated === undefined) throw new Error('The made-up network has no view.');
  const targets = [designated, ...others] as const;
  const gateway = await openGateway({
    plugIn: gatewayPlugIn,
    settings: { cluster, listen: { host, port }, targets, allowedHosts: [], policyEditor: policyEditor ?? null },
    certificates: await issue('gateway/page', null),
    pageDir: join(import.meta.dirname, '..', '..', '..', 'ui', 'dist'),
    log,
    logLinesDropped: () => 0,
    random: Math.random,
  });
  const timer = setInterval(() => network.advance(Date.now()), deliveryIntervalMs);
  return {
    url: `http://${host}:${gateway.address.port}`,
    close: async () => {
      clearInterval(timer);
      await gateway.close();
      await Promise.all(apis.map((api) => api.close()));
    },
  };
}

/** Without a file, the made-up network is an installation of the Helm chart that has no policy yet. */
async function describePolicy(
  { state }: MadeUpView,
  file: string | undefined,
  installation: string,
): Promise<PolicyResponse> {
  const text = file === undefined ? null : readFileSync(file, 'utf8');
  const policy = await readPolicy(text ?? '{}');
  return {
    asOf: state.asOf(),
    source: text === null ? 'none' : 'file',
    origin: text === null ? 'helm' : 'file',
    installation,
    version: null,
    received: null,
    text,
    error: null,
    entry: null,
    appliedBy: 0,
    pending: [],
    mutes: policy.ok ? [...policy.value.mutes] : [],
    rules: ruleSettingsOf(policy.ok ? policy.value.rules : []),
  };
}
