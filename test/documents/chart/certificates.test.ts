import { describe, expect, it } from 'vitest';
import { manifestOf } from '../../../services/network/src/certificates/request/submission.ts';
import {
  valueAt,
  chart,
  environmentOf,
  objects,
  findObject,
  podSpecs,
  tokens,
  helmSkipReason,
  type KubernetesObject,
  type PodSpec,
} from './helm.ts';

const variant = (name: string) => ['--values', `${chart}/ci/${name}.yaml`];

/** Secrets that a pod mounts, with the mounted keys; null for all keys. */
function secretsOf(spec: PodSpec | undefined): Map<string, readonly string[] | null> {
  const found = new Map<string, readonly string[] | null>();
  const take = (secret: unknown, name: unknown) => {
    const items = valueAt(secret, 'items') as { key: string }[] | undefined;
    if (typeof name === 'string') found.set(name, items?.map(({ key }) => key) ?? null);
  };
  for (const volume of spec?.volumes ?? []) {
    take(volume['secret'], valueAt(volume, 'secret.secretName'));
    for (const source of (valueAt(volume, 'projected.sources') as unknown[] | undefined) ?? [])
      take(valueAt(source, 'secret'), valueAt(source, 'secret.name'));
  }
  return found;
}

describe.skipIf(helmSkipReason !== '')(`private authority${helmSkipReason}`, () => {
  it('keeps the key of a root at renewal', () => {
    const spec = valueAt(findObject(objects(), 'Certificate', 'starling-ca-a'), 'spec');
    expect(spec).toMatchObject({ isCA: true, privateKey: { rotationPolicy: 'Never', algorithm: 'ECDSA', size: 256 } });
    expect(valueAt(spec, 'commonName')).toBe('starling a');
  });

  it.each(['default', 'root-rotation', 'shared-certificate', 'csi-driver'])(
    '%s: no pod mounts the key of a root or of an anchor',
    (name) => {
      for (const [pod, spec] of podSpecs(objects(variant(name)))) {
        for (const [secret, keys] of secretsOf(spec)) {
          expect(secret, pod).not.toMatch(/-ca-/);
          if (secret.includes('-anchor-')) expect(keys, pod).toEqual(['ca.crt']);
        }
      }
    },
  );

  it('renews the anchor of a short-lived root before the pods would warn of that root', () => {
    const durationOf = (...flags: string[]) =>
      valueAt(findObject(objects(flags), 'Certificate', 'starling-anchor-a'), 'spec.duration');
    expect(durationOf()).toBe('720h');
    expect(durationOf('--set', 'certificates.ca.duration=2400h')).toBe(`${200 * 3_600}s`);
  });

  it('issues anchors that no node accepts as a leaf', () => {
    const spec = valueAt(findObject(objects(), 'Certificate', 'starling-anchor-a'), 'spec');
    expect(valueAt(spec, 'uris')).toBeUndefined();
    expect(valueAt(spec, 'usages')).toEqual(['digital signature']);
  });

  it('trusts both roots during a rotation, and signs with the new one', () => {
    const all = objects(variant('root-rotation'));
    expect([...secretsOf(podSpecs(all).get('DaemonSet starling')).keys()]).toEqual([
      'starling-anchor-a',
      'starling-anchor-b',
    ]);
    expect(environmentOf(podSpecs(all).get('DaemonSet starling'))['STARLING_REQUEST_ISSUER']).toBe(
      'cert-manager.io/Issuer/starling-ca-b',
    );
    expect(valueAt(findObject(all, 'Certificate', 'starling-ui-tls'), 'spec.issuerRef.name')).toBe('starling-ca-b');
  });
});

describe.skipIf(helmSkipReason !== '')(`certificates.mode${helmSkipReason}`, () => {
  const node = (all: readonly KubernetesObject[]) => podSpecs(all).get('DaemonSet starling');

  it('request: only the node container has a token, and other modes can do without one', () => {
    const beside = ['--set', 'node.extraContainers[0].name=beside,node.extraContainers[0].image=localhost/busybox:1'];
    expect(tokens(objects(beside))).toEqual(['DaemonSet starling: node']);
    for (const name of ['shared-certificate', 'csi-driver', 'existing-secret', 'own-volumes'])
      expect(tokens(objects([...variant(name), ...beside, '--set', 'serviceAccount.mountToken=false'])), name).toEqual(
        [],
      );
  });

  it('shared: one certificate with the shared URI', () => {
    const all = objects([...variant('shared-certificate'), '--set', 'serviceAccount.mountToken=false']);
    expect(valueAt(findObject(all, 'Certificate', 'starling-shared-tls'), 'spec.uris')).toEqual([
      'spiffe://starling/shared',
    ]);
    expect(secretsOf(node(all)).get('starling-shared-tls')).toEqual(['tls.crt', 'tls.key']);
    expect(all.filter(({ kind }) => kind === 'Role' || kind === 'ValidatingAdmissionPolicy')).toEqual([]);
  });

  it('files: the CSI driver issues a leaf for each pod', () => {
    const volume = node(objects(variant('csi-driver')))?.volumes.find(({ name }) => name === 'certificate');
    expect(valueAt(volume, 'csi.volumeAttributes')).toMatchObject({
      'csi.cert-manager.io/uri-sans': 'spiffe://starling/leaf/${POD_NAMESPACE}.${POD_NAME}',
      'csi.cert-manager.io/key-usages': 'digital signature,server auth,client auth',
      'csi.cert-manager.io/key-encoding': 'PKCS8',
    });
  });

  it.each(['existing-secret', 'own-volumes'])('%s: needs no cert-manager', (name) => {
    expect(objects(variant(name)).filter(({ apiVersion }) => apiVersion.startsWith('cert-manager.io'))).toEqual([]);
  });

  it('an external issuer replaces the private authority', () => {
    const all = objects(variant('platform-issuer'));
    expect(all.filter(({ kind }) => kind === 'Issuer')).toEqual([]);
    expect(environmentOf(node(all))['STARLING_REQUEST_ISSUER']).toBe('cert-manager.io/ClusterIssuer/platform');
    expect((findObject(all, 'ConfigMap', 'starling-trust')['data'] as Record<string, string>)['bundle.crt']).toContain(
      'BEGIN CERTIFICATE',
    );
  });
});

