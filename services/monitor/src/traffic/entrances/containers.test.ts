import { expect, it } from 'vitest';
import { parseContainers } from '../../machine/engine-api.ts';
import { containerSites, type LocalSites } from './containers.ts';
import { PublishedPorts } from './published-ports.ts';

const router = 'traefik.http.routers.web';

function sitesOf(entry: object): LocalSites {
  const [container] = parseContainers(JSON.stringify([entry]));
  const webPorts = new PublishedPorts({} as never, () => 0).webPortsOf(container!);
  return containerSites({ ...container!, webPorts }, { http: 80, https: 443 });
}

function entrancesOf(Labels: object, published: Record<number, number> = {}): string[] {
  const Ports = Object.entries(published).map(([port, PrivatePort]) => ({
    PublicPort: Number(port),
    PrivatePort,
    Type: 'tcp',
  }));
  const entry = {
    Id: 'a',
    Names: ['/web'],
    Labels,
    ImageID: '',
    State: 'running',
    Status: '',
    Ports: [...Ports, ...Ports],
  };
  const { declarations, unwatched } = sitesOf(entry);
  return [
    ...declarations.map(({ name, ports }) => `${name} ${Object.entries(ports).flat().join(' ')}`),
    ...unwatched.map(({ name, reason }) => `${name}: ${reason}`),
  ];
}

it('the published ports that lead to port 80 or 443 are entrances at once, with the name of their service', () => {
  expect(entrancesOf({}, { 8080: 80, 8443: 443, 6379: 6379, 80: 9100 })).toEqual([
    'web:8080 http 8080',
    'web:8443 https 8443',
  ]);
});

it.each([
  [{ [`${router}.rule`]: 'Host(`a.example`) && PathPrefix(`/api`)' }, ['a.example/api http 80 https 443']],
  [
    { [`${router}.rule`]: 'Host(`A.example`) || Host("b.example")', [`${router}.tls.certresolver`]: 'le' },
    ['a.example https 443', 'b.example https 443'],
  ],
  [
    { [`${router}.rule`]: 'Host(`a.example`) && !PathPrefix(`/admin`)', [`${router}.entrypoints`]: 'websecure' },
    ['a.example https 443'],
  ],
  [{ [`${router}.rule`]: 'Host(`a.example`) && Method(`POST`)' }, ['a.example: conditions']],
  [{ [`${router}.rule`]: 'Host(`a.example`)', 'traefik.enable': 'false' }, []],
  [{ [`${router}.rule`]: 'Host(`a.example`)', 'sablier.enable': 'true' }, ['a.example: sleeping']],
  [
    { 'Traefik.HTTP.Routers.web.Rule': 'Host(`a.example`)', 'sablier.enable': 'false' },
    ['a.example http 80 https 443'],
  ],
  [
    { [`${router}.rule`]: 'Host(`a.example`) && !(PathPrefix(`/admin`) || Query(`a`, `b`))' },
    ['a.example http 80 https 443'],
  ],
  [
    {
      [`${router}.rule`]:
        '(Host(`a.example`) && PathPrefix(`/api`)) || Host(`b.example`) && (Path(`/cron`) || Path(`/`))',
    },
    ['a.example/api http 80 https 443', 'b.example http 80 https 443'],
  ],
  [{ [`${router}.rule`]: 'PathPrefix(`/api`)' }, ['web/api http 80 https 443']],
  [{ [`${router}.rule`]: 'HostRegexp(`^.+$`)' }, ['web: conditions']],
  [{ [`${router}.rule`]: 'Host(`a.example`) &&' }, ['web: conditions']],
  [{ [`${router}.rule`]: 'Host(`a.example:6379/x`)' }, ['a.example:6379/x: bad-name']],
  [
    { caddy: 'a.example, http://b.example', caddy_1: '(snippet)', caddy_2: 'c.example:6379' },
    ['a.example https 443', 'b.example http 80', 'c.example: conditions'],
  ],
  [{ caddy: 'a.example', 'starling.entrance': '/healthz' }, ['a.example/healthz https 443']],
  [{ caddy: 'a.example', 'starling.entrance': 'off' }, ['a.example: switched-off']],
])('the labels %j give %j', (labels, expected) => {
  expect(entrancesOf(labels)).toEqual(expected);
});

it('a port that is published at one address is requested only there', () => {
  const Ports = [{ IP: '192.0.2.5', PublicPort: 6379, PrivatePort: 80, Type: 'tcp' }];
  const entry = { Id: 'a', Names: ['/web'], Labels: {}, ImageID: '', State: 'running', Status: '', Ports };
  expect(sitesOf(entry).declarations).toMatchObject([{ name: 'web:6379', addresses: ['192.0.2.5'] }]);
});

it('a chosen path is requested with its query, which the name of the entrance does not show', () => {
  const Labels = { 'starling.entrance': '/?uri=/café&pin=1234', caddy: 'a.example' };
  const Ports = [{ PublicPort: 8080, PrivatePort: 80, Type: 'tcp' }];
  const entry = { Id: 'a', Names: ['/web'], Labels, ImageID: '', State: 'running', Status: '', Ports };
  expect(sitesOf(entry).declarations).toMatchObject([
    { name: 'web:8080/?***', path: '/?uri=/caf%C3%A9&pin=1234' },
    { name: 'a.example/?***', path: '/?uri=/caf%C3%A9&pin=1234' },
  ]);
});

it.each(['?a=1', '/a/..?b', '/?a b', '/?a\r\nHost:x', '/?a#b', `/?${'a'.repeat(200)}`])(
  'the choice %j is rejected',
  (choice) => {
    expect(entrancesOf({ caddy: 'a.example', 'starling.entrance': choice })).toEqual(['a.example: bad-choice']);
  },
);

it('the labels that may hold passwords are not kept', () => {
  const Labels = { 'traefik.http.middlewares.auth.basicauth.users': 'me:secret', 'caddy.basicauth.me': 'secret' };
  const entry = { Id: 'a', Names: [], Labels, ImageID: '', State: 'running', Status: '', Ports: [] };
  expect(JSON.stringify(parseContainers(JSON.stringify([entry])))).not.toContain('secret');
});
