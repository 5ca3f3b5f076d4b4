import { describe, expect, it } from 'vitest';
import { currentVersion } from '../../processes/compatibility/releases.ts';
import { readRules } from '../../../services/monitor/src/core/rules/rules-file.ts';
import { readSettings } from '../../support/node-settings.ts';
import { readGatewaySettings } from '../../../services/gateway/src/settings.ts';
import { gatewayLimits } from '../../../services/gateway/src/gateway-limits.ts';
import {
  valueAt,
  documentedOptions,
  environmentOf,
  notes,
  objects,
  findObject,
  podSpecs,
  variants,
  helmSkipReason,
  type KubernetesObject,
} from './helm.ts';

const kindsWithoutNamespace = [
  'ClusterRole',
  'ClusterRoleBinding',
  'PriorityClass',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
];

describe.skipIf(helmSkipReason !== '')(`every variant in ci/${helmSkipReason}`, () => {
  it.each(variants)(
    '$name: objects have unique names, the namespace of the release and the recommended labels',
    ({ file }) => {
      const all = objects(['--values', file]);
      const names = all.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
      expect(names).toEqual([...new Set(names)]);
      for (const { kind, metadata } of all.filter((object) => !object.metadata.name.endsWith('-more'))) {
        if (!kindsWithoutNamespace.includes(kind)) expect(metadata.namespace, `${kind} ${metadata.name}`).toBe('demo');
        expect(metadata.labels, `${kind} ${metadata.name}`).toMatchObject({
          'app.kubernetes.io/name': 'starling',
          'app.kubernetes.io/instance': 'starling',
          'app.kubernetes.io/managed-by': 'Helm',
        });
      }
    },
  );

  it.each(variants)(
    '$name: all pods conform to the Pod Security level "restricted" without host access',
    ({ file }) => {
      for (const [name, spec] of podSpecs(objects(['--values', file, '--set', 'node.hostAccess=false']))) {
        expect(spec.securityContext, name).toMatchObject({
          runAsNonRoot: true,
          runAsUser: 1000,
          seccompProfile: { type: 'RuntimeDefault' },
        });
        for (const container of spec.containers.filter((one) => one.name !== 'beside')) {
          expect(container.securityContext, name).toEqual({
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          });
          expect(container.image, name).toMatch(new RegExp(`^localhost/starling-(node|ui):${currentVersion}$`));
          const variables = (container.env ?? []).map((variable) => variable.name);
          expect(variables, name).toEqual([...new Set(variables)]);
          // Kubernetes does not update a file that is mounted with subPath.
          for (const mount of container.volumeMounts ?? []) expect(mount.subPath, name).toBeUndefined();
        }
        expect(spec.volumes?.filter((volume) => 'hostPath' in volume) ?? [], name).toEqual([]);
      }
    },
  );

  it.each(variants)('$name: no emptyDir is on disk, so that Cluster Autoscaler can remove the machine', ({ file }) => {
    for (const [name, { volumes = [] }] of podSpecs(objects(['--values', file])))
      for (const { emptyDir, ...volume } of volumes.filter((one) => one['name'] !== 'more' && 'emptyDir' in one))
        expect(emptyDir, `${name}: ${String(volume['name'])}`).toEqual({ medium: 'Memory', sizeLimit: '16Mi' });
  });

  it.each(variants)('$name: selectors and pods have only labels that no upgrade changes', ({ file }) => {
    const workloads = objects(['--values', file]).filter(({ kind }) =>
      ['StatefulSet', 'DaemonSet', 'Deployment'].includes(kind),
    );
    expect(workloads.length).toBeGreaterThan(0);
    for (const workload of workloads) {
      expect(Object.keys(valueAt(workload, 'spec.selector.matchLabels') as object).sort()).toEqual([
        'app.kubernetes.io/component',
        'app.kubernetes.io/instance',
        'app.kubernetes.io/name',
      ]);
      // Otherwise a new version of the chart alone would replace all pods.
      const labels = Object.keys(valueAt(workload, 'spec.template.metadata.labels') as object);
      expect(labels.filter((label) => /chart|version/.test(label))).toEqual([]);
    }
  });

  it.each(variants)('$name: the node accepts its settings', ({ file }) => {
    const all = objects(['--values', file]);
    const node = environmentOf(podSpecs(all).get(nodesOf(all)));
    const uid = '01234567-89ab-cdef-0123-456789abcdef';
    const pod: Record<string, string> = {
      POD_NAME: 'starling-0',
      NODE_NAME: 'worker-1',
      POD_IP: node['STARLING_LISTEN']?.startsWith('[') ? 'fd00::1' : '10.0.0.1',
    };
    // A dual-stack cluster whose first address has the other family.
    const ips = pod['POD_IP'] === 'fd00::1' ? '10.0.0.1,fd00::1' : 'fd00::1,10.0.0.1';
    const running = Object.fromEntries(
      Object.entries(node).map(([name, value]) => [
        name,
        value?.replace(/\$\((\w+)\)/g, (_, other: string) => pod[other] ?? '?'),
      ]),
    );
    const filled = {
      ...running,
      STARLING_ADVERTISE_IPS: ips,
      ...('STARLING_REQUEST_POD' in node ? { STARLING_REQUEST_POD_UID: uid, STARLING_REQUEST_NAMESPACE: 'demo' } : {}),
    };
    const settings = readSettings(filled, []);
    expect(settings).toMatchObject({
      cluster: 'starling',
      name: all.some(({ kind }) => kind === 'DaemonSet') ? 'worker-1' : 'starling-0',
      advertise: expect.stringContaining(`${pod['POD_IP']}`),
    });
    expect(settings.seeds[0]).toBe('starling-gossip.demo.svc.cluster.local.:9740');
  });

  it.each(variants.filter(({ name }) => name !== 'bare'))('$name: the gateway accepts its settings', ({ file }) => {
    const settings = readGatewaySettings(
      environmentOf(podSpecs(objects(['--values', file])).get('Deployment starling-ui')),
      [],
    );
    expect(settings.cluster).toBe('starling');
    expect(settings.allowedHosts).toContain('starling-ui.demo.svc.cluster.local');
  });

  it.each(variants)('$name: no role has a wildcard, or can read a Secret except for an anchor', ({ file }) => {
    for (const role of objects(['--values', file]).filter(({ kind }) => kind.endsWith('Role'))) {
      for (const rule of role['rules'] as Record<'resources' | 'verbs' | 'apiGroups' | 'resourceNames', string[]>[]) {
        expect([...rule.resources, ...rule.verbs, ...rule.apiGroups]).not.toContain('*');
        if (rule.resources.includes('secrets') && rule.verbs.join() !== 'delete')
          expect([rule.verbs, rule.resourceNames]).toEqual([
            ['get'],
            [expect.stringMatching(/^starling-anchor-[ab]$/)],
          ]);
      }
    }
  });
});

