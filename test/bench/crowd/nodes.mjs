/** Many real nodes with default settings on loopback. The first three send notifications to a local webhook. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAuthority } from '../../../services/cli/dist/authority/authority.js';
import { freePorts } from '../../../services/cli/dist/cluster/free-ports.js';
import { cluster } from '../bench-node.mjs';
import { issue, loadRulesOff, prepareNode, RealNode } from '../scale/real-node.mjs';

const senderCount = 3;
const rules = {
  ...loadRulesOff,
  queue: { metric: 'queue_length', above: 10, optional: true },
};

export class Crowd {
  nodes = [];
  /** The texts that the webhook has received. */
  messages = [];
  #folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  #settings = [];
  #program;
  #authority;
  #gateway;
  #webhook = createServer(async (request, response) => {
    this.messages.push(JSON.parse(Buffer.concat(await request.toArray())).text);
    response.end();
  });

  static async start({ program, size, pauseMs }) {
    const crowd = new Crowd();
    crowd.#program = program;
    try {
      crowd.#authority = await openAuthority(crowd.#folder, cluster);
      writeFileSync(join(crowd.#folder, 'rules.json'), JSON.stringify(rules));
      await once(crowd.#webhook.listen(0, '127.0.0.1'), 'listening');
      for (let i = 0; i < size; i++) await Promise.all([crowd.#add(), sleep(pauseMs)]);
      return crowd;
    } catch (error) {
      await crowd.stop();
      throw error;
    }
  }

  async #add() {
    const name = `node-${this.nodes.length}`;
    const seeds = this.#settings.slice(0, 3).map((settings) => settings.STARLING_LISTEN);
    const { tls, settings } = await prepareNode({ folder: this.#folder, authority: this.#authority, name, seeds });
    settings.STARLING_RULES = join(this.#folder, 'rules.json');
    settings.STARLING_TEXTFILES = join(this.#folder, `metrics-${name}`);
    mkdirSync(settings.STARLING_TEXTFILES);
    if (this.nodes.length < senderCount) settings.STARLING_NOTIFY = `http://127.0.0.1:${this.#webhook.address().port}/`;
    this.#settings.push(settings);
    this.nodes.push(new RealNode({ tls, settings, program: this.#program }));
  }

  /** Starts a gateway whose only target is this node. */
  async startGateway(index) {
    await issue({ folder: this.#folder, authority: this.#authority, name: 'gateway', path: 'gateway/bench' });
    const [port, metricsPort] = await freePorts(2);
    const env = {
      STARLING_CLUSTER: cluster,
      STARLING_TRUST_DIR: join(this.#folder, 'trust'),
      STARLING_CERTIFICATE_DIR: join(this.#folder, 'gateway'),
      STARLING_GATEWAY_LISTEN: `127.0.0.1:${port}`,
      STARLING_METRICS_LISTEN: `127.0.0.1:${metricsPort}`,
      STARLING_GATEWAY_TARGETS: `node-${index}=https://${this.#settings[index].STARLING_API_LISTEN}`,
    };
    const program = this.#program.replace(/services\/node\/(?!.*services\/node\/)/, 'services/gateway/');
    this.#gateway = spawn(process.execPath, [program], { env, stdio: 'ignore' });
  }

  async stopGateway() {
    if (this.#gateway.exitCode !== null) throw new Error(`the gateway ended with exit code ${this.#gateway.exitCode}`);
    this.#gateway.kill();
    await once(this.#gateway, 'exit');
  }

  raiseCondition(index) {
    writeFileSync(join(this.#settings[index].STARLING_TEXTFILES, 'queue.prom'), 'queue_length 20\n');
  }

  async stop() {
    this.#gateway?.kill();
    this.#webhook.close();
    await Promise.all(this.nodes.map((node) => node.stop()));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** The CPU time of all threads of a process, which the scheduler counts in nanoseconds. */
export function cpuMsOf({ pid }) {
  const threadMs = (thread) => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')[0] / 1e6;
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + threadMs(thread), 0);
}
