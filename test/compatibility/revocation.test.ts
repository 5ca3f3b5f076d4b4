/** A revocation in a network with a node of 0.1.0-beta, which keeps relaying the revoked one. */
import { join } from 'node:path';
import type { PeersResponse, RevocationsResponse } from '@starling/contract';
import { revocationsKind } from '@starling/features';
import { expect, it, onTestFinished } from 'vitest';
import { OperatorFolder } from '../../services/cli/src/hosts/operator-folder.js';
import { formatProgress, planEntries } from '../../services/cli/src/hosts/revocation-plan.js';
import { cluster, ProcessNetwork, requestApi } from '../integration/node-process.js';
import { deadlineMs } from './programs.js';
import { programsOf } from './released-build.js';
import { isInHistory } from './releases.js';

const poll = { timeout: deadlineMs, interval: 250 };

it.skipIf(!isInHistory('0.1.0-beta'))(
  'An old node is named as too old, and is not banned for what it relays',
  async () => {
    const network = await ProcessNetwork.open();
    onTestFinished(() => network.close());
    const operator = new OperatorFolder(join(network.folder, 'operator'));
    await operator.create(cluster, []);
    const signer = operator.signer();
    const old = network.run({ ...(await network.prepare('old')), script: programsOf('0.1.0-beta').node });
    const stolen = await network.start('stolen', [old.address]);
    const current = await network.start('current', [old.address], { STARLING_OPERATOR_KEYS: signer.id });
    const names = async () => (await current.nodes()).map(({ name }) => name).sort();
    await expect.poll(names, poll).toEqual(['current', 'old', 'stolen']);

    const wanted = [{ name: 'stolen', node: await stolen.id(), key: null, atMs: Date.now() }];
    const entries = planEntries(wanted, { cluster, signer, listId: 'test', present: [], nowMs: Date.now() });
    const path = `/v1/revocations?entry=${Buffer.from(revocationsKind.encode(entries)).toString('base64url')}`;
    const { body } = await requestApi(current.program.apiPort, path, network.client, { method: 'POST' });
    expect(formatProgress(JSON.parse(body) as RevocationsResponse)).toBe('applied by 1 of 2; too old: old');

    await expect.poll(() => current.rejectedCount('revoked'), poll).toBeGreaterThan(0);
    expect(await names()).toEqual(['current', 'old']);
    expect((await current.get<PeersResponse>('/v1/peers'))?.peers.map(({ name }) => name)).toEqual(['old']);
  },
);