/** Nodes that the visualizer offers: the one in its settings, and those in the file. */
function targetsOf(all: readonly KubernetesObject[]): string[] {
  const { STARLING_GATEWAY_TARGETS: first } = environmentOf(podSpecs(all).get('Deployment starling-ui'));
  const { targets } = findObject(all, 'ConfigMap', 'starling-ui-targets')['data'] as { targets: string };
  return [first ?? '', ...targets.split('\n')];
}

const fixedSet = ['--set', 'node.kind=StatefulSet'];

function nodesOf(all: readonly KubernetesObject[]): string {
  return all.some(({ kind }) => kind === 'DaemonSet') ? 'DaemonSet starling' : 'StatefulSet starling';
}

describe.skipIf(helmSkipReason !== '')(`with default values${helmSkipReason}`, () => {
  it('only the pods of a StatefulSet are ephemeral, so that scaling down pages nobody', () => {
    const settings = [objects(fixedSet), objects()].map((all) => environmentOf(podSpecs(all).get(nodesOf(all))));
    expect(settings.map((environment) => environment['STARLING_EPHEMERAL'])).toEqual(['true', undefined]);
  });

  it('nodes start in parallel and find each other before they are ready', () => {
    const all = objects(fixedSet);
    expect(valueAt(findObject(all, 'StatefulSet'), 'spec')).toMatchObject({
      replicas: 3,
      podManagementPolicy: 'Parallel',
      serviceName: 'starling-gossip',
    });
    expect(findObject(all, 'Service', 'starling-gossip')['spec']).toMatchObject({
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      ports: [
        { name: 'gossip', port: 9740, protocol: 'UDP' },
        { name: 'gossip-tcp', port: 9740, protocol: 'TCP' },
      ],
    });
  });

  it('services have the address family of their sockets', () => {
    const families = (args: readonly string[]) =>
      Object.fromEntries(
        objects(args)
          .filter(({ kind }) => kind === 'Service')
          .map(({ metadata, spec }) => [metadata.name, [valueAt(spec, 'ipFamilyPolicy'), valueAt(spec, 'ipFamilies')]]),
      );
    const only = (family: string) => ['SingleStack', [family]];
    expect(families([])).toEqual({
      'starling-gossip': only('IPv4'),
      'starling-api': only('IPv4'),
      'starling-ui': only('IPv4'),
    });
    // A TCP socket accepts both families; a QUIC socket dials only its own.
    expect(families(['--set', 'node.listenAddress=[::]'])).toEqual({
      'starling-gossip': only('IPv6'),
      'starling-api': ['PreferDualStack', undefined],
      'starling-ui': ['PreferDualStack', undefined],
    });
  });

  it('a node gets all addresses of its pod', () => {
    const variables = podSpecs(objects()).get('DaemonSet starling')?.containers[0]?.env;
    expect(variables).toContainEqual({
      name: 'STARLING_ADVERTISE_IPS',
      valueFrom: { fieldRef: { fieldPath: 'status.podIPs' } },
    });
    expect(variables?.map(({ name }) => name)).not.toContain('STARLING_ADVERTISE');
  });

  it('the visualizer offers all pods, pod 0 first, and scaling does not replace it', () => {
    const sized = (replicas: number) => objects([...fixedSet, '--set', `node.replicas=${replicas}`]);
    expect(targetsOf(sized(3))).toEqual(
      [0, 1, 2].map(
        (number) => `starling-${number}=https://starling-${number}.starling-gossip.demo.svc.cluster.local:9741`,
      ),
    );
    const page = (all: readonly KubernetesObject[]) => podSpecs(all).get('Deployment starling-ui');
    expect(page(sized(5))).toEqual(page(sized(3)));
  });

  it('node.replicas=null leaves the number of nodes to others', () => {
    const unmanaged = [...fixedSet, '--set', 'node.replicas=null'];
    const all = objects(unmanaged);
    expect(Object.keys(findObject(all, 'StatefulSet')['spec'] as object)).not.toContain('replicas');
    const pods = podSpecs(all);
    expect(targetsOf(all)).toEqual([
      'starling-0=https://starling-0.starling-gossip.demo.svc.cluster.local:9741',
      'any=https://starling-api.demo.svc.cluster.local:9741',
      '*=https://starling-gossip.demo.svc.cluster.local:9741',
    ]);
    expect(environmentOf(pods.get('Pod starling-test'))['EXPECTED']).toBe('1');
  });

  it('node.replicas=null deletes no volume, although Kubernetes then scales to one pod', () => {
    const specOf = (values: string): unknown =>
      findObject(objects([...fixedSet, '--set', `node.persistence.enabled=true,${values}`]), 'StatefulSet')['spec'];
    expect(specOf('node.replicas=5')).toHaveProperty('persistentVolumeClaimRetentionPolicy.whenScaled', 'Delete');
    expect(specOf('node.replicas=null')).toHaveProperty('persistentVolumeClaimRetentionPolicy.whenScaled', 'Retain');
  });

  it('pods run on Linux with any processor, and an unready pod does not block a drain', () => {
    for (const [name, spec] of podSpecs(objects()))
      expect(spec.nodeSelector, name).toEqual({ 'kubernetes.io/os': 'linux' });
    expect(
      valueAt(
        findObject(objects([...fixedSet, '--set', 'node.podDisruptionBudget.enabled=true']), 'PodDisruptionBudget'),
        'spec.unhealthyPodEvictionPolicy',
      ),
    ).toBe('AlwaysAllow');
  });

  it('constraints for spreading nodes get their selector', () => {
    const constraint = { maxSkew: 2, topologyKey: 'rack', whenUnsatisfiable: 'DoNotSchedule' };
    const given = ['--set-json', `node.topologySpreadConstraints=${JSON.stringify([constraint])}`];
    const set = findObject(objects([...fixedSet, ...given]), 'StatefulSet');
    expect(valueAt(set, 'spec.template.spec.topologySpreadConstraints')).toEqual([
      { ...constraint, labelSelector: valueAt(set, 'spec.selector') },
    ]);
  });

  it('the visualizer allows the host names of Ingress and HTTPRoute, including wildcards', () => {
    const all = objects([
      '--set',
      'ui.ingress.enabled=true,ui.ingress.hosts={*.example.com},ui.token.secret.name=t',
      '--set',
      'ui.httpRoute.enabled=true,ui.httpRoute.hostnames={*.example.org},ui.httpRoute.parentRefs[0].name=gateway',
    ]);
    expect(readGatewaySettings(environmentOf(podSpecs(all).get('Deployment starling-ui')), []).allowedHosts).toEqual(
      expect.arrayContaining(['*.example.com', '*.example.org']),
    );
    expect(notes(['--set', 'ui.service.type=LoadBalancer,ui.token.secret.name=t'])).toContain('ui.allowedHosts');
    expect(
      notes(['--set', 'ui.service.type=LoadBalancer,ui.token.secret.name=t,ui.allowedHosts={a.example}']),
    ).not.toContain('ui.allowedHosts');
  });

  it('the visualizer gets at most as many targets as the gateway accepts', () => {
    expect(targetsOf(objects([...fixedSet, '--set', 'node.replicas=1000']))).toHaveLength(gatewayLimits.maxTargets);
  });

  it('needs no CRD except those of cert-manager, uses no volumes, and exposes nothing', () => {
    const all = objects(fixedSet);
    expect(new Set(all.map(({ apiVersion }) => apiVersion.split('/')[0]))).toEqual(
      new Set(['v1', 'apps', 'rbac.authorization.k8s.io', 'cert-manager.io', 'admissionregistration.k8s.io']),
    );
    expect(valueAt(findObject(all, 'StatefulSet'), 'spec.volumeClaimTemplates')).toBeUndefined();
    expect(valueAt(findObject(all, 'Service', 'starling-ui'), 'spec.type')).toBe('ClusterIP');
  });

  it('needs no cluster-wide object with the documented settings', () => {
    const namespaces = (args: readonly string[]) => new Set(objects(args).map(({ metadata }) => metadata.namespace));
    expect(namespaces([])).toContain(undefined);
    expect(namespaces(documentedOptions('node.machineLabels=false'))).toEqual(new Set(['demo']));
  });

  it('helm test expects all nodes', () => {
    expect(
      environmentOf(podSpecs(objects([...fixedSet, '--set', 'node.replicas=7'])).get('Pod starling-test'))['EXPECTED'],
    ).toBe('7');
  });
});

