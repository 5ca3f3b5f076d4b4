/** Unusual values: large numbers, names that look like other YAML types, labels that the chart also sets, a parent chart. */
import { describe, expect, it } from 'vitest';
import {
  valueAt,
  environmentOf,
  objects,
  findObject,
  podSpecs,
  template,
  renderAsSubchart,
  helmSkipReason,
} from './helm.ts';

describe.skipIf(helmSkipReason !== '')(`numbers in values files${helmSkipReason}`, () => {
  // Numbers of a values file are floats; `--set` would give integers.
  const json = (values: object) => [
    '--set-json',
    Object.entries(values)
      .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
      .join(','),
  ];

  it('reach variables and labels as written', () => {
    const numbers = { ID: 12_345_678, SHARE: 0.00001, BIG: 1_000_000, LESS: -12_345_678, YES: true };
    const all = objects([
      ...json({ 'node.env': numbers, 'ui.env': numbers, 'node.labels': { id: 12_345_678, on: true } }),
    ]);
    const written = { ID: '12345678', SHARE: '0.00001', BIG: '1000000', LESS: '-12345678', YES: 'true' };
    expect(environmentOf(podSpecs(all).get('DaemonSet starling'))).toMatchObject({
      ...written,
      STARLING_LABELS: 'id=12345678,on=true',
    });
    expect(environmentOf(podSpecs(all).get('Deployment starling-ui'))).toMatchObject(written);
  });

  it('are rendered as integers where Kubernetes needs integers', () => {
    const all = objects(json({ 'node.terminationGracePeriodSeconds': 2_000_000, 'node.minReadySeconds': 1_000_000 }));
    expect(valueAt(findObject(all, 'DaemonSet'), 'spec.minReadySeconds')).toBe(1_000_000);
    expect(template(json({ 'node.terminationGracePeriodSeconds': 2_000_000 })).stdout).toContain(
      'terminationGracePeriodSeconds: 2000000',
    );
  });
});

describe.skipIf(helmSkipReason !== '')(`as a subchart${helmSkipReason}`, () => {
  it('the chart follows its condition and accepts global values', () => {
    const on = renderAsSubchart({
      global: { imageRegistry: 'registry.example' },
      starling: { enabled: true, networkName: 'inner' },
    });
    expect(on).toMatchObject({ status: 0, stdout: expect.stringContaining('platform-starling') });
    expect(on.stdout).toContain('image: registry.example/starling-node:');
    expect(renderAsSubchart({ starling: { enabled: false } }).stdout).not.toContain('platform-starling');
  });
});

describe.skipIf(helmSkipReason !== '')(`labels that the chart also sets${helmSkipReason}`, () => {
  const given = { team: 'a', 'app.kubernetes.io/part-of': 'platform', 'app.kubernetes.io/component': 'mine' };
  const json = (...paths: string[]) => paths.flatMap((path) => ['--set-json', `${path}=${JSON.stringify(given)}`]);

  it('are overridden, without duplicate keys', () => {
    const all = objects([
      ...json(
        'commonLabels',
        'node.podLabels',
        'ui.podLabels',
        'monitoring.podMonitor.labels',
        'monitoring.rules.labels',
        'monitoring.dashboard.labels',
      ),
      '--set',
      'monitoring.podMonitor.enabled=true,monitoring.rules.enabled=true,monitoring.dashboard.enabled=true,monitoring.rules.alertLabels.severity=page',
    ]);
    for (const { kind, metadata } of all)
      expect(metadata.labels, kind).toMatchObject({ team: 'a', 'app.kubernetes.io/part-of': 'platform' });
    const rules = valueAt(findObject(all, 'PrometheusRule'), 'spec.groups.0.rules') as { labels: object }[];
    const alerts = rules.filter((rule) => 'alert' in rule);
    expect(alerts.map(({ labels }) => labels)).toMatchObject(alerts.map(() => ({ severity: 'page' })));
  });

  it('are not overridden if selectors use them', () => {
    const all = objects(json('commonLabels', 'node.podLabels', 'ui.podLabels'));
    for (const [kind, component] of [
      ['DaemonSet', 'node'],
      ['Deployment', 'ui'],
    ] as const) {
      const { matchLabels } = valueAt(findObject(all, kind), 'spec.selector') as { matchLabels: object };
      expect(valueAt(findObject(all, kind), 'spec.template.metadata.labels')).toMatchObject({
        ...matchLabels,
        'app.kubernetes.io/component': component,
        team: 'a',
      });
    }
  });

  it('of nodes replace those of the chart, except for the uid of the pod', () => {
    const published = (...set: string[]) =>
      environmentOf(
        podSpecs(objects(['--set', ['certificates.mode=shared', 'node.labels.machine=rack7', ...set].join(',')])).get(
          'DaemonSet starling',
        ),
      )['STARLING_LABELS'];
    expect(published()).toBe('machine=rack7');
    expect(published('discovery.endpointSlices.enabled=true', String.raw`node.labels.k8s\.pod\.uid=mine`)).toBe(
      'k8s.pod.uid=$(POD_UID),machine=rack7',
    );
  });

  it('of nodes include the name of the Kubernetes cluster, and the name of the network stays', () => {
    const all = objects(['--set', 'clusterName=west,node.labels.zone=b']);
    expect(environmentOf(podSpecs(all).get('DaemonSet starling'))).toMatchObject({
      STARLING_CLUSTER: 'starling',
      STARLING_LABELS: 'k8s.cluster.name=west,zone=b',
    });
  });

  it('of pods override common labels', () => {
    const all = objects(['--set', 'commonLabels.team=a,node.podLabels.team=b']);
    expect(valueAt(findObject(all, 'DaemonSet'), 'spec.template.metadata.labels.team')).toBe('b');
    expect(valueAt(findObject(all, 'DaemonSet'), 'metadata.labels.team')).toBe('a');
  });
});

