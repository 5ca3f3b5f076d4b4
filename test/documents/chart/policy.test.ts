/** The chart takes the policy and the notification addresses as the node does. */
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { validPolicy } from '../../../services/monitor/src/core/policy/policy.fixture.ts';
import { readSinks } from '../../../services/monitor/src/alerting/notifications/addresses.ts';
import { placeOf } from '../../../services/gateway/src/place.ts';
import { printed } from '../../support/printed-commands.ts';
import { environmentOf, helmSkipReason, objects, podSpecs, root, template, valueAt } from './helm.ts';

const text = `# Ours.
rules:
  filesystem-full: { above: 0.8, on: { role: db } }
checks:
  shop:
    url: https://shop.example/health?a=1&b=2
    contains: <ok>
    status: [200, 401]
    on:
      zone: a
`;

function fileWith(content: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'starling-values-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'file.yaml'), content);
  return join(folder, 'file.yaml');
}
const asValues = (policy = text) => ['--values', fileWith(`policy:\n${policy.replaceAll(/^/gm, '  ')}`)];
const isPolicy = (object: unknown) => valueAt(object, 'metadata.name') === 'starling-policy';
const policyIn = (args: string[]) => String(valueAt(objects(args).find(isPolicy), 'data.policy'));

const manual = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((page) => /^(?:start|monitor|operate)\/.*\.md$/.test(page))
  .map((page) => readFileSync(join(root, 'docs', page), 'utf8'))
  .join('\n');
const policiesOfManual = [...manual.matchAll(/^```yaml\n(.*?)^```/gms)]
  .map(([, example = '']) => example)
  .filter((example) => /^(?:rules|checks|jobs|routes|windows|mutes|missing|history):/m.test(example));
const addressesOfManual = [
  ...manual.matchAll(/(?:--notify '?|STARLING_NOTIFY=|`(?=smtps?:\/\/\w|\w+:https?:\/\/))([^\s'`]+:\/\/[^\s'`]+)/g),
].map(([, address = '']) => address.replace('YOUR-TOPIC', 'starling-k3x9q7w2m5v8'));

describe.skipIf(helmSkipReason !== '')(`the chart${helmSkipReason}`, () => {
  it.each([
    ...policiesOfManual,
    'x-db: &db { on: { role: db } }\nrules: { cpu-busy: { <<: *db, above: 0.5 } }\nmissing:\nhistory: queue_length',
  ])('gives the nodes the policy %j', async (policy) => {
    const meaningOf = async (source: string) => {
      const { rules, checks, history, jobs, missing, routes, windows } = await validPolicy(source);
      // Helm sorts the items by name.
      const lists = [rules.map(({ name, on }) => ({ name, on })), checks, history, jobs, routes, windows];
      return { missing, lists: lists.map((list) => new Set<unknown>(list)) };
    };
    expect(await meaningOf(policyIn(asValues(policy)))).toEqual(await meaningOf(policy));
  });

  it('lets the web UI print the names of a release that is not called starling', () => {
    const all = objects(['--set', 'fullnameOverride=watch-ui,namespaceOverride=ops']);
    const hosts = environmentOf(podSpecs(all).get('Deployment watch-ui-ui'))['STARLING_GATEWAY_ALLOWED_HOSTS'];
    const { release } = placeOf({ installation: 'kubernetes', allowedHosts: String(hosts).split(',') });
    expect(printed('kubernetes', 'testReceivers', { release })).toContain('--namespace ops exec service/watch-ui-api ');
    expect(all.map(({ metadata }) => metadata.name)).toContain('watch-ui-api');
  });

  it('refuses a section that the node does not know', () => {
    expect(template(['--set', 'policy.route.pager.severity=critical']).stderr).toMatch(/'route' not allowed/);
  });

  it('gives the nodes every address of the manual, also with a name', () => {
    expect([policiesOfManual.length, addressesOfManual.length].every((count) => count >= 6)).toBe(true);
    const named = addressesOfManual.map((address) => `on-call_2=${address}`);
    const addresses = [...addressesOfManual, ...named, ' ntfy:https://ntfy.example/a?title=two words\n'];
    const rendered = objects(['--values', fileWith(JSON.stringify({ node: { notify: { addresses } } }))]);
    const secret = rendered.find(({ metadata }) => metadata.name === 'starling-notify');
    expect(valueAt(secret, 'stringData.addresses')).toBe(addresses.join(','));
    expect(readSinks(addresses.join(','))).toMatchObject({ ok: true });
  });

  it('gives the nodes the policy of a values file, although Helm reads "on" as true', async () => {
    const rendered = await validPolicy(policyIn(asValues()));
    expect(rendered.checks).toEqual((await validPolicy(text)).checks);
    expect(rendered.rules).toMatchObject([{ name: 'filesystem-full', on: { role: ['db'] } }]);
    expect(rendered.text).not.toContain('"true"');
  });

  it('keeps the comments of a policy that is given as a text', () => {
    expect(policyIn(['--set-file', `policy=${fileWith(text)}`])).toBe(text);
  });

  it('lets only a policy that is given as an object end with a brace', () => {
    expect([policyIn(['--set-file', `policy=${fileWith('{}')}`]), policyIn([])]).toEqual(['{}\n', '{}']);
  });

  it('changes no pod for a policy, not even for the first one', async () => {
    const workloadOf = (args: string[]) => objects(args).find((object) => valueAt(object, 'kind') === 'DaemonSet');
    expect(workloadOf(asValues())).toEqual(workloadOf([]));
    expect(environmentOf(podSpecs(objects([])).get('DaemonSet starling'))).toHaveProperty('STARLING_POLICY');
    expect((await validPolicy(policyIn([]))).checks).toEqual([]);
  });

  it('passes the switch and the private CA of checks to the nodes', () => {
    const values = ['--set', 'node.checks.enabled=false,node.checks.caConfigMap.name=ours'];
    const pod = podSpecs(objects(values)).get('DaemonSet starling');
    expect(environmentOf(pod)).toMatchObject({
      STARLING_CHECKS: 'false',
      STARLING_CHECKS_CA_FILE: '/etc/starling/checks-ca/ca.crt',
    });
    expect(JSON.stringify(pod)).toContain('{"name":"checks-ca","configMap":{"name":"ours"}}');
  });
});
