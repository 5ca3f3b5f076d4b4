import { describe, expect, it } from 'vitest';
import { choiceSettings } from './choices.ts';
import { type MachineParts, openMachineEntrances } from './machine.fixture.ts';

const mainFiles = {
  nginx: '/etc/nginx/nginx.conf',
  apache2: '/etc/apache2/apache2.conf',
  caddy: '/etc/caddy/Caddyfile',
};

/** Returns each entrance and variant as `name at addresses`, and then each site that is not watched. */
async function requestsOf(parts: MachineParts): Promise<string[]> {
  const { source } = openMachineEntrances({ addresses: ['203.0.113.5', '10.0.0.5'], ...parts });
  await source.refresh();
  const { declarations = [], unwatched = [] } = source.sites() ?? {};
  return [
    ...declarations
      .flatMap((declaration) => [declaration, ...(declaration.variants ?? [])])
      .map(({ name, addresses, mayBeRefused, isWithdrawn }) =>
        [name, 'at', ...addresses, mayBeRefused && 'may be refused', isWithdrawn && 'withdrawn']
          .filter(Boolean)
          .join(' '),
      ),
    ...unwatched.map(({ name, reason }) => `${name}: ${reason}`),
  ];
}

function requestsOfServer(server: keyof typeof mainFiles, text: string, parts: MachineParts = {}): Promise<string[]> {
  return requestsOf({ files: { [mainFiles[server]]: text }, ports: { 80: server }, ...parts });
}

const open = 'a.example at 203.0.113.5 10.0.0.5';
const lan = 'a.example at 10.0.0.5';
const refused = `${open} may be refused`;
const localJob = [open, 'a.example/deploy: local-path'];
const nginx = (body: string, http = ''): string => `http { ${http} server { server_name a.example; ${body} } }`;
const job = (rules: string): string => `location /deploy { ${rules} proxy_pass http://jobs; }`;

describe('access rules', () => {
  it.each([
    [nginx(''), [open]],
    [nginx('deny 198.51.100.7;'), [open]],
    [nginx('deny all;'), [open]],
    [nginx('allow 10.0.0.0/8; deny all;'), [lan]],
    [nginx('allow 198.51.100.0/24; deny all;'), [refused]],
    [nginx('', 'allow 2001:db8::/32; deny all;'), [refused]],
    [nginx('location / { allow all; }', 'allow 2001:db8::/32; deny all;'), [open]],
    [nginx('if ($no) { return 444; }', 'geo $country { default x; } map $country $no { default 1; }'), [refused]],
    [nginx('if ($host = b.example) { return 403; }'), [open]],
    [nginx('ssl_verify_client on;'), [refused]],
    [nginx('allow 127.0.0.1; deny all;'), ['a.example: local-site']],
    [nginx(job('allow 127.0.0.1; allow ::1; deny all;')), localJob],
    [nginx(job('allow 10.0.0.5; deny all;')), localJob],
    [nginx(job('allow 10.0.0.0/8; deny all;')), localJob],
    [nginx(job('allow 10.0.0.5; allow 198.51.100.7; deny all;')), localJob],
    [nginx(job('if ($remote_addr != $server_addr) { return 403; }')), localJob],
    [nginx(job('satisfy any; allow 10.0.0.5; deny all; auth_basic jobs;')), localJob],
    [nginx(`allow 10.0.0.0/8; deny all; ${job('')}`), [lan, 'a.example/deploy: further-path']],
    [nginx('satisfy any; allow 127.0.0.1; deny all; auth_basic staff;'), [refused]],
    [nginx('satisfy any; allow 127.0.0.1; deny all; auth_basic off;'), ['a.example: local-site']],
    [nginx('server_name 203.0.113.5 [2001:db8::5];'), [open]],
    [
      nginx(`location /deploy { allow 127.0.0.0/8; deny all; ${job('').replace('deploy', 'deploy/x')} }`),
      [open, 'a.example/deploy/x: local-path'],
    ],
    [nginx(`listen 127.0.0.1:80; ${job('')}`), ['a.example at 127.0.0.1', 'a.example/deploy: further-path']],
  ])('nginx with %j gives %j', async (text, expected) => {
    expect(await requestsOfServer('nginx', text)).toEqual(expected);
  });

  it.each([
    ['<Directory /srv>\nRequire all granted\n</Directory>', [open]],
    ['<Directory /srv>\nRequire ip 10.0\n</Directory>', [lan]],
    ['<Directory /other>\nRequire ip 10.0\n</Directory>', [open]],
    ['<Location />\n<RequireAll>\nRequire all granted\nRequire ip 198.51.100.7\n</RequireAll>\n</Location>', [refused]],
    ['<Proxy *>\nOrder deny,allow\nDeny from all\nAllow from 198.51.100\n</Proxy>\nProxyPass / http://app/', [refused]],
    ['<Location /deploy>\nRequire local\nProxyPass http://jobs/\n</Location>', localJob],
    ...[
      '<Location /deploy>\nRequire local\nRequire valid-user\n</Location>',
      '<Location /deploy>\nRequire local\nRequire ip 198.51.100.7\n</Location>',
      '<Location /deploy>\n<LimitExcept POST>\nRequire local\n</LimitExcept>\n</Location>',
      '<Location /dep*>\nRequire local\n</Location>',
      '<LocationMatch "^/(cron|deploy)">\nRequire local\n</LocationMatch>',
      '<Location /deploy>\nRequire local\n</Location>\n<LocationMatch ^/$>\nRequire all granted\n</LocationMatch>',
    ].map((section): [string, string[]] => [`ProxyPass /deploy http://jobs/\n${section}`, localJob]),
    [
      'ProxyPass /api http://api/\n<LocationMatch "^/api/v[0-9]/admin">\nRequire local\n</LocationMatch>',
      [open, 'a.example/api: further-path'],
    ],
  ])('Apache with %j gives %j', async (body, expected) => {
    const site = `<VirtualHost *:80>\nServerName a.example\nDocumentRoot /srv/a\n${body}\n</VirtualHost>`;
    const text = `Listen 80\n<Directory />\nRequire all denied\n</Directory>\n${site}`;
    expect(await requestsOfServer('apache2', text)).toEqual(expected);
  });

  it.each([
    ['@out not remote_ip private_ranges\nrespond @out 403', [lan]],
    ['@out {\nnot {\nclient_ip 198.51.100.7\n}\n}\nhandle @out {\nabort\n}', [refused]],
    ['@cdn remote_ip 198.51.100.7\nhandle @cdn {\nreverse_proxy app\n}', [refused]],
    ['@job {\npath /deploy*\nremote_ip 127.0.0.1\n}\nreverse_proxy @job jobs', localJob],
    ['@job {\npath /deploy*\nremote_ip private_ranges\n}\nreverse_proxy @job jobs', localJob],
    ['handle /deploy* {\n@out not remote_ip ::1\nabort @out\nreverse_proxy jobs\n}', localJob],
  ])('Caddy with %j gives %j', async (body, expected) => {
    expect(await requestsOfServer('caddy', `http://a.example {\n${body}\n}\n`)).toEqual(expected);
  });

  it.each([
    ['198.51.100.0/24', 'a.example at 203.0.113.5 10.0.0.5 127.0.0.1 ::1 may be refused'],
    ['127.0.0.1/32', 'a.example: local-site'],
  ])("Traefik's allow-list %s gives: %s", async (range, expected) => {
    const routingLabels = {
      'traefik.http.routers.a.rule': 'Host(`a.example`)',
      'traefik.http.routers.a.middlewares': 'gzip, office@docker',
      'traefik.http.middlewares.office.ipallowlist.sourcerange': range,
    };
    const containers = [
      { unit: 'container a', tcpPorts: [{ port: 80, containerPort: 80, address: null }], routingLabels },
    ];
    expect(await requestsOf({ engine: { containers, listed: [] } })).toContain(expected);
  });
});

