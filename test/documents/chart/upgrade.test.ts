/** An upgrade gives the objects of an installation, and accepts the values of the last release. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isInHistory, lastRelease, unpack } from '../../processes/compatibility/releases.ts';
import {
  chart,
  findObject,
  helmSkipReason,
  type KubernetesObject,
  objects,
  parseObjects,
  renderBeside,
  run,
  template,
  valueAt,
} from './helm.ts';

const everyApi = ['cert-manager.io/v1', 'monitoring.coreos.com/v1'].flatMap((api) => ['--api-versions', api]);

function render(folder: string, ...args: string[]): KubernetesObject[] {
  const { status, stdout, stderr } = run('helm', ['template', 'starling', folder, ...everyApi, ...args]);
  if (status !== 0) throw new Error(`${args.join(' ')}: ${stderr}`);
  // Helm prints these for a value that is missing.
  expect(stdout).not.toMatch(/<no value>|<nil>|%!\w\(/);
  return parseObjects(stdout);
}

/** What an upgrade must not lose, and what Kubernetes cannot change. */
const keptFields = [
  ...['selector', 'serviceName', 'podManagementPolicy', 'replicas'].map((field) => `spec.${field}`),
  'spec.volumeClaimTemplates.0.spec',
  'spec.template.spec.topologySpreadConstraints',
  ...['startup', 'liveness', 'readiness'].map((probe) => `spec.template.spec.containers.0.${probe}Probe.httpGet`),
];

describe.skipIf(helmSkipReason !== '')(`the objects of the chart${helmSkipReason}`, () => {
  it.each(['ui.replicas=2', 'certificates.mode=shared,networkPolicy.enabled=true,monitoring.enabled=true'])(
    'depend only on the values, and not on the command, the cluster or the tag of an image (%s)',
    (values) => {
      const textOf = (...args: string[]): string => template(['--set', values, ...args]).stdout;
      const plain = textOf();
      expect(plain).toContain('kind: DaemonSet');
      expect(textOf('--is-upgrade', '--api-versions', 'apps/v1/Deployment', ...everyApi)).toBe(plain);
      const tagged = (tag: string): string => textOf('--set', `image.node.tag=${tag},image.ui.tag=${tag}`);
      expect(tagged('0.6.0').replaceAll(':0.6.0', ':latest')).toBe(tagged('latest'));
    },
  );

  it('cannot change the volumes of an installed StatefulSet', () => {
    const values = ['--set', 'node.kind=StatefulSet'];
    const installed = findObject(objects(values), 'StatefulSet');
    expect(() => renderBeside(installed, values)).not.toThrow();
    expect(() => renderBeside(installed, [...values, '--set', 'node.persistence.enabled=true'])).toThrow('orphan');
  });

  it('are refused for values without the names of alerts, such as defaults that let everybody read the web UI', () => {
    expect(() => objects(['--set', 'monitoring.rules.alertNames=null'])).toThrow('alertNames');
  });
});

const skipReason = helmSkipReason || (isInHistory(lastRelease) ? '' : ' (skipped: the git history lacks the release)');

describe.skipIf(skipReason !== '')(`the values of ${lastRelease}${skipReason}`, () => {
  let [folder, released, reusing] = ['', '', ''];

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'starling-released-'));
    [released, reusing] = [join(folder, 'charts', 'starling'), join(folder, 'reusing')];
    unpack(lastRelease, folder, 'charts/starling');
    // `helm upgrade --reuse-values` gives today's templates the defaults of the installed chart.
    cpSync(chart, reusing, { recursive: true });
    cpSync(join(released, 'values.yaml'), join(reusing, 'values.yaml'));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it("give the same objects as today's defaults", () => {
    const namesOf = (from: string): string[] => render(from).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    expect(namesOf(reusing)).toEqual(namesOf(chart));
  });

  it("render with today's templates, and keep every used object, selector, volume and probe", () => {
    for (const variant of readdirSync(join(released, 'ci'))) {
      const values = ['--values', join(released, 'ci', variant)];
      const upgraded = render(chart, ...values);
      const installed = render(released, ...values);
      const usedClasses = installed.map((object) => valueAt(object, 'spec.template.spec.priorityClassName'));
      for (const before of installed) {
        if (before.kind === 'PriorityClass' && !usedClasses.includes(before.metadata.name)) continue;
        const after = findObject(upgraded, before.kind, before.metadata.name);
        if (!['StatefulSet', 'DaemonSet', 'Deployment'].includes(before.kind)) continue;
        for (const field of keptFields)
          expect(valueAt(after, field), `${variant}: ${before.kind} ${field}`).toEqual(valueAt(before, field));
      }
    }
  });
});
