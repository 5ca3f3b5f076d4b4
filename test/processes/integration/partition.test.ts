/** A network that is cut in two, one that loses UDP, and a host that loses its network. */
import { X509Certificate } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { paths, type PeersResponse } from '@starling/contract';
import type { MonitorDisagreement, MonitorNodesResponse, MonitorStreamMessage } from '@starling/monitor/api';
import { openGateway } from '@starling/gateway';
import { gatewayPlugIn } from '@starling/monitor/gateway';
import { createLog } from '@starling/runtime';
import { checkCertificates, TrustedRoots } from '@starling/runtime/certificates';
import { afterEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { noRules } from '../../support/cluster-process.ts';
import { eventually } from '../../support/eventually.ts';
import { isThorough } from '../../support/repetitions.ts';
import { disagreementOf, failedIn } from './local-nodes.ts';
import { cluster, type NodeProcess, ProcessNetwork } from './node-process.ts';
import { NotificationServer } from './notification-server.ts';
import { PartitionedNetwork, namespaceSkipReason, sharedTestHost } from './network-partition.ts';

const reason = namespaceSkipReason();
const perSide = isThorough ? 5 : 2;
const deadlineMs = 90_000;
/** For a busy machine, milliseconds. */
const busyMs = 480_000;
const closing: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

describe.skipIf(reason !== '')(`A partitioned network${reason}`, () => {
  async function agree(nodes: readonly NodeProcess[]): Promise<void> {
    const names = nodes.map(({ program }) => program.name);
    for (const node of nodes) {
      let disagreement = '';
      const sees = async () =>
        (disagreement = disagreementOf(await node.get<MonitorNodesResponse>('/v1/nodes'), names)) === '';
      await eventually(`${node.program.name} agrees with ${nodes.length} nodes`, sees, deadlineMs).catch(
        (error: Error) => {
          throw new Error(`${error.message}: ${disagreement}`, { cause: error });
        },
      );
    }
  }

  /** Starts so many nodes on each side, and waits until all agree. */
  async function start(...counts: readonly [left: number, right: number]) {
    const server = await NotificationServer.open();
    closing.push(() => server.close());
    const partition = new PartitionedNetwork();
    closing.push(() => partition.close());
    const network = await ProcessNetwork.open();
    closing.push(() => network.close());
    const rules = join(network.folder, 'rules.json');
    writeFileSync(rules, noRules);
    const nodes: NodeProcess[][] = [];
    const seeds = partition.sides.map(({ address }) => `${address(1)}:9740`);
    for (const [i, side] of partition.sides.entries()) {
      const started: NodeProcess[] = [];
      for (let number = 1; number <= (counts[i] ?? 0); number++) {
        const listen = `${side.address(number)}:9740`;
        const program = await network.prepare(`${side.name}-${number}`, seeds, {
          STARLING_LISTEN: listen,
          // In the largest network, each node seeks three peers, so not all nodes are connected to each other.
          STARLING_CONNECTION_RATIO: String(3 / (2 * perSide)),
          STARLING_RULES: rules,
          STARLING_NOTIFY: `http://${sharedTestHost}:${server.port}`,
        });
        started.push(
          network.run({
            ...program,
            address: listen,
            apiHost: side.apiHost,
            prefix: side.command,
            settings: { ...program.settings, STARLING_API_LISTEN: `${side.apiHost}:${program.apiPort}` },
          }),
        );
      }
      nodes.push(started);
    }
    const [left = [], right = []] = nodes;
    const all = [...left, ...right];
    await agree(all);
    return { partition, server, network, left, right, all };
  }

  /** The newest message of a gateway about a disagreement between these nodes. */
  async function watchDisagreement(network: ProcessNetwork, one: NodeProcess, other: NodeProcess) {
    const pageDir = join(network.folder, 'page');
    mkdirSync(pageDir);
    writeFileSync(join(pageDir, 'index.html'), '');
    const { cert, key, ca } = network.client;
    const roots = new TrustedRoots([new X509Certificate(ca)]);
    const files = { leafPem: cert, keyPem: key, leafName: 'certificate', keyName: 'key' };
    const targetOf = ({ program: { name, apiHost, apiPort } }: NodeProcess) => ({
      name,
      url: new URL(`https://${apiHost}:${apiPort}`),
    });
    const gateway = await openGateway({
      plugIn: gatewayPlugIn,
      settings: {
        ...{ cluster, listen: { host: '127.0.0.1', port: 0 }, allowedHosts: [] },
        targets: [targetOf(one), targetOf(other)],
      },
      certificates: checkCertificates(files, roots, { cluster, nodeId: null }),
      ...{ pageDir, log: createLog({ level: 'warn', format: 'json' }, process.stderr), logLinesDropped: () => 0 },
      random: Math.random,
    });
    closing.push(() => gateway.close());
    let newest: MonitorDisagreement | null = null;
    const page = new WebSocket(`ws://127.0.0.1:${gateway.address.port}${paths.stream}`);
    page.on('message', (data: Buffer) => {
      const message = JSON.parse(data.toString('utf8')) as MonitorStreamMessage;
      if (message.type === 'disagreement') newest = message.disagreement;
    });
    return () => newest;
  }

  it(
    'agrees within each half, which tells people once, and as a whole after the partition',
    { timeout: busyMs },
    async () => {
      const { partition, server, network, left, right, all } = await start(perSide, perSide);
      const disagreement = await watchDisagreement(network, left[0] as NodeProcess, right[0] as NodeProcess);
      const crossed = async () =>
        (
          await Promise.all(
            left.map(async (node) =>
              (await node.nodes()).filter(({ name, hops }) => name.startsWith('right') && hops > 0),
            ),
          )
        ).flat().length;
      expect(await crossed()).toBe(perSide * perSide);

      partition.split();
      await Promise.all([agree(left), agree(right)]);
      const lost = right
        .map(({ program }) => program.name)
        .sort()
        .join();
      for (const node of left)
        await eventually(
          `${node.program.name} judges the other half failed`,
          async () => failedIn(await node.get<MonitorNodesResponse>('/v1/nodes')).join() === lost,
          deadlineMs,
        );
      const hasTold = (status: 'begun' | 'ended') =>
        eventually(
          `both sides tell people: ${status}`,
          () => all.every(({ program }) => server.about(program.name, 'missing', status).length > 0),
          deadlineMs,
        );
      await hasTold('begun');
      await eventually(
        'the gateway sees that the halves disagree',
        () => disagreement()?.total === 2 * perSide,
        deadlineMs,
      );
      expect(disagreement()).toMatchObject({ shown: 'left-1', other: 'right-1' });

      partition.heal();
      await agree(all);
      await hasTold('ended');
      await eventually('the gateway sees that all agree', () => disagreement() === null, deadlineMs);
      const side = (name: string, other: string) =>
        expect.stringMatching(
          `^(${name}-\\d is missing, since .* UTC; it may only be cut off from ${other}-\\d[^\\n]* and (${perSide - 1} more|${other}-\\d)(\\nTry first: ping .*)?(\\n|$)){${perSide}}$`,
        ) as string;
      expect(server.texts.filter((text) => !text.startsWith('Resolved')).sort()).toEqual([
        side('left', 'right'),
        side('right', 'left'),
      ]);
      for (const node of all) expect(node.isRunning, node.output).toBe(true);
    },
  );

  it(
    'uses TCP while UDP is blocked, and a host that loses its network judges no other host failed',
    { timeout: busyMs },
    async () => {
      const { partition, server, left, right, all } = await start(1, 2);
      /** Reasons of the connections between the sides; null for QUIC. */
      const crossing = async () => {
        const peers = await Promise.all(
          left.map(async (node) => (await node.get<PeersResponse>('/v1/peers'))?.peers ?? []),
        );
        return peers
          .flat()
          .filter(({ name }) => name?.startsWith('right') === true)
          .map(({ tcpReason }) => tcpReason ?? null);
      };
      const cross = (reason: string | null) =>
        eventually(
          `connections cross with the reason ${reason}`,
          async () => {
            const reasons = await crossing();
            return reasons.length > 0 && reasons.every((one) => one === reason);
          },
          deadlineMs,
        );
      await cross(null);
      partition.blockUdp();
      await cross('udp-unanswered');
      await agree(all);
      partition.allowUdp();
      await cross(null);
      await agree(all);
      for (const node of [...left, ...right]) expect(node.output).not.toContain('Node is missing');

      partition.split();
      for (const node of right)
        await eventually(
          `${node.program.name} judges left-1 failed`,
          async () => failedIn(await node.get<MonitorNodesResponse>('/v1/nodes')).join() === 'left-1',
          deadlineMs,
        );
      const [message] = await eventually(
        'left-1 tells people which side it has lost',
        () => {
          const messages = server.messages.filter(({ findings }) => findings.some(({ cause }) => cause === 'cut-off'));
          return messages.length > 0 && messages;
        },
        deadlineMs,
      );
      expect(message?.text).toMatch(/right-\d and right-\d are unreachable from left-1, since /);
      partition.heal();
      await agree(all);
      expect(left[0]?.output).toContain('Node is suspect');
      expect(left[0]?.output).not.toContain('Node is missing');
    },
  );
});
