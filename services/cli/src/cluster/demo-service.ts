/** A small web service for the demo cluster, with a policy that checks it. The commands for nodes also break this service. */
import { writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { CommandError } from '../usage.js';
import { freePorts } from './free-ports.js';
import type { ServiceProcess } from './service-process.js';

export const demoServiceName = 'shop';

export class DemoService {
  readonly name: string = demoServiceName;
  state: ServiceProcess['state'] = 'stopped';
  readonly #port: number;
  readonly #server: Server = createServer((_request, response) => {
    // A paused service accepts connections and never answers.
    if (this.state === 'running') response.end('ok\n');
  });

  private constructor(port: number) {
    this.#port = port;
  }

  /** Starts the service, and writes the policy that checks the service. */
  static async open(policyPath: string): Promise<DemoService> {
    const [port = 0] = await freePorts(1);
    const service = new DemoService(port);
    await service.start();
    const policy = `# The policy of the demo. Edits take effect within seconds, and last until the next start.
checks:
  ${demoServiceName}:
    url: http://127.0.0.1:${port}/health
    contains: ok
    every: 3s
    timeout: 2s
`;
    writeFileSync(policyPath, policy);
    return service;
  }

  /** @throws CommandError if another program has taken the port */
  async start(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', (error) => reject(new CommandError(`${this.name} cannot start: ${error.message}`)));
      this.#server.listen(this.#port, '127.0.0.1', resolve);
    }).finally(() => this.#server.removeAllListeners('error'));
    this.state = 'running';
  }

  kill(): void {
    this.#server.close().closeAllConnections();
    this.state = 'killed';
  }

  stop(): void {
    this.kill();
    this.state = 'stopped';
  }

  pause(): void {
    this.state = 'paused';
  }

  resume(): void {
    this.state = 'running';
  }
}
