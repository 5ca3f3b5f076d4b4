/** The configurations have the shapes that Debian's packages, Certbot and the manuals of the servers give them. */
import { describe, expect, it } from 'vitest';
import { openMachineEntrances } from '../machine.fixture.js';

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
      ['shop.example 80', 'shop.example/api/ 80'],
    ],
    [
      'a second backend behind a regular expression',
      shop(pass('~ ^/api/', 9_000) + pass('~ ^/deploy$', 9_001) + pass('~ \\.js$', 9_002)),
      ['shop.example 80', 'shop.example/api/ 80'],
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
      ['a.example 80', 'a.example/api 80'],
    ],
    [host('ServerName a.example\n  Alias /wiki /srv/app'), ['a.example 80', 'a.example/wiki/ 80']],
    [
      `<Macro Site $name>\n${host('ServerName $name')}</Macro>\nUse Site a.example`,
      ['web-1:80 80', 'further sites of apache2: unreadable'],
    ],
    ['Alias /mediawiki /srv/app\n\n<Directory /srv/app/>\n</Directory>', ['web-1:80 80', 'web-1:80/mediawiki/ 80']],
    ['alias "/wiki/" "/srv/app"\r\nAlias /Wiki /srv/app\r\n', ['web-1:80 80', 'web-1:80/wiki/ 80']],
    ['<IfModule mod_alias.c>\n\tAlias /wiki /srv/app\n</IfModule>', ['web-1:80 80', 'web-1:80/wiki/ 80']],
    ["\uFEFFAlias '/wiki' \\\r\n  '/srv/app'", ['web-1:80 80', 'web-1:80/wiki/ 80']],
    [
      'Alias /javascript /usr/share/javascript/\n#Alias /wiki /srv/app\nAlias //other.example/ /srv/app',
      ['web-1:80 80'],
    ],
  ])('the configuration %j gives %j', async (text, expected) => {
    const ports = { 80: 'apache2', ...(text.includes('443') && { 443: 'apache2' }) };
    expect(await openMachineEntrances({ files: filesOf(text), ports }).scan()).toEqual(expected);
  });

  it('an application keeps its path when its files vanish, and loses its path with its alias', async () => {
    const files = filesOf('Alias /wiki /srv/app');
    const { scan } = openMachineEntrances({ files, ports: { 80: 'apache2' } });
    await scan();
    files['/srv/app/index.php'] = '';
    expect(await scan()).toContain('web-1:80/wiki/ 80');
    files['/etc/apache2/conf-enabled/a.conf'] = '';
    expect(await scan()).toEqual(['web-1:80 80']);
  });
});

describe('Caddy', () => {
  it.each([
    ['{\n  admin off\n}\nshop.example, www.shop.example {\n  reverse_proxy app:8000\n}\n', ['shop.example tls:443']],
    [
      '# one site\r\nshop.example\r\nreverse_proxy app:8000\r\nreverse_proxy /api/* api:9000\r\n',
      ['shop.example tls:443', 'shop.example/api/ tls:443'],
    ],
    [
      ':80 {\n\troot * /usr/share/caddy\n\tfile_server\n}\nhttp://a.example,\nb.example:8443 {\n}\n:443 {\n abort\n}',
      ['b.example:8443 tls:8443', 'a.example 80', 'web-1:80: default-site'],
    ],
    [
      '(app) {\n  handle_path /{args[0]}/* {\n    reverse_proxy {args[0]}:80\n  }\n}\nimport sites/*\n',
      ['wiki.example tls:443', 'wiki.example/docs/ tls:443'],
    ],
    [
      'a.example {\n  @api path /api /api/*\n  reverse_proxy @api api:80\n  reverse_proxy /deploy hooks:9000\n}\n',
      ['a.example tls:443', 'a.example/api/ tls:443'],
    ],
    [
      '*.home.example {\n  @nas host nas.home.example\n  handle @nas {\n    reverse_proxy nas:5000\n  }\n}\n',
      ['nas.home.example tls:443', '*.home.example tls:443'],
    ],
    [
      '{$SITE:a.example} {\n  respond <<HTML\n  }\n  HTML 200\n}\n{$OTHER} {\n}\n',
      ['a.example tls:443', '{$other}: bad-name'],
    ],
  ])('the Caddyfile %j gives %j', async (text, expected) => {
    const files = { '/etc/caddy/Caddyfile': text, '/etc/caddy/sites/wiki': 'wiki.example {\n  import app docs\n}\n' };
    expect(await openMachineEntrances({ files, ports: portsOf('caddy') }).scan()).toEqual(expected);
  });
});
