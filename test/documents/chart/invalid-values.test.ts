import { describe, expect, it } from 'vitest';
import { gatewayLimits } from '../../../services/gateway/src/gateway-limits.ts';
import { chart, template, helmSkipReason } from './helm.ts';

/** Helm learns the kinds of a cluster, and not only its API versions. */
const bareCluster = ['--api-versions', 'apps/v1/Deployment'];
const certManager = [...bareCluster, '--api-versions', 'cert-manager.io/v1'];

/** Values, and what the error must name. */
const invalidValues: readonly (readonly [readonly string[], RegExp])[] = [
  [['node.replica=5'], /replica.*not allowed/],
  [['node.replicas=0'], /replicas/],
  [['node.replicas=10'], /one pod on each machine.*--set node.kind=StatefulSet,node.replicas=10,/],
  [['node.kind=Deployment'], /kind/],
  [['node.connectionRatio=1.5'], /connectionRatio/],
  [['node.connectionRatio=0'], /connectionRatio/],
  [['node.sampleInterval=soon'], /sampleInterval/],
  [['node.sampleInterval=100ms'], /sampleInterval/],
  [['node.logLevel=loud'], /logLevel/],
  [['node.resources.limits.memory=1GB'], /memory/],
  [['node.rules.cpu-busy.over=soon'], /over/],
  [['node.rules.cpu-busy.limit=1'], /limit.*not allowed/],
  [['node.notify.addresses={ntfy.sh/topic}'], /addresses/],
  [['node.listenAddress=::'], /listenAddress/],
  [['node.extraSeeds={nohost}'], /extraSeeds/],
  [['node.podDisruptionBudget.maxUnavailable=0'], /maxUnavailable/],
  [['node.podDisruptionBudget.maxUnavailable=0%'], /maxUnavailable/],
  [['node.terminationGracePeriodSeconds=1'], /terminationGracePeriodSeconds/],
  [['networkName=Not A Name'], /networkName/],
  [['networkName=null'], /networkName/],
  [['clusterDomain=null'], /clusterDomain/],
  [['image.node.digest=latest'], /digest/],
  [['image.pullPolicy=Sometimes'], /pullPolicy/],
  [['ui.targets[0].name=a', 'ui.targets[0].url=http://plain:9741'], /url/],
  [
    [
      ...Array.from({ length: gatewayLimits.maxTargets + 1 }, (_, i) => [
        `ui.targets[${i}].name=n${i}`,
        `ui.targets[${i}].url=https://n:9741`,
      ]),
    ].flat(),
    /targets/,
  ],
  [['ui.service.type=ExternalName'], /type/],
  [['certificates.mode=generated'], /mode/],
  [['certificates.duration=7d'], /duration/],
  [['certificates.ca.roots={A root}'], /roots/],
  [['certificates.trust.bundle=hello'], /bundle/],
  [['networkPolicy.apiServerPorts={70000}'], /apiServerPorts/],
];

describe.skipIf(helmSkipReason !== '')(`invalid values${helmSkipReason}`, () => {
  it.each(invalidValues)('%s', (values, error) => {
    const { status, stderr } = template([...certManager, ...values.flatMap((value) => ['--set', value])]);
    expect(status).not.toBe(0);
    expect(stderr).toMatch(error);
  });

  it('are not confused with valid ones', () => {
    const valid = [
      'node.kind=StatefulSet',
      'node.replicas=5',
      'node.connectionRatio=0.3',
      'node.sampleInterval=500ms',
      'certificates.duration=1h30m',
    ];
    expect(template([...certManager, ...valid.flatMap((value) => ['--set', value])])).toMatchObject({ status: 0 });
    expect(template([...certManager, '--set', 'certificates.mode=shared,serviceAccount.create=false'])).toMatchObject({
      status: 0,
    });
    expect(
      template([
        ...certManager,
        '--set',
        'certificates.duration=1m,certificates.secretDuration=1h30m,certificates.ca.duration=4h30m',
      ]),
    ).toMatchObject({ status: 0 });
  });
});

