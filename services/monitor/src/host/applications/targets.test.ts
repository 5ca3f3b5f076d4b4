import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { OwnPod } from '../../platform/kubernetes/cluster.ts';
import { parseContainers } from '../../machine/engine-api.ts';
import { type ContainerHost, findContainerTargets } from './container-targets.ts';
import { readDeclaration } from './declaration.ts';
import { findPodTargets } from './pod-targets.ts';
import type { Page, Target } from './target.ts';

const describeTarget = ({ service, page }: Target): string =>
  `${service} ${page === null ? 'waits' : 'reason' in page ? page.text : `${page.address}:${page.port}${page.path}`}`;

describe('the label', () => {
  it('has the effect that each row of the manual states', () => {
    const manual = readFileSync(new URL('../../../../../docs/reference/metrics.md', import.meta.url), 'utf8');
    const rows = [...manual.matchAll(/^\| (`starling\.metrics: .*?) +\| (.*?) +\| (.*?) +\|$/gm)];
    expect(rows).toHaveLength(6);
    for (const [, given = '', request = '', metrics = ''] of rows) {
      const labels = Object.fromEntries(
        Array.from(given.matchAll(/`(\S+): "(.*?)"`/g), ([, key, value]) => [key, value]),
      );
      const result = readDeclaration(labels, [{ name: 'admin', port: 9_901 }], false);
      const effect = result?.ok
        ? [result.value.port + result.value.path, result.value.selection.join(', ') || 'all']
        : result;
      expect(effect ?? ['none', 'none']).toEqual([request, metrics].map((cell) => cell.replaceAll('`', '')));
    }
  });

  it('follows prometheus.io/scrape only if the owner has asked for that', () => {
    const labels = { 'prometheus.io/scrape': 'true', 'prometheus.io/port': '81', 'prometheus.io/path': 'stats' };
    expect(readDeclaration(labels, [], false)).toBeNull();
    expect(readDeclaration(labels, [], true)).toEqual({ ok: true, value: { port: 81, path: '/stats', selection: [] } });
    expect(readDeclaration({ ...labels, 'starling.metrics': 'off' }, [], true)).toBeNull();
    expect(readDeclaration({ ...labels, 'prometheus.io/scrape': 'false' }, [], true)).toBeNull();
  });

  type Rejection = [text: string, others: Record<string, string>, reason: string];
  it.each<Rejection>([
    ...['', '0', '65536', 'db.example:80', 'http://db.example/', '80,queue_length'].map((text): Rejection => [
      text,
      {},
      'must begin with a port',
    ]),
    ['80//db.example/', {}, 'no plain path'],
    ['80 queue{a="b"}', {}, 'only names of metrics'],
    ['on', {}, 'prometheus.io/port is missing'],
    ['on', { 'prometheus.io/port': '80', 'prometheus.io/path': 'http://db.example/' }, 'no plain path'],
    ['on', { 'prometheus.io/port': '80', 'prometheus.io/path': '/a b' }, 'no plain path'],
    ['on', { 'prometheus.io/port': '80', 'prometheus.io/scheme': 'https' }, 'only plain HTTP'],
  ])('"%s" beside %j is rejected with its reason', (text, others, reason) => {
    expect(readDeclaration({ 'starling.metrics': text, ...others }, [], false)).toEqual({
      ok: false,
      reason: expect.stringContaining(reason),
    });
  });
});

describe('containers', () => {
  const compose = (number: number, oneoff = 'False') =>
    Object.fromEntries(
      Object.entries({ project: 'shop', service: 'web', 'container-number': `${number}`, oneoff }).map(
        ([key, value]) => [`com.docker.compose.${key}`, value],
      ),
    );
  const entry = (Id: string, IPAddress: string, labels: object = {}, more: object = {}): object => ({
    Id,
    Names: [`/${Id}`],
    ImageID: '',
    State: 'running',
    Status: 'Up 1 second',
    Labels: { 'starling.metrics': '9100', ...labels },
    NetworkSettings: { Networks: { default: { IPAddress } } },
    ...more,
  });
  function hostWith(...entries: object[]) {
    const engine = {
      containers: parseContainers(JSON.stringify(entries)),
      error: null as string | null,
      runOf: () => undefined,
    };
    const ports = [{ name: '9200', owner: { traits: { unit: 'elasticsearch.service' } } }];
    const interfaces = () => ({ docker0: [{ address: '172.17.0.1', cidr: '172.17.0.1/16', internal: false }] });
    const host = { engine, interfaces, inventory: () => ({ ports: async () => ports }) } as unknown as ContainerHost;
    return { engine, find: () => findContainerTargets(host, false) };
  }

  it('are requested at their own address, under the name of their service', async () => {
    const onHost = { HostConfig: { NetworkMode: 'host' } };
    const { find } = hostWith(
      entry('a', '172.17.0.2', compose(1)),
      entry('b', '172.17.0.3', compose(2)),
      entry('one-off', '172.17.0.4', compose(1, 'True')),
      entry('vpn', '172.17.0.5', { 'starling.metrics': undefined }),
      entry('behind-vpn', '', {}, { HostConfig: { NetworkMode: 'container:vpn' } }),
      entry('rootless', '10.0.2.100'),
      entry('published', '10.0.2.100', {}, { Ports: [{ PrivatePort: 9_100, PublicPort: 19_100, Type: 'tcp' }] }),
      entry('on-host', '', {}, onHost),
      entry('mistaken', '', { 'starling.metrics': '9200' }, onHost),
      entry('paused', '172.17.0.6', {}, { State: 'paused' }),
    );
    expect((await find()).map(describeTarget)).toEqual([
      'shop/web 172.17.0.2:9100/metrics',
      'shop/web 172.17.0.3:9100/metrics',
      'behind-vpn 172.17.0.5:9100/metrics',
      'rootless the node is on none of its networks; publish port 9100',
      'published 127.0.0.1:19100/metrics',
      'on-host 127.0.0.1:9100/metrics',
      'mistaken port 9200 belongs to another service',
      'paused waits',
    ]);
  });

  it('lose their address when they end, and are not requested while the engine is silent', async () => {
    const { engine, find } = hostWith(entry('a', '172.17.0.2'));
    const page = (await find())[0]?.page as Page;
    engine.error = 'connection refused';
    expect((await find()).map(describeTarget)).toEqual(['a the engine does not answer']);
    expect(page.isStillOwn()).toBe(true);
    engine.containers = parseContainers(JSON.stringify([entry('b', '172.17.0.2')]));
    expect(page.isStillOwn()).toBe(false);
  });
});

describe('pods', () => {
  const pod = (name: string, address: string | null, more: Partial<OwnPod> = {}): OwnPod => ({
    uid: name,
    name,
    address,
    phase: 'running',
    isReady: true,
    usesHostNetwork: false,
    ports: [],
    metricsLabels: { 'starling.metrics': '9100' },
    ...more,
  });
  const find = (pods: OwnPod[], isCurrent = true): Target[] =>
    findPodTargets(
      {
        watch: { pods: () => pods, isCurrent: () => isCurrent },
        isWatchedNamespace: (namespace) => namespace === 'shop',
        runsHere: (uid) => uid === 'shop/here',
      },
      false,
    );

  it('are requested at an address that is theirs alone, under the name of their workload', () => {
    const pods = [
      pod('shop/api-7d9f8b6c5d-x2kqz', '10.244.0.2'),
      pod('shop/done', '10.244.0.2', { phase: 'ended' }),
      pod('shop/new', null, { phase: 'waiting' }),
      pod('shop/stale', '10.244.0.3'),
      pod('bank/vault', '10.244.0.3'),
      pod('shop/agent', '10.0.0.1', { usesHostNetwork: true, ports: [{ name: '', port: 9_100 }] }),
      pod('shop/undeclared', '10.0.0.1', { usesHostNetwork: true }),
    ];
    expect(find(pods).map(describeTarget)).toEqual([
      'shop/api 10.244.0.2:9100/metrics',
      'shop/new waits',
      'shop/stale another pod claims its address',
      'shop/agent 10.0.0.1:9100/metrics',
      'shop/undeclared with hostNetwork, port 9100 must be a containerPort',
    ]);
    const page = find(pods)[0]?.page as Page;
    pods[0] = pod('shop/next', '10.244.0.2');
    expect(page.isStillOwn()).toBe(false);
  });

  it('are requested without the API server only while they are seen on the machine', () => {
    expect(find([pod('shop/here', '10.244.0.2'), pod('shop/gone', '10.244.0.3')], false).map(describeTarget)).toEqual([
      'shop/here 10.244.0.2:9100/metrics',
      'shop/gone no answer from the API server',
    ]);
  });
});
