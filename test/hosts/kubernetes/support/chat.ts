/** A webhook that pods can reach. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { currentVersion } from '../../../processes/compatibility/releases.ts';
import { kubectl } from './kubectl.ts';
import { machinesSkipReason } from './machines.ts';
import { registry } from './release.ts';

export interface Chat {
  readonly url: string;
  /** The text of each message. */
  readonly texts: string[];
  close(): void;
}

/** Prints its address once kubectl is attached, and then the body of each request. It ends when its input ends. */
const podProgram = `
  const own = Object.values(os.networkInterfaces()).flat().find((entry) => !entry.internal && !entry.scopeid);
  process.stdin.once('data', () => console.log(JSON.stringify({ address: own.address }))).on('end', () => process.exit());
  http.createServer(async (request, response) => {
    console.log(JSON.stringify(await require('stream/consumers').json(request)));
    response.end('ok');
  }).listen(8080);`;

/** The tool's cluster gets a chat outside its machines, which outlasts their faults. Other clusters may not reach this computer. */
export function openChat(): Promise<Chat> {
  return machinesSkipReason === '' ? openLocalChat() : openChatInPod();
}

/** Returns the address of the API server's machine, on which the tool in STARLING_TEST_CLUSTER runs the tests. */
export function findOwnAddress(): Promise<string> {
  const address = 'jsonpath={.endpoints[0].addresses[0]}';
  return kubectl(['--namespace', 'default', 'get', 'endpointslice', 'kubernetes', '--output', address]);
}

async function openLocalChat(): Promise<Chat> {
  const host = await findOwnAddress();
  const texts: string[] = [];
  const server = createServer((request, response) => {
    json(request).then(
      (body) => response.end(String(texts.push((body as { text: string }).text))),
      () => response.destroy(),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  const { port } = server.address() as AddressInfo;
  return { url: urlOf(host, port), texts, close: () => void server.close() };
}

function openChatInPod(): Promise<Chat> {
  const image = `--image=${registry}/starling-node:${currentVersion}`;
  const options = ['--namespace=default', '--stdin', '--rm', '--quiet', '--restart=Never', '--pod-running-timeout=5m'];
  const args = ['run', `chat-${randomUUID()}`, image, ...options, '--command', '--', 'node', '--eval', podProgram];
  const child = spawn('kubectl', args, { stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdin.write('\n');
  const texts: string[] = [];
  return new Promise((resolve, reject) => {
    child.on('close', (code) => reject(new Error(`The pod of the chat has ended with exit code ${code}.`)));
    createInterface({ input: child.stdout }).on('line', (line) => {
      const { address, text = '' } = JSON.parse(line) as { address?: string; text?: string };
      if (address === undefined) texts.push(text);
      else resolve({ url: urlOf(address, 8_080), texts, close: () => void child.stdin.end() });
    });
  });
}

function urlOf(host: string, port: number): string {
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}/`;
}
