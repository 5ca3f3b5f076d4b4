/** Nodes tell people what is wrong, without a hub: half of the nodes can do so, and all nodes but one die. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodesResponse } from '@starling/contract';
import { afterEach, expect, it } from 'vitest';
import { main } from '../../services/cli/src/main.js';
import { noRules } from '../support/cluster-process.js';
import { eventually } from '../support/eventually.js';
import { isThorough } from '../support/repetitions.js';
import { disagreementOf } from './local-nodes.js';
import { type NodeProcess, ProcessNetwork } from './node-process.js';
import { NotificationServer } from './notification-server.js';

/** The senders wait longer for one another soon after their start. */
const toldWithinMs = 60_000;
const survivor = 'node-5';
const otherSenders = ['node-1', 'node-2', ...(isThorough ? ['node-3', 'node-4'] : [])];
const others = ['node-6', 'node-7', 'node-8', ...(isThorough ? ['node-9', 'node-10'] : [])];
const closing: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function startNodes(network: ProcessNetwork, notify: string): Promise<Map<string, NodeProcess>> {
  const rules = join(network.folder, 'rules.json');
  writeFileSync(rules, noRules);
  const settings = { STARLING_RULES: rules, STARLING_SAMPLE_INTERVAL: '1s' };
  // The command line can ask this one without a gateway.
  const first = await network.start(survivor, [], {
    ...settings,
    STARLING_NOTIFY: notify,
    STARLING_API_PLAINTEXT: 'true',
  });
  const nodes = new Map([[survivor, first]]);
  for (const name of [...otherSenders, ...others]) {
    const own = { ...settings, ...(otherSenders.includes(name) && { STARLING_NOTIFY: notify }) };
    nodes.set(name, await network.start(name, [first.address], own));
  }
  return nodes;
}

it('people are told of every node that dies, whichever nodes are left to tell them', async () => {
  const server = await NotificationServer.open();
  closing.push(() => server.close());
  const network = await ProcessNetwork.open();
  closing.push(() => network.close());
  const nodes = await startNodes(network, `http://127.0.0.1:${server.port}/hook?token=hidden`);
  const node = (name: string) => nodes.get(name) as NodeProcess;
  const url = `http://127.0.0.1:${node(survivor).program.apiPort}`;
  const view = async () => {
    const answer = await fetch(`${url}/v1/nodes`).catch(() => null);
    return answer?.ok === true ? ((await answer.json()) as NodesResponse) : null;
  };
  let disagreement = '';
  const agree = async () => (disagreement = disagreementOf(await view(), [...nodes.keys()])) === '';
  await eventually(() => `all nodes agree: ${disagreement}`, agree, 90_000);
  expect(await main(['notify', 'test', '--url', url])).toBe(0);
  expect(server.texts).toEqual([`${survivor}: test notification, no action needed`]);

  const told = (...about: Parameters<NotificationServer['about']>) =>
    eventually(`people are told: ${about.join(' ')}`, () => server.about(...about)[0], toldWithinMs).catch(
      (error: Error) => {
        throw new Error(`${error.message}; they were told: ${server.texts.join('; ')}`, { cause: error });
      },
    );
  const deaths = new Map<string, Promise<unknown>>();
  const kill = (name: string) => {
    void node(name).kill();
    if (!deaths.has(name)) deaths.set(name, told(name, 'missing'));
  };
  const needlesslyRepeated: string[] = [];
  server.onMessage = ({ sender, status, text, findings }) => {
    const previous = findings.flatMap(({ name, cause }) => server.about(name, cause, status));
    if (previous.some((message) => node(message.sender).isRunning)) needlesslyRepeated.push(text);
    // It dies before it can publish that people have the message, so the next one must repeat it.
    if (sender !== survivor) kill(sender);
  };
  const victims = [...otherSenders, ...others];
  const last = victims.pop() as string;
  for (const name of victims) {
    kill(name);
    // Later ones die while the others wait whether this one returns, or whose turn it is to tell people.
    if (name === victims[0]) await deaths.get(name);
    const isNoticed = async () => (await view())?.nodes.some((one) => one.name === name && one.state !== 'alive');
    await eventually(`${survivor} notices the death of ${name}`, isNoticed, toldWithinMs);
  }
  await Promise.all(deaths.values());
  await node(last).kill();
  expect((await told(survivor, 'cut-off')).text).toContain(`cut off from ${last}`);

  const [returned = ''] = otherSenders;
  nodes.set(returned, await network.run(node(returned).program));
  await told(returned, 'missing', 'ended');
  await told(survivor, 'cut-off', 'ended');

  expect(needlesslyRepeated).toEqual([]);
  expect([...nodes.values()].map(({ output }) => output).join('')).not.toContain('hidden');
});
