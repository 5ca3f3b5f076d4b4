import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { policyStatusKind } from '../../core/policy/record.ts';
import { type Entrance, entrancesKind } from '../../records/entrances/record.ts';
import { PublicSites, type PublicSitesOptions } from './public-sites.ts';

const shop: Entrance = {
  name: 'shop.test',
  declaredBy: 'Ingress shop/front',
  usesTls: true,
  port: 443,
  backend: 'shop/front',
  controller: '',
  defect: '',
  usual: 'served',
  hadValidCertificate: true,
  state: 'well',
};

it('a pod cannot hasten the requests of a host by changing what it says about a site', () => {
  let state: Entrance['state'] = 'well';
  const network = {
    asOf: () => ({ node: 'vps', name: 'vps', time: '2027-01-04T10:00:00Z' }),
    statuses: () => ['vps', 'pod'].map((id) => ({ id, name: id, labels: {}, state: 'alive' }) as NodeStatus),
    record: (kind: unknown, id: string) => {
      if (kind === policyStatusKind && id === 'vps') return { requestsPublicSites: true };
      const list = { scope: 'west', isNotifying: true, omitted: 0, entrances: [{ ...shop, state }] };
      return kind === entrancesKind && id === 'pod' ? list : undefined;
    },
  };
  const options = { self: { id: 'vps' }, network, blindSpots: { withdraw: () => undefined }, saved: null };
  const sites = new PublicSites(options as unknown as PublicSitesOptions);
  sites.update();
  expect(sites.checks.map(({ name }) => name)).toEqual(['shop.test from outside']);
  state = 'failing';
  expect(sites.update()).toBeNull();
});
