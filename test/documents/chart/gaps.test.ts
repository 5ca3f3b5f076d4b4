/** No value of the chart switches something off without saying so. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { settingNames } from '../../../services/monitor/src/manifest.ts';
import { readSettings } from '../../support/node-settings.ts';
import {
  chart,
  environmentOf,
  findObject,
  helmSkipReason,
  type KubernetesObject,
  notes,
  objects,
  podSpecs,
  valueAt,
} from './helm.ts';

interface Schema {
  readonly $ref?: string;
  readonly enum?: readonly unknown[];
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
}

interface EgressRule {
  readonly to?: readonly { readonly namespaceSelector?: object }[];
  readonly ports: readonly { readonly port?: number; readonly protocol: string }[];
}

const read = (file: string): string => readFileSync(join(chart, file), 'utf8');
const nodesIn = (all: readonly KubernetesObject[]) => {
  const pods = podSpecs(all);
  return pods.get('DaemonSet starling') ?? pods.get('StatefulSet starling');
};
const egressOf = (all: readonly KubernetesObject[]): readonly EgressRule[] | undefined =>
  valueAt(
    all.find(({ kind, metadata }) => kind === 'NetworkPolicy' && metadata.name === 'starling'),
    'spec.egress',
  ) as EgressRule[] | undefined;

/** Returns what the nodes can watch, judged by their settings, their token, their roles and their network policy. */
function watchedIn(all: readonly KubernetesObject[]): string[] {
  const pod = nodesIn(all);
  const environment = environmentOf(pod);
  const egress = egressOf(all);
  const rights = all
    .filter(({ kind }) => kind.endsWith('Role'))
    .flatMap(({ rules }) => rules as { resources: string[]; verbs: string[] }[])
    .flatMap(({ resources, verbs }) => (verbs.includes('list') ? resources : []));
  const hasToken = JSON.stringify(pod?.volumes).includes('serviceAccountToken');
  const reachesApi = hasToken && (egress?.some(({ ports }) => ports.some(({ port }) => port === 6443)) ?? true);
  const reachesPods = egress?.some(({ to }) => JSON.stringify(to) === '[{"namespaceSelector":{}}]') ?? true;
  const lists = (resource: string): boolean => reachesApi && rights.includes(resource);
  const isOn = (name: string): boolean => !['off', undefined].includes(environment[`STARLING_${name}`]);
  const hasChecks = environment['STARLING_CHECKS'] !== 'false' && !isOn('TELEMETRY_ONLY');
  const modes = ['WORKLOADS', 'APPLICATIONS', 'ENTRANCES', 'KUBERNETES_PARTIAL_FAULTS'];
  const abilities = {
    Nodes: isOn('DAEMON_SET') && lists('nodes'),
    workloads: isOn('WORKLOADS') && lists('deployments'),
    sites: isOn('ENTRANCES') && lists('ingresses') && reachesPods && hasChecks,
    'metrics of pods': isOn('WORKLOADS') && lists('pods') && reachesPods,
    checks: hasChecks,
    'cluster DNS': isOn('KUBERNETES_DOMAIN'),
    disks: isOn('HOST_ROOT'),
    containers: isOn('CONTAINERS'),
    'other namespaces': !isOn('WORKLOAD_NAMESPACES'),
    messages: modes.every((name) => environment[`STARLING_${name}`] !== 'show'),
  };
  return Object.entries(abilities).flatMap(([name, isAble]) => (isAble ? name : []));
}

/** Returns an assignment for each other state of each switch and each choice of the schema. */
function everyChange(): string[] {
  const schema = JSON.parse(read('values.schema.json')) as Schema & { definitions: Record<string, Schema> };
  const walk = (given: Schema, value: unknown, path: readonly string[]): string[] => {
    const { properties, type = [], enum: choices } = schema.definitions[given.$ref?.split('/').at(-1) ?? ''] ?? given;
    if (properties !== undefined)
      return Object.entries(properties).flatMap(([name, inner]) =>
        valueAt(value, name) === undefined ? [] : walk(inner, valueAt(value, name), [...path, name]),
      );
    const states = choices ?? ([type].flat().includes('boolean') ? [true, false] : []);
    return states.flatMap((state) => (state === value || state === '' ? [] : `${path.join('.')}=${String(state)}`));
  };
  return walk(schema, parse(read('values.yaml')), []).filter((change) => !change.includes('logLevel'));
}

/** The further values that a change needs, or without which the change has no effect. */
const companions: Readonly<Record<string, string>> = {
  'certificates.mode=existingSecret':
    'certificates.existingSecret.node=n,certificates.existingSecret.ui=u,certificates.trust.configMap=roots',
  'certificates.issuer.create=false': 'certificates.issuer.ref.name=platform,certificates.trust.configMap=roots',
  'serviceAccount.create=false': 'serviceAccount.name=given',
  'serviceAccount.mountToken=false': 'certificates.mode=shared',
  'networkPolicy.allowProbes=false': 'networkPolicy.enabled=true',
};

