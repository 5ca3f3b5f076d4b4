import { expect, it } from 'vitest';
import { findingAbout } from '../../core/causes/graph.fixture.ts';
import { Graph } from '../../core/causes/graph.ts';
import { containerUnitOf } from '../../machine/unit-names.ts';
import { type ChangeType, makeChange } from './record.ts';
import { Relevance } from './relevance.ts';

const longProject = 'customer-portal-production';
const needs: Readonly<Record<string, readonly string[]>> = {
  'check/a/blog': ['unit/a/container blog/app'],
  'unit/a/container blog/app': ['unit/a/container data/db', 'unit/a/container shared/cache'],
  'port/a/443': ['unit/a/container edge/traefik'],
  'check/a/portal': [`unit/a/${containerUnitOf(`${longProject}/web`)}`],
  'check/a/shop': ['unit/a/shop.service'],
  'check/a/wiki': ['unit/a/wiki.service'],
};
const graph = new Graph({ nodes: [] }, [
  {
    needsOf: ({ id }) =>
      (needs[id] ?? []).map((subject) => ({ subject, ...(subject.endsWith('/cache') && { state: 'idle' as const }) })),
    routersOf: ({ name }) => (name === 'blog' ? ['port/a/443'] : []),
    watchedSubjects: () => Object.keys(needs).filter((id) => id.startsWith('check/')),
  },
]);

it.each<[string, ChangeType, string, string[], boolean]>([
  ['blog', 'rollout', 'container blog/app', [], true],
  ['blog', 'rollout', 'container blog/worker', [], true],
  ['blog', 'reconfigured', 'container data/db', [], true],
  ['blog', 'reconfigured', 'container shared/cache', [], true],
  ['blog', 'rollout', 'container edge/traefik', [], true],
  ['blog', 'rollout', 'container edge/portainer', [], false],
  ['blog', 'rollout', 'container blog4/app', [], false],
  ['blog', 'restarted', 'container blog4/app', [], false],
  ['blog', 'edited', '/srv/blog4/app.ini', ['container blog4/app'], false],
  ['blog', 'edited', '/srv/shared.ini', ['container blog4/app', 'container blog/app'], true],
  ['blog', 'edited', '/etc/hosts', [], true],
  ['blog', 'restarted', 'nftables.service', [], true],
  ['portal', 'rollout', containerUnitOf(`${longProject}/background-worker`), [], true],
  ['portal', 'rollout', 'container customer-portal-staging/web', [], false],
  ['shop', 'linked', '/srv/wiki/current', ['wiki.service'], false],
  ['shop', 'restarted', 'wiki.service', [], false],
  ['shop', 'linked', '/srv/shop/current', ['shop-worker.service'], true],
  ['shop', 'edited', '/srv/shop/index.php', ['container backup'], true],
])('for the site %s, the change "%s" of %s with the owners %j counts: %s', (site, type, subject, units, counts) => {
  const relevance = new Relevance(findingAbout(`check/a/${site}`, 'check-down'), graph, () => false);
  expect(relevance.concerns({ ...makeChange(type, 0, subject), units, node: 'a', signer: 'a' })).toBe(counts);
});

it('a finding about a whole machine does not name the file of a container', () => {
  const relevance = new Relevance(findingAbout('machine/a/', 'overloaded'), graph, () => false);
  const edit = { ...makeChange('edited', 0, '/srv/notes/app.ini'), node: 'a', signer: 'a' };
  expect([['container notes/app'], []].map((units) => relevance.concerns({ ...edit, units }))).toEqual([false, true]);
});
