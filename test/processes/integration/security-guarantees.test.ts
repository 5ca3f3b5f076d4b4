/**
 * Attacks on the first three guarantees: with a copied disk, without a valid certificate, and as an admitted malicious
 * node. Real processes, real QUIC, a real authority.
 */
import { createPublicKey, randomBytes, verify } from 'node:crypto';
import { cpSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { RecordResponse } from '@starling/contract';
import { decodeBundle, signingInputOfBundle, signatureOfBundle } from '@starling/gossip';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { openRawClient } from '../conformance/raw-client.ts';
import { createTestAuthority, type IssuedLeaf } from '../../support/authority.ts';
import { eventually } from '../../support/eventually.ts';
import { credentialOf, firstRecords, MaliciousPeer, newKey, createSampleRecord, signBundle } from './malicious-peer.ts';
import { requestApi, cluster, type NodeProcess, ProcessNetwork } from './node-process.ts';

let network: ProcessNetwork;
let alpha: NodeProcess;
let beta: NodeProcess;
let betaId: string;
const closing: (() => Promise<unknown>)[] = [];
let maliciousPeerCount = 0;

beforeAll(async () => {
  network = await ProcessNetwork.open();
  // A fixed interval prevents idle mode, in which the tests would wait 15 s for the next record.
  const settings = { STARLING_SAMPLE_INTERVAL: '1s' };
  alpha = await network.start('alpha', [], settings);
  beta = await network.start('beta', [alpha.address], settings);
  betaId = await beta.id();
  await eventually('alpha knows beta', async () => (await alpha.node(betaId))?.state === 'alive', 30_000);
});
afterAll(() => network?.close());
afterEach(async () => {
  await Promise.all(closing.splice(0).map((close) => close()));
});

/** By default with a valid certificate. */
async function openMaliciousPeer(leaf?: IssuedLeaf): Promise<MaliciousPeer> {
  maliciousPeerCount += 1;
  const peer = await MaliciousPeer.open(
    leaf ?? (await network.leaf(`liar-${maliciousPeerCount}`)),
    network.authority.root,
  );
  closing.push(() => peer.close());
  return peer;
}

/** Publishes a valid record and waits for it, so that all earlier messages have been handled. */
async function waitUntilHandled(peer: MaliciousPeer, opened: Parameters<MaliciousPeer['push']>[0]): Promise<void> {
  peer.push(opened, signBundle(peer.key, { sequence: 1, records: firstRecords('liar', peer.credential) }));
  await eventually('alpha has our own record', () => alpha.node(peer.id));
}

async function expectUnknown(id: string): Promise<void> {
  for (const node of [alpha, beta]) expect((await node.nodes()).map((one) => one.id)).not.toContain(id);
}

describe('Guarantee 1: Identity. A node keeps the key that names it', () => {
  it('across restarts and kill -9, with a growing incarnation', async () => {
    const ids = new Set<string>();
    for (let life = 1; life <= 3; life++) {
      const node = await network.start('restarted', [alpha.address]);
      const self = await node.self();
      ids.add(self.node.id);
      expect(self.node.incarnation).toBe(life);
      await eventually(
        'alpha has this incarnation',
        async () => (await alpha.node(self.node.id))?.incarnation === life,
      );
      await node.kill(life % 2 === 0 ? 'SIGTERM' : 'SIGKILL');
    }
    expect(ids.size).toBe(1);
    expect(statSync(join((await network.prepare('restarted')).dataDir, 'identity.key')).mode & 0o777).toBe(0o600);
  });

  it('and refuses a second process with the same key', async () => {
    const program = await network.prepare('second');
    const ended = await network.run({
      ...program,
      settings: { ...program.settings, STARLING_DATA_DIR: beta.program.dataDir },
    }).ended;
    expect(ended.code).toBe(69);
    expect(ended.output).toContain(beta.program.dataDir);
    expect(beta.isRunning).toBe(true);
  });

  it('and reports a copy that runs elsewhere, while the network counts one node', async () => {
    const settings = { STARLING_SAMPLE_INTERVAL: '1s' };
    const original = await network.start('original', [alpha.address], settings);
    const id = await original.id();
    const program = await network.prepare('copy', [alpha.address], settings);
    // The running node may rename a temporary file during the copy.
    const isLasting = (path: string) => !/claim|\.new$/.test(path);
    cpSync(original.program.dataDir, program.dataDir, { recursive: true, filter: isLasting });
    const copy = network.run(program);
    await eventually(
      'both report the identity conflict',
      async () => {
        const conflicts = await Promise.all(
          [original, copy].map((node) => node.metric('starling_identity_conflicts_total').catch(() => 0)),
        );
        return conflicts.every((count) => count > 0);
      },
      30_000,
    );
    await eventually('alpha reports it', async () => (await alpha.node(id))?.isKeyShared, 30_000);
    expect((await alpha.nodes()).filter((node) => node.id === id)).toHaveLength(1);
    await eventually('so does the node', () => /Two processes use the key of this node/.test(original.output), 30_000);
    await Promise.all([original.kill(), copy.kill()]);
  });
});

describe('Guarantee 2: Transport. Access needs a certificate of the authority', () => {
  it('refuses a peer without a certificate', async () => {
    const failed = await alpha.metric('starling_transport_handshakes_total', 'result="failed"');
    const client = await openRawClient(alpha.address, { roots: network.authority.root });
    closing.push(() => client.close());
    await eventually(
      'alpha gave up',
      async () => (await alpha.metric('starling_transport_handshakes_total', 'result="failed"')) > failed,
    );
    expect([...client.native.readable()]).toEqual([]);
    expect(client.native.dgramRecvQueueLen()).toBe(0);
  });

  it.each([
    [
      'of another authority',
      async () => (await createTestAuthority('Theirs')).issue([`spiffe://${cluster}/leaf/intruder`]),
    ],
    [
      'of another authority of the same name',
      async () => (await createTestAuthority('Ours')).issue([`spiffe://${cluster}/leaf/intruder`]),
    ],
    [
      'that has expired',
      () =>
        network.authority.issue([`spiffe://${cluster}/leaf/intruder`], {
          notBefore: new Date(Date.now() - 7_200_000),
          notAfter: new Date(Date.now() - 60_000),
        }),
    ],
    ['of another cluster', () => network.authority.issue(['spiffe://elsewhere/leaf/intruder'])],
    ['of a gateway', () => network.authority.issue([`spiffe://${cluster}/gateway/intruder`])],
  ])('refuses a peer with a certificate %s', async (_, issue) => {
    const intruder = await openMaliciousPeer(await issue());
    intruder.transport.dial(alpha.address);
    await eventually('the dial has ended', () => intruder.listener.opened.length + intruder.listener.failed.length > 0);
    // The dialler may see the connection as open until the refusal arrives. Until then it tries to join.
    for (const opened of intruder.listener.opened) {
      await intruder.handshake(opened);
      intruder.push(
        opened,
        signBundle(intruder.key, { sequence: 1, records: firstRecords('intruder', intruder.credential) }),
      );
      await intruder.waitForClose(opened);
    }
    expect(intruder.listener.messages).toEqual([]);
    await expectUnknown(intruder.id);
  });

  it('refuses a peer with the credential or the id of another node', async () => {
    const record = await alpha.get<RecordResponse>(`/v1/nodes/${betaId}/record`);
    const stolen = Buffer.from(record?.credential ?? '', 'base64');
    const [thief, another] = [await openMaliciousPeer(), await openMaliciousPeer()];
    const asBeta = { nodeId: Buffer.from(betaId, 'hex') };
    const second = newKey();
    const asSecond = {
      nodeId: Buffer.from(second.id, 'hex'),
      credential: credentialOf(thief.leaf, second.id),
      signer: second,
    };
    // With the id of another node the proof is invalid as well, and may be checked first.
    const falseProof = 'its proof is not signed by the key';
    const attempts = [
      [
        'its credential, under its name',
        { ...asBeta, credential: stolen },
        `credential of another certificate|${falseProof}`,
      ],
      ['its credential, under our name', { credential: stolen }, 'credential of another node'],
      ['our credential, under its name', asBeta, `credential of another node|${falseProof}`],
      ['a proof that nobody signed', { signature: randomBytes(64) }, falseProof],
      [
        'a credential that our leaf makes for a second key of ours after it vouched for the first',
        asSecond,
        'its certificate belongs to another node',
      ],
      [
        'a credential that our leaf makes for it at first',
        { ...asBeta, credential: credentialOf(another.leaf, betaId) },
        falseProof,
        another,
      ],
    ] as const;
    for (const [what, changes, reason, by = thief] of attempts) {
      const opened = await by.connect(alpha.address);
      await by.handshake(opened, changes);
      expect(await by.waitForClose(opened), what).toMatch(new RegExp(reason));
    }
    for (const one of [thief, another])
      expect(one.messages().filter(({ type }) => type !== 'hello' && type !== 'proof')).toEqual([]);
    expect(await alpha.node(betaId)).toMatchObject({ state: 'alive', name: 'beta' });
    for (const { id } of [thief, second]) await expectUnknown(id);
  });

  it('refuses API clients without a valid certificate', async () => {
    const { ca, cert, key } = network.client;
    const other = await (await createTestAuthority('Theirs')).issue([`spiffe://${cluster}/gateway/x`]);
    const elsewhere = await network.authority.issue(['spiffe://elsewhere/gateway/x']);
    const port = alpha.program.apiPort;
    expect((await requestApi(port, '/v1/nodes', { ca, cert, key })).status).toBe(200);
    await expect(requestApi(port, '/v1/nodes', { ca })).rejects.toThrow();
    await expect(requestApi(port, '/v1/nodes', { ca, ...other })).rejects.toThrow();
    await expect(fetch(`http://127.0.0.1:${port}/v1/nodes`)).rejects.toThrow();
    const refused = await requestApi(port, '/v1/nodes', { ca, ...elsewhere });
    expect([refused.status, refused.body]).toEqual([403, expect.not.stringContaining(betaId)]);
  });

  it('lets a node leave while a silent connection to its API is open', async () => {
    const node = await network.start('followed', [alpha.address]);
    const id = await node.id();
    await eventually('alpha knows it', async () => (await alpha.node(id))?.state === 'alive');
    // Sends nothing, so that TLS never starts.
    const stranger = connect(node.program.apiPort, node.program.apiHost).on('error', () => undefined);
    closing.push(() => Promise.resolve(void stranger.destroy()));
    await new Promise((resolve) => stranger.once('connect', resolve));
    expect((await node.kill('SIGTERM')).code).toBe(0);
    await eventually('alpha has the farewell', async () => (await alpha.node(id))?.state === 'left');
  });
});

describe('Guarantee 3: Authenticity. A malicious node', () => {
  async function recordOfBeta(peer: MaliciousPeer): Promise<Uint8Array> {
    const isOfBeta = (bytes: Uint8Array) => Buffer.from(bytes.subarray(9, 41)).toString('hex') === betaId;
    return eventually(
      'we have a record of beta',
      () =>
        peer
          .receivedBundles()
          .filter(({ bytes }) => isOfBeta(bytes))
          .at(-1)?.bytes,
    );
  }

  function sequenceOf(bytes: Uint8Array): number {
    const decoding = decodeBundle(bytes);
    return decoding.ok ? decoding.value.sequence : Number.NaN;
  }

  it('cannot forge a record of another', async () => {
    const peer = await openMaliciousPeer();
    const opened = await peer.join(alpha.address);
    const before = await alpha.rejectedCount('signature-invalid');
    peer.push(
      opened,
      signBundle(peer.key, {
        origin: betaId,
        incarnation: 9,
        sequence: 1,
        records: firstRecords('owned', peer.credential),
      }),
    );
    expect(await peer.waitForClose(opened)).toContain('signature-invalid');
    expect(await alpha.rejectedCount('signature-invalid')).toBe(before + 1);
    const shown = await alpha.node(betaId);
    expect(shown).toMatchObject({ name: 'beta', incarnation: 1 });
    await eventually(
      'alpha still receives records of beta',
      async () => ((await alpha.node(betaId))?.sequence ?? 0) > (shown?.sequence ?? Infinity),
    );
  });

  it('cannot alter a record in transit', async () => {
    for (const place of [0.2, 0.4, 0.6, 0.9]) {
      // A refused peer is banned for a while (spec/PROTOCOL.md 7.2).
      const peer = await openMaliciousPeer();
      const opened = await peer.join(alpha.address);
      const bytes = Uint8Array.from(await recordOfBeta(peer));
      // After the sequence, so that the record is not ignored as a duplicate.
      const at = 60 + Math.floor(place * (bytes.length - 60));
      bytes[at] = (bytes[at] as number) ^ 1;
      peer.push(opened, bytes);
      expect(await peer.waitForClose(opened), `byte ${at} of ${bytes.length}`).toMatch(
        /rejected record: (signature-invalid|malformed)/,
      );
    }
    expect(await alpha.node(betaId)).toMatchObject({ name: 'beta', state: 'alive', equivocated: false });
  });

  it('cannot replay an older record', async () => {
    const peer = await openMaliciousPeer();
    const opened = await peer.join(alpha.address);
    const old = await recordOfBeta(peer);
    const sequence = await eventually('beta has published again', async () => {
      const now = (await alpha.node(betaId))?.sequence ?? 0;
      return now > sequenceOf(old) + 1 ? now : null;
    });
    peer.push(opened, old, old);
    await waitUntilHandled(peer, opened);
    const after = await alpha.node(betaId);
    expect(after?.sequence).toBeGreaterThanOrEqual(sequence);
    expect(after).toMatchObject({ state: 'alive', equivocated: false });
  });

  it('cannot revive a node that has left', async () => {
    const victim = await network.start('victim', [alpha.address]);
    const id = await victim.id();
    const peer = await openMaliciousPeer();
    const opened = await peer.join(alpha.address);
    await eventually('alpha knows the victim', async () => (await alpha.node(id))?.state === 'alive');
    // Requests the record, which may have been pushed before we joined.
    peer.send(opened, {
      type: 'graft',
      wanted: [{ prefix: Buffer.from(id, 'hex').subarray(0, 8), incarnation: 0, sequence: 0 }],
    });
    const last = await eventually(
      'we have a record of the victim',
      () =>
        peer
          .receivedBundles()
          .filter(({ bytes }) => Buffer.from(bytes.subarray(9, 41)).toString('hex') === id)
          .at(-1)?.bytes,
    );
    await victim.kill('SIGTERM');
    await eventually('alpha has the farewell', async () => (await alpha.node(id))?.state === 'left');
    peer.push(opened, last);
    await waitUntilHandled(peer, opened);
    expect((await alpha.node(id))?.state).toBe('left');
  });

  it('cannot publish two records under one sequence: the proof is kept, and its later records are rejected', async () => {
    const peer = await openMaliciousPeer();
    const opened = await peer.join(alpha.address);
    await waitUntilHandled(peer, opened);
    const [first, second] = [createSampleRecord(5), createSampleRecord(6)].map((record) =>
      signBundle(peer.key, { sequence: 2, records: [record] }),
    ) as [Uint8Array, Uint8Array];
    peer.push(opened, first, second);
    await eventually('alpha has the proof', async () => (await alpha.node(peer.id))?.equivocated);
    const record = await alpha.get<RecordResponse>(`/v1/nodes/${peer.id}/record`);
    const proof = [record?.equivocation?.first, record?.equivocation?.second].map((text) =>
      Buffer.from(text ?? '', 'base64'),
    );
    expect(proof.map((bytes) => bytes.equals(first) || bytes.equals(second))).toEqual([true, true]);
    for (const bytes of proof)
      expect(verify(null, signingInputOfBundle(bytes), createPublicKey(peer.key.key), signatureOfBundle(bytes))).toBe(
        true,
      );
    const before = await alpha.rejectedCount('equivocation');
    peer.push(opened, signBundle(peer.key, { sequence: 3, records: [createSampleRecord(7)] }));
    await eventually('further records are rejected', async () => (await alpha.rejectedCount('equivocation')) > before);
    expect((await alpha.node(peer.id))?.sequence).toBe(2);
  });

  it('cannot invent nodes that the authority never admitted', async () => {
    const peer = await openMaliciousPeer();
    const opened = await peer.join(alpha.address);
    await waitUntilHandled(peer, opened);
    const stranger = await (await createTestAuthority('Ours')).issue([`spiffe://${cluster}/leaf/invented`]);
    const named = await network.authority.issue([`spiffe://${cluster}/node/${betaId}`]);
    const stolen = Buffer.from(
      (await alpha.get<RecordResponse>(`/v1/nodes/${betaId}/record`))?.credential ?? '',
      'base64',
    );
    const inventions: readonly (readonly [string, (id: string) => Uint8Array | null])[] = [
      ['credential-missing', () => null],
      ['credential-malformed', () => randomBytes(500)],
      ['credential-untrusted-chain', (id) => credentialOf(stranger, id)],
      ['leaf-reused', (id) => credentialOf(peer.leaf, id)],
      ['credential-wrong-node', (id) => credentialOf(named, id)],
      ['credential-wrong-node', () => stolen],
    ];
    for (const [reason, credential] of inventions) {
      const invented = newKey();
      const before = await alpha.rejectedCount(reason);
      peer.push(
        opened,
        signBundle(invented, { sequence: 1, records: firstRecords('invented', credential(invented.id)) }),
      );
      await eventually(`refused as ${reason}`, async () => (await alpha.rejectedCount(reason)) > before);
      await expectUnknown(invented.id);
    }
    await eventually('the reuse is logged', () => alpha.output.includes('Two nodes use the same leaf certificate'));
    expect((await alpha.nodes()).filter(({ name }) => name === 'invented')).toEqual([]);
  });
});
