/** Two channels on one server get each message once, while their senders are upgraded from the last release. */
import type { NodesResponse } from '@starling/contract';
import { it } from 'vitest';
import { serveTwoChannels } from '../integration/channel-server.ts';
import { type NodeProcess, ProcessNetwork } from '../integration/node-process.ts';
import { fillQueues, queueSettings, today } from './programs.ts';
import { released } from './released-build.ts';
import { lastRelease, skipReason } from './releases.ts';

const poll = { timeout: 200_000, interval: 250 };

it.skipIf(skipReason !== '')(
  `an upgrade from ${lastRelease} repeats no message, and loses no message that a channel is owed${skipReason}`,
  { timeout: 600_000 },
  async ({ expect, onTestFinished }) => {
    const network = await ProcessNetwork.open();
    onTestFinished(() => network.close());
    const channels = await serveTwoChannels(onTestFinished);
    const told = (): string[] => channels.map((channel) => channel.told.join());
    const start = async (name: string, script: string, seeds: readonly string[]): Promise<NodeProcess> => {
      await network.prepare(name);
      const notify = name === 'db-1' ? {} : { STARLING_NOTIFY: channels.map(({ address }) => address).join() };
      const program = await network.prepare(name, seeds, { ...queueSettings(network, name), ...notify });
      const node = network.run({ ...program, script });
      await node.self();
      return node;
    };
    const host = await start('db-1', today.node, []);
    const senders = [
      await start('web-1', released.node, [host.address]),
      await start('web-2', released.node, [host.address]),
    ];
    const upgrade = async (index: number): Promise<void> => {
      await senders[index]?.kill('SIGTERM');
      await start(`web-${index + 1}`, today.node, [host.address]);
      await expect.poll(() => host.get<NodesResponse>('/v1/nodes'), poll).toMatchObject({ counts: { alive: 3 } });
    };

    fillQueues(host, { orders: 5 });
    await expect.poll(told, poll).toEqual(['Warning', 'Warning']);
    await upgrade(0);
    fillQueues(host, { orders: 0 });
    await expect.poll(told, poll).toEqual(['Warning,Resolved', 'Warning,Resolved']);

    channels[1].isFailing = true;
    fillQueues(host, { mails: 5 });
    await expect.poll(told, poll).toEqual(['Warning,Resolved,Warning', 'Warning,Resolved']);
    await upgrade(1);
    channels[1].isFailing = false;
    await expect.poll(told, poll).toEqual(['Warning,Resolved,Warning', 'Warning,Resolved,Warning']);
    fillQueues(host, { mails: 0 });
    await expect.poll(told, poll).toEqual(['Warning,Resolved,Warning,Resolved', 'Warning,Resolved,Warning,Resolved']);
  },
);
