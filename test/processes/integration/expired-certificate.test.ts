/** A real node whose certificate has expired, from its start to the replacement of its root. */
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readAll } from 'node:stream/consumers';
import { type Policy, readPolicy } from '@starling/monitor/policy';
import { expect, it, onTestFinished } from 'vitest';
import { MonitorClient } from '../../../services/cli/src/monitor/monitor-client.ts';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { HostFolder } from '../../../services/cli/src/hosts/host-folder.ts';
import { checkInvitation, installInvitation } from '../../../services/cli/src/hosts/install.ts';
import { parseInvitation } from '../../../services/cli/src/hosts/invitation.ts';
import { makeInvitation } from '../../../services/cli/src/hosts/keyed-invitation.ts';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { signPolicy } from '../../../services/cli/src/monitor/policy/applying.ts';
import { eventually } from '../../support/eventually.ts';
import { runOnExit } from '../../support/run-on-exit.ts';

const command = join(import.meta.dirname, '..', '..', '..', 'services', 'cli', 'bin', 'starling.mjs');
const env = { PATH: process.env['PATH'] ?? '' };
const deadlineMs = 90_000;

it('a node with an expired certificate starts, tells an outage, answers only its owner, and takes a new root', async () => {
  const scratch = mkdtempSync(join(tmpdir(), 'starling-expired-'));
  const starling = (line: string): Promise<string> =>
    new Promise((resolve) =>
      execFile(process.execPath, [command, ...line.split(' ')], { cwd: scratch, env }, (_error, stdout, stderr) =>
        resolve(stdout + stderr),
      ).stdin?.end(),
    );
  const [gossip, api, web] = (await freePorts(3)) as [number, number, number];
  const messages: string[] = [];
  const server = createServer(async (request, response) => {
    if (request.method === 'POST') messages.push((JSON.parse(await readAll(request)) as { text: string }).text);
    response.writeHead(request.url === '/shop' ? 500 : 200).end();
  }).listen(web, '127.0.0.1');
  const untilMessage = (pattern: RegExp): Promise<unknown> =>
    eventually(
      () => `${pattern} in ${messages.join('\n')}`,
      async () => messages.some((text) => pattern.test(text)),
      deadlineMs,
      200,
    );

  const folder = new OperatorFolder(join(scratch, 'operator'));
  await folder.create('starling', [`127.0.0.1:${gossip}`]);
  // Certificates begin five minutes in the past, so these have been valid for four minutes.
  const installExpired = async (name: string): Promise<HostFolder> => {
    const host = new HostFolder(join(scratch, name));
    const order = { name, labels: '', days: -1 / 1_440, notify: `slack:http://127.0.0.1:${web}/chat` };
    const invitation = parseInvitation(await makeInvitation(folder, order, false), 'it');
    installInvitation(host, checkInvitation(host, invitation, Date.now() - 120_000), { group: null, defaults: {} });
    return host;
  };
  const [host, other] = [await installExpired('web-1'), await installExpired('web-2')];
  const flags = `--listen 127.0.0.1:${gossip} --api-listen 127.0.0.1:${api} --metrics-listen 127.0.0.1:0 --probes false --expectations false --entrances off`;
  const child = spawn(process.execPath, [command, ...`node --dir web-1 ${flags}`.split(' ')], {
    cwd: scratch,
    env,
    stdio: 'ignore',
  });
  const exited = new Promise((resolve) => child.once('exit', resolve)).then(runOnExit(() => child.kill('SIGKILL')));
  onTestFinished(async () => {
    child.kill();
    await exited;
    server.close();
    rmSync(scratch, { recursive: true, force: true });
  });

  const node = new MonitorClient(host.path);
  const { asOf } = await eventually('the node answers', () => node.ask('getPolicy').catch(() => null), deadlineMs, 500);
  const text = `checks: { shop: { url: "http://127.0.0.1:${web}/shop", every: 5s } }\n`;
  const policy = ((await readPolicy(text)) as { value: Policy }).value;
  await node.ask('applyPolicy', { entry: signPolicy(policy, null, folder, Date.now()) });
  await untilMessage(/the certificate of Starling on web-1 has expired/);
  await untilMessage(/shop is down/);
  expect(await starling('status --dir web-1')).toContain('has expired');
  writeFileSync(other.overridesFile, `STARLING_API_LISTEN=127.0.0.1:${api}\n`);
  await expect(new MonitorClient(other.path).ask('getPolicy')).rejects.toThrow(
    'not the present certificate of this host',
  );
  expect(await statusFor(other, api)).toBe(403);

  const fingerprint = /--new-root (\w+)/.exec(await starling('replace-root --dir operator --hosts web-1'))?.[1];
  await starling(`join operator/pending/web-1.invitation --dir web-1 --new-root ${fingerprint}`);
  await untilMessage(/Resolved[^]*has been renewed/);
  expect(await node.ask('getPolicy')).toMatchObject({ text, asOf: { node: asOf.node } });
  expect(messages.join()).not.toMatch(/cut off|missing|expires soon/);
}, 240_000);

/** Returns the status with which the API answers a client that accepts any server. */
function statusFor(client: HostFolder, port: number): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const options = { ...client.clientCertificate(), rejectUnauthorized: false };
    get(`https://127.0.0.1:${port}/v1/nodes`, options, (answer) => resolve(answer.resume().statusCode)).on(
      'error',
      reject,
    );
  });
}
