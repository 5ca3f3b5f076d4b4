/** Three real nodes get a policy from the command line, and check a server of the test. */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { compileValidator } from '@starling/contract';
import { signEntry } from '@starling/gossip/format';
import { type ChecksResponse, monitorRoutes, type PolicyResponse, type RulesResponse } from '@starling/monitor/api';
import { maxPackedPolicyBytes, packPolicy, policyEntryKey, policyKind } from '@starling/monitor/policy';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { main } from '../../../services/cli/src/main.ts';
import { saveGateway } from '../../../services/cli/src/saved-gateway.ts';
import { createSigner } from '../../../services/telemetry/src/replicated/replicated.fixture.ts';
import { argumentsOf, expectAdditionsIn, printedEdits } from '../../support/printed-commands.ts';
import { cluster, type NodeProcess, ProcessNetwork } from './node-process.ts';
import { findingsOf, get, poll } from './notifying-hosts.ts';

let network: ProcessNetwork;
let operator: OperatorFolder;
let status = 200;
const hosts: NodeProcess[] = [];
const server = createServer((_, response) => response.writeHead(status).end('secret body'));
const urlOf = (index: number) => `http://127.0.0.1:${hosts[index]!.program.apiPort}`;
const textFiles = () => join(network.folder, 'metrics');

/** Runs the commands at the same time in this process, and returns their exit codes and their output. */
async function run(...commands: string[][]): Promise<{ codes: number[]; output: string }> {
  let output = '';
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, 'write').mockImplementation((text) => Boolean((output += String(text))));
  const codes = await Promise.all(commands.map(main)).finally(() => vi.restoreAllMocks());
  return { codes, output };
}

function applying(text: string, host = 0): string[] {
  const file = join(network.folder, `policy-${host}.yaml`);
  writeFileSync(file, text);
  return ['apply', file, '--url', urlOf(host), '--dir', operator.path];
}

const policyText = (threshold: number) => `# Ours.
rules:
  temperature: { above: ${threshold}, on: { zone: zone-1 } }
checks:
  shop: { url: "http://127.0.0.1:${(server.address() as AddressInfo).port}", every: 1s, timeout: 30s }
`;
const policies = () => Promise.all(hosts.map(async (host) => (await get<PolicyResponse>(host, '/v1/policy'))?.text));
const thresholdOn = async (host: NodeProcess) =>
  /above (\d+)/.exec(
    (await get<RulesResponse>(host, '/v1/rules'))?.rules.find(({ name }) => name === 'temperature')?.definition ?? '',
  )?.[1];
const sentencesOf = async (prefix: string) =>
  (await findingsOf(hosts[0]!)).filter(({ cause }) => cause.startsWith(prefix)).map(({ sentence }) => sentence);

beforeAll(async () => {
  network = await ProcessNetwork.open();
  operator = new OperatorFolder(join(network.folder, 'operator'));
  await operator.create(cluster, ['127.0.0.1:9740']);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  mkdirSync(textFiles());
  for (let index = 0; index < 3; index++)
    hosts.push(
      await network.start(
        `host-${index}`,
        hosts.map(({ address }) => address),
        {
          STARLING_OPERATOR_KEYS: operator.signer().id,
          STARLING_LABELS: `zone=zone-${index}`,
          STARLING_SAMPLE_INTERVAL: '1s',
          STARLING_API_PLAINTEXT: 'true',
          ...(index === 2 && { STARLING_TEXTFILES: textFiles() }),
        },
      ),
    );
  for (const host of hosts)
    await vi.waitFor(async () => expect(await get(host, '/v1/self')).toMatchObject({ counts: { alive: 3 } }), poll);
});

afterAll(async () => {
  server.close().closeAllConnections();
  await network.close();
});

