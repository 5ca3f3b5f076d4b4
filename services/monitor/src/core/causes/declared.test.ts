import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { finderViewOf } from '../findings/finder.ts';
import { type Policy, readPolicy } from '../policy/policy.ts';
import { declaredPart } from './declared.ts';
import { parseSubject } from './subject.ts';

async function policyOf(text: string): Promise<Policy> {
  const policy = await readPolicy(text);
  if (!policy.ok) throw new Error(policy.reason);
  return policy.value;
}

it('the field needs links checks and jobs to checks, jobs, machines and ports', async () => {
  const policy = await policyOf(`
checks:
  shop: { url: "http://lb-1", needs: [app, "db-1:6379", "machine:nas", "machine:twin", "job:import"] }
  app: { url: "http://localhost", each: true, on: { name: "app-*" } }
jobs:
  orders: { needs: app }`);
  const conditions = [{ metric: 'starling_job_exit_code{job_name="import"}' }];
  const nodes = ['db-1', 'nas', 'app-1', 'twin', 'twin'].map(
    (name, i) => ({ id: `id${i}`, name, labels: {}, ...(name === 'nas' && { conditions }) }) as NodeStatus,
  );
  const part = declaredPart(policy, finderViewOf({ asOf: { node: '', name: '', time: '' }, nodes }));
  const needsOf = (id: string): unknown => part.needsOf?.(parseSubject(id)).map(({ subject }) => subject);
  expect([policy.errors, policy.doubts]).toEqual([[], []]);
  expect(needsOf('check//shop')).toEqual(['check//app', 'port/id0/6379', 'machine/id1/', 'job//import']);
  expect(needsOf('job//import')).toEqual(['job/id1/import']);
  expect(needsOf('job/id2/orders')).toEqual(['check/id2/app']);
  expect(needsOf('job/id0/orders')).toEqual(['check//app']);
  for (const other of ['unit/id0/orders', 'check//import', 'job/id1/import', 'job//export'])
    expect(needsOf(other)).toEqual([]);
});

it('a need leads to a central check and to the successor of a retired machine, and never to an unknown check', async () => {
  const policy = await policyOf(`
checks:
  shop: { url: "http://lb-1" }
jobs:
  orders: { needs: [shop, unknown, "machine:nas"] }`);
  const nodes = [
    { id: 'old', name: 'nas', labels: {}, stopReason: 'retired' },
    { id: 'new', name: 'nas', labels: {} },
  ] as NodeStatus[];
  const part = declaredPart(policy, finderViewOf({ asOf: { node: '', name: '', time: '' }, nodes }));
  const needs = part.needsOf?.(parseSubject('job/new/orders'));
  expect(needs?.map(({ subject }) => subject)).toEqual(['check//shop', 'machine/new/']);
});

it.each(['"a, b"', '"db-1:70000"', '"tcp://db-1:5432"', '{ a: b }', 'null'])('needs: %s is an error', async (value) => {
  const { errors } = await policyOf(`jobs:\n  orders: { needs: ${value} }`);
  expect(errors).toEqual([expect.stringMatching(/^job orders: each item of "needs" must be .* \(line 2\)$/)]);
});

it('a needed check that the policy lacks is a doubt', async () => {
  const { doubts } = await policyOf('checks:\n  shop: { url: "http://lb-1", needs: db-1 }');
  expect(doubts).toEqual([
    'check shop: it needs db-1, which is no check of this policy. For a machine, write machine:db-1',
  ]);
});
