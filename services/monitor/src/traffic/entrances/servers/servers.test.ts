/** The configurations have the shapes that Debian's packages, Certbot and the manuals of the servers give them. */
import { describe, expect, it } from 'vitest';
import { openMachineEntrances } from '../machine.fixture.ts';

const portsOf = (unit: string) => ({ 80: unit, 443: unit, 8_443: unit });

describe('nginx', () => {
  const main =
    'events {}\nstream { server { listen 8443; proxy_pass db:5432; } }\nhttp {\n\tinclude sites-enabled/*; # sites\n}\n';
  const filesOf = (text: string | null) => ({
    '/etc/nginx/nginx.conf': main,
    '/etc/nginx/sites-enabled/a': '-> /etc/nginx/sites-available/a',
    '/etc/nginx/sites-available/a': text,
  });
  const pass = (path: string, port = 8_000): string => `location ${path} { proxy_pass http://127.0.0.1:${port}/x; }`;
  const shop = (body: string): string => `server { listen 80; server_name shop.example; ${body} }`;
  const welcome = 'server { listen 80 default_server; listen [::]:80; server_name _; root /var/www/html; }';

  it.each<[string, string | null, string[]]>([
    ['only the default site', welcome, ['web-1:80 80']],
    ['a site beside the default site', welcome + shop(pass('/')), ['shop.example 80', 'web-1:80: default-site']],
    ['an application as the default site', `server { ${pass('/')} } ${shop('')}`, ['shop.example 80', 'web-1:80 80']],
    [
      'the two blocks of Certbot',
      `server { if ($host = shop.example) { return 301 https://$host$request_uri; } server_name www.shop.example shop.example; return 404; }
       server { server_name shop.example www.shop.example; listen 443 ssl; listen 443 quic; ${pass('/')} }`,
      ['shop.example 80 tls:443'],
    ],
    ['further paths to one backend', shop(pass('/cron') + pass('/') + pass('/logout')), ['shop.example 80']],
    [
      'a second backend',
      shop(
        pass('/api/admin/', 9_000) +
          pass('^~ /api/', 9_000) +
          pass('= /hook', 9_001) +
          'location /i { internal; proxy_pass http://i; }',
      ),
      ['shop.example 80', 'shop.example/hook: endpoint', 'shop.example/api/: further-path'],
    ],
    [
      'a second backend behind a regular expression',
      shop(pass('~ ^/api/', 9_000) + pass('~ ^/deploy$', 9_001) + pass('~ \\.js$', 9_002) + pass('~ ^/v[0-9]/', 9_003)),
      [
        'shop.example 80',
        'shop.example/deploy: endpoint',
        'shop.example/v*: pattern',
        'shop.example/api/: further-path',
      ],
    ],
    [
      'backends in variables',
      shop(
        ['tv', 'books']
          .map((app) => `location /${app}/ { set $app ${app}; set $url $scheme://$app:80; proxy_pass $url; }`)
          .join('') + 'location ~ (/tv)?/api { set $app tv; proxy_pass $scheme://${app}:80; }',
      ),
      ['shop.example 80', 'shop.example/tv/: further-path', 'shop.example/books/: further-path'],
    ],
    ['a pattern beside a name', 'server { server_name a.example ~^b.+$; }', ['a.example 80', '~^b.+$: bad-name']],
    [
      'a file beyond 4 MiB',
      `${shop('')}${' '.repeat(4_200_000)}`,
      ['web-1:80 80', 'further sites of nginx: unreadable'],
    ],
    [
      'a site that has TLS from another server of its port',
      'server { listen 443 ssl; server_name a.example; } server { listen 80; listen 443; server_name b.example; }',
      ['a.example tls:443', 'b.example 80 tls:443'],
    ],
    ['a backend behind a named location', shop(pass('@app') + pass('/logout')), ['shop.example 80']],
    [
      'a redirect into the application',
      shop(`location = / { return 302 /app/; } ${pass('/app/')}`),
      ['shop.example 80'],
    ],
    [
      'a wildcard and another port',
      'server { listen 8443 ssl; server_name *.Shop.example; }',
      ['web-1:80 80', '*.shop.example:8443 tls:8443'],
    ],
    [
      'a default site that turns visitors away',
      'server { return 444; } server { listen 443 ssl; server_name a.example; }',
      ['a.example tls:443'],
    ],
    [
      'a byte order mark, CRLF, quotes and a comment',
      `\uFEFF# ${welcome}\r\nserver {\r\n server_name "a.example";\r\n add_header X "}; #";\r\n}`,
      ['a.example 80'],
    ],
    [
      'a name that is a pattern',
      'server { server_name ~^(?<user>.+)\\.example$; }',
      ['web-1:80 80', '~^(?<user>.+)\\.example$: bad-name'],
    ],
    [
      'a port that is closed',
      'server { listen 81; server_name a.example; }',
      ['web-1:80 80', 'a.example: not-listening'],
    ],
    [
      'an address of another machine',
      'server { listen 192.0.2.9:80; server_name a.example; }',
      ['web-1:80 80', 'a.example: not-listening'],
    ],
    ['a file that is closed', null, ['web-1:80 80', 'further sites of nginx: unreadable']],
    ['a file that includes itself', 'include sites-enabled/*;', ['web-1:80 80', 'further sites of nginx: unreadable']],
  ])('a configuration with %s gives its sites', async (_, text, expected) => {
    const lines = await openMachineEntrances({ files: filesOf(text), ports: portsOf('nginx') }).scan();
    expect(lines.filter((line) => !line.startsWith('web-1:443'))).toEqual(expected);
  });

  it.each(['/etc/nginx', '/etc/nginx/sites-enabled'])('the closed folder %s is listed as a gap', async (folder) => {
    const files = { ...(folder !== '/etc/nginx' && { '/etc/nginx/nginx.conf': main }), [folder]: null };
    const { scan } = openMachineEntrances({ files, ports: { 80: 'nginx' } });
    expect(await scan()).toEqual(['web-1:80 80', 'further sites of nginx: unreadable']);
  });

  it('a closed file is read once its permissions allow that', async () => {
    const files = filesOf(null);
    const { scan } = openMachineEntrances({ files, ports: { 80: 'nginx' } });
    await scan();
    // The text has the size that the closed file had, so only the permissions differ.
    files['/etc/nginx/sites-available/a'] = ' ';
    expect(await scan()).toEqual(['web-1:80 80']);
  });

  it('a server that a broken file keeps from starting keeps its sites', async () => {
    const files = filesOf(shop(''));
    const ports: Record<number, string> = { 80: 'nginx' };
    const expected = new Map([[80, { isStopped: false, unit: 'nginx.service' }]]);
    const { scan } = openMachineEntrances({ files, ports, expected });
    await scan();
    files['/etc/nginx/sites-available/a'] = 'server { listen 80 server_name shop.example; }';
    delete ports[80];
    expect(await scan()).toEqual(['shop.example 80']);
  });

  it.each([
    ['the same workers run', '7\n8\n', '', true],
    ['a reload has replaced the workers', '7\n9\n', '', false],
    ['a file has lost a brace', '7\n9\n', `server { server_name blog.example; ${shop('')}`, true],
  ])(
    'a site that has left the files while %s, stays only until the server has loaded them',
    async (_, pids, text, isKept) => {
      const group = '/sys/fs/cgroup/system.slice/nginx.service/cgroup.procs';
      const files: Record<string, string | null> = { ...filesOf(shop('')), [group]: '7\n8\n' };
      const { scan } = openMachineEntrances({ files, ports: { 80: 'nginx' } });
      await scan();
      Object.assign(files, { '/etc/nginx/sites-available/a': text, [group]: pids });
      await scan();
      expect(await scan()).toEqual([isKept ? 'shop.example 80' : 'web-1:80 80']);
      Object.assign(files, { '/etc/nginx/sites-available/a': '', [group]: '7\n10\n' });
      expect(await scan()).toEqual(['web-1:80 80']);
    },
  );

  it('a site at one address is requested only there', async () => {
    const files = filesOf('server { listen 192.0.2.1:80; server_name a.example; }');
    const { scan, source } = openMachineEntrances({ files, ports: { 80: 'nginx' } });
    await scan();
    expect(source.sites()?.declarations).toMatchObject([{ hostName: 'a.example', addresses: ['192.0.2.1'] }]);
  });

  it('a new file is read, and the configuration counts only for the ports of its own server', async () => {
    const files: Record<string, string | null> = filesOf(welcome);
    const ports = { 80: 'nginx' };
    const { scan } = openMachineEntrances({ files, ports });
    await scan();
    files['/etc/nginx/sites-enabled/b'] = shop('');
    expect(await scan()).toContain('shop.example 80');
    ports[80] = 'haproxy';
    expect(await scan()).toEqual(['web-1:80 80']);
  });

  it('a node that knows only the user of a port reads the file on the command line of the running server', async () => {
    const files = {
      '/sys/fs/cgroup/system.slice/nginx.service/cgroup.procs': '7\n',
      '/proc/7/cmdline': 'nginx: master process /usr/sbin/nginx -c /srv/own.conf\0',
      '/srv/own.conf': `http { ${shop('')} }`,
    };
    expect(await openMachineEntrances({ files, ports: { 80: '' } }).scan()).toEqual(['shop.example 80']);
  });

  it.each([
    ['-p /srv/panel/ -c conf/nginx.conf', ['shop.example 80']],
    ['-p /srv/panel', ['shop.example 80']],
    ['-p /srv/other -c conf/nginx.conf', ['web-1:80 80', 'further sites of nginx: unreadable']],
  ])('the command line "%s" gives %j', async (options, expected) => {
    const files = {
      '/sys/fs/cgroup/system.slice/nginx.service/cgroup.procs': '6\n7\n',
      '/proc/6/cmdline': 'nginx: worker process\0',
      '/proc/7/cmdline': `nginx: master process nginx ${options}\0`,
      '/srv/panel/conf/nginx.conf': `http { ${shop('')} }`,
    };
    expect(await openMachineEntrances({ files, ports: { 80: 'nginx' } }).scan()).toEqual(expected);
  });

  it('a site that nginx passes to Apache on the same machine is one entrance', async () => {
    const inner = (port: number, name: string): string =>
      `<VirtualHost *:${port}>\nServerName ${name}\n</VirtualHost>\n`;
    const files = {
      ...filesOf(`upstream apache { server 192.0.2.1:7081; } ${shop('location / { proxy_pass https://apache; }')}`),
      '/etc/apache2/apache2.conf':
        inner(7_080, 'shop.example') + inner(7_081, 'shop.example') + inner(7_080, 'b.example'),
    };
    expect(
      await openMachineEntrances({ files, ports: { 80: 'nginx', 7_080: 'apache2', 7_081: 'apache2' } }).scan(),
    ).toEqual([
      'shop.example 80',
      'b.example:7080 7080',
      'shop.example:7080: behind-router',
      'shop.example:7081: behind-router',
    ]);
  });
});

