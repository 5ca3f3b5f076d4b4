/** The remedies of `starling doctor` close its gaps, and the first message, `status` and `doctor` agree on their number. */
import { expect, it } from 'vitest';
import { argumentsOf, stepsIn } from '../support/printed-commands.ts';
import { policyFileError } from '../../services/cli/src/monitor/policy/applying.ts';
import { MadeUpCluster } from './rig/cluster.ts';
import { Fleet } from './rig/fleet.ts';
import { controller } from './rig/ingress.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { countRequests } from './rig/router.ts';
import { Story } from './rig/story.ts';

const nothingLeft = /\nEverything is watched\..*\n$/;

it('on a host, the remedies and the advice leave nothing to do', async () => {
  const prepare = (machine: Machine): void =>
    void countRequests(machine, 'nginx', { 'shop.example': { perSecond: 1 } });
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare }, { name: 'db-1' }],
    settings: { STARLING_ENTRANCES: 'notify', STARLING_LOGS: 'false', STARLING_NOTIFY_WELCOME: 'Hello.' },
    warmUp: '10s',
  });
  const { starling } = new Story(fleet);
  await fleet.run('2m');
  const { output } = await starling('doctor');
  expect(fleet.takeTexts(), output).toEqual([expect.stringContaining('"starling doctor" lists 1 gap ')]);
  expect((await starling('status')).output).toContain('"starling doctor" lists 1 gap.');
  expect(output).toMatch(/^1 gap\./m);
  expect(stepsIn(output)).toEqual([
    'starling invite NAME --ssh root@NAME --logs',
    'starling check add shop.example-public http://shop.example',
  ]);

  const { node } = fleet.machine('web-1');
  node.settings['STARLING_LOGS'] = 'true';
  node.restart();
  await fleet.run('15s');
  expect((await starling('doctor')).output).toContain('\nNo gap so far, but a node has just started');
  await fleet.run('4m');
  const [, , name = '', url] = argumentsOf(stepsIn(output)[1] ?? '');
  await fleet.apply({ checks: { [name]: url } });
  expect((await starling('doctor')).output).toMatch(nothingLeft);
  expect((await starling('status')).output).toContain('Everything is watched.');
});

it('on Kubernetes, each edit of the policy is one helm upgrade, and so is the advice to read logs', async () => {
  const policyFile = '/etc/starling/policy/policy';
  const settings = {
    STARLING_ENTRANCES: 'notify',
    STARLING_REQUESTS: 'false',
    STARLING_OPERATOR_KEYS: '',
    STARLING_LOGS: 'false',
    STARLING_POLICY: policyFile,
    HELM_RELEASE_OF_STARLING: 'ops/watch',
  };
  const { fleet } = await MadeUpCluster.start({ settings, warmUp: '10s' }, (cluster) => {
    cluster.ingress.sites.set('shop.example', { service: 'shop/web', status: 401 });
    cluster.deploy(controller, 1, { calls: [] });
    cluster.deploy('shop/web', 1, { calls: [] });
  });
  const { starling } = new Story(fleet);
  for (const { files } of fleet.machines) files.write(policyFile, '{}');
  await fleet.run('2m');
  const upgrade = 'helm upgrade watch charts/starling --namespace ops --reset-then-reuse-values --set-json';
  for (const [line, policy] of [
    ['rules set cpu-busy --above 0.8', '{"rules":{"cpu-busy":{"above":0.8}}}'],
    ['check add db tcp://db:1 --every 1m', '{"checks":{"db":{"url":"tcp://db:1","every":"1m"}}}'],
    ['mute --rule overloaded', '{"mutes":{"overloaded":{"rule":"overloaded"}}}'],
  ] as const)
    expect((await starling(...line.split(' '))).output).toContain(`\n${upgrade} 'policy=${policy}'\n`);
  expect((await starling('rules', 'set', 'cpu-busy', '--above', '80')).output).toContain('For 80 %, write 0.8');

  const { output } = await starling('doctor');
  expect(output).toMatch(/^2 gaps\.[^]*\[no-sender-outside][^]*\[no-known-page]/m);
  const policy = '{"checks":{"shop.example-public":"http://shop.example"}}';
  expect(output).toMatch(/\nAdvice\n.*quotes up to three new error lines.*Every member and receiver can read/);
  expect(stepsIn(output)).toEqual([
    `${upgrade} 'policy=${policy}'`,
    expect.stringMatching(/^helm upgrade watch .*node\.logs=true/),
  ]);
  const policyWithMute = { ...JSON.parse(policy), mutes: { accepted: { rule: 'no-sender-outside' } } };
  for (const { files, node } of fleet.machines) {
    files.write(policyFile, JSON.stringify(policyWithMute));
    node.settings['STARLING_LOGS'] = 'true';
    node.restart();
  }
  await fleet.run('330s');
  expect((await starling('doctor')).output).toMatch(nothingLeft);
});

it("a pod that still awaits the chart's first policy is not taken for a machine outside the release", async () => {
  const policyFile = '/etc/starling/policy/policy';
  const settings = { STARLING_OPERATOR_KEYS: '', STARLING_POLICY: policyFile, HELM_RELEASE_OF_STARLING: 'ops/watch' };
  const { fleet } = await MadeUpCluster.start({ settings, warmUp: '10s' });
  for (const { files } of fleet.machines) files.write(policyFile, '{}');
  // Each kubelet updates the mounted file at its own time.
  fleet.machine('node-1').files.write(policyFile, 'checks: { db: tcp://db:1 }');
  await fleet.run('20s');
  const advice = async (): Promise<string> => policyFileError(await fleet.api('getPolicy', { from: 'node-1' })).message;
  expect(await advice()).toContain('--set-file');

  const { node } = fleet.machine('node-3');
  delete node.settings['STARLING_POLICY'];
  node.restart();
  await fleet.run('20s');
  expect(await advice()).toContain('policy=null');
});
