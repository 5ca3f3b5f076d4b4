/** Renders the chart with helm. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { chosenHelm, findHelm, pathWithHelm } from '../../support/helm.mjs';
import { isInstalled } from '../../support/installed.mjs';
import { pageOf, sectionOf } from '../../support/manual-sections.ts';

export const root = join(import.meta.dirname, '..', '..', '..');
export const chart = join(root, 'charts', 'starling');
export const variants = readdirSync(join(chart, 'ci')).map((file) => ({
  name: file.replace('.yaml', ''),
  file: join(chart, 'ci', file),
}));

export interface ProcessResult {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The PATH on which `helm` is the chosen version. */
export const helmPath = pathWithHelm(chosenHelm);

export function run(program: string, args: readonly string[], input = ''): ProcessResult {
  return spawnSync(program, args, {
    encoding: 'utf8',
    // Helm and promtool run hundreds of times, and spend a quarter of each short run on collecting garbage.
    env: { ...process.env, GOGC: '800', PATH: helmPath },
    cwd: root,
    input,
    maxBuffer: 32 * 1024 * 1024,
  });
}

export function has(program: 'helm' | 'promtool'): boolean {
  return isInstalled(program) || (program === 'helm' && findHelm(chosenHelm) !== undefined);
}

/** Suffix for titles of tests that need helm. */
export const helmSkipReason = has('helm') ? '' : ' (skipped: no helm on the PATH)';

export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Record<string, string>;
    readonly annotations?: Record<string, string>;
  };
  // Differs for each kind; tests read it by path.
  readonly [field: string]: unknown;
}

/** By arguments, since many tests render the same values. */
const rendered = new Map<string, ProcessResult>();

export function template(args: readonly string[], release = 'starling'): ProcessResult {
  const key = JSON.stringify([release, ...args]);
  const result = rendered.get(key) ?? run('helm', ['template', release, chart, '--namespace', 'demo', ...args]);
  rendered.set(key, result);
  return result;
}

/** @throws with the error of helm if the chart does not render. */
export function objects(args: readonly string[] = [], release = 'starling'): KubernetesObject[] {
  const { status, stdout, stderr } = template(args, release);
  if (status !== 0) throw new Error(stderr);
  return parseObjects(stdout);
}

/** Parsed objects by their text. Most objects are equal in most renderings, and parsing takes longer than rendering. */
const parsed = new Map<string, KubernetesObject | null>();

/** Returns the objects in the output of helm. @throws if the YAML is invalid, for example with a duplicate key. */
export function parseObjects(output: string): KubernetesObject[] {
  return output.split(/^---$/m).flatMap((text) => {
    // Kubernetes reads YAML 1.1, in which `on` and `1e5` are not strings.
    if (!parsed.has(text)) parsed.set(text, parse(text, { version: '1.1' }) as KubernetesObject | null);
    return structuredClone(parsed.get(text)) ?? [];
  });
}

/** The `--set` options of the only command in the manual that contains this text. */
export function documentedOptions(text: string): string[] {
  const commands = [pageOf('start/kubernetes.md'), sectionOf('operate/kubernetes.md', 'Fit the chart to your cluster')]
    .flatMap((markdown) => markdown.split('\n'))
    .filter((line) => /^ {4,}helm (?:install|upgrade) /.test(line) && line.includes(text));
  if (commands.length !== 1) throw new Error(`expected one command, found ${commands.length}: ${text}`);
  return [...(commands[0] as string).matchAll(/--set (\S+)/g)].flatMap(([, value = '']) => ['--set', value]);
}

/** Renders the chart as a dependency with the condition `starling.enabled`. `values` are those of the parent chart. */
export function renderAsSubchart(values: object): ProcessResult {
  const above = mkdtempSync(join(tmpdir(), 'starling-above-'));
  try {
    cpSync(chart, join(above, 'charts', 'starling'), { recursive: true });
    const dependency = { name: 'starling', version: '*', condition: 'starling.enabled' };
    writeFileSync(
      join(above, 'Chart.yaml'),
      JSON.stringify({ apiVersion: 'v2', name: 'above', version: '1.0.0', dependencies: [dependency] }),
    );
    writeFileSync(join(above, 'values.yaml'), JSON.stringify(values));
    return run('helm', ['template', 'platform', above, '--namespace', 'demo']);
  } finally {
    rmSync(above, { recursive: true });
  }
}