describe('Apache', () => {
  const filesOf = (text: string): Record<string, string> => ({
    '/etc/apache2/apache2.conf':
      'Listen 80\nIncludeOptional mods-enabled/*.load\nIncludeOptional conf-enabled/*.conf\n',
    '/etc/apache2/conf-enabled/a.conf': text,
    '/etc/apache2/conf-enabled/a.conf.orig': 'ServerName old.example',
    '/srv/app/index.php': '<?php',
  });
  const host = (body: string, address = '*:80'): string => `<VirtualHost ${address}>\n${body}\n</VirtualHost>\n`;

  it.each([
    [
      host('#ServerName www.example.com') + host('ServerName shop.example'),
      ['shop.example 80', 'web-1:80: default-site'],
    ],
    [
      `Define site shop.example\n<IfModule mod_ssl.c>\n${host('servername https://${site}:443\nSSLEngine on', '*:443')}</IfModule>\n${host('ServerName ${site}')}`,
      ['shop.example 80 tls:443'],
    ],
    [
      host(
        'ServerName a.example\nProxyPass /static !\nProxyPass /cron http://app/cron\nProxyPass / http://app/\n<Location "/api">\nProxyPass http://api/\n</Location>',
      ),
      ['a.example 80', 'a.example/api: further-path'],
    ],
    [host('ServerName a.example\n  Alias /wiki /srv/app'), ['a.example 80', 'a.example/wiki/: further-path']],
    [
      `<Macro Site $name>\n${host('ServerName $name')}</Macro>\nUse Site a.example`,
      ['web-1:80 80', 'further sites of apache2: unreadable'],
    ],
    [`<IfModule !mod_ssl.c>\n${host('ServerName a.example')}</IfModule>`, ['a.example 80']],
    [`LoadModule ssl_module x.so\n<IfModule !mod_ssl.c>\n${host('ServerName a.example')}</IfModule>`, ['web-1:80 80']],
    [`Define ON\n<IfDefine ON>\n${host('ServerName a.example')}</IfDefine>`, ['a.example 80']],
    [
      host(
        'ServerName a.example\nProxyPassMatch ^/api/(.*)$ http://api/$1\nRewriteRule ^/chat/(.*) http://chat/$1 [P,L]\n' +
          'RewriteCond %{HTTP:Upgrade} websocket\nRewriteRule ^/live/(.*) ws://live/$1 [P]\n' +
          'ProxyPassMatch ^/(.*\\.php)$ fcgi://php/$1\nRewriteRule ^/old http://other.example/ [R]',
      ),
      ['a.example 80', 'a.example/live/*: conditions', 'a.example/api/: further-path', 'a.example/chat/: further-path'],
    ],
    [
      'Alias /mediawiki /srv/app\n\n<Directory /srv/app/>\n</Directory>',
      ['web-1:80 80', 'web-1:80/mediawiki/: further-path'],
    ],
    ['alias "/wiki/" "/srv/app"\r\nAlias /Wiki /srv/app\r\n', ['web-1:80 80', 'web-1:80/wiki/: further-path']],
    ['<IfModule mod_alias.c>\n\tAlias /wiki /srv/app\n</IfModule>', ['web-1:80 80', 'web-1:80/wiki/: further-path']],
    ["\uFEFFAlias '/wiki' \\\r\n  '/srv/app'", ['web-1:80 80', 'web-1:80/wiki/: further-path']],
    [
      'Alias /javascript /usr/share/javascript/\n#Alias /wiki /srv/app\nAlias //other.example/ /srv/app',
      ['web-1:80 80'],
    ],
  ])('the configuration %j gives %j', async (text, expected) => {
    const ports = { 80: 'apache2', ...(text.includes('443') && { 443: 'apache2' }) };
    expect(await openMachineEntrances({ files: filesOf(text), ports }).scan()).toEqual(expected);
  });

  it.each([
    ['-k start', ['web-1:80 80']],
    ['-D STAGING', ['a.example 80']],
    ['-DSTAGING', ['a.example 80']],
  ])('a site within IfDefine, with the command line "%s", gives %j', async (options, expected) => {
    const files = {
      ...filesOf(`<IfDefine STAGING>\n${host('ServerName a.example')}</IfDefine>`),
      '/sys/fs/cgroup/system.slice/apache2.service/cgroup.procs': '7\n',
      '/proc/7/cmdline': `/usr/sbin/apache2 ${options}`.replaceAll(' ', '\0'),
    };
    expect(await openMachineEntrances({ files, ports: { 80: 'apache2' } }).scan()).toEqual(expected);
  });

  it('an application keeps its path when its files vanish, and loses its path with its alias', async () => {
    const files = filesOf('Alias /wiki /srv/app');
    const { scan } = openMachineEntrances({ files, ports: { 80: 'apache2' } });
    await scan();
    files['/srv/app/index.php'] = '';
    expect(await scan()).toContain('web-1:80/wiki/: further-path');
    files['/etc/apache2/conf-enabled/a.conf'] = '';
    expect(await scan()).toEqual(['web-1:80 80']);
  });
});

