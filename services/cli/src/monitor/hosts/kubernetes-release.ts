/** Reads the installed release of the chart through the user's own kubectl, in its current context and namespace. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { listOf, printable } from '@starling/contract';
import { CommandError } from '../../usage.ts';

export interface KubernetesRelease {
  readonly context: string;
  /** `NAMESPACE/NAME`. Undefined for a chart that is part of another chart. */
  readonly helmRelease: string | undefined;
  readonly networkName: string;
  readonly extraSeeds: readonly string[];
  readonly operatorKeys: readonly string[];
  /** The roots that the pods trust, PEM, except for the roots in `bundle`. */
  readonly roots: string;
  /** The chart value `certificates.trust.bundle`. */
  readonly bundle: string;
  /** The text of the chart value `policy`. */
  readonly policy: string;
}

interface Source {
  readonly name: string;
  readonly items?: readonly { readonly key: string }[];
}

interface Volume {
  readonly name: string;
  readonly secret?: object;
  readonly projected?: { readonly sources: readonly { readonly secret?: Source; readonly configMap?: Source }[] };
}

interface Workload {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly template: {
      readonly spec: {
        readonly containers: readonly { name: string; env?: readonly { name: string; value?: string }[] }[];
        readonly volumes?: readonly Volume[];
      };
    };
  };
}

const nodeSelector = 'app.kubernetes.io/part-of=starling,app.kubernetes.io/component=node';
const timeoutMs = 60_000;

/** Changes nothing, and reads no private key. @throws CommandError */
export async function readKubernetesRelease(): Promise<KubernetesRelease> {
  const { metadata, spec } = await findWorkload();
  const { containers, volumes = [] } = spec.template.spec;
  if (volumes.some(({ name, secret }) => name === 'certificate' && secret !== undefined))
    throw new CommandError('Hosts reject pods that share one certificate. Set certificates.mode to request or files.');
  const variables = containers.find(({ name }) => name === 'node')?.env ?? [];
  const valueOf = (variable: string): string | undefined => variables.find(({ name }) => name === variable)?.value;
  const sources = volumes.find(({ name }) => name === 'trust')?.projected?.sources ?? [];
  const roots: string[] = [];
  let bundle = '';
  for (const { secret, configMap } of sources) {
    if (secret !== undefined) roots.push(await readSecretItem(secret));
    else if (configMap?.name === `${metadata.name}-trust`) bundle = await readConfigMap(configMap.name, /^bundle/);
    else if (configMap !== undefined) roots.push(await readConfigMap(configMap.name, /\.(?:crt|pem)$/));
  }
  return {
    context: (await kubectl('config', 'current-context')).trim(),
    helmRelease: valueOf('STARLING_HELM_RELEASE') ?? valueOf('HELM_RELEASE_OF_STARLING'),
    networkName: valueOf('STARLING_CLUSTER') ?? 'starling',
    // The first seed is the Service of the release.
    extraSeeds: valueOf('STARLING_SEEDS')?.split(',').slice(1) ?? [],
    operatorKeys: valueOf('STARLING_OPERATOR_KEYS')?.split(',') ?? [],
    roots: roots.join('\n'),
    bundle,
    policy: await readConfigMap(`${metadata.name}-policy`, /^policy$/),
  };
}

async function findWorkload(): Promise<Workload> {
  const answer = await kubectl('get', 'daemonsets,statefulsets', '--selector', nodeSelector, '--output', 'json');
  const { items } = JSON.parse(answer) as { items: readonly Workload[] };
  const [workload] = items;
  if (workload === undefined)
    throw new CommandError(
      'The current namespace of kubectl has no release of Starling. Choose it with: kubectl config set-context --current --namespace starling',
    );
  if (items.length === 1) return workload;
  const names = listOf(items.map(({ metadata }) => metadata.name));
  throw new CommandError(`The current namespace of kubectl has several releases of Starling: ${names}.`);
}

async function readSecretItem({ name, items = [] }: Source): Promise<string> {
  const path = `jsonpath={.data.${items[0]?.key.replaceAll('.', '\\.') ?? ''}}`;
  return Buffer.from(await kubectl('get', `secret/${name}`, '--output', path), 'base64').toString();
}

async function readConfigMap(name: string, keys: RegExp): Promise<string> {
  const answer = await kubectl('get', `configmap/${name}`, '--output', 'json');
  const { data = {} } = JSON.parse(answer) as { data?: Record<string, string> };
  return Object.entries(data)
    .flatMap(([key, text]) => (keys.test(key) ? text : []))
    .join('\n');
}

async function kubectl(...args: string[]): Promise<string> {
  try {
    return (await promisify(execFile)('kubectl', args, { timeout: timeoutMs, maxBuffer: 2 ** 24 })).stdout;
  } catch (error) {
    const { code, stderr = '' } = error as NodeJS.ErrnoException & { stderr?: string };
    if (code === 'ENOENT') throw new CommandError('--kubernetes needs kubectl. Install it, and repeat this command.');
    const reason = printable(stderr.trim().split('\n').at(-1) || 'no answer');
    throw new CommandError(`kubectl ${args.slice(0, 2).join(' ')} has failed: ${reason}`);
  }
}