describe.skipIf(helmSkipReason !== '')(`rules and notifications${helmSkipReason}`, () => {
  const notify = ['--set', 'node.notify.addresses={https://hooks.example.org/secret,ntfy:https://ntfy.sh/topic}'];
  const variable = (args: readonly string[]) =>
    podSpecs(objects(args))
      .get('DaemonSet starling')
      ?.containers[0]?.env.find(({ name }) => name === 'STARLING_NOTIFY');
  const checksum = (args: readonly string[]) =>
    valueAt(findObject(objects(args), 'DaemonSet'), 'spec.template.metadata.annotations');

  it('a node finds the rules in a file that it accepts', () => {
    const rules = { 'backup-old': { metric: 'backup_age_seconds', above: 90_000, over: '5m' }, 'cpu-busy': false };
    const all = objects(['--set-json', `node.rules=${JSON.stringify(rules)}`]);
    const { 'rules.json': file = '' } = findObject(all, 'ConfigMap', 'starling-rules')['data'] as Record<
      string,
      string
    >;
    expect(JSON.parse(file)).toEqual(rules);
    expect(readRules(file).ok).toBe(true);
    const pod = podSpecs(all).get('DaemonSet starling');
    expect(environmentOf(pod)['STARLING_RULES']).toBe('/etc/starling/rules/rules.json');
    expect(pod?.containers[0]?.volumeMounts).toContainEqual({
      name: 'rules',
      mountPath: '/etc/starling/rules',
      readOnly: true,
    });
    expect(pod?.volumes).toContainEqual({ name: 'rules', configMap: { name: 'starling-rules' } });
  });

  it('the addresses of notifications are only in a Secret', () => {
    const all = objects(notify);
    const secret = findObject(all, 'Secret', 'starling-notify');
    const { addresses } = secret['stringData'] as { addresses: string };
    expect(
      readSettings({ STARLING_TRUST_DIR: '/t', STARLING_CERTIFICATE_DIR: '/c', STARLING_NOTIFY: addresses }, [])
        .features['notify'],
    ).toHaveLength(2);
    expect(variable(notify)).toEqual({
      name: 'STARLING_NOTIFY',
      valueFrom: { secretKeyRef: { name: 'starling-notify', key: 'addresses' } },
    });
    expect(JSON.stringify(all.filter((object) => object !== secret))).not.toContain('hooks.example.org');
  });

  it('the addresses of notifications can come from an existing Secret', () => {
    const given = ['--set', 'node.notify.secret.name=mine,node.notify.secret.key=urls'];
    expect(variable(given)).toMatchObject({ valueFrom: { secretKeyRef: { name: 'mine', key: 'urls' } } });
    expect(objects(given).filter(({ kind }) => kind === 'Secret')).toEqual([]);
  });

  it('a change of rules or addresses replaces the pods', () => {
    const changes = [
      [],
      notify,
      ['--set', 'node.rules.cpu-busy=false'],
      ['--set-json', 'node.rules.cpu-busy.above=0.9'],
    ];
    expect(new Set(changes.map((args) => JSON.stringify(checksum(args)))).size).toBe(changes.length);
  });
});

