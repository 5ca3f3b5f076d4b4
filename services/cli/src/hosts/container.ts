/** Lets the commands ask the program beside them when they run in one of the images, as with `kubectl exec`. */
import { join } from 'node:path';
import { readTextFile } from '@starling/runtime';
import { isReadable } from '../files.ts';
import type { SavedGateway } from '../saved-gateway.ts';
import { CommandError } from '../usage.ts';
import { type ClientCertificate, HostFolder, type HostProgram } from './host-folder.ts';
import type { Variables } from './settings-file.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Stands for the node of this container where the commands expect the folder of a host. */
const containerPath = '/starling-container';

/** Where compose.yaml mounts the files of a host. */
export const composeFolder = '/starling';

/** Returns the gateway of a host with Compose, if this container may read the token of that gateway. Otherwise returns null. */
export function composeGateway(
  environment: Environment = process.env,
  host: HostFolder = new HostFolder(composeFolder),
): SavedGateway | null {
  if (environment['STARLING_IMAGE'] === undefined || !isReadable(host.tokenFile)) return null;
  const listen = environment['STARLING_GATEWAY_LISTEN'] || host.variables('gateway')['STARLING_GATEWAY_LISTEN'];
  return { url: localUrlOf(listen), token: readTextFile(host.tokenFile).trim() };
}

/**
 * Returns the address of the gateway of this container, or the path that stands for its node; null outside the images.
 * @throws CommandError in the container of the web UI on a Compose host that has no web UI
 */
export function containerUrl(
  environment: Environment = process.env,
  host: HostFolder = new HostFolder(composeFolder),
): string | null {
  // The command `starling` of each image sets this variable.
  const image = environment['STARLING_IMAGE'];
  if (image === 'node') return host.has('node') ? composeFolder : containerPath;
  // This container holds no certificate with which it could ask the node.
  if (image === 'ui' && environment['STARLING_GATEWAY_INSTALLATION'] === 'compose' && !host.has('gateway'))
    throw new CommandError(
      'This host has no web UI, because it was invited without --page. Ask its node instead, as in: docker compose exec node starling status',
    );
  return image === 'ui' ? localUrlOf(environment['STARLING_GATEWAY_LISTEN']) : null;
}

function localUrlOf(listen: string | undefined): string {
  return `http://${(listen || '127.0.0.1:8080').replace(/^0\.0\.0\.0:/, '127.0.0.1:').replace(/^\[::\]:/, '[::1]:')}`;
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
  override clientCertificate(): ClientCertificate {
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
