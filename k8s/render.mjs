/** Generates the plain manifests from the chart. With `--verify`, exits with 1 if they are out of date. Needs helm on the PATH. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const beside = (name) => fileURLToPath(new URL(name, import.meta.url));
const chart = beside('../charts/starling');
const namespace = 'starling';

const pieces = [
  {
    file: 'starling.yaml',
    values: ['tests.enabled=false'],
    only: [],
    before: namespaceObject(),
  },
  {
    file: 'monitoring.yaml',
    values: [
      'monitoring.podMonitor.enabled=true',
      'monitoring.networkMonitor.enabled=true',
      'monitoring.rules.enabled=true',
      'monitoring.dashboard.enabled=true',
    ],
    only: ['pod-monitor', 'rules', 'dashboard'],
    before: '',
  },
];

function namespaceObject() {
  return [
    '---',
    'apiVersion: v1',
    'kind: Namespace',
    'metadata:',
    `  name: ${namespace}`,
    '  labels:',
    '    pod-security.kubernetes.io/enforce: privileged',
    '',
  ].join('\n');
}

/** File name to text. */
export function render() {
  return Object.fromEntries(
    pieces.map(({ file, values, only, before }) => [file, heading(file) + before + plain(template(values, only))]),
  );
}

function template(values, only) {
  const options = ['--namespace', namespace, '--set', values.join(',')];
  return execFileSync(
    'helm',
    [
      'template',
      'starling',
      chart,
      ...options,
      ...only.flatMap((name) => ['--show-only', `templates/monitoring/${name}.yaml`]),
    ],
    { encoding: 'utf8' },
  );
}

function heading(file) {
  return `# Generated from charts/starling by \`node k8s/render.mjs\`. kubectl apply -f k8s/${file}\n`;
}

/** Removes labels and comments of Helm, because these objects belong to no release. */
function plain(text) {
  const ofHelm = /^ *(?:app\.kubernetes\.io\/managed-by: Helm|helm\.sh\/chart: .*|# Source: .*)\n/gm;
  // Helm 4 ends some objects with an empty line, and Helm 3 does not.
  return text.replace(ofHelm, '').replaceAll(/\n+(?=\n---\n|\n$)/g, '');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const [file, text] of Object.entries(render())) {
    if (!process.argv.includes('--verify')) writeFileSync(beside(file), text);
    else if (readFileSync(beside(file), 'utf8') !== text) {
      process.stderr.write(`k8s/${file} is out of date: node k8s/render.mjs\n`);
      process.exitCode = 1;
    }
  }
}
