/** k8s/install.sh with imitations of the programs that it calls, the arguments of release.mjs, and the workflows. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { currentVersion } from '../../processes/compatibility/releases.ts';
import { isInstalled } from '../../support/installed.mjs';
import { root, run } from './helm.ts';

/** Every imitation logs its call. The variables CONTEXT, ARCHITECTURES, PODS, IS_NEW and FAILING control the answers. */
const imitation = `#!/bin/sh
call="\${0##*/} $*"
printf '%s\\n' "$call" >> "$CALLS"
case $call in
  "\${FAILING:-nothing}"*) exit 1 ;;
  'kubectl config current-context') echo "\${CONTEXT:-production}" ;;
  'helm upgrade'*--install*) ;;
  'helm upgrade'*) [ -z "$IS_NEW" ] || { echo 'Error: UPGRADE FAILED: "starling" has no deployed releases' >&2; exit 1; } ;;
  'kubectl get --filename'*) [ -z "$PODS" ] || echo DaemonSet,starling,starling,RollingUpdate ;;
  *'get daemonset'*) echo 2 2 3 ;;
  *'get controllerrevisions'*) echo new ;;
  *'get pods'*) for pod in $PODS; do echo "$pod"; done ;;
  'kubectl get nodes --output'*) printf 'a True\\nb True\\ndead Unknown\\n' ;;
  'kubectl get nodes'*) for architecture in $ARCHITECTURES; do echo "$architecture"; done ;;
esac
`;

/** Runs the script. Returns its calls without the calls of kubectl, and with TAG for the tag of the images. */
function install(args: readonly string[], variables: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), 'starling-install-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const program of ['docker', 'podman', 'kubectl', 'helm', 'kind'])
    writeFileSync(join(folder, program), imitation, { mode: 0o755 });
  const env = { PATH: folder + delimiter + process.env['PATH'], CALLS: join(folder, 'calls'), ...variables };
  const { status, stderr } = spawnSync('k8s/install.sh', args, { cwd: root, env, encoding: 'utf8' });
  const calls = readFileSync(env.CALLS, 'utf8')
    .replaceAll(new RegExp(`${currentVersion}-\\d{14}`, 'g'), 'TAG')
    .split('\n')
    .filter((call) => /^(?!kubectl)./.test(call));
  return { status, stderr, calls, isInstalled: calls.some((call) => call.startsWith('helm upgrade')) };
}

describe('k8s/install.sh', () => {
  const image = 'registry.invalid/starling-node:TAG';

  it.each([
    [
      { ARCHITECTURES: 'arm64 arm64' },
      [`docker build --platform linux/arm64 --target node --tag ${image} k8s/..`, `docker push ${image}`],
    ],
    [
      { ARCHITECTURES: 'arm64 amd64 arm64' },
      [`docker buildx build --platform linux/amd64,linux/arm64 --target node --tag ${image} --push k8s/..`],
    ],
    [
      { ARCHITECTURES: 'amd64 arm64', BUILDER: 'podman' },
      [
        `podman build --platform linux/amd64,linux/arm64 --target node --manifest ${image} k8s/..`,
        `podman manifest push --all ${image} docker://${image}`,
      ],
    ],
    [
      { FAILING: 'kubectl get nodes', PLATFORMS: 'linux/amd64' },
      [`docker build --platform linux/amd64 --target node --tag ${image} k8s/..`, `docker push ${image}`],
    ],
  ])('builds for the CPUs of the cluster with %j', (variables, nodeCalls) => {
    const { status, stderr, calls } = install(['registry.invalid'], variables);
    expect([status, stderr]).toEqual([0, '']);
    const uiCalls = nodeCalls.map((call) => call.replaceAll('node', 'ui'));
    expect(calls).toEqual([
      ...nodeCalls,
      ...uiCalls,
      expect.stringContaining('image.node.tag=TAG'),
      expect.stringContaining('helm get manifest'),
    ]);
  });

  it.each([
    ['a,new,True, b,new,True, dead,old,False,deleted', ''],
    ['a,new,True, b,old,True, dead,old,False,deleted', 'no new pod that is ready: b.'],
    ['a,new,False, b,new,True,deleted dead,new,,', 'no new pod that is ready: a b.'],
    ['a,new,True, dead,new,,', '2 of 3 machines have a pod'],
    ['a,new,True, ,new,,,b ,new,,,dead', 'no new pod that is ready: b.'],
  ])('waits only for the machines that are up, with the pods %s', (pods, message) => {
    const { status, stderr } = install(['registry.invalid', '--timeout', '0s'], { ARCHITECTURES: 'amd64', PODS: pods });
    expect([status, stderr]).toEqual([message === '' ? 0 : 1, expect.stringContaining(message)]);
  });

  it.each([
    [{ IS_NEW: 'true' }, 0, true],
    [{}, 0, false],
    [{ FAILING: 'helm upgrade' }, 1, false],
  ])('gives only a new release the five pods, with %j', (variables, status, hasPods) => {
    const result = install(['registry.invalid', '--values=mine.yaml'], { ARCHITECTURES: 'amd64', ...variables });
    const podsBeforeOwnValues = /--install --values \S+values-pods\.yaml --values=mine\.yaml$/;
    expect([result.status, result.calls.some((call) => podsBeforeOwnValues.test(call))]).toEqual([status, hasPods]);
  });

  const machines = '--values=charts/starling/values-machines.yaml';
  it.each([
    [[], true],
    [[machines], false],
    [[machines, '--set=node.access=pod'], true],
    [[machines, '--values=charts/starling/values-autopilot.yaml'], true],
  ])('makes the namespace privileged only for host mounts, with %j', (options, isUnlabelled) => {
    const { isInstalled } = install(['registry.invalid', ...options], {
      ARCHITECTURES: 'amd64',
      FAILING: 'kubectl label',
    });
    expect(isInstalled).toBe(isUnlabelled);
  });

  it('waits for the default time if Helm gets a timeout with a fraction', () => {
    expect(install(['registry.invalid', '--timeout=1.5m'], { ARCHITECTURES: 'amd64' }).status).toBe(0);
  });

  it.each(['--dry-run=server', '--wait=false', '--wait', '--namespace=other', '--kube-context=other'])(
    'does not wait by itself with %s',
    (option) => {
      const variables = { ARCHITECTURES: 'amd64', FAILING: 'helm get' };
      expect(install(['registry.invalid', option], variables)).toMatchObject({ status: 0, isInstalled: true });
    },
  );

  it('loads the images into kind, and names the CPUs that get no node', () => {
    const { calls, ...result } = install([], { CONTEXT: 'kind-test', ARCHITECTURES: 'amd64 s390x' });
    expect(result).toEqual({ status: 0, isInstalled: true, stderr: expect.stringContaining('no image for s390x') });
    expect(calls.filter((call) => call.startsWith('kind load image-archive --name test '))).toHaveLength(2);
  });

  it.each([
    [['registry.invalid'], { FAILING: 'kubectl get nodes' }, 'cannot be listed. Name their CPUs: PLATFORMS='],
    [['registry.invalid'], { ARCHITECTURES: 'riscv64' }, 'has no machine with amd64 or arm64'],
    [['registry.invalid'], { ARCHITECTURES: 'arm64', FAILING: 'docker build' }, 'could not be built for linux/arm64'],
    [[], { ARCHITECTURES: 'amd64 arm64', CONTEXT: 'kind-test' }, 'need a registry'],
  ])('installs nothing and says why with %j and %j', (args, variables, message) => {
    expect(install(args, variables)).toMatchObject({
      status: 1,
      isInstalled: false,
      stderr: expect.stringContaining(message),
    });
  });
});