describe('addresses and names', () => {
  const addresses = ['10.0.0.5', '2001:db8::5'];

  it.each([
    ['listen 80; listen [::]:80;', [lan, 'a.example@IPv6 at 2001:db8::5']],
    ['listen [::]:80 ipv6only=off;', [lan, 'a.example@IPv6 at 2001:db8::5']],
    ['listen 80;', [lan, 'a.example@IPv6 at 2001:db8::5 withdrawn']],
    ['listen [::]:80;', ['a.example at 2001:db8::5']],
  ])('a site with "%s" gives %j', async (listens, expected) => {
    expect(await requestsOfServer('nginx', nginx(listens), { addresses })).toEqual(expected);
  });

  it('a site is not requested at an address that another site has for itself', async () => {
    const text = nginx('', 'server { listen 203.0.113.5:80; server_name b.example; }');
    expect(await requestsOfServer('nginx', text)).toEqual(['b.example at 203.0.113.5', lan]);
  });

  it('a machine without a network asks at the loopback address', async () => {
    expect(await requestsOfServer('nginx', nginx(''), { addresses: [] })).toEqual(['a.example at 127.0.0.1 ::1']);
  });
});

describe("the owner's choices", () => {
  const locations = `location /api/ { proxy_pass http://api; } location = /hook { proxy_pass http://hook; } ${job('allow ::1; deny all;')}`;
  const text = nginx(`server_name www.a.example; ${locations}`);
  const gaps = ['a.example/hook: endpoint', 'a.example/deploy: local-path'];
  const offered = 'a.example/api/: further-path';

  it.each<[Record<string, string>, string[]]>([
    [{}, ['a.example', 'www.a.example', ...gaps, offered]],
    [{ 'a.example/api/': '/api/' }, ['a.example', 'www.a.example', 'a.example/api/', ...gaps]],
    [{ 'a.example': '/up' }, ['a.example/up', 'www.a.example/up', ...gaps, offered]],
    [{ 'a.example/hook': '/hook' }, ['a.example', 'www.a.example', 'a.example/hook', gaps[1]!, offered]],
    [{ 'a.example/deploy': '/deploy' }, ['a.example', 'www.a.example', gaps[0]!, offered, gaps[1]!]],
    [
      { 'a.example/api/': 'off', 'www.a.example': 'off' },
      ['a.example', ...gaps, 'www.a.example: left-out', 'a.example/api/: left-out'],
    ],
    [
      { 'a.example': 'off', 'typo.example': 'off' },
      [
        'typo.example: unknown-choice',
        ...['', '/hook', '/deploy', '/api/'].map((path) => `a.example${path}: left-out`),
      ],
    ],
  ])('%j gives %j', async (entrancePaths, expected) => {
    const lines = await requestsOfServer('nginx', text, { entrancePaths });
    expect(lines.map((line) => line.replace(/ at .*/, ''))).toEqual(expected);
  });

  it.each(['a.example', 'a.example=healthz', 'a.example=/a/../b'])(
    'the value %j is rejected with its name',
    (value) => {
      expect(choiceSettings.entrancePaths.read(value)).toEqual({
        ok: false,
        reason: expect.stringContaining('a.example'),
      });
    },
  );
});
