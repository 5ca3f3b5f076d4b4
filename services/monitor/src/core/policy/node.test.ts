import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodeStatus } from '@starling/contract';
import { type EntrySigner, type ReplicatedEntry, signEntry } from '@starling/gossip/format';
import type { MonitorRouteHandlers } from '@starling/monitor/api';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RulesSource } from '../rules/rules-source.ts';
import { contextOf } from '../feature/context.fixture.ts';
import { settingsOf } from '../../../../telemetry/src/feature/context.fixture.ts';
import { finderViewOf } from '../findings/finder.ts';
import { openSystemHost } from '@starling/telemetry/machine';
import { createSigner } from '../../../../telemetry/src/replicated/replicated.fixture.ts';
import { MemoryDirectory, VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { policyFeature } from './node.ts';
import { packPolicy, policyVersionOf } from './packing.ts';
import { validPolicy } from './policy.fixture.ts';
import { ruleSetFor } from './policy.ts';
import { policyEntryKey, policyKind, type PolicyStatus, policyStatusKind } from './record.ts';

const operator = createSigner();
const checking = (...names: string[]) => `checks:\n${names.map((name) => `  ${name}: http://${name}\n`).join('')}`;
const signed = (text: string, nowMs: number, signer: EntrySigner = operator): ReplicatedEntry =>
  signEntry(
    { cluster: 'starling', kind: policyKind },
    { key: policyEntryKey, expiresAtMs: null, value: packPolicy(text) },
    signer,
    { nowMs },
  );

function temporaryFile(text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'starling-policy-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'file'), text);
  return join(folder, 'file');
}

/** Starts the policy feature of one node, in a network that also has the nodes `old` and `other`. */
async function start(path: string | null = null) {
  const time = new VirtualTime(1_000);
  const statuses = new Map<string, PolicyStatus>();
  const labels = { current: {} };
  const work: unknown[] = [];
  const nodes = ['self', 'old', 'other'].map((id) => ({ id, name: id, state: 'alive', labels: {} }) as NodeStatus);
  const network = {
    asOf: () => ({ node: 'self', name: 'self', time: '' }),
    statuses: () => nodes,
    record: <Value>(kind: unknown, id: string) => (kind === policyStatusKind ? statuses.get(id) : undefined) as Value,
  };
  let onRecord = (_node: string, _entries: readonly ReplicatedEntry[]) => {};
  const context = contextOf(
    {
      settings: settingsOf(policyFeature, { policy: path, operatorKeys: [operator.id] }),
      self: { labels: () => labels.current },
      machine: { host: openSystemHost() },
      guard: (call) => void work.push(call()),
      publish: (kind, value) =>
        void (kind.number === policyStatusKind.number && statuses.set('self', value as PolicyStatus)),
      network: { ...network, onRecord: (_, listener) => (onRecord = listener as typeof onRecord) },
    },
    new MemoryDirectory(time),
  );
  const feature = await policyFeature.start(context);
  onTestFinished(() => feature.stop?.());
  const handlers = feature.handlers as MonitorRouteHandlers;
  return {
    statuses,
    labels,
    policy: () => feature.offers.policy(),
    checks: () => feature.offers.policy()?.checks.map(({ name }) => name),
    texts: () =>
      feature.findings?.(finderViewOf({ asOf: network.asOf(), nodes, record: network.record })).map(({ text }) => text),
    describe: () => handlers.getPolicy({ params: {}, query: {} }),
    apply: (entry: ReplicatedEntry, replaces: string) =>
      handlers.applyPolicy({
        params: {},
        query: { entry: Buffer.from(policyKind.encode([entry])).toString('base64url'), replaces },
      }),
    receive: async (entry: ReplicatedEntry) => {
      onRecord('other', [entry]);
      await Promise.all(work);
    },
    editFile: async (text: string) => {
      writeFileSync(path ?? '', text);
      const before = statuses.get('self');
      const received = async () => {
        await time.advance(1_000);
        return statuses.get('self');
      };
      await expect.poll(received, { interval: 1 }).not.toBe(before);
    },
  };
}

describe('a signed policy', () => {
  it('gossip brings a newer policy, but neither an older one, a forged one nor one of a member', async () => {
    const node = await start();
    await node.receive(signed(checking('first'), 10));
    await node.receive(signed(checking('older'), 9));
    await node.receive(signed(checking('member'), 11, createSigner()));
    await node.receive({ ...signed(checking('first'), 12), value: packPolicy(checking('forged')) });
    expect(node.checks()).toEqual(['first']);
    await node.receive(signed(checking('newer'), 11));
    expect(node.checks()).toEqual(['newer']);
  });

  it('an edit of a policy that has been replaced meanwhile is rejected', async () => {
    const node = await start();
    await node.apply(signed(checking('first'), 10), '');
    await expect(node.apply(signed(checking('second'), 11), '')).rejects.toThrow('somebody else has just applied');
    await node.apply(signed(checking('third'), 12), policyVersionOf(checking('first')));
    expect(node.checks()).toEqual(['third']);
  });

  it('of two edits that arrive together, the second is rejected', async () => {
    const node = await start();
    const edits = ['first', 'second'].map(async (name, index) => node.apply(signed(checking(name), 10 + index), ''));
    expect(await Promise.allSettled(edits)).toMatchObject([{ status: 'fulfilled' }, { status: 'rejected' }]);
    expect(node.checks()).toEqual(['first']);
  });

  it('a node skips an item of a later release, reports it, and does not count as having applied the policy', async () => {
    const node = await start();
    await node.receive(signed(`${checking('shop')}  queue: amqp://broker\n`, 10));
    expect(node.checks()).toEqual(['shop']);
    expect(node.texts()).toEqual([expect.stringMatching(/in full on self: check queue: .*\(line 3\)$/)]);
    expect(await node.describe()).toMatchObject({
      appliedBy: 0,
      pending: [{ reason: 'error' }, { name: 'old', reason: 'unconfirmed' }, { name: 'other', reason: 'unconfirmed' }],
    });
  });

  it('the rules follow labels that arrive after the start', async () => {
    const node = await start();
    await node.receive(signed('rules: { temperature: { above: 70, on: { zone: a } } }', 10));
    expect(node.policy()).toBe(node.policy());
    expect(node.policy()?.ruleSet.rules['temperature']?.above).toBe(90);
    node.labels.current = { zone: 'a' };
    expect(node.policy()?.ruleSet.rules['temperature']?.above).toBe(70);
  });
});

describe('a policy file', () => {
  it('an edit takes effect, and an error or an emptied file changes nothing', async () => {
    const node = await start(temporaryFile(checking('first')));
    await node.editFile(`${checking('second')}  broken: 7\n`);
    expect([node.checks(), node.texts()]).toEqual([['first'], [expect.stringContaining('(line 3)')]]);
    await node.editFile('');
    expect([node.checks(), node.texts()]).toEqual([['first'], [expect.stringContaining('it is empty')]]);
    await node.editFile(checking('third'));
    expect([node.checks(), node.texts()]).toEqual([['third'], []]);
  });

  it('a node starts with a missing file, and reports the file', async () => {
    const node = await start(`${temporaryFile('')}-missing`);
    expect(node.texts()).toEqual([expect.stringContaining('the file cannot be read')]);
  });

  it('a file with content replaces the signed policy, and an empty policy in the file does not', async () => {
    const node = await start(temporaryFile('{}'));
    await node.receive(signed(checking('signed'), 10));
    expect(node.checks()).toEqual(['signed']);
    await node.editFile(checking('file'));
    expect(node.checks()).toEqual(['file']);
    await expect(node.apply(signed('{}', 11), '')).rejects.toThrow('STARLING_POLICY');
  });
});

it('the rules file stays on top of a new policy, and a rule that the policy drops does not stop the node', async () => {
  const baseOf = async (rules: object) => ruleSetFor(await validPolicy({ rules }), { name: 'self', labels: {} });
  const file = '{ "queue": { "above": 50 } }';
  const source = new RulesSource(await baseOf({ queue: { metric: 'queue', above: 10 } }));
  source.setFile(file);
  source.setBase(await baseOf({ queue: { metric: 'queue', above: 20, critical: 99 } }));
  expect(source.ruleSet.rules['queue']).toMatchObject({ above: 50, critical: 99 });
  const restarted = new RulesSource(await baseOf({}));
  restarted.setFile(file);
  expect(restarted.notices).toMatchObject([{ id: 'rules-invalid' }]);
});
