/**
 * The stages of the tests. `npm test` runs the first stage, `.ci/run` the stages of the gate, and `.ci/run --all` every stage.
 * The stages and their steps run one after the other, except that `.ci/run` gives the fleet the CPU time that the later
 * stages of the gate leave idle. docs/develop/testing.md says what each stage runs.
 *
 * @typedef {object} Step One run of vitest.
 * @property {string[]} files Files, which start in this order, and folders, which end with a slash. A folder stands for its
 *   files, except those that a more specific entry of this table covers.
 * @property {number} [workers] The number of files that run at once; by default, the number of CPUs.
 * @property {Record<string, string>} [env] Further environment variables.
 * @property {boolean} [hasOwnNetwork] Whether the step gets its own network namespace, if the user may make one.
 *
 * @typedef {object} Stage
 * @property {string} name
 * @property {boolean} isInGate
 * @property {number} hangMinutes After this time, `.ci/run` ends the stage as failed.
 * @property {string[]} [tools] The programs of test/support/tools.mjs that the stage installs.
 * @property {Record<string, string[]>} [checks] The arguments with which Node.js runs each check of the sources.
 * @property {string[]} [cluster] The options of the tool that brings up the stage's Kubernetes cluster.
 * @property {boolean} [needsOwnCluster] Whether a running cluster in STARLING_TEST_KUBECONFIG cannot stand in for that cluster.
 * @property {boolean} [needsLastRelease] Whether the cluster gets the images of the last release too.
 * @property {boolean} [needsArm64] Whether the stage needs STARLING_TEST_ARM64_NODE.
 * @property {boolean} [usesIdleTime] Whether `.ci/run` runs the stage at the lowest priority, beside the rest of the gate.
 *   Its tests may stand still for minutes, so they must have no real timeout.
 * @property {Step[]} steps
 */

const integration = 'test/processes/integration';
const browser = 'test/processes/ui';
const compatibility = 'test/processes/compatibility';
const packages = 'test/processes/package';
const incidents = 'test/hosts/incidents';
const kubernetes = 'test/hosts/kubernetes';
const variants = `${kubernetes}/variants.test.ts`;
const namedFaults = ['causes', 'kubernetes', 'application', 'circumstances'].map(
  (name) => `test/fleet/${name}.test.ts`,
);

const processTools = ['ip', 'ps'];
const hostTools = [...processTools, 'nft', 'mkfs.ext4'];
const dockerTools = [...hostTools, 'dockerd', 'docker-compose', 'busybox', 'curl', 'haproxy', 'nginx', 'redis-server'];
const twoMachines = ['--machines', '2', '--with-network-policy'];

