/** An attacker in a pod requests certificates: the admission policies refuse all but the pod's own certificate. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { manifestOf } from '../../../services/network/src/certificates/request/submission.ts';
import { makeSigningRequest } from '../../../services/network/src/certificates/request/signing-request.ts';
import { kubectl, nodePods, run } from './support/kubectl.ts';
import { asPod, type ApiCallResult, type Call } from './support/pod-token.ts';
import {
  createNamespace,
  install,
  release,
  removeNamespace,
  waitForRollout,
  waitForNetwork,
} from './support/release.ts';

const namespace = 'starling-admission';
const collection = `/apis/cert-manager.io/v1/namespaces/${namespace}/certificaterequests`;
const intruder = `${release}-1`;
const victim = `${release}-0`;
const issuer = { group: 'cert-manager.io', kind: 'Issuer', name: `${release}-ca-a` };

let uids = new Map<string, string>();

beforeAll(async () => {
  await createNamespace(namespace);
  await install(namespace, ['node.replicas=2']);
  await waitForNetwork(namespace, 2);
  await waitForRollout(namespace, `deployment/${release}-ui`);
  uids = new Map((await nodePods(namespace)).map(({ metadata }) => [metadata.name, metadata.uid]));
});
afterAll(() => removeNamespace(namespace));

interface Manifest {
  metadata: { name: string; ownerReferences?: { uid: string }[] | undefined };
  spec: Record<string, unknown>;
}

let named = 0;

/** What the intruder's node itself would ask for, with `change` made to it. */
async function manifest(
  change: (manifest: Manifest) => void = () => undefined,
  uri = `spiffe://starling/leaf/${namespace}.${intruder}`,
): Promise<Manifest> {
  const { signingRequestPem } = await makeSigningRequest(uri);
  const made = structuredClone(
    manifestOf({
      pod: intruder,
      podUid: uids.get(intruder) ?? '',
      namespace,
      name: `${intruder}-try${named++}`,
      issuer,
      durationS: 3_600,
      signingRequestPem,
    }),
  ) as Manifest;
  change(made);
  return made;
}

async function askAs(pod: string, call: Call): Promise<ApiCallResult> {
  const [answer] = await asPod(namespace, pod, [call]);
  if (answer === undefined) throw new Error('no answer');
  return answer;
}

async function ask(change?: (manifest: Manifest) => void): Promise<ApiCallResult> {
  return askAs(intruder, { method: 'POST', path: collection, body: await manifest(change) });
}

