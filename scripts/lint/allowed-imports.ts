/**
 * The table of allowed imports: the layers of docs/develop/architecture.md, which the linter enforces.
 *
 * A name is a path without `services/` and `src/`, such as `monitor/core/rules` or `ui/main.ts`, and includes everything
 * below that path. Other modules are named like `node:fs` and `npm:zod`. Names may contain `*`, `**` and `{a,b}`.
 */

/** An import must pass every rule. */
export interface ImportRule {
  readonly reason: string;
  /** The rule concerns only the imports of these modules. */
  readonly guards: readonly string[];
  /**
   * The first row that matches a file says which of the guarded modules the file may import, beside its own folder.
   * The rule does not restrict a file without a row.
   */
  readonly allows: Readonly<Record<string, readonly string[]>>;
  /** Rules apply to every kind of import, unless they name the kind here. */
  readonly ignores?: readonly ('type' | 'dynamic')[];
  /** Rules do not apply to unit tests and their fixtures, unless they say so here. */
  readonly includesTests?: true;
}

const everything = ['**'];
const packages = '{gossip,runtime,network,contract,http,telemetry,monitor,verification,node,gateway,cli,ui}';
const areas = 'monitor/{alerting,host,kubernetes,members,past,traffic}';
const networkParts = 'network/{certificates,discovery,driver,identity,transport}';

/** These files implement the interfaces through which the features reach the machine and the network. */
export const adaptersOfFeatures: readonly string[] = [
  'telemetry/{kubernetes,machine}',
  'telemetry/measuring/{mount-prober,platform,user-metrics,user-sources}.ts',
  'monitor/{gateway,machine,node,platform/probes,watchers}',
  'monitor/alerting/notifications/*-client.ts',
];

/** The web UI imports these files to decode records and to compute findings. */
export const recordsAndFindings: readonly string[] = [
  '{telemetry,monitor}/**/{record,findings}.ts',
  'telemetry/records/{record-kind,conditions}.ts',
  'telemetry/past/format/*recap.ts',
  'telemetry/doors/{records,kinds}.ts',
  'monitor/{record-kind-list,record-kinds,status-findings}.ts',
  'monitor/core/findings/finder.ts',
];

const rows = (files: readonly string[], allowed: readonly string[]): ImportRule['allows'] =>
  Object.fromEntries(files.map((name) => [name, allowed]));

/** Returns the rule that a layer imports only itself and the layers before it. */
const layers = (...names: string[]): Pick<ImportRule, 'guards' | 'allows'> => ({
  guards: names,
  allows: Object.fromEntries(names.map((name, index) => [name, names.slice(0, index + 1)])),
});