describe.skipIf(helmSkipReason !== '')(`admission policy for certificate requests${helmSkipReason}`, () => {
  const requests = 'demo.starling-certificate-requests';
  const expressions = (args: readonly string[] = []) =>
    (
      valueAt(findObject(objects(args), 'ValidatingAdmissionPolicy', requests), 'spec.validations') as {
        expression: string;
      }[]
    )
      .map(({ expression }) => expression)
      .join('\n');

  it('allows exactly what a node requests', () => {
    const asked = manifestOf({
      pod: 'starling-0',
      podUid: 'uid',
      namespace: 'demo',
      name: 'starling-0-abc',
      issuer: { group: 'cert-manager.io', kind: 'Issuer', name: 'starling-ca-a' },
      durationS: 86_400,
      signingRequestPem: '',
    });
    const usages = valueAt(asked, 'spec.usages') as string[];
    expect(expressions()).toContain(`object.spec.usages == [${usages.map((usage) => `'${usage}'`).join(', ')}]`);
    expect(expressions()).toContain(`object.spec.issuerRef.name == '${String(valueAt(asked, 'spec.issuerRef.name'))}'`);
  });

  it('uses issuer and duration of the values', () => {
    const changed = expressions([...variant('platform-issuer'), '--set', 'certificates.duration=2h']);
    expect(changed).toContain("object.spec.issuerRef.name == 'platform'");
    expect(changed).toContain("object.spec.issuerRef.kind == 'ClusterIssuer'");
    expect(changed).toContain("duration('2h')");
  });

  it('denies requests in the namespace of the release, even when it fails', () => {
    const all = objects();
    expect(valueAt(findObject(all, 'ValidatingAdmissionPolicy', requests), 'spec.failurePolicy')).toBe('Fail');
    const binding = findObject(all, 'ValidatingAdmissionPolicyBinding', requests);
    expect(binding['spec']).toMatchObject({
      policyName: findObject(all, 'ValidatingAdmissionPolicy', requests).metadata.name,
      validationActions: ['Deny'],
      matchResources: { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'demo' } } },
    });
  });

  it('has a unique name for each release, and ignores releases with a longer name', () => {
    const named = (namespace: string, release: string) =>
      objects(['--namespace', namespace, '--set', `fullnameOverride=${release}`])
        .filter(({ kind }) => kind === 'ValidatingAdmissionPolicy')
        .map(({ metadata }) => metadata.name);
    expect(new Set([...named('a-b', 'c'), ...named('a', 'b-c')]).size).toBe(4);
    const [{ expression } = { expression: '' }] = valueAt(
      findObject(objects(), 'ValidatingAdmissionPolicy', requests),
      'spec.matchConditions',
    ) as { expression: string }[];
    // test/hosts/kubernetes evaluates the expression. This only compares the length that it cuts off.
    const [, prefix = '', length, rest = ''] =
      /startsWith\('([^']*)'\)\s*&& object\.spec\.issuerRef\.name\.substring\((\d+)\)\.matches\('([^']*)'\)/.exec(
        expression,
      ) ?? [];
    expect([prefix, Number(length)]).toEqual(['starling-ca-', prefix.length]);
    for (const [suffix, ours] of [
      ['a', true],
      ['x-ca-a', false],
      ['x-self-signed', false],
    ] as const)
      expect(new RegExp(rest).test(suffix), suffix).toBe(ours);
  });

  it('names the value that admits cert-manager in its message', () => {
    const elsewhere = ['--set', 'certificates.admissionPolicy.trustedRequesters={system:serviceaccount:certs:issuer}'];
    const [first] = valueAt(
      findObject(objects(elsewhere), 'ValidatingAdmissionPolicy', requests),
      'spec.validations',
    ) as {
      expression: string;
      messageExpression: string;
    }[];
    expect(first?.expression).toContain("['system:serviceaccount:certs:issuer']");
    expect(first?.messageExpression).toContain(
      "request.userInfo.username + ' is not in certificates.admissionPolicy.trustedRequesters'",
    );
  });

  it('with an external issuer, restricts only the nodes', () => {
    const conditions = valueAt(
      findObject(objects(variant('platform-issuer')), 'ValidatingAdmissionPolicy'),
      'spec.matchConditions',
    ) as { expression: string }[];
    expect(conditions.map(({ expression }) => expression)).toEqual([
      "request.userInfo.username == 'system:serviceaccount:demo:starling'",
    ]);
  });
});

