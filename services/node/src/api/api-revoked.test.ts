import { X509Certificate } from 'node:crypto';
import { paths, type SnapshotMessage } from '@starling/contract';
import { keyIdOf, OpenSslCertificate } from '@starling/runtime/certificates';
import { expect, it } from 'vitest';
import { useApiRig } from '../../../../test/support/api-rig.ts';
import { nextMessage, waitForClose } from '../../../../test/support/web-socket.ts';
import { RevocationFilter } from '../../../network/src/certificates/revoked.ts';

const rig = useApiRig();

it('The API closes the stream of a revoked gateway and rejects its requests, but keeps other clients', async () => {
  const revoked = new RevocationFilter();
  await rig.open({ revoked });
  const stolen = await rig.authority.issue(['spiffe://starling/gateway/stolen']);
  const [kept, ended] = [rig.stream(), rig.stream('', stolen)];
  await Promise.all([kept, ended].map((socket) => nextMessage<SnapshotMessage>(socket)));
  const closed = waitForClose(ended);
  revoked.replace({ nodes: [], keys: [keyIdOf(new OpenSslCertificate(new X509Certificate(stolen.cert).raw).decoded)] });
  await closed;
  expect((await rig.request(paths.self, stolen)).status).toBe(403);
  expect((await rig.request(paths.self)).status).toBe(200);
  expect(kept.readyState).toBe(kept.OPEN);
});