describe('with the token of a pod', () => {
  it('the request of its own node is accepted', async () => {
    expect(await ask()).toMatchObject({ code: 201 });
  });

  const refusals: readonly (readonly [string, (manifest: Manifest) => void, string])[] = [
    [
      "another pod's name",
      (asked) => void (asked.metadata.name = `${victim}-try`),
      "the name must be the pod's own name",
    ],
    [
      'a name that another pod could have',
      (asked) => void (asked.metadata.name = `${intruder}-0-try`),
      "the name must be the pod's own name",
    ],
    [
      'another owner',
      (asked) =>
        void (asked.metadata.ownerReferences = asked.metadata.ownerReferences?.map((owner) => ({
          ...owner,
          uid: uids.get(victim) ?? '',
        }))),
      'the request must be owned by the pod that makes it',
    ],
    [
      'no owner',
      (asked) => void delete asked.metadata.ownerReferences,
      'the request must be owned by the pod that makes it',
    ],
    ['an authority', (asked) => void (asked.spec['isCA'] = true), 'a pod may not be an authority'],
    [
      'other usages',
      (asked) => void (asked.spec['usages'] = ['digital signature', 'server auth', 'client auth', 'cert sign']),
      'the usages must be',
    ],
    [
      'a longer life',
      (asked) => void (asked.spec['duration'] = '721h'),
      'the duration must be given and be at most 720h',
    ],
    ['no end', (asked) => void delete asked.spec['duration'], 'the duration must be given'],
    [
      'a foreign issuer',
      (asked) => void (asked.spec['issuerRef'] = { ...issuer, name: `${release}-self-signed` }),
      `the issuer must be Issuer ${release}-ca-a`,
    ],
    [
      'an issuer of the whole cluster',
      (asked) => void (asked.spec['issuerRef'] = { ...issuer, kind: 'ClusterIssuer' }),
      `the issuer must be Issuer ${release}-ca-a`,
    ],
  ];
  let answers: readonly ApiCallResult[] = [];
  beforeAll(async () => {
    const bodies = await Promise.all(refusals.map(([, change]) => manifest(change)));
    answers = await asPod(
      namespace,
      intruder,
      bodies.map((body) => ({ method: 'POST', path: collection, body })),
    );
  });
  it.each(refusals.map(([title, , message], i) => ({ title, message, i })))('$title is refused', ({ message, i }) => {
    expect(answers[i]).toMatchObject({ code: 403, message: expect.stringContaining(message) });
  });

  it.each([
    `leaf/${namespace}.${victim}`,
    `gateway/${namespace}.${release}`,
    `program/${namespace}.${intruder}`,
    `node/${'0'.repeat(64)}`,
    'shared',
  ])('the name %s inside the signing request is refused', async (name) => {
    const body = await manifest(undefined, `spiffe://starling/${name}`);
    expect(await askAs(intruder, { method: 'POST', path: collection, body })).toMatchObject({
      code: 403,
      message: expect.stringContaining(`must name only spiffe://starling/leaf/${namespace}.${intruder}`),
    });
  });

  it("another pod's request cannot be removed", async () => {
    const names = (await kubectl(['--namespace', namespace, 'get', 'certificaterequests', '--output', 'name']))
      .split('\n')
      .map((name) => name.split('/')[1] ?? '');
    const foreign = names.find((name) => name.startsWith(`${victim}-`));
    expect(await askAs(intruder, { method: 'DELETE', path: `${collection}/${foreign}` })).toMatchObject({
      code: 403,
      message: expect.stringContaining("the name must be the pod's own name"),
    });
  });

  it('no Secret can be read and no other object created', async () => {
    expect(
      await askAs(intruder, { method: 'GET', path: `/api/v1/namespaces/${namespace}/secrets/${release}-ca-a` }),
    ).toMatchObject({ code: 403 });
    expect(
      await askAs(intruder, { method: 'GET', path: `/apis/cert-manager.io/v1/namespaces/${namespace}/issuers` }),
    ).toMatchObject({ code: 403 });
  });
});

it('only the pods can use the private authority, not even an administrator by mistake', async () => {
  const { status, stderr } = await run(
    'kubectl',
    ['create', '--filename', '-'],
    JSON.stringify({ ...(await manifest()) }),
  );
  expect(status).not.toBe(0);
  expect(stderr).toContain('only the nodes and cert-manager itself may ask this authority');
});