describe('Caddy', () => {
  it.each([
    ['{\n  admin off\n}\nshop.example, www.shop.example {\n  reverse_proxy app:8000\n}\n', ['shop.example tls:443']],
    [
      '# one site\r\nshop.example\r\nreverse_proxy app:8000\r\nreverse_proxy /api/* api:9000\r\n',
      ['shop.example tls:443', 'shop.example/api/: further-path'],
    ],
    [
      ':80 {\n\troot * /usr/share/caddy\n\tfile_server\n}\nhttp://a.example,\nb.example:8443 {\n}\n:443 {\n abort\n}',
      ['b.example:8443 tls:8443', 'a.example 80', 'web-1:80: default-site'],
    ],
    [
      '(app) {\n  handle_path /{args[0]}/* {\n    reverse_proxy {args[0]}:80\n  }\n}\nimport sites/*\n',
      ['wiki.example tls:443', 'wiki.example/docs/: further-path'],
    ],
    [
      'a.example {\n  @api path /api /api/*\n  reverse_proxy @api api:80\n  reverse_proxy /deploy hooks:9000\n}\n',
      ['a.example tls:443', 'a.example/deploy: endpoint', 'a.example/api/: further-path'],
    ],
    [
      '*.example {\n route {\n  @api {\n   host api.example\n   path /v1/*\n  }\n  reverse_proxy @api api:80\n' +
        '  @bot {\n   host bot.example\n   method POST\n  }\n  reverse_proxy @bot bot:80\n }\n}\n',
      [
        'api.example tls:443',
        'bot.example tls:443',
        '*.example tls:443',
        'bot.example/*: conditions',
        'api.example/v1/: further-path',
      ],
    ],
    [
      '*.home.example {\n  @nas host nas.home.example\n  handle @nas {\n    reverse_proxy nas:5000\n  }\n}\n',
      ['nas.home.example tls:443', '*.home.example tls:443'],
    ],
    [
      '{$SITE:a.example} {\n  respond <<HTML\n  }\n  HTML 200\n}\n{$OTHER} {\n}\n',
      ['a.example tls:443', '{$other}: bad-name', '{$site}: bad-name'],
    ],
  ])('the Caddyfile %j gives %j', async (text, expected) => {
    const files = { '/etc/caddy/Caddyfile': text, '/etc/caddy/sites/wiki': 'wiki.example {\n  import app docs\n}\n' };
    expect(await openMachineEntrances({ files, ports: portsOf('caddy') }).scan()).toEqual(expected);
  });

  it.each([
    ['a lost brace', 'a.example {\nb.example {\n}\n', true],
    ['an import of an absent file', 'import sites/b\na.example {\n}\n', true],
    ['a deletion', 'a.example {\n}\n', false],
  ])('after %s, the site that has left the Caddyfile is kept: %s', async (_, text, isKept) => {
    const files = { '/etc/caddy/Caddyfile': 'a.example {\n}\nb.example {\n}\n' };
    const inodes = ['700'];
    const { scan } = openMachineEntrances({ files, ports: portsOf('caddy'), inodes });
    await scan();
    files['/etc/caddy/Caddyfile'] = text;
    inodes[0] = '701';
    expect((await scan()).includes('b.example tls:443')).toBe(isKept);
  });
});

it('a site that is renamed in the Caddyfile keeps its name until Caddy has opened new sockets', async () => {
  const files = { '/etc/caddy/Caddyfile': 'http://shop.example {\n  reverse_proxy :8080\n}\n' };
  const inodes = ['700'];
  const { scan } = openMachineEntrances({ files, ports: { 80: 'caddy' }, inodes });
  await scan();
  files['/etc/caddy/Caddyfile'] = 'http://store.example {\n  reverse_proxy :8080\n}\n';
  await scan();
  expect(await scan()).toEqual(['shop.example 80']);
  inodes[0] = '701';
  expect(await scan()).toEqual(['store.example 80']);
});
