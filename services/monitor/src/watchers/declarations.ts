/**
 * Reduces the `spec` of an object to the fields that a message can name when they change. Images, ports, selectors and limits
 * keep their values. Everything else may hold a secret, so only a hash is kept, and no hash leaves the node.
 */
import { createHash } from 'node:crypto';
import type {
  V1ConfigMap,
  V1Container,
  V1Ingress,
  V1IngressBackend,
  V1ObjectMeta,
  V1PodSpec,
  V1PodTemplateSpec,
  V1Service,
} from '@kubernetes/client-node';
import {
  type Declaration,
  type DeclaredObject,
  podAnnotationsField,
  repositoryFieldOf,
} from '../platform/kubernetes/cluster.ts';
import { withoutAddresses } from '../platform/foreign-text.ts';
import { nameOf } from './pods.ts';

/** The name of a field for people, and its value. A field without a value is left out. */
type Field = readonly [name: string, value: string | undefined];

const restartAnnotation = 'kubectl.kubernetes.io/restartedAt';
const maxFields = 200;

export function declarationOfWorkload(metadata: V1ObjectMeta = {}, template: V1PodTemplateSpec = {}): Declaration {
  const { containers = [], initContainers = [], volumes = [], ...others } = template.spec ?? ({} as Partial<V1PodSpec>);
  const { [restartAnnotation]: restartedAt = '', ...annotations } = template.metadata?.annotations ?? {};
  const all = [...containers, ...initContainers];
  const fields: Field[] = [
    ...all.flatMap(fieldsOfContainer),
    ...volumes.map((volume): Field => [`the volume ${volume.name}`, hashOf(volume)]),
    ...Object.entries(others).map(([name, value]): Field => [`the field ${name}`, hashOf(value)]),
    [podAnnotationsField, hashOf(annotations)],
    ['the labels of the pods', hashOf(template.metadata?.labels)],
  ];
  const sources = [
    ...all.flatMap(({ envFrom = [] }) => envFrom.map((from) => [from.configMapRef?.name, from.secretRef?.name])),
    ...all.flatMap(({ env = [] }) =>
      env.map(({ valueFrom: from }) => [from?.configMapKeyRef?.name, from?.secretKeyRef?.name]),
    ),
    ...volumes.map(({ configMap, secret }) => [configMap?.name, secret?.secretName]),
    ...volumes.flatMap(
      ({ projected }) => projected?.sources?.map(({ configMap, secret }) => [configMap?.name, secret?.name]) ?? [],
    ),
  ];
  const reads = sources.flatMap(([configMap, secret]) =>
    configMap ? `ConfigMap ${configMap}` : secret ? `Secret ${secret}` : [],
  );
  const images = all.map(({ name, image = '' }) => ({
    container: withoutAddresses(name),
    reference: withoutAddresses(image),
  }));
  return { ...declarationOf(withManagersOfSpec(metadata), fields), images, restartedAt, reads: [...new Set(reads)] };
}

function fieldsOfContainer({ name, image, env = [], resources, ports, ...others }: V1Container): Field[] {
  const amounts = (type: 'limit' | 'request', values: Readonly<Record<string, string>> = {}): Field[] =>
    Object.entries(values).map(([resource, amount]) => [`the ${resource} ${type} of ${name}`, String(amount)]);
  return [
    ...env.map((variable): Field => [`the variable ${variable.name} of ${name}`, hashOf(variable)]),
    ...amounts('limit', resources?.limits),
    ...amounts('request', resources?.requests),
    [`the port of ${name}`, ports?.map(({ containerPort }) => containerPort).join()],
    ...Object.entries(others).map(([field, value]): Field => [`the ${field} of ${name}`, hashOf(value)]),
    // A message names an image without its registry and its folder.
    [repositoryFieldOf(name), hashOf(image?.slice(0, Math.max(0, image.lastIndexOf('/'))))],
  ];
}

export function declaredService({ metadata = {}, spec = {} }: V1Service): DeclaredObject {
  const { ports = [], selector = {}, type, externalName } = spec;
  const labels = Object.entries(selector).map((label) => label.join('='));
  const fields: Field[] = [
    ['the selector', labels.sort().join() || 'nothing'],
    ['the port', ports.map(({ port }) => port).join() || 'none'],
    ['the targetPort', ports.map(({ port, targetPort = port }) => targetPort).join() || 'none'],
    ['the name of the port', ports.map(({ name = '' }) => name).join() || 'none'],
    ['the type', type],
    ['the externalName', externalName && hashOf(externalName)],
  ];
  return { kind: 'Service', name: nameOf(metadata), declaration: declarationOf(withManagersOfSpec(metadata), fields) };
}

