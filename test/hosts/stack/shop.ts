/**
 * One shop of real programs. Its number ends the name of each unit and each port, so that many shops share five hosts:
 *
 *     host-1  HAProxy, a queue worker        host-4  PgBouncer, PostgreSQL
 *     host-2  the application                host-5  Redis, a login service with TLS, a replica, dnsmasq
 *     host-3  the application                outside a payment API, which only /checkout uses
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../support/eventually.ts';
import { hostAddress, outside, type Site, type Unit } from './site.ts';

const postgresVersions = '/usr/lib/postgresql';
const postgres = existsSync(postgresVersions) ? `${postgresVersions}/${readdirSync(postgresVersions).at(-1)}/bin` : '';
const asPostgres = 'setpriv --reuid postgres --regid postgres --clear-groups --pdeathsig KILL';
const program = readFileSync(join(import.meta.dirname, 'shop.py'), 'utf8');
export const basePorts = {
  haproxy: 8100,
  app: 8200,
  pgbouncer: 6400,
  postgresql: 5400,
  redis: 6300,
  login: 8400,
  payments: 9400,
};

/** Prepares what all shops share, and returns the unit of the name server. */
export async function startSharedParts(site: Site): Promise<Unit> {
  const { folder } = site;
  site.write('shop.py', program);
  site.write('users.txt', '"shop" "first"\n');
  await site.namespace(4).run(`
    cd ${folder}; install -d -o postgres data
    ${asPostgres} ${postgres}/initdb -D data/template --no-sync --wal-segsize 1 -U postgres -A trust
    printf '%s\\n' "listen_addresses = '*'" "unix_socket_directories = ''" 'shared_buffers = 4MB' 'max_connections = 30' \\
      'fsync = off' 'dynamic_shared_memory_type = mmap' 'min_wal_size = 2MB' 'wal_keep_size = 16MB' >>data/template/postgresql.conf
    printf 'host %s\\n' 'all shop all scram-sha-256' 'all postgres all trust' 'replication postgres all trust' >data/template/pg_hba.conf
    key='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'
    openssl req -x509 $key -keyout authority.key -out authority.crt -subj /CN=shops
    openssl req $key -keyout login.key -out login.csr -subj /CN=login.shop.test
    sign() { cp login.key $1; openssl x509 -req -in login.csr -CA authority.crt -CAkey authority.key -days $2 >>$1; }
    sign valid.pem 30; sign expired.pem -1`);
  const options = [
    '--keep-in-foreground',
    '--conf-file=/dev/null',
    '--pid-file=',
    '--no-resolv',
    '--no-hosts',
    '--local=/#/',
  ];
  return site.unit(5, 'dnsmasq', ['dnsmasq', ...options, `--host-record=login.shop.test,${hostAddress(5)}`]).start();
}

export interface ShopOptions {
  /** The share of connections to the login service that the application keeps. */
  readonly reuse?: number;
  /** A host on which the shop's HAProxy runs alone, at port 80. Starling then finds the shop as an entrance. */
  readonly webHost?: number | undefined;
}

export class Shop {
  readonly site: Site;
  readonly number: number;
  readonly name: string;
  readonly ports: typeof basePorts;
  readonly url: string;
  readonly units: Record<keyof typeof basePorts | 'secondApp' | 'worker' | 'replica', Unit>;
  readonly #settings: object;

