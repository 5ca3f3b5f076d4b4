/**
 * Assigns each command of README.md, of the demo's tour and of the introduction of docs/start/hosts.md to a test.
 * test/documents/readme.test.ts fails if a command is missing here, and test/processes/package/readme.test.ts runs the
 * walkthroughs.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sectionOf } from './manual-sections.ts';

const readme = readFileSync(join(import.meta.dirname, '..', '..', 'README.md'), 'utf8');

/**
 * Returns every line of a code block, and every code span with arguments. A line that is indented further continues the
 * line before it. A program in JavaScript and an output, in a block of `text`, are no commands.
 */
export function commandsIn(markdown: string): string[] {
  const withoutOutputs = markdown.replaceAll(/^```(?:js|text)\n[^]*?^```$/gm, '');
  const indented = withoutOutputs.replaceAll(/^```.*\n([^]*?)^```$/gm, (_, block: string) =>
    block.replaceAll(/^/gm, '    '),
  );
  const lines = [...indented.matchAll(/^ {4}(\S.*(?:\n {5,}\S.*)*)/gm)].map(([, line = '']) => line);
  const spans = [...indented.matchAll(/`([^`]+)`/g)].map(([, span = '']) => span).filter((span) => /\s/.test(span));
  return [...lines, ...spans].map((command) => command.replaceAll(/\s+#.*/g, '').replaceAll(/\s+/g, ' '));
}

export interface ReadmeStep {
  /** The command exactly as its page has it, without its comment. */
  readonly command: string;
  /** What the command must print. A command that starts the demo or a program keeps running after it has printed this. */
  readonly output: RegExp;
  /** The expected exit code; by default 0. */
  readonly exitCode?: number;
  /** The step waits until the API of the cluster answers `path` with a text that matches `answer`. */
  readonly waitsFor?: { readonly path: string; readonly answer: RegExp };
  /** Whether the command only reads, and is repeated until it prints `output`. */
  readonly isRepeated?: boolean;
}

const findingsWith = (answer: RegExp): NonNullable<ReadmeStep['waitsFor']> => ({ path: '/v1/findings', answer });

/** The README's program, which the step `node worker.mjs` runs. */
export const readmeProgram = /^```js\n([^]+?)^```$/m.exec(readme)?.[1] ?? '';

export const demoWalkthrough: readonly ReadmeStep[] = [
  { command: 'npm start', output: /Starting 10 nodes, each connected to 30 %[^]*Open http/ },
  { command: 'node worker.mjs', output: /^$/ },
  { command: 'npx starling doctor', isRepeated: true, output: /^Watched: .*\nMessages: / },
  { command: 'npx starling demo hang database', output: /^database runs, but answers no request/ },
  { command: 'npx starling demo fail database', output: /^database answers with errors/ },
  { command: 'npx starling demo break-checkout database', output: /^database fails only the checkout/ },
  { command: 'npx starling demo repair database', output: /^database neither hangs nor fails/ },
  { command: 'npx starling mark "schema 42" --node node-5', output: /^Marked "schema 42" for node-5/ },
  {
    command: 'npx starling demo kill database',
    // A node joins before its first scan has ended, and cannot find the owner of a port that is already closed.
    waitsFor: { path: '/v1/expectations?node=node-5', answer: /"owner":"database"/ },
    output: /^database is killed/,
  },
  {
    command: 'npx starling demo kill node-7',
    // The step `history` needs a CPU utilization, which the first sample of a node lacks.
    waitsFor: { path: '/v1/nodes/node-7/history?metric=system.cpu.utilization', answer: /"means":\[[^\]]*\d/ },
    output: /^node-7 is killed/,
  },
  { command: 'npx starling demo pause node-6', output: /^node-6 is paused/ },
  { command: 'npx starling demo resume node-6', output: /^node-6 is running/ },
  { command: 'npx starling demo add', output: /^node-11 is starting/ },
  {
    command: 'npx starling checks',
    waitsFor: findingsWith(/shop: down from 3 of 3 machines/),
    isRepeated: true,
    output: /shop: down from 3 of 3 machines/,
    exitCode: 3,
  },
  {
    command: 'npx starling status',
    waitsFor: findingsWith(/^(?=.*node-7: missing)(?=.*has stopped listening)/),
    isRepeated: true,
    output:
      /^(?=[^]*node-7 is missing)[^]*shop is down, .*database on node-5 is down: port \d+ has stopped listening[^]*"schema 42" was marked/,
    exitCode: 3,
  },
  { command: 'npx starling history node-7', output: /node-7[^]*CPU busy/ },
  { command: 'npx starling verify node-3', output: /^node-3 .*: verified\n/ },
  { command: 'npx starling forget node-7', output: /^Every node forgets node-7/ },
  { command: 'npx starling rules node-3', output: /filesystem-full/ },
  {
    // This step comes last, because the program's first minute passes during the other steps.
    command: 'npx starling history --metric job_duration_seconds --quantile 0.99 --by service --since 5m',
    isRepeated: true,
    output: /^p99 of job_duration_seconds .*\n\nworker .* last step [\d.]+ m?s,/,
  },
];

export const optionsWalkthrough: readonly ReadmeStep[] = [
  {
    command: 'npm start -- --nodes 4 --ratio 0.5 --port 9000',
    output: /Starting 4 nodes, each connected to 50 %[^]*Open http/,
  },
  {
    command: 'echo "backup_last_success_timestamp_seconds $(date +%s)" > .starling/metrics/node-3/backup.prom',
    output: /^$/,
  },
];

export const notificationWalkthrough: readonly ReadmeStep[] = [
  {
    command: `echo '{ "backup-old": { "metric": "backup_last_success_timestamp_seconds", "measure": "age", "above": "25h" } }' > rules.json`,
    output: /^$/,
  },
  { command: 'npm start -- --rules rules.json --notify ntfy:https://ntfy.sh/YOUR-TOPIC', output: /Open http/ },
];

export const operatorWalkthrough: readonly ReadmeStep[] = [
  {
    command: 'starling init --seeds web-1,web-2',
    output: /Seeds: web-1:9740, web-2:9740\nNotifications: none\./,
  },
];

/** The beginnings of the lines that test/hosts/kubernetes/readme.test.ts reads from the README and runs on a cluster. */
export const clusterLines = {
  install: /^helm install /,
  rollout: /^kubectl .*rollout status /,
  portForward: /^kubectl .*port-forward /,
} as const;

/** The line that test/hosts/compose/readme.test.ts reads from the README and runs on a Docker engine. */
export const composeLine = /docker compose up/;

/** Returns the first command of the README that matches the pattern. */
export function readmeLine(pattern: RegExp): string {
  const line = commandsIn(readme).find((command) => pattern.test(command));
  if (line === undefined) throw new Error(`The README has no command that matches ${pattern}.`);
  return line;
}

/** Returns the line that replaces the README's five pods. Its page has made the README's namespace the default. */
export function watchMachinesLine(): string {
  const line = commandsIn(sectionOf('start/kubernetes.md', 'Watch the machines')).find((command) =>
    /^helm upgrade .*values-machines\.yaml$/.test(command),
  );
  if (line === undefined) throw new Error('"Watch the machines" has no line with values-machines.yaml.');
  return line.replace(' --reset-then-reuse-values', ' --namespace starling$&');
}

/** The commands that need a Kubernetes cluster, hosts or an installed package, each with the lines that run it. */
export const commandsRunElsewhere: readonly {
  readonly command: string;
  readonly file: string;
  readonly lines: readonly string[];
}[] = [
  { command: 'npm test', file: '.ci/run', lines: ['exec npm test --silent -- --gate'] },
  {
    command: 'k8s/install.sh registry.example.com/team',
    file: 'test/hosts/kubernetes/machines.test.ts',
    lines: ["'k8s/install.sh', 'registry.invalid'"],
  },
  {
    command: 'npm pack && npm install --global ./starling-telemetry-0.11.0.tgz',
    file: 'test/processes/package/install.test.ts',
    lines: ["'npm', ['pack'", "install(tarball, ['--global'])"],
  },
  {
    command: 'starling invite web-1 --ssh root@web-1 --page',
    file: 'test/processes/package/hosts.test.ts',
    lines: ["'starling invite web-1 --ssh root@web-1 --page'"],
  },
  {
    command: 'starling invite web-2 --ssh root@web-2',
    file: 'test/processes/package/on-call.test.ts',
    lines: ['starling invite web-2 --ssh root@web-2'],
  },
  { command: 'starling sign-in', file: 'test/processes/package/on-call.test.ts', lines: ['starling sign-in'] },
  {
    command: 'starling demo',
    file: 'test/processes/package/installed-package.ts',
    lines: ["starling, ['demo', "],
  },
];
