/** The service `shop/orders` of docs/library/guide.md. Only the image's name and the folder of the files are replaced. */
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { sectionOf } from '../../../support/manual-sections.ts';
import { kubectl, list, type Pod, root, run } from './kubectl.ts';
import { buildImage } from './machines.ts';

const page = sectionOf('library/guide.md', 'Join the network from a pod');
const [values = '', program = '', manifest = ''] = [...page.matchAll(/^```\w+\n([^]+?)^```/gm)].map(([, text]) => text);

export const commands = page.replaceAll(/^```[^]+?^```/gm, '').match(/(?<=^ {4})\S.*/gm) ?? [];
export const image = `localhost/orders:${Date.now()}`;

export type ProgramPod = Pod & { readonly status: { readonly podIP: string } };

/** Returns a new folder with the page's files programs.yaml and orders.yaml. */
export function writePageFiles(): string {
  const folder = mkdtempSync(join(tmpdir(), 'starling-programs-'));
  writeFileSync(join(folder, 'programs.yaml'), values);
  writeFileSync(join(folder, 'orders.yaml'), manifest.replace('registry.example.org/orders:1', image));
  return folder;
}

export async function paste(folder: string, line: string): Promise<void> {
  const { status, stderr } = await run('sh', ['-c', line.replace(/\w+\.yaml/, `${folder}/$&`)]);
  expect(status, `${line}: ${stderr}`).toBe(0);
}

/** The cluster reaches no registry, so the image gets the library's files of the package, and the QUIC binary beside them. */
export async function buildProgramImage(folder: string): Promise<void> {
  const bundling = await run(process.execPath, ['scripts/build.ts']);
  expect(bundling.status, bundling.stderr).toBe(0);
  const copy = (path: string, to: string): void =>
    cpSync(join(root, path), join(folder, to, path), { recursive: true });
  for (const path of ['package.json', 'services/network/dist/bundle.js', 'services/network/dist/bundle-library'])
    copy(path, 'app/node_modules/starling-telemetry');
  copy('node_modules/@matrixai/quic-linux-x64', 'app');
  writeFileSync(join(folder, 'app', 'orders.mjs'), program);
  writeFileSync(join(folder, 'Dockerfile'), 'FROM node:26-bookworm-slim\nCOPY app /app\nUSER 1000\n');
  await buildImage(image, folder);
}

export async function programPods(): Promise<ProgramPod[]> {
  const pods = await list<ProgramPod>('pods', 'shop', { labelSelector: 'app=orders' });
  return pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

export async function programNames(): Promise<string[]> {
  return (await programPods()).map(({ metadata }) => metadata.name).sort();
}

/** Gives each pod 101 jobs, which is one more than the page's rule allows. */
export async function fillQueues(): Promise<void> {
  const urls = JSON.stringify((await programPods()).map(({ status }) => `http://${status.podIP}:8080/`));
  const addJobs = `for (let i = 0; i < 101; i++) for (const url of ${urls}) await (await fetch(url)).text();`;
  await kubectl(['--namespace', 'shop', 'exec', 'deployment/orders', '--', 'node', '--eval', addJobs]);
}