/** The path of a rule may be a secret, so only its host and its backend are named. */
export function declaredIngress({ metadata = {}, spec = {} }: V1Ingress): DeclaredObject {
  const { rules = [], defaultBackend, ingressClassName, tls } = spec;
  const backendOf = ({ service }: V1IngressBackend): string =>
    `${service?.name}:${service?.port?.number ?? service?.port?.name}`;
  const fieldsOfHost = (host: string | undefined): Field[] => {
    const paths = rules.flatMap((rule) => (rule.host === host ? (rule.http?.paths ?? []) : []));
    return [
      [`the backend of ${host ?? 'any host'}`, [...new Set(paths.map(({ backend }) => backendOf(backend)))].join()],
      [`the paths of ${host ?? 'any host'}`, hashOf(paths.map(({ path, pathType }) => [path, pathType]))],
    ];
  };
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([key]) => !key.startsWith('kubectl.'));
  const fields: Field[] = [
    ...[...new Set(rules.map(({ host }) => host))].flatMap(fieldsOfHost),
    ['the default backend', defaultBackend && backendOf(defaultBackend)],
    ['the class', ingressClassName],
    ['the TLS setting', tls && hashOf(tls)],
    ...annotations.map(([key, value]): Field => [`the annotation ${key.replace(/^.*\//, '')}`, hashOf(value)]),
  ];
  return { kind: 'Ingress', name: nameOf(metadata), declaration: declarationOf(metadata, fields) };
}

export function declaredConfigMap({ metadata = {}, data, binaryData }: V1ConfigMap): DeclaredObject {
  const fields = Object.entries({ ...data, ...binaryData }).map(([key, value]): Field => [
    `the key ${key} of the ConfigMap ${metadata.name}`,
    hashOf(value),
  ]);
  return { kind: 'ConfigMap', name: nameOf(metadata), declaration: declarationOf(metadata, fields) };
}

export function writerOfSpec(metadata: V1ObjectMeta): Pick<Declaration, 'manager' | 'managedAtMs'> {
  const { manager, managedAtMs } = declarationOf(withManagersOfSpec(metadata), []);
  return { manager, managedAtMs };
}

/** A controller that only annotates an object, right after each change, has not made that change. */
function withManagersOfSpec({ managedFields = [], ...metadata }: V1ObjectMeta): V1ObjectMeta {
  const ofSpec = managedFields.filter(({ fieldsV1 }) => fieldsV1 === undefined || 'f:spec' in fieldsV1);
  return { ...metadata, managedFields: ofSpec };
}

function declarationOf(metadata: V1ObjectMeta, fields: readonly Field[]): Declaration {
  const { annotations = {}, managedFields = [], namespace } = metadata;
  const [latest] = managedFields
    .filter(({ subresource, time }) => subresource !== 'status' && time !== undefined)
    .map(({ manager = '', time = 0 }) => ({ manager, atMs: new Date(time).getTime() }))
    .sort((a, b) => b.atMs - a.atMs);
  const release = annotations['meta.helm.sh/release-name'] ?? '';
  const releaseNamespace = annotations['meta.helm.sh/release-namespace'] ?? namespace;
  const helmRelease = releaseNamespace === namespace ? release : `${releaseNamespace}/${release}`;
  const present = fields.flatMap(([name, value]) =>
    value === undefined
      ? []
      : [[withoutAddresses(name), value.startsWith('#') ? value : withoutAddresses(value)] as const],
  );
  const further = present.slice(maxFields);
  return {
    images: [],
    fields: Object.fromEntries([...present.slice(0, maxFields), ['a further field', hashOf(further)] as const]),
    manager: latest?.manager.replace(/[^\w.-].*/s, '') ?? '',
    managedAtMs: latest?.atMs ?? 0,
    helmRelease: /^[a-z\d./-]{1,60}$/.test(helmRelease) && release !== '' ? helmRelease : '',
    restartedAt: '',
    reads: [],
    ...(metadata.deletionTimestamp !== undefined && { isDeleted: true }),
  };
}

export function hashOf(value: unknown): string {
  return `#${createHash('sha256')
    .update(JSON.stringify(value ?? null))
    .digest('base64url')
    .slice(0, 8)}`;
}
