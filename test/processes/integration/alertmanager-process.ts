/** A real Alertmanager for one test. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { eventually } from '../../support/eventually.ts';
import { sectionOf } from '../../support/manual-sections.ts';
import { runOnExit } from '../../support/run-on-exit.ts';

const program = 'prometheus-alertmanager';
export const withoutAlertmanager =
  spawnSync(program, ['--version']).status === 0 ? '' : ` (skipped: no ${program} on the PATH)`;

export interface Alertmanager {
  /** For STARLING_NOTIFY. */
  readonly address: string;
  /** Name, cause and severity of the alerts that fire; null while it does not answer. */
  readonly firing: () => Promise<string[] | null>;
}

/** Returns the example of the manual, so that the real program must accept the example. */
function configurationOfManual(): string {
  const manual = sectionOf('reference/alerts.md', 'Alertmanager');
  return /^ {4}route:\n(?: {4}.*\n)+/m.exec(manual)?.[0] ?? '';
}

export async function startAlertmanager(): Promise<Alertmanager> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-alertmanager-'));
  const configuration = join(folder, 'alertmanager.yml');
  writeFileSync(configuration, configurationOfManual());
  const [port = 0] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const flags = [
    `--config.file=${configuration}`,
    `--storage.path=${folder}`,
    `--web.listen-address=127.0.0.1:${port}`,
  ];
  const child = spawn(program, [...flags, '--cluster.listen-address='], { stdio: 'ignore' });
  const cancel = runOnExit(() => child.kill('SIGKILL'));
  onTestFinished(() => {
    cancel();
    child.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  });
  const firing = async () => {
    const response = await fetch(`${url}/api/v2/alerts`).catch(() => null);
    if (response?.ok !== true) return null;
    const alerts = (await response.json()) as { labels: Record<string, string> }[];
    return alerts.map(({ labels: { name, cause, severity } }) => `${name} ${cause} ${severity}`).sort();
  };
  await eventually('Alertmanager answers', async () => (await firing()) !== null, 60_000);
  return { address: `alertmanager:${url}`, firing };
}