/** The text that helm prints after the installation. `helm template` omits it, so a copy of the chart renders it as an object. */
export function notes(args: readonly string[] = []): string {
  const copy = mkdtempSync(join(tmpdir(), 'starling-notes-'));
  try {
    cpSync(chart, copy, { recursive: true });
    const text = readFileSync(join(chart, 'templates', 'NOTES.txt'), 'utf8');
    writeFileSync(
      join(copy, 'templates', 'shown.yaml'),
      `{{- define "notes" }}${text}{{ end }}\ntext: {{ include "notes" . | quote }}\n`,
    );
    const { status, stdout, stderr } = run('helm', [
      'template',
      'starling',
      copy,
      '--namespace',
      'demo',
      '--show-only',
      'templates/shown.yaml',
      ...args,
    ]);
    if (status !== 0) throw new Error(stderr);
    return (parse(stdout) as { text: string }).text;
  } finally {
    rmSync(copy, { recursive: true });
  }
}

/**
 * Renders a copy of the chart whose `lookup` finds the given object.
 * @throws with the error of helm
 */
export function renderBeside(installed: KubernetesObject, args: readonly string[]): KubernetesObject[] {
  const copy = mkdtempSync(join(tmpdir(), 'starling-cluster-'));
  try {
    cpSync(chart, copy, { recursive: true });
    const found = `(fromJson ${JSON.stringify(JSON.stringify(installed))})`;
    const lookup = new RegExp(String.raw`\(lookup "\S+" "${installed.kind}" [^()]*\([^()]*\)[^()]*\)`);
    for (const name of ['checks.yaml', 'node/_access.tpl']) {
      const file = join(copy, 'templates', name);
      writeFileSync(file, readFileSync(file, 'utf8').replace(lookup, found));
    }
    const { status, stdout, stderr } = run('helm', ['template', 'starling', copy, '--namespace', 'demo', ...args]);
    if (status !== 0) throw new Error(stderr);
    return parseObjects(stdout);
  } finally {
    rmSync(copy, { recursive: true });
  }
}

export function findObject(all: readonly KubernetesObject[], kind: string, name?: string): KubernetesObject {
  const found = all.filter((object) => object.kind === kind && (name === undefined || object.metadata.name === name));
  if (found.length !== 1) throw new Error(`expected one ${kind}, found ${found.length}: ${name ?? ''}`);
  return found[0] as KubernetesObject;
}

/** The value at a path such as `spec.template.spec.containers.0.image`, or undefined. */
export function valueAt(value: unknown, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>(
      (inner, key) =>
        typeof inner === 'object' && inner !== null ? (inner as Record<string, unknown>)[key] : undefined,
      value,
    );
}

export interface PodSpec {
  readonly containers: readonly Container[];
  readonly volumes: readonly Record<string, unknown>[];
  readonly securityContext: Record<string, unknown>;
  readonly automountServiceAccountToken: boolean;
  readonly nodeSelector?: Record<string, string>;
}

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly env: readonly { readonly name: string; readonly value?: string }[];
  readonly securityContext?: Record<string, unknown>;
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string; readonly subPath?: string }[];
}

/** "Kind name" to pod spec, for all objects that create pods. */
export function podSpecs(all: readonly KubernetesObject[]): Map<string, PodSpec> {
  const specs = new Map<string, PodSpec>();
  for (const object of all) {
    const spec = object.kind === 'Pod' ? object['spec'] : valueAt(object, 'spec.template.spec');
    if (spec !== undefined) specs.set(`${object.kind} ${object.metadata.name}`, spec as PodSpec);
  }
  return specs;
}

/** Containers that mount a service account token, as `StatefulSet starling: node`. */
export function tokens(all: readonly KubernetesObject[]): string[] {
  return [...podSpecs(all)].flatMap(([pod, { automountServiceAccountToken, containers, volumes = [] }]) => {
    const holding = volumes
      .filter((volume) => JSON.stringify(volume).includes('serviceAccountToken'))
      .map(({ name }) => name);
    return containers
      .filter(
        ({ volumeMounts = [] }) =>
          automountServiceAccountToken !== false || volumeMounts.some(({ name }) => holding.includes(name)),
      )
      .map(({ name }) => `${pod}: ${name}`);
  });
}

/** The environment of the first container. */
export function environmentOf(spec: PodSpec | undefined): Record<string, string | undefined> {
  return Object.fromEntries((spec?.containers[0]?.env ?? []).map(({ name, value }) => [name, value]));
}
