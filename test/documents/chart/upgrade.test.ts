/** Today's templates with the values of the releases. `helm upgrade --reuse-values` gives them no other defaults. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  isInHistory,
  isRunning,
  lastRelease,
  releases,
  skipReason,
  unpack,
} from '../../processes/compatibility/releases.js';
import { runsEverything } from '../../support/repetitions.js';
import {
  chart,
  everyApi,
  findObject,
  has,
  helmSkipReason,
  type KubernetesObject,
  objects,
  parseObjects,
  run,
  valueAt,
} from './helm.js';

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

for (const release of runsEverything ? releases : releases.filter(isRunning))
  describe.skipIf(!has('helm') || !isInHistory(release))(
    `the values of ${release}${helmSkipReason || skipReason(release)}`,
    () => {
      let [folder, released, reusing] = ['', '', ''];

      beforeAll(() => {
        folder = mkdtempSync(join(tmpdir(), 'starling-released-'));
        [released, reusing] = [join(folder, 'charts', 'starling'), join(folder, 'reusing')];
        unpack(release, folder, 'charts/starling');
        cpSync(chart, reusing, { recursive: true });
        cpSync(join(released, 'values.yaml'), join(reusing, 'values.yaml'));
      });
      afterAll(() => rmSync(folder, { recursive: true }));

      it("render with today's templates, and keep every object, selector, volume and probe", () => {
        // The charts of earlier releases differ from the last release mainly in the values that they lack.
        const isWanted = (variant: string): boolean =>
          runsEverything || release === lastRelease || /^(?:default|everything|own-volumes)\./.test(variant);
        for (const variant of readdirSync(join(released, 'ci')).filter(isWanted)) {
          const values = ['--values', join(released, 'ci', variant)];
          const upgraded = render(reusing, ...values);
          for (const before of render(released, ...values)) {
            const after = findObject(upgraded, before.kind, before.metadata.name);
            if (!['StatefulSet', 'DaemonSet', 'Deployment'].includes(before.kind)) continue;
            for (const field of keptFields) {
              // The gateway had no spread constraints, and may gain some.
              if (before.kind === 'Deployment' && field.endsWith('Constraints') && !valueAt(before, field)) continue;
              expect(valueAt(after, field), `${variant}: ${before.kind} ${field}`).toEqual(valueAt(before, field));
            }
          }
        }
      });
    },
  );

describe.skipIf(!has('helm'))(`the deprecated node.topologySpread${helmSkipReason}`, () => {
  const constraintsWith = (value: string) =>
    valueAt(
      findObject(objects(['--set', `node.kind=StatefulSet,node.topologySpread.${value}`]), 'StatefulSet'),
      'spec.template.spec.topologySpreadConstraints',
    );

  it('sets the constraints for machines and zones', () => {
    expect(constraintsWith('zonesWhenUnsatisfiable=DoNotSchedule')).toMatchObject([
      { topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' },
      { topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'DoNotSchedule' },
    ]);
  });

  it('turns the constraints off', () => {
    expect(constraintsWith('enabled=false')).toBeUndefined();
  });
});
