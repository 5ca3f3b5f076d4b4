/** What a release keeps without `compatibilityVersion`, and that nothing but the values counts with it. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  isInHistory,
  isRunning,
  lastRelease,
  type Release,
  skipReason,
  unpack,
} from '../../processes/compatibility/releases.js';
import {
  chart,
  environmentOf,
  everyApi,
  helmSkipReason,
  type KubernetesObject,
  objects,
  parseObjects,
  podSpecs,
  type Rendering,
  renderInCluster,
  run,
} from './helm.js';

const set = (values: string): string[] => (values === '' ? [] : ['--set', values]);
const install = (values = ''): Rendering => renderInCluster([], set(values));
const upgrade = (installed: readonly KubernetesObject[], values = ''): Rendering =>
  renderInCluster(installed, ['--is-upgrade', ...set(values)]);
const nodesIn = (all: readonly KubernetesObject[]) => environmentOf(podSpecs(all).get('DaemonSet starling'));
const withoutWorkloads = (all: readonly KubernetesObject[]): KubernetesObject[] =>
  all.filter(({ kind }) => kind !== 'DaemonSet' && kind !== 'Deployment');

function installedByRelease(release: Release, values: string): KubernetesObject[] {
  const folder = mkdtempSync(join(tmpdir(), 'starling-released-'));
  try {
    unpack(release, folder, 'charts/starling');
    const options = ['--namespace', 'demo', ...everyApi, ...set(values)];
    return parseObjects(run('helm', ['template', 'starling', join(folder, 'charts', 'starling'), ...options]).stdout);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Leaves out what only records the choices, and a variable that is set to its default. */
function behaviourOf(all: readonly KubernetesObject[]): string {
  const applied = all.filter(({ metadata }) => metadata.name !== 'starling-choices');
  return JSON.stringify(applied, null, 1)
    .replace(/"starling\/ui-access": "(kept|cluster)"/, 'open')
    .replace(/,\s*\{\s*"name": "STARLING_ANNOUNCE_SILENCES",\s*"value": "false"\s*\}/, '');
}

