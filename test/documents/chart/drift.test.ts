/** Generated files are current, and files that repeat one another agree. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { linkReadings } from '../../../services/monitor/src/members/links/node.ts';
import { linksKind } from '../../../services/monitor/src/members/links/record.ts';
import { familyName } from '../../../services/telemetry/src/prometheus/prometheus-names.ts';
import { Machine, telemetryAt } from '../../../services/telemetry/src/measuring/machine.fixture.ts';
import { metricNames, programMetrics } from '../tables.ts';
import { chart, root, run, template, helmSkipReason } from './helm.ts';

const read = (...path: string[]) => readFileSync(join(root, ...path), 'utf8');

/** Metrics of nodes about their machine that OpenTelemetry has no name for. */
function machineMetrics(): string[] {
  const machine = new Machine();
  try {
    for (const resource of ['cpu', 'memory', 'io'])
      machine.write(`proc/pressure/${resource}`, 'some avg10=0.00 avg60=0.00 avg300=0.00 total=1\n');
    return telemetryAt(machine.root)
      .read()
      .map(({ metric }) => familyName(metric));
  } finally {
    machine.remove();
  }
}

describe('without helm', () => {
  it('README.md of the chart is what readme.mjs generates', () => {
    expect(run(process.execPath, ['charts/starling/readme.mjs', '--verify'])).toMatchObject({ status: 0, stderr: '' });
  });

  it('the schema has exactly the values of values.yaml', () => {
    const schema = JSON.parse(read('charts', 'starling', 'values.schema.json')) as Schema;
    // Only a parent chart sets these two values.
    const { global, enabled, ...properties } = schema.properties ?? {};
    expect([global, enabled]).not.toContain(undefined);
    compare({ ...schema, properties }, parse(read('charts', 'starling', 'values.yaml')), '');
  });

  it('chart and packages have the same version', () => {
    const { version, appVersion } = parse(read('charts', 'starling', 'Chart.yaml')) as {
      version: string;
      appVersion: string;
    };
    const packages = (JSON.parse(read('package.json')) as { version: string }).version;
    expect([version, appVersion]).toEqual([packages, packages]);
  });

  it('the dashboard shows every metric of node and gateway', () => {
    const dashboard = ['starling.json', 'starling-internals.json']
      .map((file) => read('charts', 'starling', 'dashboards', file))
      .join('');
    const own = programMetrics.filter((metric) => metric.startsWith('starling_'));
    expect(own.length).toBeGreaterThan(20);
    expect(own.filter((metric) => !dashboard.includes(metric))).toEqual([]);
  });

  it('dashboard and alerts use only existing metrics', () => {
    const texts = ['dashboards/starling.json', 'dashboards/starling-internals.json', 'alerts.yaml']
      .map((file) => read('charts', 'starling', file))
      .join('\n');
    // starling_peer_zone is a label.
    const used = [...new Set(texts.match(/starling_(?!peer_zone\b)[a-z_0-9]+/g))];
    const ofLinks = linksKind.examples.flatMap(linkReadings).map(({ metric }) => familyName(metric));
    const existing = [...metricNames, ...machineMetrics(), ...ofLinks];
    expect(used.filter((metric) => !existing.includes(metric.replace(/_(?:bucket|sum|count)$/, '')))).toEqual([]);
  });

  it('skaffold builds existing stages of the Dockerfile', () => {
    const skaffold = parse(read('skaffold.yaml')) as { build: { artifacts: { docker: { target: string } }[] } };
    const stages = [...read('Dockerfile').matchAll(/^FROM .* AS (\S+)$/gm)].map(([, name]) => name);
    for (const { docker } of skaffold.build.artifacts) expect(stages).toContain(docker.target);
  });

  it("every stage that runs npm or Node.js runs on the builder's CPU", () => {
    const nativeStages = new Set<string>();
    for (const stage of read('Dockerfile')
      .split(/^FROM /m)
      .slice(1)) {
      const [, base = '', name = ''] = /^(.*) AS (\S+)/.exec(stage) ?? [];
      if (base.startsWith('--platform=$BUILDPLATFORM ') || nativeStages.has(base)) nativeStages.add(name);
      else expect(stage).not.toMatch(/(?:^RUN|&&|;)[\s\\]+(?:npm|npx|node) /m);
    }
    expect(nativeStages).toContain('build');
  });

  it('a manual start of the release workflow runs no job that may write', () => {
    const { on, jobs } = parse(read('.github/workflows/release.yaml')) as {
      on: object;
      jobs: Record<string, { if?: string; permissions?: object }>;
    };
    expect(on).toHaveProperty('workflow_dispatch');
    const privileged = Object.values(jobs).filter(({ permissions }) => permissions !== undefined);
    expect(privileged.map((job) => job.if)).toEqual(["github.event_name == 'push'"]);
  });

  it('the release workflow publishes only after the tests on a cluster, and after it has started the release', () => {
    type Workflow = { jobs: Record<string, { if?: string; needs?: string[]; steps?: { run?: string }[] }> };
    const release = parse(read('.github/workflows/release.yaml')) as Workflow;
    const tests = parse(read('.github/workflows/ci.yaml')) as Workflow;
    expect(release.jobs['publish']?.needs).toEqual(expect.arrayContaining(['test', 'start']));
    for (const [job, script] of [
      [tests.jobs['cluster'], '.ci/run'],
      [release.jobs['start'], '.github/start-release.sh'],
    ] as const) {
      expect(job).not.toHaveProperty('if');
      expect(job?.steps?.map(({ run: command }) => command?.split(' ')[0])).toContain(script);
    }
  });

  it("the images take no file directly from the checkout, whose modes depend on the user's umask", () => {
    const [, lastStages = ''] = read('Dockerfile').split(' AS runtime\n');
    expect(lastStages.match(/^COPY .*/gm)?.filter((line) => !line.startsWith('COPY --from='))).toEqual([]);
  });

  it('the build makes every file readable that the images take from it', () => {
    const dockerfile = read('Dockerfile');
    const readable = /^RUN chmod -R u=rwX,go=rX (.*) &&/m.exec(dockerfile)?.[1]?.split(' ') ?? [];
    const copied = [...dockerfile.matchAll(/^COPY --from=build \/app\/(\S+)/gm)].map(([, path = '']) => path);
    expect(copied).toContain('ui/dist');
    expect(copied.filter((path) => !readable.some((folder) => `${path}/`.startsWith(`${folder}/`)))).toEqual([]);
  });

  it('all images use the same base image', () => {
    const stages = [...read('Dockerfile').matchAll(/^FROM (?:--\S+ )?(\S+) AS (\S+)$/gm)];
    const names = new Set(stages.map(([, , name]) => name));
    expect(new Set(stages.map(([, from]) => from).filter((from) => !names.has(from)))).toEqual(
      new Set(['node:26-bookworm-slim']),
    );
  });
});

