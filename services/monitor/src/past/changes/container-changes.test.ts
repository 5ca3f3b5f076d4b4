import { expect, it } from 'vitest';
import { parseContainers } from '../../machine/engine-api.ts';
import { toListedChange } from './change-types.ts';
import { ContainerChanges } from './container-changes.ts';
import { GoodProbes } from './good-probes.ts';
import { MachineJournal } from './journal.ts';
import { type JournalEntry, makeChange } from './record.ts';
import { wayBackOf } from './way-back.ts';

const nowMs = 1_800_000_000_000;
const probes = new GoodProbes([[{ firstMs: nowMs - 600_000, lastMs: nowMs - 10_000, maxPauseMs: 60_000 }]]);

function waysBackOf(entries: readonly JournalEntry[], known: GoodProbes = probes): ReturnType<typeof wayBackOf>[] {
  const changes = entries.map((entry) => ({ ...entry, node: 'a', signer: 'a' }));
  return changes.map((change) => wayBackOf(change, changes, known));
}

function containerOf(Id: string, Image: string, ImageID: string, hash: string, State = 'running'): object {
  const labels = { project: 'shop', service: 'web', 'container-number': '1', 'config-hash': hash };
  const Labels = Object.fromEntries(Object.entries(labels).map(([key, value]) => [`com.docker.compose.${key}`, value]));
  const Created = nowMs / 1_000 - (Id === 'old' ? 86_400 : 2);
  return { Id, Names: [`/${Id}`], Image, ImageID, Created, Labels, State, Status: '', Ports: [] };
}

it.each([
  [
    '10.0.0.5:5000/shop:2',
    'bbb',
    'h2',
    ['container shop/web was rolled out: its image went from shop:1 to bbb'],
    'shop:1',
  ],
  ['shop:1', 'bbb', 'h1', ['container shop/web was rolled out: its image went from aaa to bbb'], 'aaa'],
  ['shop:1.2.3.4', 'bbb', 'h2', ['container shop/web was rolled out: its image went from shop:1 to bbb'], 'shop:1'],
  ['shop:1', 'aaa', 'h2', ['container shop/web got new settings'], undefined],
  ['shop:1', 'aaa', 'h1', ['container shop/web was restarted'], undefined],
])('a container that is replaced by %s (id %s, settings %s) is one change', (image, imageId, hash, texts, former) => {
  const containers = new ContainerChanges();
  const journal = new MachineJournal();
  const old = containerOf('old', 'shop:1', 'aaa', 'h1');
  const lists = [
    [old],
    [containerOf('new', image, imageId, hash, 'created'), old],
    [containerOf('new', image, imageId, hash)],
  ];
  for (const [index, list] of lists.entries())
    for (const change of containers.update(parseContainers(JSON.stringify(list)), nowMs + 5_000 * index))
      journal.add(change);
  journal.add(makeChange('restarted', nowMs + 9_000, 'container shop/web'));

  expect(journal.changes.map((change) => toListedChange({ ...change, node: 'a', signer: 'a' }, String).text)).toEqual(
    texts,
  );
  expect(waysBackOf(journal.changes).map((wayBack) => wayBack?.text)).toEqual([
    former && `run shop/web with the image ${former} again`,
  ]);
});

it('the mounts of a container are the paths of its machine, and not its volumes', () => {
  const Mounts = [
    { Type: 'volume', Source: '/var/lib/docker/volumes/db/_data', Destination: '/db' },
    { Type: 'bind', Source: '/srv/shop/nginx.conf', Destination: '/etc/nginx/nginx.conf' },
  ];
  const [container] = parseContainers(JSON.stringify([{ ...containerOf('old', 'shop:1', 'aaa', 'h1'), Mounts }]));
  expect(container?.mounts).toEqual([{ source: '/srv/shop/nginx.conf', target: '/etc/nginx/nginx.conf' }]);
});

/** Returns the changes of a service of Compose that gets these images and hashes of its settings, a minute apart. */
function deploy(images: readonly (readonly [name: string, id: string, hash?: string])[], more = {}): JournalEntry[] {
  const containers = new ContainerChanges();
  const origin = {
    version: '2.40.0',
    'project.working_dir': '/srv/shop',
    'project.config_files': '/srv/shop/compose.yaml,-',
  };
  const labels = Object.entries({ ...origin, ...more }).map(([key, value]) => [`com.docker.compose.${key}`, value]);
  return images.flatMap(([name, id, hash = 'h'], index) => {
    const container = containerOf(index === 0 ? 'old' : String(index), name, id.repeat(12), hash) as { Labels: object };
    const Labels = { ...container.Labels, ...Object.fromEntries(labels) };
    const atMs = nowMs + 60_000 * (index - 1);
    const created = index === 0 ? {} : { Created: atMs / 1_000 };
    return containers.update(parseContainers(JSON.stringify([{ ...container, ...created, Labels }])), atMs);
  });
}

const longName = `registry.example/shop-team/storefront:${'3f9a1c07'.repeat(5)}`;
const compose = `docker compose -p shop --profile '*' -f /srv/shop/compose.yaml`;
const up = '-f - up -d --no-deps --no-build --pull';

it.each([
  [longName, `"${longName}"}}' | ${compose} ${up} missing web`],
  [`shop@sha256:${'ab'.repeat(32)}`, `"shop@sha256:${'ab'.repeat(32)}"`],
  [`${longName}${longName}`, `"aaaaaaaaaaaa"}}' | ${compose} ${up} never web`],
  ['10.0.0.5:5000/shop:1', '"aaaaaaaaaaaa"'],
  ['shop:latest', '"aaaaaaaaaaaa"'],
  ['registry.example:5000/shop', '"aaaaaaaaaaaa"'],
])('the way back to %s has its whole name or its id', (name, words) => {
  const changes = deploy([
    [name, 'a'],
    ['shop:2', 'b'],
  ]);
  expect(waysBackOf(changes)[0]?.command).toContain(`echo 'services: {"web": {image: ${words}`);
  expect(JSON.stringify(changes)).not.toContain('10.0.0.5');
});

it('a project in a home folder is looked up on its machine, and its path is not published', () => {
  const paths = { 'project.working_dir': '/home/greta/shop', 'project.config_files': '/home/greta/shop/compose.yaml' };
  const changes = deploy(
    [
      ['shop:1', 'a'],
      ['shop:2', 'b'],
    ],
    paths,
  );
  expect(waysBackOf(changes)[0]?.command).toMatch(
    /^cd "\$\(docker ps .* && echo .* -p shop --profile '\*' -f compose.yaml -f - up /,
  );
  expect(JSON.stringify(changes)).not.toContain('greta');
});

it('a container gets only the list of its images if no probe has passed, or if its settings have changed too', () => {
  const images = [
    ['ghcr.io/us/shop:1', 'a'],
    ['ghcr.io/us/shop:2', 'b'],
  ] as const;
  const history = { command: 'docker image ls ghcr.io/us/shop', isHistory: true };
  expect(waysBackOf(deploy(images), new GoodProbes([]))).toMatchObject([history]);
  expect(waysBackOf(deploy([...images, ['ghcr.io/us/shop:2', 'b', 'other']]))).toMatchObject([history, undefined]);
});
