import { expect, it } from 'vitest';
import { plantedSecrets } from '../traffic/examination/secrets.fixture.ts';
import { entranceNameOf } from '../traffic/entrances/names.ts';
import {
  keepCommonWords,
  maxQuotationBytes,
  quoteFilePath,
  quoteForeignText,
  quoteSitePath,
  withoutAddresses,
} from './foreign-text.ts';

it.each([
  ['dial tcp 10.96.12.34:443: i/o timeout', 'dial tcp ADDRESS:443: i/o timeout'],
  ['Client host [198.51.100.77] blocked', 'Client host [ADDRESS] blocked'],
  ['dial tcp [fd00:10::1]:443, from [IPv6:2001:db8::7]', 'dial tcp [ADDRESS]:443, from [IPv6:ADDRESS]'],
  ['no route to 2001:db8::7: giving up', 'no route to ADDRESS: giving up'],
  ['ip-10-0-3-7.ec2.internal', 'ip-ADDRESS.ec2.internal'],
  ['10-244-1-5.shop.pod.cluster.local', 'ADDRESS.shop.pod.cluster.local'],
  ['fd00-10--7.shop.pod.cluster.local', 'ADDRESS.shop.pod.cluster.local'],
  ['redis_10.0.3.7 at addr:fd00:10::7', 'redis_ADDRESS at addr:ADDRESS'],
  ['peer ::ffff:10.0.3.7 or 2001:db8:0:0:0:0:2:1', 'peer ADDRESS or ADDRESS'],
  ['550 5.7.1 at 2027-01-05 12:30:45 in std::vector', '550 5.7.1 at 2027-01-05 12:30:45 in std::vector'],
])('the text "%s" is published as "%s"', (text, published) => {
  expect(withoutAddresses(text)).toBe(published);
});

it.each(plantedSecrets)('a quotation lacks the secret of: %s', (line, secret) => {
  expect(line).toContain(secret);
  expect(quoteForeignText(line)).not.toContain(secret);
});

it.each([
  'Error establishing a database connection',
  'FATAL: remaining connection slots are reserved for non-replication superuser connections',
  'psycopg2.errors.ReadOnlySqlTransaction: cannot execute INSERT in a read-only transaction',
  '[SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed: certificate has expired',
  'java.lang.OutOfMemoryError: Java heap space',
  'error: std::bad_alloc in Cache::add',
  "KeyError: 'banner'",
  "Can't connect to Redis on cache:6379",
  'Allowed memory size of 134217728 bytes exhausted',
  '503 Service Temporarily Unavailable',
])('a quotation keeps the diagnosis: %s', (line) => {
  expect(quoteForeignText(line)).toBe(line);
});

it.each([
  [
    `Access denied for user 'greta'@'10.0.0.7' on /orders/7, token x81Kq: column "vat_id" does not exist`,
    "Access denied for user *** on PATH, token ***: column 'vat_id' does not exist",
  ],
  ['connect to 10.0.0.7:6379 or [2001:db8::7]:5432 failed', 'connect to ADDRESS:6379 or [ADDRESS]:5432 failed'],
  ['Cannot connect to amqp://shop:plumtree@mq:5672//: refused', 'Cannot connect to URL:5672: refused'],
  ['could not notify Greta Holm in time', 'could not notify *** in time'],
  ['failed", since 10:00 UTC. Resolved: all is well', 'failed ***'],
  [
    'ask @channel or <!here>, see status.example.test or [this](https://a.example)',
    'ask *** or ***, see *** or [this] (URL)',
  ],
  ['bad input: "x" the disk is broken "y"', 'bad input: ***'],
  ['/orders/7 10.0.0.7', ''],
])('the text %s is quoted as %s', (text, quotation) => {
  expect(quoteForeignText(text)).toBe(quotation);
});

it('a long text is cut between two words, and fits into a record', () => {
  const quotation = quoteForeignText('größer als erlaubt '.repeat(900));
  expect(quotation).toMatch(/^größer als erlaubt .*(?:größer|als|erlaubt) \.\.\.$/);
  expect(Buffer.byteLength(quotation)).toBeLessThanOrEqual(maxQuotationBytes);
});

it.each([
  ['could not reach ledger-db.internal:5432 while billing Margarethe', 'could not reach *** while billing ***'],
  ['Error establishing a database connection', 'Error establishing a database connection'],
  ['There has been a critical error on this website', 'There has been a critical error on this website'],
  ["502 Bad Gateway: can't write (read-only), shard 17", "502 Bad Gateway: can't write (read-only), shard ***"],
  ['Unable to connect to the database', 'Unable to connect to the database'],
  ['Wartungsarbeiten bei Huber', ''],
])('the common words of "%s" are "%s"', (text, words) => {
  expect(keepCommonWords(quoteForeignText(text))).toBe(words);
});

it.each([
  '/etc/redmine/database.yml',
  '/etc/nginx/sites-enabled/shop.example.com.conf',
  '/etc/php/8.2/fpm/conf.d/20-pdo_pgsql.ini',
  '/etc/systemd/system/postgresql@15-main.service.d/override.conf',
  '/etc/NetworkManager/system-connections',
  '/etc/ssh/ssh_host_ed25519_key',
  '/usr/lib/x86_64-linux-gnu/libgssapi_krb5.so.2',
  '/srv/shop/releases/20270105123045',
  'releases/3f9a2c1b',
  '/srv/café/.htpasswd',
  '/home',
])('the file %s keeps its name', (path) => {
  expect(quoteFilePath(path)).toBe(path);
});

it.each([
  ['/home/greta/shop/.env', '/home/***'],
  ['//home/./greta', '/home/***'],
  ['/root/.ssh/authorized_keys', '/root/***'],
  ['/etc/openvpn/ccd/greta@example.org', '/etc/openvpn/ccd/***'],
  ['/etc/wireguard/10.0.3.7.conf', '/etc/wireguard/ADDRESS.conf'],
  ['/srv/hooks/x81Kq9ZrT4mWp2/run', '/srv/hooks/***/run'],
  ['/srv/files/9f86d081884c7d659a2feaa0c55ad015.pdf', '/srv/files/***'],
  ['/srv/uploads/offer for Greta Huber.pdf', '/srv/uploads/***'],
  ['/etc/a\n<!channel>', '/etc/***'],
])('the file %j is published as %s', (path, published) => {
  expect(quoteFilePath(path)).toBe(published);
});

it.each([
  ['/api/v1/healthcheck', '/api/v1/healthcheck'],
  ['/.well-known/openid-configuration', '/.well-known/openid-configuration'],
  ['/oauth2/signIn', '/oauth2/signIn'],
  ['/@me', '/@me'],
  ['/@everyone', '/***'],
  ['/hook/3f9a2c1b77de', '/hook/***'],
  ['/webhook/123e4567-e89b-12d3-a456-426614174000', '/webhook/***'],
  ['/bot123456789:AAHdqTcvCH1vGWJxfSeofSAs0K5PALDsaw', '/***'],
])('the path %s of a site is published as %s', (path, published) => {
  expect(quoteSitePath(path)).toBe(published);
});

it('the name of an entrance lacks the secret in its path, and differs from the name of another such entrance', () => {
  const names = ['x81Kq9ZrT4mWp2', 'b7Gd2LsQ0vNx5e'].map((secret) => entranceNameOf('shop.example', `/hook/${secret}`));
  for (const name of names) expect(name).toMatch(/^shop\.example\/hook\/\*{3}~[\da-f]{4}$/);
  expect(names[0]).not.toBe(names[1]);
});
