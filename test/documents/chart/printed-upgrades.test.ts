/** Real Helm runs each printed `helm upgrade` on a release in its memory. A stand-in for the API server only names its APIs. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { expectAdditionsIn, printed, printedEdits } from '../../support/printed-commands.ts';
import {
  environmentOf,
  findObject,
  has,
  helmPath,
  type KubernetesObject,
  parseObjects,
  podSpecs,
  renderAsSubchart,
  root,
  valueAt,
} from './helm.ts';

const answers: Readonly<Record<string, object>> = {
  '/version': { major: '1', minor: '33', gitVersion: 'v1.33.0' },
  '/api': { versions: ['v1'] },
  '/apis': { groups: [] },
};

/** Returns a function that runs a line of Helm, and resolves to the objects of the release. */
async function openHelm(): Promise<(line: string) => Promise<KubernetesObject[]>> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-helm-'));
  const server = createServer(({ url = '' }, response) => {
    const answer = answers[url.replace(/\?.*/, '')];
    response.writeHead(answer ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(answer ?? {}));
  });
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const releases = join(folder, 'releases.json');
  writeFileSync(releases, '[]');
  const env = {
    PATH: helmPath,
    HOME: folder,
    HELM_DRIVER: 'memory',
    HELM_MEMORY_DRIVER_DATA: releases,
    HELM_KUBEAPISERVER: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  };
  return async (line) => {
    const options = { cwd: root, env, maxBuffer: 2 ** 25 };
    // In a dry run on the client, Helm 4 does not ask which APIs the cluster has.
    const command = `${line} --set certificates.requireCertManager=false --dry-run=client --output json`;
    const { stdout } = await promisify(execFile)('sh', ['-c', command], options);
    const { manifest, name, namespace, version, config } = JSON.parse(stdout) as Record<string, unknown>;
    writeFileSync(releases, JSON.stringify([{ name, namespace, version, config, info: { status: 'deployed' } }]));
    return parseObjects(String(manifest));
  };
}

it.runIf(has('helm'))(
  'each printed upgrade makes its edit, and keeps all earlier values',
  async () => {
    const helm = await openHelm();
    let all = await helm('helm install starling charts/starling --namespace demo --set policy.checks.db=tcp://db:5432');
    const policy = (): string => String(valueAt(findObject(all, 'ConfigMap', 'starling-policy'), 'data.policy'));
    const helmRelease = environmentOf(podSpecs(all).get('DaemonSet starling'))['HELM_RELEASE_OF_STARLING'];
    const receiver = 'ntfy:https://ntfy.example/ours';
    await helm(printed('kubernetes', 'changeReceivers', { receiver, helmRelease }));
    const { additions, removals } = printedEdits('kubernetes');
    for (const { text } of additions) all = await helm(text);
    await expectAdditionsIn(policy());
    // The last command is pasted twice.
    for (const { text } of [...removals, ...removals.slice(-1)]) all = await helm(text);
    expect(JSON.parse(policy())).toEqual({ checks: { db: 'tcp://db:5432' }, mutes: {}, rules: {} });
    expect(valueAt(findObject(all, 'Secret', 'starling-notify'), 'stringData.addresses')).toBe(receiver);
  },
  60_000,
);

it.runIf(has('helm'))('the nodes of a subchart name no release, which a printed upgrade would replace', () => {
  const { stdout } = renderAsSubchart({});
  expect([stdout.includes('STARLING_NAME'), stdout.includes('HELM_RELEASE_OF_STARLING')]).toEqual([true, false]);
});
