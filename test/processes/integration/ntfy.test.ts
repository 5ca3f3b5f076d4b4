/** A real node sends to a real ntfy server, also with addresses that name no valid topic. */
import { spawn } from 'node:child_process';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { isInstalled } from '../../support/installed.mjs';
import { ntfyCommand, ntfyOrigin, readNtfyMessages } from '../../support/ntfy.ts';
import { ProcessNetwork, requestApi } from './node-process.ts';

const rule = 'the address must end with a topic';

it.runIf(isInstalled('ntfy'))(
  'a node starts with addresses without a topic, and reports exactly those that ntfy rejects',
  async () => {
    const [port] = await freePorts(1);
    const origin = ntfyOrigin('127.0.0.1', port);
    const [program = '', ...args] = ntfyCommand('127.0.0.1', port);
    const ntfy = spawn(program, args, { stdio: 'ignore' });
    onTestFinished(() => void ntfy.kill());
    await expect.poll(async () => (await fetch(`${origin}/v1/health`)).status).toBe(200);

    const validPaths = { plain: '/Topic_1-a', longest: `/${'a'.repeat(64)}?priority=low` };
    const invalidPaths = { none: '/', slash: '/topic/', dot: '/my.topic', long: `/${'a'.repeat(65)}` };
    const addresses = Object.entries({ ...validPaths, ...invalidPaths }).map(
      ([name, path]) => `${name}=ntfy:${origin}${path}`,
    );
    const network = await ProcessNetwork.open();
    onTestFinished(() => network.close());
    const node = await network.start('web-1', [], {
      STARLING_NOTIFY: addresses.join(','),
      STARLING_SAMPLE_INTERVAL: '1s',
      STARLING_PROBES: 'false',
    });

    // The node reports the mistake before it has tried to send anything.
    const readFindings = async () =>
      (await node.get<MonitorNodesResponse>('/v1/nodes'))?.findings?.map(({ sentence }) => sentence).join();
    await expect.poll(readFindings).toContain(rule);

    const { body } = await requestApi(node.program.apiPort, '/v1/notifications/test', network.client, {
      method: 'POST',
    });
    const rejection = expect.stringMatching(`^${rule}.*status 40[04]`);
    expect(JSON.parse(body)).toMatchObject({
      sinks: [
        ...Object.keys(validPaths).map(() => ({ error: null })),
        ...Object.keys(invalidPaths).map(() => ({ error: rejection })),
      ],
    });
    expect(readNtfyMessages(await (await fetch(`${origin}/Topic_1-a/json?poll=1`)).text())).toMatch(/test/i);
  },
);
