/** Makes an invitation that contains the keys of its host, for a host that ssh does not reach. */
import { formatInvitation } from './invitation.ts';
import { makeLeafKey, publicKeyInfoOf } from './keys.ts';
import type { InvitationOrder, OperatorFolder } from './operator-folder.ts';

export async function makeInvitation(
  folder: OperatorFolder,
  order: Omit<InvitationOrder, 'nodeKey' | 'pageKey'>,
  hasPage: boolean,
): Promise<string> {
  const [nodeKey, pageKey] = [makeLeafKey(), makeLeafKey()];
  const { node, page, renewedPage, ...rest } = await folder.invite({
    ...order,
    nodeKey: publicKeyInfoOf(nodeKey),
    pageKey: hasPage ? publicKeyInfoOf(pageKey) : null,
  });
  return formatInvitation({
    ...rest,
    node: { ...node, key: nodeKey },
    ...(page && { page: { ...page, key: pageKey } }),
    ...(renewedPage && { renewedPage: { ...renewedPage, key: pageKey } }),
  });
}
