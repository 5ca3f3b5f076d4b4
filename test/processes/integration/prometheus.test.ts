/** A real Prometheus discovers the machines of a cluster through one node, and loads the alerts. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { eventually } from '../../support/eventually.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { LocalNodes } from './local-nodes.ts';

const alerts = join(import.meta.dirname, '..', '..', '..', 'docs', 'monitoring', 'alerts.yaml');
const skipReason = spawnSync('prometheus', ['--version']).status === 0 ? '' : ' (skipped: no prometheus on the PATH)';

describe.skipIf(skipReason !== '')(`Prometheus${skipReason}`, () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-prometheus-'));
  let nodes: LocalNodes | undefined;
  let prometheus: ChildProcess | undefined;
  let url = '';

  /** The `data` of an answer; null while there is none. */
  async function query<Data>(path: string): Promise<Data | null> {
    const response = await fetch(`${url}/api/v1/${path}`).catch(() => null);
    return response?.ok === true ? ((await response.json()) as { readonly data: Data }).data : null;
  }

  beforeAll(async () => {
    const cluster = (nodes = await LocalNodes.start(2, 1));
    const discovery = { url: cluster.metricsUrl('node-1', '/sd/http') };
    // Prometheus would wait long before it asks again.
    await eventually(
      'node-1 knows both nodes',
      async () => {
        const response = await fetch(discovery.url).catch(() => null);
        return ((await response?.json()) as unknown[] | undefined)?.length === 2;
      },
      60_000,
    );
    const [port = 0] = await freePorts(1);
    url = `http://127.0.0.1:${port}`;
    const configuration = join(folder, 'prometheus.yaml');
    writeFileSync(
      configuration,
      stringify({
        global: { scrape_interval: '1s', scrape_timeout: '1s' },
        rule_files: [alerts],
        scrape_configs: [{ job_name: 'machines', http_sd_configs: [discovery] }],
      }),
    );
    prometheus = spawn(
      'prometheus',
      [
        `--config.file=${configuration}`,
        `--storage.tsdb.path=${join(folder, 'data')}`,
        `--web.listen-address=127.0.0.1:${port}`,
      ],
      { stdio: 'ignore' },
    );
    runOnExit(() => prometheus?.kill('SIGKILL'));
  });
  afterAll(async () => {
    prometheus?.kill('SIGKILL');
    await nodes?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it('scrapes every machine through one node', async () => {
    const values = await eventually(
      'the memory of both machines',
      async () => {
        const data = await query<{ result: { metric: Record<string, string>; value: [number, string] }[] }>(
          'query?query=system_memory_usage_bytes',
        );
        return data?.result.length === 2 ? data.result : null;
      },
      60_000,
    );
    expect(values.map(({ metric }) => [metric['node'], metric['instance']]).sort()).toEqual([
      ['node-1', 'node-1'],
      ['node-2', 'node-2'],
    ]);
    expect(values.every(({ value }) => Number(value[1]) > 0)).toBe(true);
  });

  it('loads the alerts of docs/monitoring', async () => {
    const data = await query<{ groups: { rules: { name: string; lastError?: string }[] }[] }>('rules');
    const rules = data?.groups.flatMap((group) => group.rules) ?? [];
    expect(rules.map(({ name }) => name)).toContain('StarlingMachineMissing');
    expect(rules.filter(({ lastError }) => lastError !== undefined)).toEqual([]);
  });
});
