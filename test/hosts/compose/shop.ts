/** A Compose project of HAProxy, an application and Redis. Only the proxy has a published port. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Engine } from './engine.ts';

const application = `
  const net = require('net');
  process.on('SIGTERM', () => process.exit(0));
  require('http').createServer(({ url }, response) => {
    if (url === '/metrics') return response.end('queue_length 7\\nunselected 1\\n');
    const fail = (error) => (console.error('ERROR: cannot use db:6379:', String(error).trim()), response.writeHead(500).end());
    const db = net.connect(6379, 'db').setTimeout(2000, () => db.destroy(new Error('timeout'))).on('error', fail);
    db.once('data', (answer) => (db.end(), answer[0] === 58 ? response.end('ok') : fail(answer))).write('INCR visits\\r\\n');
  }).listen(8000);`;

const proxy = `
global
  nbthread 1
  maxconn 200
resolvers docker
  nameserver engine 127.0.0.11:53
  hold valid 1s
listen shop
  mode http
  bind :80
  retries 3
  timeout connect 2s
  timeout client 30s
  timeout server 30s
  server web web:8000 resolvers docker init-addr last,libc,none
`;

/** The database crashes a second after each start while the file /tmp/broken exists in its container. */
const database =
  'if [ -e /tmp/broken ]; then sleep 1; echo "FATAL: bad file format reading the append only file"; exit 1; fi; exec redis-server --save "" --protected-mode no';

export async function makeShopImage(engine: Engine): Promise<void> {
  writeFileSync(join(engine.folder, 'web.js'), application);
  writeFileSync(join(engine.folder, 'haproxy.cfg'), proxy);
  const programs = [process.execPath, '/usr/sbin/haproxy', '/usr/bin/redis-server', '/usr/bin/redis-cli'];
  await engine.makeImage('shop:0', programs, 'cp ../web.js ../haproxy.cfg .');
}

export class Shop {
  readonly name: string;
  readonly port: number;
  readonly #engine: Engine;

  constructor(engine: Engine, name: string, port: number, restartOfDatabase = 'unless-stopped') {
    this.name = name;
    this.port = port;
    this.#engine = engine;
    const common = { image: 'shop:${VERSION:-0}', restart: 'unless-stopped', stop_grace_period: '2s' };
    const services = {
      proxy: { ...common, image: 'shop:0', command: ['haproxy', '-db', '-f', '/haproxy.cfg'], ports: [`${port}:80`] },
      web: {
        ...common,
        command: ['node', '/web.js'],
        environment: { API_KEY: 'secret-of-the-shop' },
        labels: { 'starling.metrics': '8000 queue_length' },
      },
      db: {
        ...common,
        command: ['sh', '-c', database],
        restart: restartOfDatabase,
        expose: ['6379'],
        healthcheck: {
          test: 'redis-cli incr health | grep -qx "[0-9][0-9]*"',
          interval: '5s',
          timeout: '3s',
          retries: 2,
        },
      },
    };
    writeFileSync(join(engine.folder, `${name}.json`), JSON.stringify({ name, services }));
  }

  compose(args: string, version = 0): Promise<string> {
    return this.#engine.run(`VERSION=${version} docker compose -f ${this.name}.json ${args}`);
  }

  /** Builds a new image for the application and the database, and deploys the image. */
  async deploy(version: number): Promise<void> {
    await this.#engine.run(`printf 'FROM shop:0\\nLABEL version=${version}' | docker build -q -t shop:${version} -`);
    await this.compose('up -d', version);
  }
}
