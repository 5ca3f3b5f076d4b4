/** Runs the commands of docs/start/kubernetes.md on a disposable cluster. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { currentVersion } from '../../processes/compatibility/releases.js';
import { InstallPage } from '../../support/install-page.js';
import { openChat } from './support/chat.js';
import { kubectl, run } from './support/kubectl.js';
import { monitoringSkipReason, query } from './support/prometheus.js';
import { registry, removeNamespace } from './support/release.js';

const poll = { timeout: 180_000, interval: 2_000 };
const canRun = 'STARLING_TEST_CLUSTER' in process.env && monitoringSkipReason === '';

it.runIf(canRun)(
  'the page about Kubernetes leads to the web UI, scrapes, a message and a clean removal',
  { timeout: 900_000 },
  async () => {
    const chat = await openChat();
    const folder = mkdtempSync(join(tmpdir(), 'starling-manual-'));
    onTestFinished(async () => {
      chat.close();
      rmSync(folder, { recursive: true });
      await removeNamespace('starling');
    });
    const images = `image.registry=${registry},image.node.tag=${currentVersion},image.ui.tag=${currentVersion}`;
    const page = new InstallPage('kubernetes', {
      'registry.example.com/team': `registry.invalid --set-string ${images}`,
      'ntfy:https://ntfy.sh/YOUR-TOPIC': chat.url,
      busybox: `${registry}/starling-node:${currentVersion} --custom ${folder}/root.json`,
    });
    // BusyBox runs as root, and the image that stands in for it does not.
    writeFileSync(join(folder, 'root.json'), JSON.stringify({ securityContext: { runAsUser: 0 } }));
    // The page changes the current context. The cluster has the images already, so the builder does nothing.
    writeFileSync(join(folder, 'config'), await kubectl(['config', 'view', '--flatten']), { mode: 0o600 });
    const preamble = `export KUBECONFIG=${folder}/config BUILDER=true; ${page.take(/^starling\(\)/)}`;
    const runLines = async (pattern: RegExp): Promise<void> => {
      const { status, stdout, stderr } = await run('bash', ['-ec', `${preamble}\n${page.take(pattern)}`]);
      expect(status, stdout + stderr).toBe(0);
    };

    await runLines(/install\.sh|set-context/);
    const forward = spawn('bash', ['-c', `${preamble}\nexec ${page.take(/port-forward/)}`], { stdio: 'ignore' });
    onTestFinished(() => void forward.kill());
    const machineCount = (await kubectl(['get', 'nodes', '--output', 'name'])).trim().split('\n').length;
    const readNodes = async () => (await fetch('http://127.0.0.1:8080/v1/nodes')).json();
    await expect.poll(readNodes, poll).toMatchObject({ counts: { alive: machineCount } });

    await runLines(/monitoring\.enabled/);
    await expect.poll(() => query('starling_node_up{namespace="starling"} == 1'), poll).toHaveLength(machineCount);

    await runLines(/notify/);
    expect(chat.texts.join()).toMatch(/test/i);

    await runLines(/^helm uninstall|^kubectl delete|kubectl debug/);
    expect(await kubectl(['--namespace', 'starling', 'get', 'secrets,daemonsets', '--output', 'name'])).toBe('');
    // The cluster has cert-manager already, and reaches no registry.
    expect(page.remaining).toEqual([expect.stringMatching(/^helm install cert-manager/)]);
  },
);
