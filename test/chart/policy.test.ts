/** The chart value `policy`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { validPolicy } from '../../services/features/src/base/policy/policy.fixture.js';
import { environmentOf, helmSkipReason, objects, podSpecs, valueAt } from './helm.js';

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
const asValues = () => ['--values', fileWith(`policy:\n${text.replaceAll(/^/gm, '  ')}`)];
const isPolicy = (object: unknown) => valueAt(object, 'metadata.name') === 'starling-policy';
const policyIn = (args: string[]) => String(valueAt(objects(args).find(isPolicy), 'data.policy'));

describe.skipIf(helmSkipReason !== '')(`the chart${helmSkipReason}`, () => {
  it('gives the nodes the policy of a values file, although Helm reads "on" as true', async () => {
    const rendered = await validPolicy(policyIn(asValues()));
    expect(rendered.checks).toEqual((await validPolicy(text)).checks);
    expect(rendered.rules).toMatchObject([{ name: 'filesystem-full', on: { role: ['db'] } }]);
    expect(rendered.text).not.toContain('"true"');
  });

  it('keeps the comments of a policy that is given as a text', () => {
    expect(policyIn(['--set-file', `policy=${fileWith(text)}`])).toBe(text);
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
