import { X509Certificate } from 'node:crypto';
import { decodeCertificate } from '@starling/gossip/format';
import { keyIdOf } from '@starling/runtime/certificates';
import { expect, it, onTestFinished, vi } from 'vitest';
import { id, useGatewayRig } from '../../../test/support/gateway-rig.ts';
import { followRevocations } from './revocations.ts';
import { Targets } from './targets.ts';

const rig = useGatewayRig();

function answerWith(key: string): object {
  const time = new Date().toISOString();
  return {
    asOf: { node: id, name: 'here', time },
    revocations: [{ name: 'stolen', node: null, key, revokedAt: time }],
    entries: '',
    appliedBy: 2,
    pending: [],
  };
}

it('a target that the designated node has revoked is rejected, although a connection to it was open', async () => {
  const leaf = await rig.authority.issue(['spiffe://starling/leaf/stolen']);
  const configured = [
    { name: 'here', url: rig.node.url },
    { name: 'there', url: rig.other.url },
    { name: 'stolen', url: (await rig.addNode(leaf)).url },
  ] as const;
  const targets = new Targets({ configured, cluster: 'starling', certificates: rig.certificates() });
  onTestFinished(() => targets.close());
  const checkAll = () => Promise.all(targets.all.map((target) => target.check()));
  expect(await checkAll()).toEqual([true, true, true]);
  const stream = targets.get('stolen').openStream(null);
  await new Promise((resolve, reject) => stream.once('open', resolve).once('error', reject));

  const key = keyIdOf(decodeCertificate(new X509Certificate(leaf.cert).raw)!);
  vi.spyOn(targets.designated, 'read').mockResolvedValue(answerWith(key));
  onTestFinished(followRevocations(targets, () => 0));
  await expect.poll(checkAll).toEqual([true, true, false]);
  expect(stream.readyState).not.toBe(stream.OPEN);
  expect(targets.get('stolen').upstream.detail).toContain('an operator has revoked its key');
});

it('a gateway that starts without its designated node rejects the keys that half of the other targets name', async () => {
  const others = ['second', 'third', 'stolen'].map((name) => ({ name, url: rig.other.url }));
  const configured = [{ name: 'dead', url: rig.node.url }, ...others] as const;
  const targets = new Targets({ configured, cluster: 'starling', certificates: rig.certificates() });
  onTestFinished(() => targets.close());
  const answers = [null, answerWith('stolen key'), answerWith('stolen key'), answerWith('honest key')];
  targets.all.forEach((target, index) => vi.spyOn(target, 'read').mockResolvedValue(answers[index]));
  const setRevokedKeys = vi.spyOn(targets, 'setRevokedKeys');
  onTestFinished(followRevocations(targets, () => 0));
  await expect.poll(() => setRevokedKeys.mock.calls).toEqual([[['stolen key']]]);
});