describe.skipIf(helmSkipReason !== '')(`a pinned release${helmSkipReason}`, () => {
  it('has the objects of a new installation, however it is rendered and whatever the cluster has', () => {
    const pinned = 'compatibilityVersion=0.7.0';
    const { objects: fresh } = install();
    const other = install('node.access=full,node.workloads=show,ui.access=cluster').objects;
    expect(objects(set(pinned))).toEqual(fresh);
    expect(objects(['--is-upgrade', ...set(pinned)])).toEqual(fresh);
    expect(upgrade(other, pinned).objects).toEqual(fresh);
    expect(environmentOf(podSpecs(fresh).get('Deployment starling-ui'))['STARLING_GATEWAY_LISTEN']).toBe(
      '127.0.0.1:8080',
    );
    expect(nodesIn(fresh)['STARLING_REQUEST_DURATION']).toBe('720h');
  });

  it('looks nothing up, because the only call of `lookup` is behind the pin', () => {
    const folder = join(chart, 'templates');
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.includes('.'));
    const calling = files.filter((name) => /\blookup ["(.$]/.test(readFileSync(join(folder, name), 'utf8')));
    expect(calling).toEqual(['_installation.tpl']);
  });
});

describe.skipIf(helmSkipReason !== '')(`a release that is not pinned${helmSkipReason}`, () => {
  it.each(['', 'certificates.mode=shared,networkPolicy.enabled=true'])(
    'gets the same objects again after its workloads were deleted (%s)',
    (values) => {
      const { objects: installed } = install(values);
      expect(upgrade(installed, values).objects).toEqual(installed);
      expect(upgrade(withoutWorkloads(installed), values).objects).toEqual(installed);
    },
  );

  it('warns if an upgrade must guess', () => {
    expect(upgrade([]).notes).toContain('WARNING: this upgrade found no trace');
    expect(upgrade(install().objects).notes).toMatch(/\n +--set compatibilityVersion=0\.7\.0\n/);
  });

  it('has short notes without a warning after a default installation', () => {
    const { notes } = install();
    expect(notes.trim().split('\n').length, notes).toBeLessThanOrEqual(12);
    expect(notes).not.toContain('WARNING');
  });
});

const withoutHistory = helmSkipReason || skipReason('0.4.0', '0.6.0', '0.7.0', lastRelease);

describe.skipIf(withoutHistory !== '' || !isInHistory('0.6.0'))(
  `an upgrade of an earlier release${withoutHistory}`,
  () => {
    it.each([
      [
        '0.4.0',
        '',
        'node.access=full,node.entrances=show,node.env.STARLING_ANNOUNCE_SILENCES=false,ui.access=cluster,',
      ],
      ['0.6.0', 'ui.access=port-forward', ''],
      ['0.6.0', 'ui.access=port-forward,networkPolicy.enabled=true', ',networkPolicy.allowProbes=false'],
      ['0.6.0', 'ui.access=port-forward,certificates.mode=shared', ',serviceAccount.mountToken=false'],
    ] as const)('%s with "%s" keeps its choices, and its notes pin them', (release, values, further) => {
      const installed = installedByRelease(release, values);
      const upgraded = upgrade(installed, values);
      expect(nodesIn(upgraded.objects)).toMatchObject(nodesIn(installed));
      const rolesOf = (all: readonly KubernetesObject[]) => all.filter(({ kind }) => kind.endsWith('Role')).length;
      expect(rolesOf(upgraded.objects)).toBe(rolesOf(installed));
      expect(upgrade(withoutWorkloads(upgraded.objects), values).objects).toEqual(upgraded.objects);

      const pins = /--set (compatibilityVersion=\S+)/.exec(upgraded.notes)?.[1] ?? '';
      const duration = 'certificates.duration=24h';
      const expected = further.startsWith(',') ? duration + further : further + duration;
      expect(pins).toBe(`compatibilityVersion=0.7.0,${expected}`);
      expect(behaviourOf(objects([...set(values), ...set(pins)]))).toBe(behaviourOf(upgraded.objects));
    });

    const pinnedReleases = (['0.7.0', lastRelease] as const).filter(isRunning);
    const variants = ['', 'certificates.mode=shared,networkPolicy.enabled=true'];

    it.each(pinnedReleases.flatMap((release) => variants.map((values) => [release, values] as const)))(
      '%s with "%s" needs no action to get the objects of a new installation',
      (release, values) => {
        // Without a cluster, only the pin lets the release render what it installs.
        const installed = installedByRelease(release, `compatibilityVersion=0.7.0,${values}`);
        const upgraded = upgrade(installed, values);
        expect(upgraded.objects).toEqual(install(values).objects);
        expect(nodesIn(upgraded.objects)).toMatchObject(nodesIn(installed));
        // An image that is still pinned to the release refuses to start with a later setting.
        const added = Object.keys(nodesIn(upgraded.objects)).filter((name) => !(name in nodesIn(installed)));
        expect(added.filter((name) => name.startsWith('STARLING_'))).toEqual([]);
        expect(upgraded.notes).toMatch(/\n +--set compatibilityVersion=0\.7\.0\n/);
      },
    );

    it('keeps its sites when it enables the network policy', () => {
      const values = 'networkPolicy.enabled=true';
      const enabled = upgrade(installedByRelease('0.6.0', ''), values).objects;
      expect(nodesIn(enabled)['STARLING_ENTRANCES']).toBe('notify');
      expect(upgrade(enabled, values).objects).toEqual(enabled);
    });

    it('gives the image of an earlier digest no later setting, until the digest changes', () => {
      const digest = (digit: string): string => `ui.access=port-forward,image.node.digest=sha256:${digit.repeat(64)}`;
      const installed = installedByRelease('0.6.0', digest('1'));
      // `--reuse-values` passes the earlier default of the duration as a value.
      const { objects: upgraded, notes } = upgrade(installed, `${digest('1')},certificates.duration=24h`);
      expect(nodesIn(upgraded)).toEqual(nodesIn(installed));
      expect(environmentOf(podSpecs(upgraded).get('Pod starling-test'))['LACKS_DOCTOR']).toBe('true');
      expect(notes).toContain('WARNING: image.node.digest overrides the tag');
      expect(notes).toContain('--set compatibilityVersion=0.7.0,certificates.duration=24h,image.node.tag=0.6.0\n');
      expect(upgrade(upgraded, digest('1')).objects).toEqual(upgraded);
      expect(nodesIn(upgrade(upgraded, digest('2')).objects)).toHaveProperty('STARLING_RENEWED_BY');
    });

    it('is only warned of values that contradict each other, and gives an image of 0.6.0 no later setting', () => {
      const values = 'node.workloads=notify,node.consumers=false,image.node.tag=0.6.0';
      const installed = installedByRelease('0.6.0', values);
      const { objects: upgraded, notes } = upgrade(installed, values);
      expect(notes).toContain('WARNING: node.workloads=notify has no effect with node.consumers=false');
      expect(nodesIn(upgraded)).toEqual(nodesIn(installed));
    });
  },
);
