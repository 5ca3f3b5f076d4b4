/** Runs the commands of the README and of docs/start/kubernetes.md with each Helm, while one of three machines is dead. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { currentVersion } from '../../processes/compatibility/releases.ts';
import { findHelm, type HelmVersion } from '../../support/helm.mjs';
import { InstallPage } from '../../support/install-page.ts';
import { isInstalled } from '../../support/installed.mjs';
import { ntfyCommand, ntfyMessagesUrl, ntfyOrigin, readNtfyMessages } from '../../support/ntfy.ts';
import { clusterLines, readmeLine } from '../../support/readme-commands.ts';
import { findOwnAddress } from './support/chat.ts';
import { kubectl, run } from './support/kubectl.ts';
import { machine, machinesSkipReason } from './support/machines.ts';
import { machinesScrapedSince, monitoringSkipReason } from './support/prometheus.ts';
import { registry, registryValues, removeNamespace } from './support/release.ts';

const poll = { timeout: 180_000, interval: 2_000 };
const namespace = 'starling';
const deadMachine = 'node-3';
const podCount = 5;
const livingCount = 2;
const helmVersions = [4, 3] as const;
const skipReason = machinesSkipReason || monitoringSkipReason;
const hasPrograms = isInstalled('ntfy') && helmVersions.every((version) => findHelm(version) !== undefined);

/** Runs lines of the manual, and returns their output. */
async function runLines(lines: string, version: HelmVersion): Promise<string> {
  const { status, stdout, stderr } = await run('bash', ['-ec', lines], '', version);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

/** Starts the port-forward of the manual, and waits until the web UI shows the five pods. */
async function expectWebUi(portForward: string): Promise<void> {
  const forward = spawn('bash', ['-c', portForward.replace(/^(?=kubectl )/m, 'exec ')], { stdio: 'ignore' });
  onTestFinished(() => void forward.kill());
  const readNodes = async () => (await fetch('http://127.0.0.1:8080/v1/nodes')).json();
  await expect.poll(readNodes, poll).toMatchObject({ counts: { alive: podCount } });
}

describe.runIf(skipReason === '' && hasPrograms)(`while a machine is dead${skipReason}`, () => {
  beforeAll(async () => {
    await machine('stop', deadMachine);
    await kubectl(['wait', `node/${deadMachine}`, '--for=condition=Ready=Unknown', '--timeout=3m']);
  });
  afterEach(async () => {
    await removeNamespace(namespace);
    // No kubelet confirms the end of the pods on the dead machine.
    await kubectl(['--namespace', namespace, 'delete', 'pods', '--all', '--force']);
    await removeNamespace(namespace, true);
  });
  afterAll(() => machine('start', deadMachine));

  it.each(helmVersions)('the README leads to the web UI with Helm %i', async (version) => {
    expect(await runLines('helm version --short', version)).toMatch(`v${version}.`);
    await runLines(readmeLine(clusterLines.install).replace(/image\.registry=\S+/, registryValues), version);
    await runLines(readmeLine(clusterLines.rollout), version);
    await expectWebUi(readmeLine(clusterLines.portForward));
  });

  it.each(helmVersions)(
    'the page about Kubernetes leads to the web UI, scrapes, a message and a clean removal with Helm %i',
    async (version) => {
      const address = await findOwnAddress();
      const [program = '', ...args] = ntfyCommand(address);
      const ntfy = spawn(program, args, { stdio: 'ignore' });
      const folder = mkdtempSync(join(tmpdir(), 'starling-manual-'));
      onTestFinished(() => {
        ntfy.kill();
        rmSync(folder, { recursive: true });
      });
      const images = `${registryValues},image.node.tag=${currentVersion},image.ui.tag=${currentVersion}`;
      const page = new InstallPage(['start/kubernetes.md', 'monitor/notifications.md#On Kubernetes'], {
        'registry.example.com/team': `registry.invalid --set-string ${images}`,
        'https://ntfy.sh': ntfyOrigin(address),
        busybox: `${registry}/starling-node:${currentVersion} --custom ${folder}/root.json`,
      });
      // BusyBox runs as root, and the image that stands in for it does not.
      writeFileSync(join(folder, 'root.json'), JSON.stringify({ securityContext: { runAsUser: 0 } }));
      // The page changes the current context. The cluster has the images already, so the builder does nothing.
      writeFileSync(join(folder, 'config'), await kubectl(['config', 'view', '--flatten']), { mode: 0o600 });
      const preamble = `export KUBECONFIG=${folder}/config BUILDER=true; ${page.take(/^starling\(\)/)}`;
      const linesOf = (pattern: RegExp): string => `${preamble}\n${page.take(pattern)}`;

      await runLines(linesOf(/install\.sh|set-context/), version);
      await expectWebUi(linesOf(/port-forward/));

      const wait = page.take(/wait\.sh/);
      const switchLines = `${linesOf(/^kubectl label|values-machines/)}\n${wait}`;
      expect(await runLines(switchLines, version)).toContain(`are down: ${deadMachine}.`);

      const startMs = Date.now();
      await runLines(linesOf(/monitoring\.enabled/), version);
      await expect.poll(() => machinesScrapedSince(namespace, startMs), poll).toHaveLength(livingCount);

      // Only a pod that this upgrade has replaced can send the test.
      await runLines(`${linesOf(/notify\.addresses/)}\n${wait}\n${page.take(/notify test/)}`, version);
      expect(readNtfyMessages(await (await fetch(ntfyMessagesUrl(address))).text())).toMatch(/test/i);

      await runLines(linesOf(/^helm uninstall|^kubectl delete|kubectl debug/), version);
      expect(await kubectl(['--namespace', namespace, 'get', 'secrets,daemonsets', '--output', 'name'])).toBe('');
      // The cluster has cert-manager already, and reaches no registry.
      expect(page.remaining).toEqual([expect.stringMatching(/^helm install cert-manager/)]);
    },
  );
});
