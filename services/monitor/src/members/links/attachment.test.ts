import { expect, it } from 'vitest';
import { attachmentOf } from './attachment.ts';
import { linksKind, noLinks } from './record.ts';

it('a node counts its TCP connections, and its connections that leave its cluster', () => {
  const member = (id: string, cluster: string) => ({ id, labels: { zone: id, 'k8s.cluster.name': cluster } });
  const members = [member('self', 'west'), member('near', 'west'), member('far', 'east')];
  const peers = [{ id: 'near' }, { id: 'far', tcpReason: 'udp-unanswered' }] as const;
  const attachment = attachmentOf('self', { isBehindRouter: true, peers }, members);
  const counts = { connections: 2, outsideConnections: 1, tcpConnections: 1 };
  expect(attachment).toEqual({ isBehindRouter: true, ...counts, tcpReason: 'udp-unanswered' });
  for (const report of [
    { ...noLinks, attachment },
    { ...noLinks, moved: ['ab'.repeat(32)], attachment },
  ])
    expect(linksKind.decode(linksKind.encode(report))).toEqual(report);
});