describe.skipIf(helmSkipReason !== '')(`network policies${helmSkipReason}`, () => {
  const rules = (name: string, direction: 'ingress' | 'egress', set: readonly string[] = []) =>
    valueAt(
      findObject(
        objects(['networkPolicy.enabled=true', ...set].flatMap((value) => ['--set', value])),
        'NetworkPolicy',
        name,
      ),
      `spec.${direction}`,
    ) as { ports: { port: unknown }[]; from?: unknown[]; to?: unknown[] }[];
  const portsOf = (rule: { ports: { port: unknown }[] } | undefined) => rule?.ports.map(({ port }) => port);

  it('allow the ports of extra seeds and targets', () => {
    const seeds = [
      'node.extraSeeds={edge.example:9740,edge.example:9999,[fd00::1]:9998}',
      'networkPolicy.gossipTo[0].ipBlock.cidr=192.0.2.0/24',
    ];
    expect(portsOf(rules('starling', 'egress', seeds)[0])).toEqual([9740, 9999, 9998].flatMap((port) => [port, port]));
    const targets = [
      'ui.targets[0].name=far',
      'ui.targets[0].url=https://far.example:19741',
      'ui.targets[1].name=near',
      'ui.targets[1].url=https://near.example:9741',
    ];
    expect(portsOf(rules('starling-ui', 'egress', targets)[0])).toEqual([9741, 19_741]);
  });

  it('allow the ports of notifications, if there are any', () => {
    const ports = (set: readonly string[]) => rules('starling', 'egress', set).flatMap(portsOf);
    expect(ports(['node.notify.secret.name=mine'])).toEqual([...ports([]), 443, 9093]);
  });

  it('allow additional sources and destinations', () => {
    const further = { ports: [{ port: 9900, protocol: 'UDP' }] };
    const extra = [
      'networkPolicy.extraEgress[0].ports[0].port=9900',
      'networkPolicy.extraEgress[0].ports[0].protocol=UDP',
    ];
    for (const name of ['starling', 'starling-ui']) expect(rules(name, 'egress', extra).at(-1)).toEqual(further);
    const gateway = { podSelector: { matchLabels: { app: 'gateway' } } };
    const api = (set: readonly string[]) =>
      rules('starling', 'ingress', ['networkPolicy.apiFrom[0].podSelector.matchLabels.app=gateway', ...set]).find(
        ({ ports }) => ports[0]?.port === 'api',
      )?.from;
    expect(api([])).toEqual([expect.anything(), expect.anything(), gateway]);
    expect(api(['ui.enabled=false'])).toEqual([gateway]);
    expect(rules('starling', 'ingress', ['ui.enabled=false']).filter(({ ports }) => ports[0]?.port === 'api')).toEqual(
      [],
    );
  });
});