  constructor(site: Site, number: number, { reuse = 0.7, webHost }: ShopOptions = {}) {
    this.site = site;
    this.number = number;
    this.name = `shop-${number}`;
    const numbered = Object.entries(basePorts).map(([name, port]) => [name, port + number]);
    const ports = (this.ports = Object.fromEntries(numbered) as typeof basePorts);
    if (webHost !== undefined) ports.haproxy = 80;
    this.url = `http://${hostAddress(webHost ?? 1)}:${ports.haproxy}`;
    this.#settings = {
      reuse,
      authority: `${site.folder}/authority.crt`,
      database: `postgresql://shop:first@${hostAddress(4)}:${ports.pgbouncer}/postgres`,
      cache: [hostAddress(5), ports.redis],
      login: ['login.shop.test', ports.login],
      payments: [hostAddress(outside), ports.payments],
    };
    const balancer = site.write(
      `haproxy${number}.cfg`,
      `global\n nbthread 1\n maxconn 500\ndefaults\n mode http\n timeout connect 5s\n timeout client 50s\n timeout server 50s
       listen shop\n bind :${ports.haproxy}\n option redispatch\n option httpchk GET /health\n default-server check inter 5s fall 2
       server a ${hostAddress(2)}:${ports.app}\n server b ${hostAddress(3)}:${ports.app}\n`,
    );
    const database = (folder: string): string[] =>
      `unshare --ipc ${asPostgres} ${postgres}/postgres -D ${site.folder}/data/${folder} -p ${ports.postgresql}`.split(
        ' ',
      );
    const redis = [
      '--port',
      `${ports.redis}`,
      '--protected-mode',
      'no',
      '--maxmemory',
      '16mb',
      '--save',
      '',
      '--hz',
      '1',
    ];
    const unit = (host: number, name: string, command: readonly string[]): Unit =>
      site.unit(host, name + number, command);
    this.units = {
      haproxy: unit(webHost ?? 1, 'haproxy', ['haproxy', '-db', '-f', balancer]),
      worker: unit(1, 'worker', this.python('worker', 0)),
      app: unit(2, 'app', this.python('app', ports.app)),
      secondApp: unit(3, 'app', this.python('app', ports.app)),
      pgbouncer: unit(4, 'pgbouncer', [...asPostgres.split(' '), 'pgbouncer', this.pointPoolerAt('127.0.0.1')]),
      postgresql: unit(4, 'postgresql', database(`primary${number}`)),
      replica: unit(5, 'postgresql', database(`replica${number}`)),
      redis: unit(5, 'redis', ['redis-server', ...redis, '--dir', site.folder]),
      login: unit(5, 'login', this.python('stub', ports.login, { certificate: `${site.folder}/valid.pem` })),
      payments: unit(outside, 'payments', this.python('stub', ports.payments)),
    };
  }

  async start(hasReplica: boolean): Promise<void> {
    const { site, number, ports } = this;
    const { postgresql, replica, haproxy, ...others } = this.units;
    await site.namespace(4).run(`cp -a ${site.folder}/data/template ${site.folder}/data/primary${number}`);
    postgresql.start();
    await eventually('PostgreSQL runs', () => this.sql('select 1').catch(() => null), 120_000, 500);
    await this.sql(`
      create user shop password 'first'; grant all on schema public to shop; set role shop;
      create table products (id int primary key); insert into products values (1);
      create table visits (price int); create table orders (at timestamptz default now());
      create function price() returns int language sql as 'select 1'`);
    if (hasReplica) {
      const source = `-h ${hostAddress(4)} -p ${ports.postgresql} -U postgres`;
      const copy = `${postgres}/pg_basebackup ${source} -D ${site.folder}/data/replica${number} -R -c fast --no-sync`;
      await site.namespace(5).run(`cd /; ${asPostgres} ${copy}`);
      replica.start();
    }
    for (const unit of [...Object.values(others), haproxy]) unit.start();
  }

  async untilServing(): Promise<void> {
    const visit = () => this.site.namespace(outside).run(`curl -fs -m 5 ${this.url}/`);
    await eventually(`${this.name} serves`, () => visit().catch(() => null), 180_000, 1_000);
  }

  python(role: string, port: number, settings: object = {}): string[] {
    const all = JSON.stringify({ ...this.#settings, ...settings });
    return ['/usr/bin/python3', '-u', `${this.site.folder}/shop.py`, role, String(port), all];
  }

  /** Restarts application servers, one after the other, with a bug of shop.py. */
  async release(bug: string, apps = [this.units.app, this.units.secondApp]): Promise<void> {
    for (const app of apps) {
      app.command = this.python('app', this.ports.app, { bug });
      await app.restart();
    }
  }

  /** Writes the settings of PgBouncer, and returns their path. */
  pointPoolerAt(address: string): string {
    const { site, number, ports } = this;
    return site.write(
      `pgbouncer${number}.ini`,
      `[databases]\npostgres = host=${address} port=${ports.postgresql}\n[pgbouncer]\nlisten_addr = 0.0.0.0
listen_port = ${ports.pgbouncer}\nunix_socket_dir =\nauth_type = scram-sha-256\nauth_file = ${site.folder}/users.txt
admin_users = shop\npool_mode = transaction\nmax_client_conn = 500\n`,
    );
  }

  psql(statement: string, port = this.ports.postgresql, user = 'postgres', database = 'postgres'): string[] {
    return [`${postgres}/psql`, '-XAtq', `postgresql://${user}:first@127.0.0.1:${port}/${database}`, '-c', statement];
  }

  sql(statement: string, host = 4): Promise<string> {
    return this.#run(host, this.psql(statement));
  }

  pooler(command: string): Promise<string> {
    return this.#run(4, this.psql(command, this.ports.pgbouncer, 'shop', 'pgbouncer'));
  }

  redis(...command: string[]): Promise<string> {
    return this.#run(5, ['redis-cli', '-p', String(this.ports.redis), ...command]);
  }

  #run(host: number, command: readonly string[]): Promise<string> {
    return this.site.namespace(host).run(command.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' '));
  }
}

/** Waits until the shops serve, and gives each shop `rate` requests a second and `polls` open long polls. */
export async function startTraffic(site: Site, shops: readonly Shop[], rate: number, polls: number): Promise<void> {
  for (const shop of shops) await shop.untilServing();
  const visitors = [process.execPath, join(import.meta.dirname, 'visitors.mjs'), String(rate), String(polls)];
  site.unit(outside, 'visitors', [...visitors, ...shops.map(({ url }) => url)]).start();
}