/** The type of every value, in order. */
function typesIn(value: unknown): string[] {
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(typesIn)
    : [value === null ? 'null' : typeof value];
}

describe.skipIf(helmSkipReason !== '')(`names that look like other YAML types${helmSkipReason}`, () => {
  const names = (name: string, network = name) => [
    // Names of Services must begin with a letter, and include the name of the release.
    ...['--set-string', `fullnameOverride=${/^[a-z]/.test(name) ? name : 'text'}`],
    ...[
      'nameOverride',
      'serviceAccount.name',
      'certificates.trust.configMap',
      'certificates.trust.secret.name',
      'node.priorityClassName',
      'node.notify.secret.name',
      'node.persistence.storageClass',
      'ui.priorityClassName',
      'ui.ingress.className',
    ].flatMap((value) => ['--set-string', `${value}=${name}`]),
    ...[
      '--set-string',
      `networkName=${network}`,
      '--set',
      'node.kind=StatefulSet,node.persistence.enabled=true,ui.ingress.enabled=true,ui.ingress.hosts={a.example},ui.token.secret.name=t,discovery.endpointSlices.enabled=true,networkPolicy.enabled=true,networkPolicy.uiFrom[0].podSelector.a=b',
    ],
    ...[
      '--set',
      'monitoring.podMonitor.enabled=true,monitoring.networkMonitor.enabled=true,monitoring.rules.enabled=true',
    ],
  ];

  it.each(['123', '1e5', 'true', 'on', 'null'])('%s stays a string', (name) => {
    for (const mode of ['request', 'shared', 'files']) {
      const further = ['--set', `certificates.mode=${mode}`];
      expect(typesIn(objects([...names(name), ...further, '--namespace', name], name)), mode).toEqual(
        typesIn(objects([...names('text'), ...further, '--namespace', 'text'], 'text')),
      );
    }
  });

  it.each(['123', 'on'])('%s stays a string as the name of a release', (name) => {
    const called = ['--set', 'fullnameOverride=text'];
    expect(typesIn(objects([...called, '--namespace', name], name))).toEqual(
      typesIn(objects([...called, '--namespace', 'text'], 'text')),
    );
  });

  it('123 stays a string as the name of an issuer', () => {
    const issuer = [
      '--set',
      'certificates.issuer.create=false',
      '--set-string',
      'certificates.issuer.ref.name=123,certificates.trust.configMap=123',
    ];
    expect(environmentOf(podSpecs(objects(issuer)).get('DaemonSet starling'))['STARLING_REQUEST_ISSUER']).toBe(
      'cert-manager.io/Issuer/123',
    );
    expect(valueAt(findObject(objects(issuer), 'Certificate'), 'spec.issuerRef.name')).toBe('123');
  });
});
