/** This story disturbs the whole cluster, so it runs alone. test/fleet/managed-cluster.test.ts has the story in virtual time. */
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { expect, it, onTestFinished } from 'vitest';
import { stopDeployments } from './support/cluster-faults.ts';
import { kubectl } from './support/kubectl.ts';
import { assignments, release } from './support/release.ts';
import { StoryRelease, titlesOf } from './support/story-release.ts';

it(
  'certificates that cert-manager does not renew are one incident, before and after they expire',
  { timeout: 1_200_000 },
  async () => {
    const starling = new StoryRelease('expiry');
    onTestFinished(() => starling.remove());
    await starling.install({}, assignments(['certificates.duration=4m']));
    const repair = await stopDeployments('cert-manager');
    onTestFinished(async () => void (await repair()));
    await starling.untilMessage(/^Critical: cert-manager has not renewed/);
    // Kubernetes takes an expired node for unready. A machine that is cut off would be told within the next minute.
    const inNamespace = (...args: string[]): Promise<string> => kubectl(['--namespace', starling.namespace, ...args]);
    await inNamespace('wait', `daemonset/${release}`, '--for=jsonpath={.status.numberReady}=0', '--timeout=180s');
    await starling.until('the nodes have been alone for a minute', async () => {
      const status = ['--container', 'node', '--', 'sh', '-c', 'starling status --json || true'];
      const { findings = [] } = JSON.parse(
        await inNamespace('exec', `daemonset/${release}`, ...status),
      ) as MonitorNodesResponse;
      const { since, evidence } = findings.find(({ cause }) => cause === 'certificates-not-renewed') ?? {};
      const isLate = Number(evidence?.['expired']) > 0 && Date.now() - Date.parse(since ?? '') > 150_000;
      return isLate ? null : findings.map(({ sentence }) => sentence).join(' | ');
    });
    await repair();
    // By now, a node pauses for up to six minutes between its requests.
    await starling.untilMessage(/^Resolved: cert-manager/, 0, 540_000);
    // The warning lasts only 36 s with such certificates, and may be critical before its message leaves.
    const titles = titlesOf(starling.texts).map((title) => /^\w+: cert-manager/.exec(title)?.[0] ?? title);
    expect(titles.join(' | ')).toMatch(
      /^(Warning: cert-manager \| )?Critical: cert-manager \| Resolved: cert-manager$/,
    );
  },
);