it('a file with an error and a dry run change nothing, and apply reaches the selected nodes', async () => {
  expect(await run(applying(policyText(70).replace('every', 'evry')))).toMatchObject({
    codes: [1],
    output: expect.stringMatching(/did you mean every\? \(line 5\)\nNothing was changed/),
  });
  expect((await run([...applying(policyText(70)), '--dry-run'])).output).toContain('+ # Ours.\n');
  expect(await policies()).toEqual([null, null, null]);

  await run(applying(policyText(70)));
  await expect.poll(() => Promise.all(hosts.map(thresholdOn)), poll).toEqual(['90', '70', '90']);
  expect((await run(applying(policyText(70)))).output).toMatch(/^The policy is unchanged\.\n.*applied by 3 of 3\n$/s);
  expect((await run(['policy', '--url', urlOf(2)])).output).toContain(policyText(70));
});

it('three places decide a check, and the API, the terminal and Prometheus show the verdict', async () => {
  await expect
    .poll(async () => (await run(['checks', '--url', urlOf(1)])).output, poll)
    .toMatch(/^shop: up from 3 of 3/);
  status = 502;
  await expect.poll(() => sentencesOf('check'), poll).toEqual(['shop: down from 3 of 3 machines: HTTP status 502']);
  expect(await run(['checks', 'shop', '--url', urlOf(0)])).toMatchObject({
    codes: [3],
    output: expect.stringMatching(
      /^shop: down from 3 of 3 machines since .* UTC: HTTP status 502\n.*host-2 +zone-2 +down/s,
    ),
  });
  const answer = await get<ChecksResponse>(hosts[0]!, '/v1/checks');
  expect(compileValidator(monitorRoutes.listChecks.response)(answer)).toBe(true);
  expect(JSON.stringify(answer)).not.toContain('secret');
  const exposition = await (await fetch(`http://127.0.0.1:${hosts[0]!.program.metricsPort}/metrics`)).text();
  expect(exposition).toContain('\nstarling_check_up{check="shop"} 0\n');
  const whole = await (await fetch(`http://127.0.0.1:${hosts[0]!.program.metricsPort}/metrics/network`)).text();
  expect(whole).toContain('\nstarling_check_up{check="shop"} 0\n');
  expect(whole.match(/^starling_check_probe_success{check="shop",node="host-\d",id="\w+"} 0$/gm)).toHaveLength(3);
  expect(whole).toMatch(/^starling_incident{.*problem="check:shop".*severity="critical",quiet="false"} 1$/m);
  const familiesOf = (text: string) => text.match(/(?<=^# TYPE )starling_check_\w+/gm)?.sort();
  expect(familiesOf(whole)).toEqual(familiesOf(exposition));
  expect(await get(hosts[0]!, '/v1/checks/shop')).toMatchObject({ check: { name: 'shop', state: 'down' } });
  const incidents = (open: boolean) => get(hosts[0]!, `/v1/incidents?cause=check-down&open=${open}`);
  await expect.poll(() => incidents(true), poll).toMatchObject({ incidents: [{ outcome: 'open' }] });
  expect(await incidents(false)).toMatchObject({ incidents: [] });
  const silenced = await run(['silence', '--rule', 'check:shop', '--for', '1h', '--url', urlOf(0)]);
  expect(silenced.output).toContain('(1 finding now)');
  status = 200;
  await expect.poll(() => sentencesOf('check'), poll).toEqual([]);
});

it('one command adds or removes a check through the saved gateway, and keeps the comments', async () => {
  saveGateway(operator, { url: urlOf(0) });
  const target = `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await run(['check', 'add', 'port', target, '--dir', operator.path])).toMatchObject({ codes: [0] });
  expect(await policies()).toEqual(hosts.map(() => `${policyText(70)}  port: ${target}\n`));
  const file = join(network.folder, 'edited.yaml');
  writeFileSync(file, `${policyText(70)}  port: ${target}\n`);
  const removed = await run(['check', 'remove', 'port', '--file', file, '--json', '--dir', operator.path]);
  expect(removed.output).toMatch(/"appliedBy": ?3/);
  expect([readFileSync(file, 'utf8'), ...(await policies())]).toEqual(Array(4).fill(policyText(70)));
});

it('the commands that the web UI prints edit the policy, and a file keeps what they have added', async () => {
  const { additions, removals } = printedEdits('host');
  const runAll = async (steps: typeof additions): Promise<void> => {
    for (const { text } of steps) {
      const { codes, output } = await run([...argumentsOf(text), '--dir', operator.path]);
      expect(codes, output).toEqual([0]);
    }
  };
  await runAll(additions);
  expect(await run(applying(policyText(70)))).toEqual({
    codes: [0],
    output: expect.stringContaining('keeps the check My-photos, and the mute overloaded, and the rule db-memory'),
  });
  await expectAdditionsIn((await policies())[2] ?? '');
  await runAll(removals);
  expect((await policies())[0]).not.toMatch(/My-photos|overloaded|db-memory/);
  await run(applying(policyText(70)));
});

it('an older policy, and a policy that another key has signed, are rejected', async () => {
  const draft = { key: policyEntryKey, expiresAtMs: null, value: packPolicy('{}') };
  const post = async (signer: Parameters<typeof signEntry>[2], nowMs: number) => {
    const entry = policyKind.encode([signEntry({ cluster, kind: policyKind }, draft, signer, { nowMs })]);
    const answer = await fetch(`${urlOf(0)}/v1/policy?entry=${Buffer.from(entry).toString('base64url')}`, {
      method: 'POST',
    });
    return `${answer.status} ${await answer.text()}`;
  };
  expect(await post(operator.signer(), Date.now() - 3_600_000)).toMatch(/^409 .*it has a newer policy/);
  expect(await post(createSigner(), Date.now() + 1_000)).toMatch(/^409 .*does not contain the key/);
  expect(await policies()).toEqual(Array(3).fill(policyText(70)));
});

it.each([0, 2])('of two simultaneous edits through host-0 and host-%i, the loser is told', async (host) => {
  const texts = [policyText(71 + host), policyText(72 + host)];
  const first = applying(texts[0]!, 1).map((argument) => (argument === urlOf(1) ? urlOf(0) : argument));
  const { codes, output } = await run(first, applying(texts[1]!, host));
  // On a busy machine, one command may start only after the other has ended. Both succeed then.
  expect(codes.filter((code) => code === 1).length).toBe(output.match(/somebody else/g)?.length ?? 0);
  await expect.poll(async () => new Set(await policies()).size, poll).toBe(1);
  expect(codes[texts.indexOf((await policies())[0] ?? '')]).toBeOneOf([0, 3]);
});

it('a policy of the largest size passes the API and the gossip, and a larger one is rejected', async () => {
  const noise = createHash('shake256', { outputLength: 6_000 }).digest('base64');
  let text = `${policyText(75)}# ${noise}`;
  expect((await run(applying(text))).output).toMatch(/the limit of a signed policy is 5400.*Nothing was changed/);
  while (packPolicy(text).length > maxPackedPolicyBytes)
    text = text.slice(0, text.length - 1 - (packPolicy(text).length - maxPackedPolicyBytes));
  await run(applying(text));
  await expect.poll(policies, poll).toEqual(Array(3).fill(text));
});

it('a job that fails or is overdue is a finding without any rule, until the job is retired', async () => {
  const job = (...args: string[]) => run(['job', 'backup', '--textfiles', textFiles(), ...args]);
  expect((await job('--every', '1s', '--grace', '0', '--', 'sh', '-c', 'exit 2')).codes).toEqual([2]);
  await expect
    .poll(async () => (await sentencesOf('job')).sort(), poll)
    .toEqual([
      'host-2: The job backup failed with exit code 2',
      expect.stringMatching(/^host-2: The job backup is overdue: it should have finished by 20\d\d-/),
    ]);
  await job('--retire');
  await expect.poll(() => sentencesOf('job'), poll).toEqual([]);
});

it('a node that restarts alone has the policy from its disk', async () => {
  const [text] = await policies();
  const threshold = await thresholdOn(hosts[1]!);
  await Promise.all(hosts.map((host) => host.kill()));
  hosts[1] = network.run(hosts[1]!.program);
  await expect.poll(() => thresholdOn(hosts[1]!), poll).toBeDefined();
  expect([await thresholdOn(hosts[1]), (await policies())[1]]).toEqual([threshold, text]);
});
