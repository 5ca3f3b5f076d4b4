/** The faults that are staged on a shop, each with its right cause. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Shop } from './shop.ts';
import { hostAddress, type Unit } from './site.ts';

export type Part = keyof Shop['ports'] | 'worker' | 'dnsmasq';

export interface Fault {
  /** The part of the shop that a message must name as the cause. */
  readonly cause: Part;
  /** The time is measured from the end of this function. */
  readonly stage: (shop: Shop, nameServer: Unit) => unknown;
  /** Runs before the nodes start. */
  readonly prepare?: (shop: Shop) => unknown;
  /** True if the front page keeps working, so that no message need name the shop. */
  readonly sparesFrontPage?: true;
  /** True if the fault touches all shops of its site. It is staged after the other faults have been judged. */
  readonly isShared?: true;
  readonly needsReplica?: true;
}

const lockTable = (shop: Shop) =>
  shop.site.unit(4, `migration${shop.number}`, shop.psql('lock table products; select pg_sleep(3600)')).start();

/** Each group runs on a site of its own. */
export const faultGroups: Readonly<Record<string, Readonly<Record<string, Fault>>>> = {
  'a living service fails its clients': {
    'table-lock': { cause: 'postgresql', stage: lockTable },
    'api-hangs': { cause: 'payments', sparesFrontPage: true, stage: ({ units }) => units.payments.signal('SIGSTOP') },
    'worker-hangs': { cause: 'worker', sparesFrontPage: true, stage: ({ units }) => units.worker.signal('SIGSTOP') },
    'connection-limit': {
      cause: 'postgresql',
      stage: async (shop) => {
        // PgBouncer renews its connections every hour. The pause brings that moment forward.
        await shop.pooler('PAUSE');
        const dsn = `postgresql://shop:first@127.0.0.1:${shop.ports.postgresql}/postgres`;
        const script = `import psycopg2, time\nheld = []\nfor _ in range(27): held.append(psycopg2.connect('${dsn}'))\ntime.sleep(3600)`;
        shop.site.unit(4, `report${shop.number}`, ['/usr/bin/python3', '-c', script]).start();
        const count = "select count(*) from pg_stat_activity where usename = 'shop'";
        for (let i = 0; i < 20 && Number(await shop.sql(count)) < 27; i++) await sleep(500);
        await shop.pooler('RESUME');
      },
    },
    'cache-full': { cause: 'redis', stage: (shop) => shop.redis('setrange', 'export', '20000000', 'x') },
    'slow-query': {
      cause: 'postgresql',
      stage: (shop) =>
        shop.sql("create or replace function price() returns int language sql as 'select 1 from pg_sleep(12)'"),
    },
    'rotated-password': {
      cause: 'postgresql',
      stage: async (shop) => {
        await shop.sql("alter user shop password 'second'");
        await shop.pooler('RECONNECT');
      },
    },
    'expired-certificate': {
      cause: 'login',
      stage: (shop) => {
        shop.units.login.command = shop.python('stub', shop.ports.login, {
          certificate: `${shop.site.folder}/expired.pem`,
        });
        return shop.units.login.restart();
      },
    },
    'read-only-database': {
      cause: 'postgresql',
      stage: async (shop) => {
        await shop.sql('alter system set default_transaction_read_only = on');
        await shop.sql('select pg_reload_conf()');
      },
    },
    'blocked-cache': { cause: 'redis', stage: (shop) => shop.redis('client', 'pause', '3600000', 'write') },
    deadlock: { cause: 'app', stage: (shop) => shop.release('deadlock') },
    'dropped-table': { cause: 'postgresql', stage: (shop) => shop.sql('drop table visits') },
  },
  'a service is dead or broken': {
    'database-killed': { cause: 'postgresql', stage: ({ units }) => units.postgresql.kill() },
    'database-frozen': { cause: 'postgresql', stage: ({ units }) => units.postgresql.signal('SIGSTOP') },
    'replica-killed': {
      cause: 'postgresql',
      sparesFrontPage: true,
      needsReplica: true,
      stage: ({ units }) => units.replica.kill(),
    },
    'one-app-killed': { cause: 'app', sparesFrontPage: true, stage: ({ units }) => units.app.kill() },
    'one-app-frozen': { cause: 'app', sparesFrontPage: true, stage: ({ units }) => units.app.signal('SIGSTOP') },
    'bad-release': { cause: 'app', stage: (shop) => shop.release('exception') },
    'api-refuses': { cause: 'payments', sparesFrontPage: true, stage: ({ units }) => units.payments.kill() },
    'resolver-killed': { cause: 'dnsmasq', isShared: true, stage: (_shop, nameServer) => nameServer.kill() },
  },
  'another tier fails': {
    'balancer-frozen': { cause: 'haproxy', stage: ({ units }) => units.haproxy.signal('SIGSTOP') },
    'pooler-paused': { cause: 'pgbouncer', stage: (shop) => shop.pooler('PAUSE') },
    'pooler-killed': { cause: 'pgbouncer', stage: ({ units }) => units.pgbouncer.kill() },
    'cache-frozen': { cause: 'redis', stage: ({ units }) => units.redis.signal('SIGSTOP') },
    'login-frozen': { cause: 'login', stage: ({ units }) => units.login.signal('SIGSTOP') },
  },
  'a harmless fault is open': {
    'old-warning': {
      cause: 'postgresql',
      stage: async (shop) => {
        await shop.release('exception', [shop.units.secondApp]);
        await sleep(280_000);
        await shop.units.postgresql.kill();
      },
    },
    'after-failover': {
      cause: 'app',
      needsReplica: true,
      stage: async (shop) => {
        await shop.units.postgresql.kill();
        await shop.sql('select pg_promote()', 5);
        shop.pointPoolerAt(hostAddress(5));
        await shop.pooler('RELOAD');
        await sleep(130_000);
        await shop.release('exception');
      },
    },
    'unrelated-cache': {
      cause: 'app',
      prepare: (shop) => {
        statisticsOf(shop).start();
        shop.site.namespace(5).spawn(['sh', '-c', 'while sleep 2; do redis-cli -p 6390 ping; done'], {}, 'ignore');
      },
      stage: async (shop) => {
        await statisticsOf(shop).kill();
        await sleep(20_000);
        await shop.release('exception');
      },
    },
    'unrelated-disk': {
      cause: 'app',
      stage: async (shop) => {
        await shop.site.fleet.host(4).fillDisk();
        await sleep(20_000);
        await shop.release('exception');
      },
    },
    'during-maintenance': {
      cause: 'postgresql',
      isShared: true,
      stage: async (shop) => {
        const { code, output } = await shop.site.fleet.starling(
          'silence',
          'host-2',
          '--for',
          '10m',
          '--reason',
          'maintenance',
        );
        if (code !== 0) throw new Error(output);
        await shop.units.app.kill();
        await sleep(40_000);
        lockTable(shop);
      },
    },
  },
};

function statisticsOf({ site }: Shop): Unit {
  return site.unit(5, 'statistics', ['redis-server', '--port', '6390', '--save', '', '--dir', site.folder]);
}
