import {
  type ApiClient,
  apiRoutes,
  type NodeResponse,
  type NodesResponse,
  paths,
  type PeersResponse,
  type RouteHandlers,
  type SnapshotMessage,
} from '@starling/contract';
import { expect, it } from 'vitest';
import { clock, other, selfId, useApiRig } from '../../../../test/support/api-rig.ts';

const rig = useApiRig();

/** Everything in the answers that tells of the connection to the other node. */
async function tracesFor(uri: string, showsConnectionsToMembers = false) {
  const up = { type: 'peer-up', peer: other, connection: 1, direction: 'dialled', address: '' } as const;
  rig.view.onEvent(up, clock.now());
  await rig.open({ showsConnectionsToMembers });
  const leaf = await rig.authority.issue([`spiffe://starling/${uri}`]);
  const get = async <T>(path: string) => (await rig.request(path, rig.clientTls(leaf))).body as T;
  const text = await new Promise<Buffer>((resolve) => rig.stream('', leaf).once('message', resolve));
  const snapshot = JSON.parse(text.toString()) as SnapshotMessage;
  const { nodes } = await get<NodesResponse>(paths.nodes);
  expect(nodes).toHaveLength(2);
  return [
    (await get<PeersResponse>(paths.peers)).peers.length > 0,
    nodes.some(({ via, hops }) => via !== null || hops > 0),
    (await get<NodeResponse>(paths.node(other))).node.via !== null,
    snapshot.peers.length > 0,
    snapshot.records.via.some((via) => via !== null),
    snapshot.events.some(({ type }) => type === 'peer-up'),
  ];
}

it.each([`node/${other}`, 'leaf/web-2', 'shared'])('the member %s does not learn who is connected', async (uri) => {
  expect(await tracesFor(uri)).not.toContain(true);
});

it.each(['gateway/page', `node/${selfId}`])('%s learns who is connected', async (uri) => {
  expect(await tracesFor(uri)).not.toContain(false);
});

it('a setting shows the connections to members', async () => {
  expect(await tracesFor('leaf/web-2', true)).not.toContain(false);
});

it.each([
  ['leaf/web-2', true, 'leaf/web-2'],
  ['leaf/web-2', false, undefined],
  ['gateway/page', false, 'gateway/page'],
  [`node/${selfId}`, false, `node/${selfId}`],
])('%s, with actions of members set to %s, acts as %s', async (uri, allowsActionsOfMembers, name) => {
  let client: ApiClient | undefined;
  const addSignOut: RouteHandlers['addSignOut'] = (request) => {
    client = request.client;
    return { asOf: rig.view.asOf(), signOuts: [] };
  };
  await rig.open({ allowsActionsOfMembers, handlers: { addSignOut } });
  const tls = rig.clientTls(await rig.authority.issue([`spiffe://starling/${uri}`]));
  const { status } = await rig.request(apiRoutes.addSignOut.path, { ...tls, method: 'POST' });
  expect([status, client?.name]).toEqual([name === undefined ? 403 : 200, name]);
  expect((await rig.request(paths.nodes, tls)).status).toBe(200);
});