const contradictions: readonly (readonly [readonly string[], string])[] = [
  [['certificates.ca.signer=b'], 'certificates.ca.signer: "b" is not in certificates.ca.roots'],
  [['certificates.issuer.create=false', 'certificates.issuer.ref.name=platform'], 'certificates.trust: without'],
  [['certificates.issuer.create=false', 'certificates.trust.configMap=roots'], 'certificates.issuer.ref.name'],
  [
    ['certificates.mode=existingSecret', 'certificates.existingSecret.ui=ui', 'certificates.trust.configMap=roots'],
    'certificates.existingSecret.node',
  ],
  [['serviceAccount.mountToken=false'], 'serviceAccount.mountToken: certificates.mode=request'],
  [
    ['node.workloads=notify', 'node.machineLabels=false'],
    'node.workloads=notify has no effect with node.machineLabels=false',
  ],
  [['node.entrances=show', 'node.probes=false'], 'node.entrances=show has no effect with node.probes=false'],
  [['node.logs=true', 'node.access=pod'], 'node.logs=true has no effect with node.access=pod'],
  [
    ['networkPolicy.enabled=true', 'networkPolicy.allowProbes=false', 'node.entrances=notify'],
    'node.entrances: with networkPolicy.allowProbes=false',
  ],
  [['fullnameOverride=1st'], 'fullnameOverride: "1st" is not a valid name'],
  [['serviceAccount.create=false'], 'serviceAccount.name'],
  [
    ['serviceAccount.create=false', 'certificates.mode=shared', 'discovery.endpointSlices.enabled=true'],
    'serviceAccount.name',
  ],
  [['certificates.duration=0h'], 'certificates.duration: 0h is not between'],
  [['certificates.duration=59s'], 'certificates.duration: 59s is not between'],
  [['certificates.duration=8760h1s'], 'certificates.duration: 8760h1s is not between'],
  [['certificates.secretDuration=59m59s'], 'certificates.secretDuration: 59m59s is less than the minimum'],
  [['certificates.ca.duration=720h'], 'certificates.ca.duration: 720h is less than three times'],
  [
    ['certificates.ca.duration=4h29m', 'certificates.secretDuration=1h30m'],
    'certificates.ca.duration: 4h29m is less than three times',
  ],
  [
    ['node.notify.addresses={https://hooks.example.org}', 'node.notify.secret.name=addresses'],
    'node.notify: set either addresses or secret.name',
  ],
  [['node.persistence.enabled=true'], 'node.persistence.enabled'],
  [['node.updateStrategy.rollingUpdate.maxSurge=1'], 'node.updateStrategy.rollingUpdate.maxSurge'],
  [['node.updateStrategy.rollingUpdate.maxSurge=10%'], 'node.updateStrategy.rollingUpdate.maxSurge'],
  [['node.podDisruptionBudget.enabled=true'], 'node.podDisruptionBudget.enabled'],
  [['networkPolicy.enabled=true', 'node.extraSeeds={edge.example:9740}'], 'networkPolicy.gossipTo'],
  [['ui.ingress.enabled=true'], 'ui.ingress.hosts'],
  [['ui.token.secret.name=t', 'ui.httpRoute.enabled=true', 'ui.allowedHosts={a.example}'], 'ui.httpRoute.parentRefs'],
  [
    ['ui.token.secret.name=t', 'ui.httpRoute.enabled=true', 'ui.httpRoute.parentRefs[0].name=gateway'],
    'ui.httpRoute.hostnames',
  ],
  [
    ['networkPolicy.enabled=true', 'ui.token.secret.name=t', 'ui.ingress.enabled=true', 'ui.ingress.hosts={a.example}'],
    'networkPolicy.uiFrom: the network policy blocks access through ui.ingress;',
  ],
  [
    [
      'networkPolicy.enabled=true',
      'ui.token.secret.name=t',
      'ui.httpRoute.enabled=true',
      'ui.httpRoute.parentRefs[0].name=gateway',
      'ui.httpRoute.hostnames={a.example}',
    ],
    'networkPolicy.uiFrom: the network policy blocks access through ui.httpRoute;',
  ],
  [
    ['networkPolicy.enabled=true', 'ui.token.secret.name=t', 'ui.service.type=LoadBalancer'],
    'networkPolicy.uiFrom: the network policy blocks access through ui.service.type=LoadBalancer;',
  ],
];

describe.skipIf(helmSkipReason !== '')(`contradictory values${helmSkipReason}`, () => {
  it.each(contradictions)('%s', (values, error) => {
    const { status, stderr } = template(values.flatMap((value) => ['--set', value]));
    expect(status).not.toBe(0);
    expect(stderr).toContain(error);
  });

  it.each([
    [['node.updateStrategy.rollingUpdate.maxSurge=0', 'node.updateStrategy.rollingUpdate.maxUnavailable=1']],
    [['node.updateStrategy.rollingUpdate.maxSurge=1', 'node.hostAccess=false']],
    [['node.updateStrategy.type=OnDelete']],
    [['node.podDisruptionBudget.enabled=true', 'node.kind=StatefulSet']],
    [['node.extraSeeds={edge.example:9740}']],
    [
      [
        'networkPolicy.enabled=true',
        'node.extraSeeds={edge.example:9740}',
        'networkPolicy.extraEgress[0].ports[0].port=9740',
      ],
    ],
  ])('do not include %s', (values) => {
    expect(template(values.flatMap((value) => ['--set', value]))).toMatchObject({ status: 0 });
  });
});

describe.skipIf(helmSkipReason !== '')(`a cluster without the Prometheus Operator${helmSkipReason}`, () => {
  const asking: readonly (readonly string[])[] = [
    ['--values', `${chart}/values-production.yaml`],
    ['--set', 'monitoring.enabled=true'],
    ...['podMonitor', 'networkMonitor', 'rules'].map((made) => ['--set', `monitoring.${made}.enabled=true`]),
  ];
  it.each(asking.map((values) => ({ values })))('causes an error for $values', ({ values }) => {
    const { status, stderr } = template([...certManager, ...values]);
    expect(status).not.toBe(0);
    expect(stderr).toContain('This cluster has no Prometheus Operator');
    expect(template([...certManager, ...values, '--set', 'monitoring.requireOperator=false'])).toMatchObject({
      status: 0,
    });
  });

  it('can still use the other values for production, and the dashboard', () => {
    expect(
      template([
        ...certManager,
        '--values',
        `${chart}/values-production.yaml`,
        '--set',
        'monitoring.podMonitor.enabled=false,monitoring.networkMonitor.enabled=false,monitoring.rules.enabled=false',
      ]),
    ).toMatchObject({ status: 0 });
  });
});

describe.skipIf(helmSkipReason !== '')(`a cluster without cert-manager${helmSkipReason}`, () => {
  it('causes an error with the command that installs it', () => {
    const { status, stderr } = template(bareCluster);
    expect(status).not.toBe(0);
    expect(stderr).toContain('helm install cert-manager oci://quay.io/jetstack/charts/cert-manager');
  });

  it('is enough if certificates come from elsewhere, or if the check is disabled', () => {
    for (const name of ['existing-secret', 'own-volumes'])
      expect(template([...bareCluster, '--values', `${chart}/ci/${name}.yaml`]), name).toMatchObject({ status: 0 });
    expect(template([...bareCluster, '--set', 'certificates.requireCertManager=false'])).toMatchObject({ status: 0 });
  });
});