/** @type {readonly Stage[]} */
export const stages = [
  {
    name: 'fast',
    isInGate: true,
    hangMinutes: 15,
    steps: [
      {
        files: [
          `${integration}/quic-gossip.test.ts`,
          'test/fleet/numbers/',
          'test/fleet/jobs.test.ts',
          'services/',
          'ui/',
          'test/documents/',
          'test/support/',
          'test/hosts/field/',
        ],
      },
    ],
  },
  {
    name: 'checks',
    isInGate: true,
    hangMinutes: 15,
    checks: {
      'the lint rules': [
        'node_modules/eslint/bin/eslint.js',
        '.',
        '--max-warnings=0',
        '--pass-on-unpruned-suppressions',
      ],
      'the format': ['node_modules/prettier/bin/prettier.cjs', '--check', '--log-level=warn', '.'],
      'the types of the services': ['node_modules/@typescript/native/bin/tsc', '-b', '.', 'test/protocol/simulator'],
      'the types of the web UI': ['node_modules/vue-tsc/bin/vue-tsc.js', '--noEmit', '-p', 'ui'],
      'the types of the tests': ['node_modules/@typescript/native/bin/tsc', '-p', 'test'],
      'the lint rules with types': [
        'node_modules/oxlint/bin/oxlint',
        '--type-aware',
        'services',
        'test/protocol/simulator',
      ],
    },
    steps: [],
  },
  {
    name: 'units',
    isInGate: true,
    hangMinutes: 15,
    tools: [...processTools, 'actionlint', 'amtool', 'curl', 'helm4', 'mkfs.ext4', 'openssl', 'promtool', 'stress-ng'],
    steps: [
      {
        files: [
          // Each of these files and folders would take 4 s or more from the first stage.
          'services/cli/src/hosts/',
          'services/gossip/src/admission/',
          'services/monitor/src/watchers/',
          'services/node/src/kubernetes/',
          'services/telemetry/src/kubernetes/',
          'test/protocol/',
          'services/monitor/src/alerting/notifications/debts.test.ts',
          'services/monitor/src/alerting/notifications/http-client.test.ts',
          'services/monitor/src/alerting/notifications/incidents.test.ts',
          'services/monitor/src/alerting/notifications/mail-client.test.ts',
          'services/monitor/src/alerting/notifications/notification-plan.test.ts',
          'services/monitor/src/alerting/notifications/notifier.test.ts',
          'services/monitor/src/alerting/notifications/overload.test.ts',
          'services/monitor/src/alerting/notifications/routing.test.ts',
          'services/monitor/src/alerting/notifications/spacing.test.ts',
          'services/monitor/src/core/rules/condition-monitor.test.ts',
          'services/monitor/src/core/rules/watched-rule.test.ts',
          'services/monitor/src/host/expectations/ports.test.ts',
          'services/monitor/src/host/forecasts/time-left.test.ts',
          'services/telemetry/src/measuring/telemetry.test.ts',
          'services/telemetry/src/measuring/user-metrics.test.ts',
          'services/monitor/src/kubernetes/cluster-health/cluster-health.test.ts',
          'services/monitor/src/kubernetes/machines/machines.test.ts',
          'services/telemetry/src/history/history.test.ts',
          'services/monitor/src/traffic/dependencies/dependencies.test.ts',
          'services/monitor/src/traffic/examination/examiner.test.ts',
          'services/gateway/src/gateway-streams.test.ts',
          'services/gateway/src/gateway.test.ts',
          'services/node/src/api/api-connections.test.ts',
          'services/node/src/api/api.test.ts',
          'services/node/src/api/streams.test.ts',
          'services/network/src/certificates/certificate-source.test.ts',
          'services/telemetry/src/view/network-state.long-history.test.ts',
          'services/verification/src/record-check.test.ts',
          'test/documents/wording.test.ts',
          'ui/src/stores/network.fuzz.test.ts',
          // These files need root or other programs.
          'services/cli/src/edited-file.test.ts',
          'services/cli/src/jobs/schedule.test.ts',
          'services/monitor/src/platform/probes/curl-comparison.test.ts',
          'services/monitor/src/traffic/dependencies/real-sockets.test.ts',
          'services/network/src/identity/identity.test.ts',
          'services/telemetry/src/prometheus/network-exposition.test.ts',
          'services/network/src/storage/state-file.test.ts',
          'test/documents/chart/',
        ],
      },
      // These tests measure the processes and the memory of the whole machine, so they run before the fleet starts.
      { workers: 1, files: ['test/processes/machine/'] },
    ],
  },
  {
    name: 'fleet',
    isInGate: true,
    hangMinutes: 80,
    usesIdleTime: true,
    steps: [
      {
        files: [
          // The slowest files start first, so that no CPU idles at the end.
          ...namedFaults,
          'test/fleet/healthy-week.test.ts',
          'test/fleet/search/seeds.test.ts',
          'test/protocol/simulation/plans.test.ts',
          'test/fleet/',
          'test/protocol/simulation/',
          'test/protocol/scenarios/',
        ],
      },
    ],
  },
  {
    name: 'processes',
    isInGate: true,
    hangMinutes: 20,
    tools: [...hostTools, 'amtool', 'apache2', 'caddy', 'chromium', 'haproxy', 'nginx', 'ntfy', 'promtool', 'traefik'],
    steps: [
      // These tests often wait for their nodes, so several files run at once on any number of CPUs.
      {
        workers: 4,
        files: [
          `${compatibility}/mixed-network.test.ts`,
          `${compatibility}/stored-data.test.ts`,
          `${compatibility}/senders.test.ts`,
          'test/processes/conformance/faults.test.ts',
          `${integration}/`,
          `${compatibility}/`,
          'test/processes/conformance/',
          'test/bench/',
        ],
      },
    ],
  },
  {
    name: 'outages',
    isInGate: true,
    hangMinutes: 30,
    tools: [...dockerTools, 'amtool', 'chromium', 'dnsmasq', 'ntfy', 'promtool'],
    steps: [
      // These tests mostly wait for the real timers of their nodes. More files at once could stall each other's nodes.
      {
        workers: 5,
        files: [
          `${incidents}/shop.test.ts`,
          `${integration}/partition.test.ts`,
          'test/hosts/compose/readme.test.ts',
          `${incidents}/disk.test.ts`,
          `${integration}/history.test.ts`,
          `${integration}/changes.test.ts`,
          `${integration}/alertmanager.test.ts`,
          `${integration}/mail.test.ts`,
          `${integration}/expired-certificate.test.ts`,
          `${integration}/on-call.test.ts`,
          `${integration}/sources.test.ts`,
        ],
      },
    ],
  },
  {
    name: 'browser',
    isInGate: true,
    hangMinutes: 20,
    tools: [...processTools, 'chromium', 'caddy', 'nginx'],
    // Chromium aborts its requests whenever another program adds a network interface.
    steps: [
      { hasOwnNetwork: true, files: [`${browser}/page.test.ts`, `${browser}/situations.test.ts`, `${browser}/`] },
    ],
  },
  {
    name: 'demo',
    isInGate: true,
    hangMinutes: 20,
    tools: ['chromium'],
    steps: [{ files: [`${packages}/readme.test.ts`, `${packages}/install.test.ts`, `${packages}/components.test.ts`] }],
  },
  {
    name: 'cluster',
    isInGate: true,
    hangMinutes: 40,
    tools: ['chromium', 'helm3', 'helm4'],
    cluster: [...twoMachines, '--with-monitoring'],
    steps: [
      {
        workers: 3,
        files: [
          variants,
          `${kubernetes}/certificates.test.ts`,
          `${kubernetes}/upgrade.test.ts`,
          `${kubernetes}/absence.test.ts`,
          `${kubernetes}/readme.test.ts`,
          `${kubernetes}/renewal.test.ts`,
          `${kubernetes}/admission.test.ts`,
        ],
      },
    ],
  },
  {
    name: 'long-stories',
    isInGate: false,
    hangMinutes: 60,
    steps: [
      {
        files: [
          'test/fleet/week/',
          'test/fleet/search/seeds.long.test.ts',
          'test/fleet/search/presentations.long.test.ts',
          'test/protocol/simulation/constant-cost.test.ts',
          'test/protocol/simulation/routers.long.test.ts',
          'test/fleet/places.long.test.ts',
          'test/fleet/network.long.test.ts',
          'test/fleet/many-workloads.long.test.ts',
          'test/fleet/exceptions.long.test.ts',
          'test/fleet/returns.long.test.ts',
          'test/fleet/splits.long.test.ts',
          'test/fleet/platforms.long.test.ts',
        ],
      },
    ],
  },
  {
    name: 'circumstances',
    isInGate: false,
    hangMinutes: 90,
    steps: ['early', 'twice', 'restarted', 'replaced', 'stalled'].map((circumstance) => ({
      env: { STARLING_TEST_CIRCUMSTANCE: circumstance },
      files: namedFaults,
    })),
  },
  {
    name: 'prometheus',
    isInGate: false,
    hangMinutes: 20,
    tools: ['promtool'],
    steps: [{ files: [`${integration}/balanced-scrapes.long.test.ts`] }],
  },
  {
    name: 'returns',
    isInGate: false,
    hangMinutes: 30,
    steps: [
      {
        workers: 3,
        files: [
          `${integration}/same-past.long.test.ts`,
          `${integration}/receivers.long.test.ts`,
          `${compatibility}/channels.long.test.ts`,
        ],
      },
    ],
  },
  {
    name: 'bench',
    isInGate: false,
    hangMinutes: 30,
    tools: [...hostTools, 'chromium', 'serf'],
    steps: [{ files: ['test/bench/parts.long.test.ts'] }],
  },
  {
    name: 'limits',
    isInGate: false,
    hangMinutes: 20,
    tools: [...hostTools, 'chromium'],
    steps: [{ workers: 1, files: [`${integration}/many-series.long.test.ts`, 'test/bench/readers.long.test.ts'] }],
  },
  {
    name: 'macos',
    isInGate: false,
    hangMinutes: 30,
    tools: ['ip'],
    steps: [{ files: [`${packages}/macos.test.ts`] }],
  },
  {
    name: 'packages',
    isInGate: false,
    hangMinutes: 60,
    tools: [...hostTools, 'chromium'],
    needsArm64: true,
    steps: [
      { files: [`${packages}/`, `${integration}/arm64.test.ts`] },
      { hasOwnNetwork: true, files: [`${browser}/demo.long.test.ts`, `${browser}/proof.long.test.ts`] },
    ],
  },
  {
    name: 'incidents',
    isInGate: false,
    hangMinutes: 90,
    tools: [...hostTools, 'chromium', 'curl', 'dnsmasq', 'faketime', 'mkfs.xfs', 'nginx'],
    steps: [
      // More test hosts can stall each other's nodes on two cores.
      { workers: 4, files: [`${incidents}/`] },
      { workers: 1, files: ['test/hosts/lives/'] },
    ],
  },
  {
    name: 'compose',
    isInGate: false,
    hangMinutes: 90,
    tools: [...dockerTools, 'caddy', 'docker-buildx', 'ntfy'],
    steps: [{ workers: 1, files: ['test/hosts/compose/'] }],
  },
  {
    name: 'cluster-faults',
    isInGate: false,
    hangMinutes: 120,
    tools: ['chromium', 'helm4'],
    cluster: ['--machines', '3', '--with-network-policy', '--with-monitoring'],
    steps: [
      // This file bounds the delay of records, which the pods of other files would lengthen.
      { files: [`${kubernetes}/install.test.ts`] },
      { files: [`${kubernetes}/`] },
      // These files break the services or the machines of the whole cluster, and the last one removes a machine.
      { env: { STARLING_TEST_ALONE: 'true' }, files: [`${kubernetes}/health.test.ts`] },
      { files: [`${kubernetes}/machines.test.ts`] },
    ],
  },
  {
    name: 'helm',
    isInGate: false,
    hangMinutes: 60,
    tools: ['actionlint', 'amtool', 'chromium', 'helm3', 'helm4', 'ntfy', 'promtool'],
    cluster: ['--machines', '3', '--with-network-policy', '--with-monitoring'],
    steps: [
      {
        env: { STARLING_TEST_HELM: '3' },
        files: [`${kubernetes}/readme.test.ts`, `${kubernetes}/upgrade.test.ts`],
      },
      { env: { STARLING_TEST_HELM: '3' }, files: ['test/documents/chart/'] },
      { files: [`${kubernetes}/telemetry-only.test.ts`] },
      { files: [`${kubernetes}/programs.test.ts`] },
      // This file cuts the power of a machine, and uses both versions of Helm.
      { files: [`${kubernetes}/manual.test.ts`] },
    ],
  },
  {
    name: 'ten-pods',
    isInGate: false,
    hangMinutes: 40,
    tools: ['chromium', 'helm4'],
    cluster: ['--machines', '1'],
    needsOwnCluster: true,
    steps: [{ files: [`${kubernetes}/ten-pods.test.ts`] }],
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
        env: { STARLING_TEST_VARIANTS: names },
        files: [variants],
      })),
      { files: [`${kubernetes}/way-back.test.ts`] },
      { files: [`${kubernetes}/disruptions.test.ts`] },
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
    steps: [{ files: [`${kubernetes}/rollback.test.ts`] }, { files: [`${kubernetes}/replacement.test.ts`] }],
  },
  {
    name: 'platforms',
    isInGate: false,
    hangMinutes: 60,
    tools: ['helm4', 'traefik-3.7.13'],
    cluster: ['--machines', '3'],
    needsOwnCluster: true,
    steps: [{ workers: 2, files: [`${kubernetes}/platforms.test.ts`, `${kubernetes}/platform-admission.test.ts`] }],
  },
  {
    name: 'outside',
    isInGate: false,
    hangMinutes: 30,
    tools: ['helm4', 'dnsmasq'],
    cluster: twoMachines,
    needsOwnCluster: true,
    steps: [{ files: [`${kubernetes}/outside.test.ts`] }],
  },
  {
    name: 'ipv6',
    isInGate: false,
    hangMinutes: 30,
    tools: ['helm4'],
    cluster: [...twoMachines, '--ipv6'],
    needsOwnCluster: true,
    steps: [{ env: { STARLING_TEST_VARIANTS: 'ipv6' }, files: [variants] }],
  },
  {
    name: 'oldest-kubernetes',
    isInGate: false,
    hangMinutes: 30,
    tools: ['helm4'],
    cluster: [...twoMachines, '--kubernetes', '1.30'],
    needsOwnCluster: true,
    steps: [{ env: { STARLING_TEST_VARIANTS: 'oldest' }, files: [variants] }],
  },
];

/** With CI=true, only these tests may be skipped. Each entry has a file and a part of the test's title. */
const expectedSkips = [
  // A given cluster may not enforce NetworkPolicies.
  [variants, 'STARLING_TEST_CLUSTER is not set'],
  [`${kubernetes}/readme.test.ts`, 'STARLING_TEST_CLUSTER is not set'],
];

/**
 * @param {string} place the path of a file, or the name of a stage
 * @param {string} title
 */
export function isExpectedSkip(place, title) {
  return expectedSkips.some(([file, words]) => place === file && title.includes(words));
}