describe.skipIf(helmSkipReason !== '')(`with helm${helmSkipReason}`, () => {
  it('k8s/ has what k8s/render.mjs generates', () => {
    expect(run(process.execPath, ['k8s/render.mjs', '--verify'])).toMatchObject({ status: 0, stderr: '' });
  });

  it('the chart passes helm lint', () => {
    const { status, stdout } = run('helm', ['lint', '--strict', chart, '--values', `${chart}/ci/existing-secret.yaml`]);
    expect(stdout).not.toMatch(/\[(WARNING|ERROR)\]/);
    expect(status).toBe(0);
  });

  it('values-production.yaml renders', () => {
    expect(template(['--values', `${chart}/values-production.yaml`])).toMatchObject({ status: 0 });
  });
});

interface Schema {
  readonly properties?: Record<string, Schema>;
}

/** Wherever the schema lists properties, the value has exactly these. Types of Kubernetes are definitions, and not compared. */
function compare({ properties }: Schema, value: unknown, path: string): void {
  // The policy has the form of a policy file, all of whose parts are optional.
  if (properties === undefined || path === '.policy' || typeof value !== 'object' || value === null) return;
  expect(Object.keys(value).sort(), path).toEqual(Object.keys(properties).sort());
  for (const [name, inner] of Object.entries(properties))
    compare(inner, (value as Record<string, unknown>)[name], `${path}.${name}`);
}
