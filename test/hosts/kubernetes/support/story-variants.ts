/** The ways in which people install the chart. test/stages.ts says which cluster each variant needs. */
import { join } from 'node:path';
import type { HelmVersion } from '../../../support/helm.mjs';
import { chart, kubectl } from './kubectl.ts';
import { apply } from './machines.ts';
import { monitoringSkipReason } from './prometheus.ts';
import { assignments } from './release.ts';

export interface Variant {
  /** Creates what the platform would provide in the namespace, and resolves to the options of Helm. */
  readonly prepare?: (namespace: string) => Promise<readonly string[]>;
  readonly options?: readonly string[];
  readonly podSecurity?: 'restricted';
  /** True for `helm template` with `kubectl apply`, which renders as Argo CD does. */
  readonly isRendered?: true;
  /** The Helm that installs, if it is not the chosen one. */
  readonly installer?: HelmVersion;
}

/** The names of the variants that this run tells. The gate sets none. */
export const chosenVariants: readonly string[] = (process.env['STARLING_TEST_VARIANTS'] ?? 'production').split(',');

const api = 'cert-manager.io/v1';
const platform = 'story-platform';
const privateKey = { algorithm: 'ECDSA', size: 256, encoding: 'PKCS8' };
let platformRoot: Promise<string> | undefined;

async function issue(namespace: string, name: string, issuer: string, spec: object): Promise<void> {
  const issuerRef = { name: issuer, kind: 'ClusterIssuer' };
  const metadata = { namespace, name };
  await apply({
    apiVersion: api,
    kind: 'Certificate',
    metadata,
    spec: { secretName: name, privateKey, issuerRef, ...spec },
  });
  await kubectl(['--namespace', namespace, 'wait', `certificate/${name}`, '--for=condition=Ready', '--timeout=120s']);
}

/** Creates a ClusterIssuer as a platform team does, and resolves to its root certificate. */
async function createPlatformIssuer(): Promise<string> {
  const issuer = (name: string, spec: object): object => ({
    apiVersion: api,
    kind: 'ClusterIssuer',
    metadata: { name },
    spec,
  });
  await apply(issuer('story-self-signed', { selfSigned: {} }));
  const usages = ['digital signature', 'cert sign', 'crl sign'];
  await issue('cert-manager', platform, 'story-self-signed', { isCA: true, commonName: platform, usages });
  await apply(issuer(platform, { ca: { secretName: platform } }));
  await kubectl(['wait', `clusterissuer/${platform}`, '--for=condition=Ready', '--timeout=120s']);
  const path = String.raw`jsonpath={.data.tls\.crt}`;
  const encoded = await kubectl(['--namespace', 'cert-manager', 'get', 'secret', platform, '--output', path]);
  return Buffer.from(encoded, 'base64').toString();
}

async function trustPlatform(): Promise<string[]> {
  return ['--set-json', `certificates.trust.bundle=${JSON.stringify(await (platformRoot ??= createPlatformIssuer()))}`];
}

/** Puts certificates of the platform into the Secrets `own-node` and `own-ui`. */
async function provideSecrets(namespace: string): Promise<string[]> {
  const trust = await trustPlatform();
  const usages = ['digital signature', 'server auth', 'client auth'];
  await issue(namespace, 'own-node', platform, { usages, duration: '720h', uris: ['spiffe://starling/shared'] });
  await issue(namespace, 'own-ui', platform, { usages, duration: '720h', uris: ['spiffe://starling/gateway/story'] });
  return trust;
}

const withoutOperator = ['podMonitor', 'networkMonitor', 'rules'].map((name) => `monitoring.${name}.enabled=false`);

export const variants: Readonly<Record<string, Variant>> = {
  production: {
    options: [
      ...['--values', join(chart, 'values-production.yaml')],
      ...assignments(monitoringSkipReason === '' ? [] : withoutOperator),
    ],
  },
  shared: { options: assignments(['certificates.mode=shared']) },
  files: {
    prepare: provideSecrets,
    options: assignments([
      'certificates.mode=files',
      'certificates.files.nodeVolume.secret.secretName=own-node',
      'certificates.files.uiVolume.secret.secretName=own-ui',
    ]),
  },
  'existing-secret': {
    prepare: provideSecrets,
    options: assignments([
      'certificates.mode=existingSecret',
      'certificates.existingSecret.node=own-node',
      'certificates.existingSecret.ui=own-ui',
    ]),
  },
  'cluster-issuer': {
    prepare: trustPlatform,
    options: assignments([
      'certificates.issuer.create=false',
      `certificates.issuer.ref.name=${platform}`,
      'certificates.issuer.ref.kind=ClusterIssuer',
    ]),
  },
  restricted: { podSecurity: 'restricted', options: assignments(['node.access=pod']) },
  template: { isRendered: true },
  ipv6: { options: assignments(['node.listenAddress=[::]']) },
  oldest: {},
};
