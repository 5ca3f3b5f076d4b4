/** Starts the programs that an idle node is compared with. Each function returns the processes that it has started. */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';

/** The default of kube-prometheus-stack. */
export const scrapeIntervalMs = 30_000;

const start = (program, ...flags) => spawn(program, flags, { stdio: 'ignore' });

/** Debian's build turns the systemd collector on, and the original does not. */
export const startExporter = (program, address) =>
  start(program, `--web.listen-address=${address}`, '--no-collector.systemd');

/** Starts a node_exporter for each machine, one Prometheus with one rule, and one Alertmanager. */
export async function startStack({ exporter, prometheus, alertmanager }, machines, folder) {
  const [web, alerts, ...targets] = (await freePorts(machines + 2)).map((port) => `127.0.0.1:${port}`);
  const write = (name, value) => {
    writeFileSync(join(folder, name), JSON.stringify(value));
    return join(folder, name);
  };
  const rules = write('rules.yaml', { groups: [{ name: 'hosts', rules: [{ alert: 'Down', expr: 'up == 0' }] }] });
  const interval = `${scrapeIntervalMs / 1_000}s`;
  const settings = write('prometheus.yaml', {
    global: { scrape_interval: interval, evaluation_interval: interval },
    rule_files: [rules],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [alerts] }] }] },
    scrape_configs: [{ job_name: 'hosts', static_configs: [{ targets }] }],
  });
  const routes = write('alertmanager.yaml', { route: { receiver: 'none' }, receivers: [{ name: 'none' }] });
  return [
    ...targets.map((target) => startExporter(exporter, target)),
    start(
      prometheus,
      `--config.file=${settings}`,
      `--storage.tsdb.path=${join(folder, 'series')}`,
      `--web.listen-address=${web}`,
    ),
    start(
      alertmanager,
      `--config.file=${routes}`,
      `--storage.path=${join(folder, 'alerts')}`,
      `--web.listen-address=${alerts}`,
      '--cluster.listen-address=',
    ),
  ];
}
