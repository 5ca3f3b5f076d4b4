/**
 * The stages of the tests. `npm test` runs the first stage, `.ci/run` the stages of the gate, and `.ci/run --all` every stage.
 * The stages and their steps run one after the other, except that the fleet gets the CPU time that the later stages of the
 * gate leave idle. vitest.config.ts has the files of each project, and test/README.md says what each stage runs.
 */
import type { ProjectName } from '../vitest.config.ts';

/** One run of vitest. */
export interface Step {
  readonly projects: readonly ProjectName[];
  /** Vitest's filters: the step runs only the files whose path contains one of these texts. */
  readonly filters?: readonly string[];
  /** The number of files that run at once; by default, the number of CPUs. */
  readonly workers?: number;
  /** Further environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Whether the step gets its own network namespace, if the user may make one. */
  readonly hasOwnNetwork?: boolean;
}

export interface Stage {
  readonly name: string;
  readonly isInGate: boolean;
  /** After this time, the stage is ended as failed. */
  readonly hangMinutes: number;
  /** The programs of test/support/tools.mjs that the stage installs. */
  readonly tools?: readonly string[];
  /** The command of each check of the sources. */
  readonly checks?: Readonly<Record<string, readonly string[]>>;
  /** The options of the tool that brings up the stage's Kubernetes cluster. */
  readonly cluster?: readonly string[];
  /** Whether a running cluster in STARLING_TEST_KUBECONFIG cannot stand in for that cluster. */
  readonly needsOwnCluster?: boolean;
  /** Whether the cluster gets the images of the last release too. */
  readonly needsLastRelease?: boolean;
  /**
   * Whether the stage runs at the lowest priority, beside the rest of the gate. Its tests may stand still for minutes, so
   * they must have no real timeout.
   */
  readonly usesIdleTime?: boolean;
  readonly steps: readonly Step[];
}

const processTools = ['ip', 'ps'];
const hostTools = [...processTools, 'nft', 'mkfs.ext4'];
const dockerTools = [...hostTools, 'dockerd', 'docker-compose', 'busybox', 'curl', 'haproxy', 'nginx', 'redis-server'];
const twoMachines = ['--machines', '2', '--with-network-policy'];

/** Returns a step that runs the named files of test/hosts/kubernetes. */
function onCluster(...names: string[]): Step {
  return { projects: ['cluster', 'long-cluster'], filters: names.map((name) => `kubernetes/${name}.test.ts`) };
}