it.each([
  ['--tag=v0.0.1', `Push the tag v${currentVersion} instead`],
  ['--platforms=linux/amd64,arm64', '--platforms takes linux/amd64, linux/arm64'],
])('npm run release rejects %s', (option, message) => {
  const result = run(process.execPath, ['scripts/release.mjs', option]);
  expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
});

/** Runs the scripts of the workflow's job `publish` for a git tag, with imitations. Returns their calls. */
function publish(tag: string): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'starling-publish-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const program of ['cosign', 'docker', 'gh', 'helm', 'sha256sum', 'skopeo'])
    writeFileSync(join(folder, program), imitation, { mode: 0o755 });
  const env = {
    // The scripts find no real program, so they cannot reach a registry.
    PATH: folder,
    CALLS: join(folder, 'calls'),
    GITHUB_OUTPUT: join(folder, 'output'),
    GITHUB_REF_NAME: tag,
    REGISTRY: 'registry.invalid',
    RUNNER_TEMP: folder,
  };
  const { jobs } = parse(readFileSync(join(root, '.github', 'workflows', 'release.yaml'), 'utf8')) as {
    jobs: { publish: { steps: { run?: string }[] } };
  };
  for (const { run: script = '' } of jobs.publish.steps) {
    const result = spawnSync('/bin/bash', ['--norc', '-e', '-c', script], { cwd: folder, env, encoding: 'utf8' });
    expect(result, script).toMatchObject({ status: 0, stderr: '' });
  }
  return readFileSync(env.CALLS, 'utf8').split('\n');
}

it.each([
  { tag: 'v1.0.0', imageTags: ['1.0.0', 'latest'], isPrerelease: false },
  { tag: 'v1.0.0-rc.1', imageTags: ['1.0.0-rc.1'], isPrerelease: true },
])('the release workflow publishes $tag under the image tags $imageTags', ({ tag, imageTags, isPrerelease }) => {
  const calls = publish(tag);
  const destinations = calls.filter((call) => call.startsWith('skopeo copy')).map((call) => call.split('/').at(-1));
  expect(destinations).toEqual(
    ['starling-node', 'starling-ui'].flatMap((image) => imageTags.map((imageTag) => `${image}:${imageTag}`)),
  );
  const creation = calls.find((call) => call.startsWith(`gh release create ${tag} `));
  expect(creation?.includes('--prerelease')).toBe(isPrerelease);
});

it.skipIf(!isInstalled('actionlint'))('actionlint finds no fault in the workflows', () => {
  const workflows = readdirSync(join(root, '.github', 'workflows')).map((name) => `.github/workflows/${name}`);
  // Other linters would make the result depend on which of them the machine has.
  expect(run('actionlint', ['-shellcheck=', '-pyflakes=', ...workflows])).toMatchObject({ status: 0, stdout: '' });
});

it.each(['ci.yaml', 'release.yaml'])('%s pins every action by its commit, because a tag can move', (name) => {
  const actions = readFileSync(join(root, '.github', 'workflows', name), 'utf8').match(/uses: \w.*/g);
  expect(actions?.filter((action) => !/@[\da-f]{40} # v/.test(action))).toEqual([]);
});