describe.skipIf(helmSkipReason !== '')(`on OpenShift${helmSkipReason}`, () => {
  it('each pod runs under an account of the release, so that no shared account needs the SCC', () => {
    const all = objects(['--values', 'charts/starling/values-openshift.yaml']);
    expect(Object.fromEntries(podSpecs(all))).toMatchObject({
      'DaemonSet starling': { serviceAccountName: 'starling' },
      'Deployment starling-ui': { serviceAccountName: 'starling-ui', automountServiceAccountToken: false },
      'Pod starling-test': { serviceAccountName: 'starling-ui', automountServiceAccountToken: false },
    });
    const accounts = all.filter(({ kind }) => kind === 'ServiceAccount');
    expect(accounts.map(({ metadata }) => metadata.name).sort()).toEqual(['starling', 'starling-ui']);
  });

  it('fields of security contexts can be removed and added', () => {
    const given = [
      'podSecurityContext.runAsUser=null',
      'podSecurityContext.runAsGroup=null',
      'podSecurityContext.fsGroup=null',
      'podSecurityContext.supplementalGroups={1000660000}',
      'podSecurityContext.seLinuxOptions.type=spc_t',
      'containerSecurityContext.runAsNonRoot=true',
    ];
    const all = objects(given.flatMap((value) => ['--set', value]));
    const pods = podSpecs(all);
    expect([...pods.keys()].sort()).toEqual(['DaemonSet starling', 'Deployment starling-ui', 'Pod starling-test']);
    for (const [name, spec] of pods) {
      expect(spec.securityContext, name).toEqual({
        runAsNonRoot: true,
        fsGroupChangePolicy: 'OnRootMismatch',
        seccompProfile: { type: 'RuntimeDefault' },
        supplementalGroups: [1_000_660_000],
        seLinuxOptions: { type: 'spc_t' },
      });
      expect(spec.containers[0]?.securityContext, name).toEqual({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
        runAsNonRoot: true,
      });
    }
  });

  it('the CSI driver sets a group only if fsGroup is set', () => {
    const attributes = (args: readonly string[]) =>
      podSpecs(objects(['--set', 'certificates.mode=files', ...args]))
        .get('DaemonSet starling')
        ?.volumes.map((volume) => valueAt(volume, 'csi.volumeAttributes'))
        .find((found) => found !== undefined) as Record<string, string>;
    expect(attributes(['--set', 'podSecurityContext.fsGroup=1000660000'])['csi.cert-manager.io/fs-group']).toBe(
      '1000660000',
    );
    expect(Object.keys(attributes(['--set', 'podSecurityContext.fsGroup=null']))).not.toContain(
      'csi.cert-manager.io/fs-group',
    );
  });

  it('network policies allow the configured DNS ports', () => {
    for (const policy of ['starling', 'starling-ui']) {
      const egress = valueAt(
        findObject(
          objects(['--set', 'networkPolicy.enabled=true,networkPolicy.dnsPorts={53,5353}']),
          'NetworkPolicy',
          policy,
        ),
        'spec.egress',
      );
      expect(egress).toContainEqual({
        ports: [53, 5353].flatMap((port) => [
          { port, protocol: 'UDP' },
          { port, protocol: 'TCP' },
        ]),
      });
    }
  });
});