describe.skipIf(helmSkipReason !== '')(`what the nodes watch${helmSkipReason}`, () => {
  it('is lost by no value without a gap that names the value, and each gap fits into its record', () => {
    const everything = watchedIn(objects());
    expect(everything).toHaveLength(10);
    const costly: string[] = [];
    // The platform grants the rights with `rbac.create=false`, and the nodes report each right that they lack.
    // Nodes with telemetry only state their mode themselves.
    const withoutGap = ['rbac.create=false', 'node.telemetryOnly=true'];
    const changes = [...everyChange(), 'node.workloadNamespaces={shop}'].filter((one) => !withoutGap.includes(one));
    for (const change of changes) {
      const values = ['--set', [change, companions[change] ?? []].flat().join()];
      let all: KubernetesObject[];
      try {
        all = objects(values);
      } catch (error) {
        // A refusal names the value.
        expect(String(error), change).toContain(change.split(/[.=]/, 2).join('.'));
        continue;
      }
      const lost = everything.filter((ability) => !watchedIn(all).includes(ability));
      const gaps = environmentOf(nodesIn(all))['STARLING_CHART_GAPS'] ?? '';
      if (lost.length > 0) costly.push(change);
      else expect(gaps, change).toBe('');
      const name = /(\w+)=/.exec(change)?.[1] ?? '';
      for (const ability of lost) expect(gaps, change).toMatch(new RegExp(`${ability}[^:]*: [^;]*${name}`));
      const required = { STARLING_TRUST_DIR: '/t', STARLING_CERTIFICATE_DIR: '/c' };
      const { features } = readSettings({ ...required, STARLING_CHART_GAPS: gaps }, []);
      for (const { subject, value } of features['chartGaps'] as { subject: string; value: string }[])
        expect([subject.length <= 48, `chart: ${value}`.length <= 72], gaps).toEqual([true, true]);
    }
    expect(costly).toEqual(expect.arrayContaining(['node.consumers=false', 'networkPolicy.allowProbes=false']));
    expect(costly.filter((change) => !/^node\.|mountToken|allowProbes/.test(change))).toEqual([]);
  });

  it('is all that the defaults watch with the values for production, in every mode of certificates', () => {
    const production = ['--values', join(chart, 'values-production.yaml')];
    const everything = watchedIn(objects());
    expect(watchedIn(objects(production))).toEqual(everything);
    for (const file of ['csi-driver', 'own-volumes', 'shared-certificate', 'existing-secret', 'platform-issuer'])
      expect(watchedIn(objects([...production, '--values', `${chart}/ci/${file}.yaml`])), file).toEqual(everything);
  });

  it('lacks the metrics of pods with the values of the first installation, and a gap says so', () => {
    const environment = environmentOf(nodesIn(objects(['--values', join(chart, 'values-pods.yaml')])));
    expect(environment['STARLING_CHART_GAPS']).toContain('metrics of pods: node.kind=StatefulSet');
  });

  it('is in the notes if a value leaves something out', () => {
    expect(notes()).not.toContain('unwatched');
    expect(notes(['--set', 'node.consumers=false,node.nodeSelector.pool=a'])).toMatch(
      /node\.consumers=false: workloads, sites, containers, metrics of pods\n +node\.nodeSelector: machines that get no pod/,
    );
  });

  it('includes the checks and the receivers of the values, which the network policy lets pass', () => {
    const policy = 'checks:\n  shop: http://web.shop.svc.cluster.local/\n  db: { url: "tcp://db.example:5432" }';
    const values = [
      ...['--set', 'networkPolicy.enabled=true,networkPolicy.allowProbes=false'],
      ...['--set-json', `policy=${JSON.stringify(policy)}`],
      ...['--set', 'node.notify.addresses={slack:http://[fd00::1]:9099/,smtps://me:1234@mail.example?to=a@b.example}'],
    ];
    const egress = valueAt(findObject(objects(values), 'NetworkPolicy', 'starling'), 'spec.egress') as EgressRule[];
    expect(egress.slice(4, -1)).toEqual([
      ...[9099, 465, 5432].map((port) => ({ ports: [{ port, protocol: 'TCP' }] })),
      {
        to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'shop' } } }],
        ports: [{ protocol: 'TCP' }],
      },
    ]);
  });
});

describe.skipIf(helmSkipReason !== '')(`node.telemetryOnly${helmSkipReason}`, () => {
  const telemetryOnly = (...values: string[]) => ['--set', ['node.telemetryOnly=true', ...values].join()];

  it('gives the nodes their machines, and neither rights nor ways for anything else', () => {
    const all = objects(telemetryOnly('networkPolicy.enabled=true'));
    expect(environmentOf(nodesIn(all))).toMatchObject({ STARLING_TELEMETRY_ONLY: 'true', STARLING_HOST_ROOT: '/host' });
    expect(watchedIn(all)).toEqual(['disks', 'other namespaces', 'messages']);
    expect(findObject(all, 'ClusterRole')['rules']).toEqual([
      { apiGroups: [''], resources: ['nodes'], verbs: ['get'] },
    ]);
    expect(notes(telemetryOnly())).toContain('With node.telemetryOnly, nobody is notified.');
  });

  it('sets nothing of which the nodes would warn', () => {
    const values = telemetryOnly(
      'ui.ingress.enabled=true',
      'ui.ingress.hosts={a.example}',
      'ui.token.secret.name=t',
      'node.consumers=false',
    );
    const environment = environmentOf(nodesIn(objects(values)));
    expect(Object.values(settingNames).filter((name) => `STARLING_${name}` in environment)).toEqual([]);
  });

  it.each([
    ['node.notify.addresses={https://a.example/}', 'node.notify.addresses has no effect'],
    ['policy.checks.shop=https://a.example/', 'policy has no effect'],
    ['node.workloads=notify', 'node.workloads=notify has no effect with node.telemetryOnly=true'],
  ])('rejects %s', (value, message) => {
    expect(() => objects(telemetryOnly(value))).toThrow(message);
  });
});
