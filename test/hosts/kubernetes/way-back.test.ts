/**
 * Runs the proposed commands with real Helm and kubectl. The test follows the Deployment and probes its Service in place of the
 * nodes, so the cluster needs only an image of BusyBox.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, it } from 'vitest';
import { deploymentOf } from '../../../services/monitor/src/watchers/workloads.ts';
import { ProbeLog, type WayBack, waysBackOf, WorkloadWatcher } from '../../support/ways-back.ts';
import { helm, kubectl, run } from './support/kubectl.ts';
import { waitUntil } from './support/wait-until.ts';

const namespace = 'way-back';
const image = process.env['STARLING_TEST_BUSYBOX'] ?? 'localhost/busybox:1';
const chart = mkdtempSync(join(tmpdir(), 'starling-way-back-'));
const inNamespace = (...args: string[]): Promise<string> => kubectl(['--namespace', namespace, ...args]);

/** Every release becomes ready, and only release 1 has the page. */
function manifestOf(name: string, release: string): string {
  const labels = { app: name };
  const main = {
    name: 'main',
    image,
    command: ['sh', '-c', 'echo ok >/tmp/$RELEASE.txt; exec httpd -f -p 8080 -h /tmp'],
    env: [{ name: 'RELEASE', value: release }],
    readinessProbe: { tcpSocket: { port: 8_080 }, periodSeconds: 1 },
  };
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers: [main] } };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: { selector: { matchLabels: labels }, template },
    },
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports: [{ port: 8_080 }] } },
  ]
    .map((object) => JSON.stringify(object))
    .join('\n---\n');
}

beforeAll(async () => {
  mkdirSync(join(chart, 'templates'));
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: site\nversion: 1.0.0\n');
  writeFileSync(join(chart, 'templates', 'site.yaml'), manifestOf('{{ .Release.Name }}', '{{ .Values.release }}'));
  await kubectl(['delete', 'namespace', namespace, '--ignore-not-found']);
  await kubectl(['create', 'namespace', namespace]);
});

afterAll(async () => {
  rmSync(chart, { recursive: true });
  await kubectl(['delete', 'namespace', namespace, '--wait=false']);
});

class Application {
  readonly #name: string;
  readonly #usesHelm: boolean;
  readonly #watcher = new WorkloadWatcher();
  readonly #probes = new ProbeLog();

  constructor(name: string, usesHelm: boolean) {
    this.#name = name;
    this.#usesHelm = usesHelm;
  }

  get wayBack(): WayBack | undefined {
    return waysBackOf(this.#watcher.changes(), this.#probes.good).at(-1);
  }

  async deploy(release: string): Promise<void> {
    const name = this.#name;
    if (release === 'rollback' && this.#usesHelm) await helm(['-n', namespace, 'rollback', name]);
    else if (release === 'rollback') await inNamespace('rollout', 'undo', `deployment/${name}`);
    else if (this.#usesHelm)
      await helm(['-n', namespace, 'upgrade', '--install', name, chart, '--set', `release=${release}`]);
    else await kubectl(['--namespace', namespace, 'apply', '-f', '-'], manifestOf(name, release));
  }

  /** Waits until the rollout is over, and the site has worked, or has failed, for some time and for some probes. */
  async settle(works: boolean, forMs = 0, probeCount = 1): Promise<void> {
    const timesMs: number[] = [];
    await waitUntil(
      `${this.#name} ${works ? 'works' : 'fails'}`,
      async () => {
        const text = await inNamespace('get', `deployment/${this.#name}`, '-o', 'json', '--show-managed-fields');
        const workload = deploymentOf(JSON.parse(text) as Parameters<typeof deploymentOf>[0]);
        const startMs = Date.now();
        this.#watcher.see(workload, startMs);
        const path = `/api/v1/namespaces/${namespace}/services/${this.#name}:8080/proxy/1.txt`;
        const hasPassed = (await run('kubectl', ['get', '--raw', path])).status === 0;
        this.#probes.note(hasPassed, startMs, Date.now());
        const isOver = workload.revisionHistory?.isOfTemplate === true && !workload.isRollingOut && workload.ready > 0;
        if (isOver && hasPassed === works) timesMs.push(Date.now());
        else timesMs.length = 0;
        const isSettled = timesMs.length >= probeCount && Date.now() - Math.min(...timesMs) >= forMs;
        return isSettled ? null : `the probe has ${hasPassed ? 'passed' : 'failed'}`;
      },
      120_000,
    );
  }
}

/** Reads the history as a person does: takes the last revision from before the last time that the note names. */
async function rollbackByHistory(name: string, { command, note = '' }: WayBack): Promise<string> {
  const { stdout } = await run('sh', ['-c', `${command} -o json`]);
  const time = note.match(/\d\d:\d\d:\d\d/g)?.at(-1);
  const todayMs = Date.parse(`${new Date().toISOString().slice(0, 10)}T${time}Z`);
  const timeMs = todayMs > Date.now() ? todayMs - 86_400_000 : todayMs;
  const revisions = JSON.parse(stdout) as { revision: number; updated: string }[];
  const revision = revisions.filter(({ updated }) => Date.parse(updated) < timeMs).at(-1)?.revision;
  return `helm -n ${namespace} rollback ${name} ${revision}`;
}

const histories = [
  { name: 'one', releases: ['2'] },
  { name: 'two', releases: ['2', '3'] },
  // The other person's rollback restores release 2, which is broken too.
  { name: 'rolled-back', releases: ['2', '3', 'rollback'] },
];

it.concurrent.for(histories.flatMap((history) => ['kubectl', 'helm'].map((tool) => ({ ...history, tool }))))(
  'the way back of $tool from the releases $releases repairs the site, also when it runs twice',
  async ({ name, releases, tool }, { expect }) => {
    const application = new Application(`${tool}-${name}`, tool === 'helm');
    await application.deploy('1');
    // A revision counts as good only if it has outlasted the longest pause between probes, which grows on a busy machine.
    await application.settle(true, 10_000, 10);
    for (const release of releases) {
      await application.deploy(release);
      // Two rollouts within five seconds count as reports of one round of the watchers, and so as one change.
      await application.settle(false, 5_000);
    }
    const { wayBack = { text: 'none' } } = application;
    expect(wayBack.command).toMatch(tool === 'helm' ? /^helm -n way-back history / : / --to-revision 1$/);
    const command = tool === 'helm' ? await rollbackByHistory(`${tool}-${name}`, wayBack) : (wayBack.command ?? '');

    console.log(`${tool}-${name}: ${command} (${wayBack.note})`);
    expect(await run('sh', ['-c', command])).toMatchObject({ status: 0 });
    await application.settle(true);
    // kubectl now rejects the number, because the revision has got a new number.
    await run('sh', ['-c', command]);
    await application.settle(true, 3_000);
    expect(application.wayBack?.command).not.toEqual(expect.stringContaining('--to-revision'));
  },
);
