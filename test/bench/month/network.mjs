/** Three real nodes with different work, a checked site and a chat. Start them only in a new network namespace. */
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAuthority } from '../../../services/cli/src/authority/authority.ts';
import { cluster } from '../bench-node.mjs';
import { cpuMsOf } from '../proc.mjs';
import { issue, loadRulesOff, prepareNode, RealNode } from '../scale/real-node.mjs';
import { BusyHost } from './busy-host.mjs';

/** The sender notifies, and is read and scraped. The host runs the services. The edge has a bad link. */
export const roles = ['sender', 'host', 'edge'];
const rules = { ...loadRulesOff, queue: { metric: 'queue_length', above: 10, optional: true } };

export class Network {
  /** The running nodes by name, each with its settings. */
  members = new Map();
  messageCount = 0;
  isSiteBroken = false;
  #folder;
  #program;
  #authority;

  constructor(folder, program) {
    this.#folder = folder;
    this.#program = program;
    for (const role of roles) mkdirSync(join(folder, 'metrics', role), { recursive: true });
    this.host = new BusyHost(folder);
  }

  get sender() {
    return this.members.get('sender').node;
  }

  async start() {
    this.#authority = await openAuthority(this.#folder, cluster);
    const site = await serve(() => (this.isSiteBroken ? 500 : 200));
    const chat = await serve(() => {
      this.messageCount += 1;
      return 200;
    });
    writeFileSync(join(this.#folder, 'policy.json'), JSON.stringify({ rules, checks: { shop: { url: site } } }));
    const settingsByRole = { sender: { STARLING_NOTIFY: chat }, host: this.host.settings };
    for (const role of roles)
      await this.add(role, { ...settingsByRole[role], STARLING_TEXTFILES: join(this.#folder, 'metrics', role) });
    for (let attempt = 0; JSON.parse(await this.sender.get('/v1/nodes'))?.counts.alive !== roles.length; attempt++) {
      if (attempt === 60) throw new Error('the nodes have not joined');
      await sleep(1_000);
    }
    // The first request and the first message load code, which is no growth.
    await this.post('/v1/notifications/test');
  }

  async add(name, furtherSettings) {
    const seeds = roles.flatMap((role) => this.members.get(role)?.settings.STARLING_LISTEN ?? []);
    const { tls, settings } = await prepareNode({ folder: this.#folder, authority: this.#authority, name, seeds });
    const common = { STARLING_POLICY: join(this.#folder, 'policy.json'), STARLING_PROBES: 'true' };
    Object.assign(settings, common, furtherSettings);
    const node = new RealNode({ tls, settings, program: this.#program });
    this.members.set(name, { node, settings });
    return node;
  }

  issueCertificate(name, path = `leaf/${name}`) {
    return issue({ folder: this.#folder, authority: this.#authority, name, path });
  }

  /** The numbered queues are spread over the nodes. A length above 10 is a finding, and null removes the series. */
  setQueueLength(number, length) {
    const file = join(this.#folder, 'metrics', roles[number % roles.length], `queue-${number}.prom`);
    if (length === null) return rmSync(file);
    writeFileSync(`${file}.new`, `queue_length{queue="queue-${number}"} ${length}\n`);
    return renameSync(`${file}.new`, file);
  }

  /** Sends an action to the sender's API, as a gateway does. */
  async post(path) {
    const { chainPem, keyPem, rootsPem } = await this.issueCertificate('gateway', 'gateway/bench');
    const tls = { cert: chainPem, key: keyPem, ca: rootsPem, checkServerIdentity: () => undefined };
    const url = `https://${this.members.get('sender').settings.STARLING_API_LISTEN}${path}`;
    const [response] = await once(request(url, { ...tls, method: 'POST', agent: false }).end(), 'response');
    const body = Buffer.concat(await response.toArray());
    if (response.statusCode >= 300) throw new Error(`${path}: ${body}`);
  }

  /** Returns the cost of each role, and the keys of the open findings. Nothing reads a node while its CPU time counts. */
  async measure(spanMs) {
    const costs = await Promise.all(roles.map((role) => measureNode(this.members.get(role).node, spanMs)));
    const { findings } = JSON.parse(await this.sender.get('/v1/findings'));
    return { costs, findings: findings.map(({ name, id }) => `${name}/${id}`) };
  }

  async stop() {
    await Promise.all([...this.members.values()].map(({ node }) => node.stop()));
  }
}

async function serve(chooseStatus) {
  const server = createServer((incoming, response) => {
    incoming.resume();
    response.writeHead(chooseStatus()).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${server.address().port}/`;
}

/** Garbage and open files come and go, so the memory is a mean, and the descriptors are the least of all readings. */
async function measureNode(node, spanMs) {
  const readings = 20;
  const cpuMsBefore = cpuMsOf(node.pid);
  let anonymousMiB = 0;
  let descriptors = Infinity;
  for (let i = 0; i < readings; i++) {
    await sleep(spanMs / readings);
    anonymousMiB += /RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, 'utf8'))[1] / 1_024 / readings;
    descriptors = Math.min(descriptors, readdirSync(`/proc/${node.pid}/fd`).length);
  }
  const cpuPercent = (100 * (cpuMsOf(node.pid) - cpuMsBefore)) / spanMs;
  const series = String(await node.get('/metrics')).match(/^\w/gm).length;
  return { anonymousMiB, descriptors, cpuPercent, series };
}