export const allowedImports: readonly ImportRule[] = [
  // Between packages
  {
    reason: 'Packages import downwards only: the monitor imports telemetry, and telemetry imports the network.',
    guards: [packages],
    allows: {
      runtime: ['gossip'],
      network: ['gossip', 'runtime'],
      contract: ['runtime/basics'],
      http: ['gossip', 'runtime', 'network', 'contract'],
      telemetry: ['gossip', 'runtime', 'network', 'contract', 'http'],
      monitor: ['gossip', 'runtime', 'network', 'contract', 'http', 'telemetry', 'verification'],
    },
  },
  {
    reason: 'A program imports the monitor only in its plug-ins.ts and in its folder monitor/.',
    guards: ['monitor', '*/monitor'],
    allows: {
      monitor: everything,
      '*/{plug-ins.ts,monitor}': everything,
      [`${packages}/*`]: [],
    },
    includesTests: true,
  },
  {
    reason: 'A node with telemetry only must not load the monitor: use import().',
    guards: ['monitor'],
    allows: { node: ['monitor/manifest.ts'] },
    ignores: ['type', 'dynamic'],
  },

  // Code that also runs in the browser
  {
    reason: 'The core and the basics run everywhere, so they import nothing but themselves.',
    guards: everything,
    allows: { gossip: [], 'runtime/basics': [] },
  },
  {
    reason: 'The schemas and the wording of the API also run in the browser.',
    guards: ['node:*', '{runtime,network,http}'],
    allows: { contract: ['runtime/basics'], 'monitor/api': ['runtime/basics'] },
  },
  {
    reason: 'Records and findings are pure: they also run in the browser.',
    guards: ['node:*', '{runtime,http}', '{telemetry,monitor}/**/node.ts'],
    allows: rows(recordsAndFindings, ['runtime/basics']),
  },
  {
    reason: "Only telemetry's doors ./records and ./kinds run in the browser.",
    guards: ['telemetry/doors'],
    allows: rows(
      [...recordsAndFindings, 'monitor/{api,**/kinds.ts}', '{verification,ui}'],
      ['telemetry/doors/{records,kinds}.ts'],
    ),
    ignores: ['type'],
  },

  // The network
  {
    reason: 'The layers of the core import downwards only.',
    ...layers(
      'gossip/{format,limits.ts}',
      'gossip/{input,output,config}.ts',
      'gossip/state',
      'gossip/{admission,membership,dissemination}',
      'gossip/{questions,programs}',
      'gossip/{engine,parts,messages,due-timers,index}.ts',
    ),
  },
  {
    reason: 'The parts of the network do not know one another: the files beside their folders join them.',
    guards: [networkParts],
    allows: { 'network/driver': ['network/transport'], [networkParts]: [] },
  },

  // Telemetry and the monitor
  {
    reason: 'A feature uses the scheduler, the machine and the probes of its context, which a test can replace.',
    guards: ['node:{timers,fs,child_process,os,dns,dgram,http*}'],
    allows: { ...rows(adaptersOfFeatures, everything), '{telemetry,monitor}': [] },
    ignores: ['type'],
  },
  {
    reason: 'The folders of the monitor import downwards only: move the shared thing down, or pass it as an argument.',
    guards: ['monitor'],
    allows: {
      'monitor/manifest.ts': [],
      'monitor/api': ['monitor/manifest.ts'],
      'monitor/{machine,platform}': ['monitor/{manifest.ts,api,machine,platform}'],
      'monitor/records': ['monitor/{manifest.ts,api,machine,platform}'],
      // Each feature declares its kinds of findings as data, and this file collects the kinds.
      'monitor/core/findings/kind-lists.ts': ['monitor/{manifest.ts,api,core}', 'monitor/**/kinds.ts'],
      // The functions that end findings lie apart from the kinds, and this file collects those functions.
      'monitor/core/incidents/kind-ends.ts': ['monitor/core', 'monitor/**/outcome.ts'],
      'monitor/core': ['monitor/{manifest.ts,api,machine,platform,records}'],
      [areas]: ['monitor/{manifest.ts,api,machine,platform,records,core}'],
      'monitor/*.ts': ['monitor/{*.ts,api,machine,platform,records,core}', areas],
      // The watchers load the Kubernetes client, so only the monitor's part of a node imports them, on demand.
      'monitor/watchers': ['monitor/{*.ts,api,machine,platform,records,core}', areas],
      'monitor/{gateway,node,prometheus}': everything,
      'monitor/doors': ['monitor/{*.ts,core}', areas],
      // A new folder needs a row.
      'monitor/*': [],
    },
  },
  {
    reason: 'The features of an area do not know one another: what they share lies in its folder common/.',
    guards: [areas],
    allows: {
      // An entrance is probed as a check, and the real requests of a site belong to its entrance.
      'monitor/traffic/{checks,entrances,requests}': ['monitor/traffic/{checks,entrances,common}'],
      [`${areas}/*`]: [`${areas}/common`],
    },
  },
  {
    reason: "The features in the monitor's core import downwards only.",
    ...layers('monitor/core/rules', 'monitor/core/policy', 'monitor/core/causes', 'monitor/core/incidents'),
  },
  {
    reason: "The monitor's core reads no record of a feature: use `endOf`, or pass a function in record-advisers.ts.",
    guards: ['monitor/records'],
    allows: {
      // These two records correct the state of a node in the view itself, before any finder gets that view.
      'monitor/core/findings/finder.ts': ['monitor/records/{finder-view,expired-certificates,stalls}.ts'],
      // These files read the sentences that earlier releases have stored.
      'monitor/core/{causes/leads,rules/condition-monitor,rules/findings}.ts': [
        'monitor/records/{finder-view,earlier-texts}.ts',
      ],
      // The routes of the policy are checked against the receivers that nodes have.
      'monitor/core/policy/{doubts,findings,sections/routes}.ts': [
        'monitor/records/{finder-view,notification-records}.ts',
      ],
      // An entrance is probed as a check of the policy, and two areas need to know which nodes have consented to that.
      'monitor/core/policy/{check-definition,outside-probers}.ts': [
        'monitor/records/{finder-view,entrances/agreed,kubernetes/workloads-record}.ts',
      ],
      // The view of the finders is only a type, and knows no kind of record.
      'monitor/core': ['monitor/records/finder-view.ts'],
    },
  },

  // The node
  {
    reason: 'The adapters of the node do not know one another: wiring/ joins them.',
    guards: ['node/*/**'],
    allows: { 'node/{*.ts,wiring}': everything, 'node/*': [] },
  },
];
