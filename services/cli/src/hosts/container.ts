/** Lets the commands ask the program beside them when they run in one of the images, as with `kubectl exec`. */
import { join } from 'node:path';
import { readTextFile } from '@starling/runtime';
import { CommandError } from '../usage.js';
import { HostFolder, type HostProgram } from './host-folder.js';
import type { Variables } from './settings-file.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** Stands for the node of this container where the commands expect the folder of a host. */
const containerPath = '/starling-container';

/** Returns the address of the gateway of this container, or the path that stands for its node; null outside the images. */
export function containerUrl(environment: Environment = process.env): string | null {
  // The command `starling` of each image sets this variable.
  const image = environment['STARLING_IMAGE'];
  if (image === 'node') return containerPath;
  if (image !== 'ui') return null;
  const listen = environment['STARLING_GATEWAY_LISTEN'] || '127.0.0.1:8080';
  return `http://${listen.replace(/^0\.0\.0\.0:/, '127.0.0.1:').replace(/^\[::\]:/, '[::1]:')}`;
}

export function openHostFolder(path: string, environment: Environment = process.env): HostFolder {
  return path === containerPath ? new ContainerFolder(environment) : new HostFolder(path);
}

/** A container has its settings in the environment instead of a file. */
class ContainerFolder extends HostFolder {
  readonly #variables: Variables;

  constructor(environment: Environment) {
    super(containerPath);
    const entries = Object.entries(environment).flatMap(([name, value]) => (value ? [[name, value] as const] : []));
    this.#variables = Object.fromEntries(entries);
  }

  override has(program: HostProgram): boolean {
    return program === 'node';
  }

  override variables(): Variables {
    return this.#variables;
  }

  /** @throws CommandError while the node waits for its first certificate from cert-manager */
  override clientCertificate(): ReturnType<HostFolder['clientCertificate']> {
    const { STARLING_CERTIFICATES: source, STARLING_DATA_DIR: dataDir = 'starling-data' } = this.#variables;
    if (source !== 'request') return super.clientCertificate();
    const file = join(dataDir, 'certificate.json');
    try {
      const { chainPem, keyPem } = JSON.parse(readTextFile(file)) as { chainPem: string; keyPem: string };
      return { cert: chainPem, key: keyPem, ca: this.roots() };
    } catch {
      // The error of the parser would quote the key.
      throw new CommandError(`This node has no certificate yet in ${file}. Its log says why; ask another pod.`);
    }
  }
}