describe.skipIf(helmSkipReason !== '')(`policies for approver-policy${helmSkipReason}`, () => {
  it.each(['default', 'platform-issuer'])('%s: one allows the certificate of the visualizer', (name) => {
    const all = objects([...variant(name), '--set', 'certificates.requestPolicy.enabled=true']);
    const { uris, issuerRef, duration } = findObject(all, 'Certificate', 'starling-ui-tls')['spec'] as {
      uris: string[];
      issuerRef: { name: string; kind: string };
      duration: string;
    };
    expect(uris).toEqual(['spiffe://starling/gateway/demo.starling']);
    const [policy, ...others] = all.filter(
      (object) =>
        object.kind === 'CertificateRequestPolicy' &&
        (valueAt(object, 'spec.allowed.uris.values') as string[]).includes('spiffe://starling/gateway/*'),
    );
    expect(others).toEqual([]);
    const selected = valueAt(policy, 'spec.selector.issuerRef') as { name: string; kind: string };
    expect(selected.kind).toBe(issuerRef.kind);
    expect(issuerRef.name.startsWith(selected.name.replace('*', ''))).toBe(true);
    expect(Number.parseInt(String(valueAt(policy, 'spec.constraints.maxDuration')))).toBeGreaterThanOrEqual(
      Number.parseInt(duration),
    );
    const role = all.find(
      (object) => object.kind === 'Role' && JSON.stringify(object['rules']).includes(`"${policy?.metadata.name}"`),
    );
    expect(findObject(all, 'RoleBinding', role?.metadata.name)).toMatchObject({
      roleRef: { name: role?.metadata.name },
      subjects: [{ kind: 'User', name: 'system:serviceaccount:cert-manager:cert-manager' }],
    });
  });
});

describe.skipIf(helmSkipReason !== '')(`admission policy for the authority${helmSkipReason}`, () => {
  const authority = 'demo.starling-authority';
  const policies = (args: readonly string[]) =>
    objects(args)
      .filter(({ kind, metadata }) => kind.startsWith('ValidatingAdmissionPolicy') && metadata.name === authority)
      .map(({ kind }) => kind);

  it('exists only if pods request certificates from the private authority', () => {
    expect(policies([])).toEqual(['ValidatingAdmissionPolicy', 'ValidatingAdmissionPolicyBinding']);
    for (const name of ['shared-certificate', 'csi-driver', 'platform-issuer', 'existing-secret', 'bare'])
      expect(policies(variant(name)), name).toEqual([]);
  });

  it('checks new and changed Certificates and Issuers, and denies when it fails', () => {
    const all = objects();
    expect(valueAt(findObject(all, 'ValidatingAdmissionPolicy', authority), 'spec')).toMatchObject({
      failurePolicy: 'Fail',
      matchConstraints: {
        resourceRules: [{ operations: ['CREATE', 'UPDATE'], resources: ['certificates', 'issuers'] }],
      },
    });
    expect(findObject(all, 'ValidatingAdmissionPolicyBinding', authority)['spec']).toMatchObject({
      policyName: authority,
      validationActions: ['Deny'],
      matchResources: { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'demo' } } },
    });
  });
});

describe.skipIf(helmSkipReason !== '')(`admitted programs${helmSkipReason}`, () => {
  const admitted = ['--set', 'programs={shop/orders}'];

  it('can read the anchors of the roots, and no other Secret', () => {
    const role = findObject(objects([...admitted, ...variant('root-rotation')]), 'Role', 'starling-programs');
    const rules = role['rules'] as { resources: string[] }[];
    expect(rules.filter(({ resources }) => resources.includes('secrets'))).toMatchObject([
      { resourceNames: ['starling-anchor-a', 'starling-anchor-b'], verbs: ['get'] },
    ]);
  });

  it('can watch the ConfigMap of the release, which tells them of a new issuer', () => {
    expect(findObject(objects(admitted), 'Role', 'starling-programs')['rules']).toContainEqual({
      apiGroups: [''],
      resources: ['configmaps'],
      resourceNames: ['starling-programs'],
      verbs: ['get', 'watch'],
    });
  });

  it.each([
    ['certificates.admissionPolicy.enabled=false', 'only the admission policy keeps a program'],
    ['certificates.mode=shared', 'set certificates.mode=request'],
    ['certificates.trust.secret.name=platform', 'would have to read the whole Secret'],
  ])('are refused with %s', (value, message) => {
    expect(() => objects([...admitted, '--set', value])).toThrow(message);
  });
});
