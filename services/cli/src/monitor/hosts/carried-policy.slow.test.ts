/** What becomes of the policy during `replace-root`. */
import { join } from 'node:path';
import { type Policy, readPolicy } from '@starling/monitor/policy';
import { beforeEach, expect, it } from 'vitest';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import {
  access as plainAccess,
  expectOnlyRootOf,
  folder,
  hostOf,
  hostsOverSsh,
  names,
  nodeOf,
  scratch,
  useHosts,
} from '../../hosts/root-replacement.fixture.ts';
import { type HostAccess, renewRoot, replaceOnHosts } from '../../hosts/root-replacement.ts';
import { applyRootStep, operatorKeysOf, parseRootStep } from '../../hosts/root-steps.ts';
import { signPolicy } from '../policy/applying.ts';
import { planFile } from '../policy/removed-items.ts';
import { signPolicyOfHosts, updatePolicy } from './carried-policy.ts';

/** The policy of each node. */
let policies: Map<string, { text: string; entry: string; lapsedSince?: string }>;

const access: HostAccess = {
  ...plainAccess,
  async sendStep(name, text) {
    const ask = async (route: string, query?: { entry: string }): Promise<object> => {
      if (route === 'applyPolicy') policies.set(name, { text: policies.get(name)!.text, entry: query!.entry });
      return { source: 'signed', ...policies.get(name) };
    };
    const step = parseRootStep(text);
    const update = () => updatePolicy({ ask } as never, step);
    return JSON.stringify(await applyRootStep(hostOf(name), step, nodeOf(name), update));
  },
};

/** Makes a folder that knows nothing of the first one, and replaces the root with it. */
async function replaceLostFolder(): Promise<{
  next: OperatorFolder;
  result: Awaited<ReturnType<typeof replaceOnHosts>>;
}> {
  const next = new OperatorFolder(join(scratch, 'next'));
  await next.create('starling', ['web-1:9740']);
  const hosts = names.map((name) => ({ name, destination: name, hasPage: undefined, isSender: false, days: Infinity }));
  return { next, result: await replaceOnHosts(next, hosts, access, signPolicyOfHosts) };
}

useHosts();

beforeEach(async () => {
  const text = 'checks: { shop: { url: "http://shop.example/" } }\n';
  const policy = ((await readPolicy(text)) as { value: Policy }).value;
  const entry = signPolicy(policy, null, folder, Date.now(), [{ noun: 'check', name: 'shop' }]);
  policies = new Map(names.map((name) => [name, { text, entry }]));
});

it('a policy that a key of the folder has signed is not signed again', async () => {
  await renewRoot(folder, Date.now());
  const result = await replaceOnHosts(folder, hostsOverSsh(), access, signPolicyOfHosts);
  expect(result).toMatchObject({ replaced: names, problems: [], isPolicyCarried: false });
});

it('after the loss of the folder, the new operator key signs the policy before the old keys go', async () => {
  const { next, result } = await replaceLostFolder();
  expect(result).toMatchObject({ problems: [], isPolicyCarried: true });
  expectOnlyRootOf(next);
  for (const name of names) expect(operatorKeysOf(hostOf(name))).toEqual(next.network().operatorKeys);
  const empty = ((await readPolicy('{}')) as { value: Policy }).value;
  const planned = await planFile(empty, policies.get('web-1')!, { force: false, 'dry-run': false, dir: next.path });
  expect(planned.keptNotice).toContain('keeps the check shop');
});

it('a policy that only one host has is not signed, and the hosts keep the keys that their policies need', async () => {
  policies.set('web-1', { ...policies.get('web-1')!, text: 'checks: {}\n' });
  const { result } = await replaceLostFolder();
  expect(result).toMatchObject({ isPolicyCarried: false, problems: [{ name: 'web-1' }, { name: 'web-2' }] });
  expect(operatorKeysOf(hostOf('web-2'))).toEqual(expect.arrayContaining([...folder.network().operatorKeys]));
});

it('a policy whose key the owner has removed is not signed again', async () => {
  const thief = new OperatorFolder(join(scratch, 'thief'));
  await thief.create('starling', ['web-1:9740']);
  const text = 'checks: {}\n';
  const entry = signPolicy(((await readPolicy(text)) as { value: Policy }).value, null, thief, Date.now());
  policies = new Map(names.map((name) => [name, { text, entry, lapsedSince: new Date().toISOString() }]));
  await renewRoot(folder, Date.now());
  expect(await replaceOnHosts(folder, hostsOverSsh(), access, signPolicyOfHosts)).toMatchObject({
    isPolicyCarried: false,
    problems: [],
  });
  expect(policies.get('web-1')?.entry).toBe(entry);
});