export const stages: readonly Stage[] = [
  {
    name: 'fast',
    isInGate: true,
    hangMinutes: 15,
    steps: [{ projects: ['smoke', 'unit'] }],
  },
  {
    name: 'checks',
    isInGate: true,
    hangMinutes: 15,
    checks: {
      'the lint rules': ['npm', 'run', '--silent', 'lint'],
      'the format': ['npx', 'prettier', '--check', '--log-level=warn', '.'],
      'the types': ['npm', 'run', '--silent', 'typecheck'],
    },
    steps: [],
  },
  {
    name: 'units',
    isInGate: true,
    hangMinutes: 15,
    tools: [...processTools, 'actionlint', 'amtool', 'curl', 'helm4', 'mkfs.ext4', 'openssl', 'promtool', 'stress-ng'],
    steps: [
      { projects: ['slow-unit', 'chart'] },
      // These tests measure the processes and the memory of the whole machine, so they run before the fleet starts.
      { projects: ['machine'], workers: 1 },
    ],
  },
  {
    name: 'fleet',
    isInGate: true,
    hangMinutes: 80,
    usesIdleTime: true,
    steps: [{ projects: ['fleet'] }],
  },
  {
    name: 'processes',
    isInGate: true,
    hangMinutes: 20,
    tools: [...hostTools, 'amtool', 'apache2', 'caddy', 'chromium', 'haproxy', 'nginx', 'ntfy', 'promtool', 'traefik'],
    // These tests often wait for their nodes, so several files run at once on any number of CPUs.
    steps: [{ projects: ['compatibility', 'conformance', 'integration'], workers: 4 }],
  },
  {
    name: 'outages',
    isInGate: true,
    hangMinutes: 30,
    tools: [...dockerTools, 'amtool', 'chromium', 'dnsmasq', 'ntfy', 'promtool'],
    // These tests mostly wait for the real timers of their nodes. More files at once could stall each other's nodes.
    steps: [{ projects: ['outages'], workers: 5 }],
  },
  {
    name: 'browser',
    isInGate: true,
    hangMinutes: 20,
    tools: [...processTools, 'chromium', 'caddy', 'nginx'],
    // Chromium aborts its requests whenever another program adds a network interface.
    steps: [{ projects: ['browser'], hasOwnNetwork: true }],
  },
  {
    name: 'demo',
    isInGate: true,
    hangMinutes: 20,
    tools: ['chromium'],
    steps: [{ projects: ['demo'] }],
  },
  {
    name: 'without-monitor',
    isInGate: true,
    hangMinutes: 20,
    tools: ['chromium'],
    steps: [{ projects: ['without-monitor'] }],
  },
  {
    name: 'cluster',
    isInGate: true,
    hangMinutes: 40,
    tools: ['chromium', 'helm3', 'helm4'],
    cluster: [...twoMachines, '--with-monitoring'],
    steps: [{ projects: ['cluster'], workers: 3 }],
  },
  {
    name: 'long-stories',
    isInGate: false,
    hangMinutes: 60,
    steps: [{ projects: ['long-stories'] }],
  },
  {
    name: 'circumstances',
    isInGate: false,
    hangMinutes: 90,
    steps: ['early', 'twice', 'restarted', 'replaced', 'stalled'].map((circumstance) => ({
      projects: ['fleet'],
      filters: ['causes', 'kubernetes', 'application', 'circumstances'].map((name) => `test/fleet/${name}.test.ts`),
      env: { STARLING_TEST_CIRCUMSTANCE: circumstance },
    })),
  },
  {
    name: 'prometheus',
    isInGate: false,
    hangMinutes: 20,
    tools: ['promtool'],
    steps: [{ projects: ['long-processes'], filters: ['balanced-scrapes'] }],
  },
  {
    name: 'returns',
    isInGate: false,
    hangMinutes: 30,
    steps: [
      { projects: ['long-processes'], filters: ['same-past', 'receivers', 'lone-host'], workers: 3 },
      { projects: ['long-processes'], filters: ['late-answer'] },
    ],
  },
  {
    name: 'bench',
    isInGate: false,
    hangMinutes: 30,
    tools: [...hostTools, 'chromium', 'nats-server', 'promtool', 'serf'],
    steps: [{ projects: ['long-processes'], filters: ['bench/parts'] }],
  },
  {
    name: 'limits',
    isInGate: false,
    hangMinutes: 20,
    tools: [...hostTools, 'chromium'],
    steps: [{ projects: ['long-processes'], filters: ['many-series', 'bench/readers'], workers: 1 }],
  },
  {
    name: 'macos',
    isInGate: false,
    hangMinutes: 30,
    tools: ['ip'],
    steps: [{ projects: ['macos'] }],
  },
  {
    name: 'packages',
    isInGate: false,
    hangMinutes: 60,
    tools: [...hostTools, 'chromium'],
    steps: [{ projects: ['packages'] }, { projects: ['long-browser'], hasOwnNetwork: true }],
  },
  {
    name: 'incidents',
    isInGate: false,
    hangMinutes: 90,
    tools: [...hostTools, 'chromium', 'curl', 'dnsmasq', 'faketime', 'mkfs.xfs', 'nginx'],
    steps: [
      // More test hosts can stall each other's nodes on two cores.
      { projects: ['incidents'], workers: 4 },
      { projects: ['lives'], workers: 1 },
    ],
  },
  {
    name: 'compose',
    isInGate: false,
    hangMinutes: 90,
    tools: [...dockerTools, 'caddy', 'docker-buildx', 'ntfy'],
    steps: [{ projects: ['compose'], workers: 1 }],
  },
  {
    name: 'cluster-faults',
    isInGate: false,
    hangMinutes: 120,
    tools: ['chromium', 'helm4'],
    cluster: ['--machines', '3', '--with-network-policy', '--with-monitoring'],
    steps: [
      // This file bounds the delay of records, which the pods of other files would lengthen.
      onCluster('install'),
      onCluster('access', 'failures', 'intermediate'),
      // These files break the services or the machines of the whole cluster, and the last one removes a machine.
      { ...onCluster('health'), env: { STARLING_TEST_ALONE: 'true' } },
      onCluster('machines'),
    ],
  },
  {
    name: 'helm',
    isInGate: false,
    hangMinutes: 60,
    tools: ['actionlint', 'amtool', 'chromium', 'helm3', 'helm4', 'ntfy', 'promtool'],
    cluster: ['--machines', '3', '--with-network-policy', '--with-monitoring'],
    steps: [
      { ...onCluster('readme', 'upgrade'), env: { STARLING_TEST_HELM: '3' } },
      { projects: ['chart'], env: { STARLING_TEST_HELM: '3' } },
      onCluster('telemetry-only'),
      onCluster('programs'),
      onCluster('guest'),
      onCluster('services'),
      // This file cuts the power of a machine, and uses both versions of Helm.
      onCluster('manual'),
    ],
  },
  {
    name: 'pods',
    isInGate: false,
    hangMinutes: 40,
    tools: ['chromium', 'helm4'],
    cluster: ['--machines', '1'],
    needsOwnCluster: true,
    steps: [onCluster('pods')],
  },
  {
    name: 'variants',
    isInGate: false,
    hangMinutes: 120,
    tools: ['helm4'],
    cluster: twoMachines,
    needsOwnCluster: true,
    steps: [
      // More installations at once overload two cores.
      ...['shared,files', 'existing-secret,cluster-issuer', 'restricted,template'].map((names) => ({
        ...onCluster('variants'),
        env: { STARLING_TEST_VARIANTS: names },
      })),
      onCluster('way-back'),
      onCluster('disruptions'),
    ],
  },
  {
    name: 'replacement',
    isInGate: false,
    hangMinutes: 60,
    tools: ['helm3', 'helm4', 'traefik'],
    cluster: [...twoMachines, '--with-monitoring'],
    needsOwnCluster: true,
    needsLastRelease: true,
    steps: [onCluster('rollback'), onCluster('replacement')],
  },
  {
    name: 'platforms',
    isInGate: false,
    hangMinutes: 60,
    tools: ['helm4', 'traefik-3.7.13'],
    cluster: ['--machines', '3'],
    needsOwnCluster: true,
    steps: [{ ...onCluster('platforms', 'platform-admission'), workers: 2 }],
  },
  {
    name: 'outside',
    isInGate: false,
    hangMinutes: 30,
    tools: ['helm4', 'dnsmasq'],
    cluster: twoMachines,
    needsOwnCluster: true,
    steps: [onCluster('outside')],
  },
  {
    name: 'ipv6',
    isInGate: false,
    hangMinutes: 30,
    tools: ['helm4'],
    cluster: [...twoMachines, '--ipv6'],
    needsOwnCluster: true,
    steps: [{ ...onCluster('variants'), env: { STARLING_TEST_VARIANTS: 'ipv6' } }],
  },
  {
    name: 'oldest-kubernetes',
    isInGate: false,
    hangMinutes: 30,
    tools: ['helm4'],
    cluster: [...twoMachines, '--kubernetes', '1.30'],
    needsOwnCluster: true,
    steps: [{ ...onCluster('variants'), env: { STARLING_TEST_VARIANTS: 'oldest' } }],
  },
];

/**
 * With CI=true, only these tests may be skipped. A given cluster may not enforce NetworkPolicies.
 * @param place the path of a file, or the name of a stage
 */
export function isExpectedSkip(place: string, title: string): boolean {
  const files = ['variants', 'readme'].map((name) => `test/hosts/kubernetes/${name}.test.ts`);
  return files.includes(place) && title.includes('STARLING_TEST_CLUSTER is not set');
}