describe('an account that may create Certificates and Issuers, but not read Secrets', () => {
  const api = 'cert-manager.io/v1';
  const certificate = (name: string, spec: object) => ({
    apiVersion: api,
    kind: 'Certificate',
    metadata: { name, namespace },
    spec: { secretName: `${name}-tls`, issuerRef: issuer, ...spec },
  });
  const victimUri = [`spiffe://starling/leaf/${namespace}.${victim}`];
  const authoritys = 'the Secrets of this authority belong to the objects of its release';
  const refused: readonly (readonly [string, object, string])[] = [
    [
      'a leaf of a node',
      certificate('leaf', { uris: victimUri }),
      'this authority signs what its release asks for and nothing else',
    ],
    [
      'a leaf by an issuer that is named without its kind',
      certificate('leaf', { uris: victimUri, issuerRef: { name: issuer.name } }),
      'this authority signs what its release asks for',
    ],
    [
      'an authority below it',
      certificate('below', { isCA: true, commonName: 'below' }),
      'this authority signs what its release asks for',
    ],
    [
      'the visualizer under another name',
      certificate('page', { uris: [`spiffe://starling/gateway/${namespace}.${release}`] }),
      'this authority signs what its release asks for',
    ],
    [
      'the root in a Certificate of another name',
      certificate('mine', {
        isCA: true,
        commonName: 'mine',
        secretName: `${release}-ca-a`,
        issuerRef: { name: `${release}-self-signed` },
      }),
      authoritys,
    ],
    [
      'a foreign root among the trusted ones',
      certificate('mine', {
        dnsNames: ['anchor.invalid'],
        secretName: `${release}-anchor-a`,
        issuerRef: { name: 'mine' },
      }),
      authoritys,
    ],
    [
      'an Issuer with the key of the root',
      {
        apiVersion: api,
        kind: 'Issuer',
        metadata: { name: 'mine', namespace },
        spec: { ca: { secretName: `${release}-ca-a` } },
      },
      authoritys,
    ],
  ];
  it.each(refused)('%s is refused', async (_, object, message) => {
    const { status, stderr } = await run('kubectl', ['create', '--filename', '-'], JSON.stringify(object));
    expect(stderr).toContain(message);
    expect(status).not.toBe(0);
  });

  it('cannot change the names in the Certificates of the release', async () => {
    for (const [name, spec] of [
      [`${release}-ui-tls`, { uris: victimUri }],
      [`${release}-anchor-a`, { uris: victimUri }],
      [`${release}-anchor-a`, { isCA: true }],
    ] as const) {
      const { status, stderr } = await run('kubectl', [
        '--namespace',
        namespace,
        'patch',
        'certificate',
        name,
        '--type',
        'merge',
        '--patch',
        JSON.stringify({ spec }),
      ]);
      expect([status === 0, stderr], name).toEqual([
        false,
        expect.stringContaining('this authority signs what its release asks for'),
      ]);
    }
  });

  it('cannot change the key of the Issuers of the release', async () => {
    const changes = [
      [
        `${release}-ca-a`,
        { ca: { secretName: 'mine' } },
        'an Issuer of this authority signs with the Secret of its own name',
      ],
      [
        `${release}-ca-a`,
        { ca: null, selfSigned: {} },
        'an Issuer of this authority signs with the Secret of its own name',
      ],
      [
        `${release}-self-signed`,
        { selfSigned: null, ca: { secretName: 'mine' } },
        'a root of this authority is signed by itself',
      ],
    ] as const;
    for (const [name, spec, message] of changes) {
      const { status, stderr } = await run('kubectl', [
        '--namespace',
        namespace,
        'patch',
        'issuer',
        name,
        '--type',
        'merge',
        '--patch',
        JSON.stringify({ spec }),
      ]);
      expect([status === 0, stderr], name).toEqual([false, expect.stringContaining(message)]);
    }
  });

  it('can create unrelated objects, and the release can create its own and a second root', async () => {
    await kubectl(
      ['create', '--dry-run=server', '--filename', '-'],
      JSON.stringify(
        certificate('other', { dnsNames: ['other.example'], issuerRef: { name: 'others', kind: 'ClusterIssuer' } }),
      ),
    );
    await kubectl(
      ['create', '--dry-run=server', '--filename', '-'],
      JSON.stringify({
        apiVersion: api,
        kind: 'Issuer',
        metadata: { name: 'others', namespace },
        spec: { selfSigned: {} },
      }),
    );
    await kubectl(['--namespace', namespace, 'annotate', '--overwrite', 'certificates,issuers', '--all', 'looked=at']);
    // What an upgrade with a second root makes, before it comes to the policies.
    const rootB = certificate(`${release}-ca-b`, {
      isCA: true,
      commonName: 'b',
      secretName: `${release}-ca-b`,
      issuerRef: { name: `${release}-self-signed` },
    });
    const anchorB = certificate(`${release}-anchor-b`, {
      dnsNames: ['anchor.invalid'],
      secretName: `${release}-anchor-b`,
      issuerRef: { ...issuer, name: `${release}-ca-b` },
    });
    const issuerB = {
      apiVersion: api,
      kind: 'Issuer',
      metadata: { name: `${release}-ca-b`, namespace },
      spec: { ca: { secretName: `${release}-ca-b` } },
    };
    for (const object of [rootB, anchorB, issuerB])
      await kubectl(['create', '--dry-run=server', '--filename', '-'], JSON.stringify(object));
  });
});
