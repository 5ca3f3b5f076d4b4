/** The folder of a joined host: its settings, certificates and roots. */
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readForeignFile, readTextFile } from '@starling/runtime';
import { ownAddresses, seedsAsTargets } from './addresses.ts';
import { parseSettingsFile, readSettingsIfPresent, type Variables } from './settings-file.ts';

export const systemFolder = '/etc/starling';
export const systemDataFolder = '/var/lib/starling';
/** Outside the data folder, which only the node may enter. */
export const systemMetricsFolder = '/var/lib/starling-metrics';

export type HostProgram = 'node' | 'gateway';

export type ClientCertificate = Readonly<Record<'cert' | 'key' | 'ca', string>>;

export class HostFolder {
  readonly path: string;

  constructor(path: string = systemFolder) {
    this.path = resolve(path);
  }

  file(...names: string[]): string {
    return join(this.path, ...names);
  }

  settingsFile(program: HostProgram): string {
    return this.file(`${program}.env`);
  }

  /** Where `join` puts tls.crt and tls.key. */
  leafFolder(program: HostProgram): string {
    return this.file(program === 'node' ? 'certificate' : 'page');
  }

  /** A key that waits for its certificate. */
  nextKeyFile(program: HostProgram): string {
    return join(this.leafFolder(program), 'next.key');
  }

  get tokenFile(): string {
    return join(this.leafFolder('gateway'), 'token');
  }

  has(program: HostProgram): boolean {
    return existsSync(this.settingsFile(program));
  }

  /** What the settings file contains. */
  variables(program: HostProgram): Variables {
    const file = this.settingsFile(program);
    return parseSettingsFile(readSettingsIfPresent(file), file);
  }

  /** Returns the program's settings, with the paths in this folder as defaults, so that the folder can be moved. */
  settings(program: HostProgram): Variables {
    return {
      STARLING_CERTIFICATE_DIR: this.leafFolder(program),
      STARLING_TRUST_DIR: this.file('trust'),
      ...(program === 'node' ? this.#nodeDefaults() : this.#gatewayDefaults()),
      ...this.variables(program),
    };
  }

  /** Has the settings that the last `node --dir` got from elsewhere, and that other commands need. */
  get overridesFile(): string {
    return this.file('overrides.env');
  }

  /** The settings with which the node was last started. */
  runningSettings(): Variables {
    return {
      ...this.settings('node'),
      ...parseSettingsFile(readSettingsIfPresent(this.overridesFile), this.overridesFile),
    };
  }

  /** Where a program on this machine reaches the API of the node. */
  apiUrl(): string {
    const { STARLING_API_LISTEN: listen, STARLING_API_PLAINTEXT: plaintext } = this.runningSettings();
    const address = (listen || '127.0.0.1:9741').replace(/^0\.0\.0\.0:/, '127.0.0.1:').replace(/^\[::\]:/, '[::1]:');
    return `${plaintext?.toLowerCase() === 'true' ? 'http' : 'https'}://${address}`;
  }

  #nodeDefaults(): Variables {
    const pageCertificate = join(this.leafFolder('gateway'), 'tls.crt');
    const hasPage = this.has('gateway') && existsSync(pageCertificate);
    return { STARLING_DATA_DIR: this.file('data'), ...(hasPage && { STARLING_PAGE_CERTIFICATE: pageCertificate }) };
  }

  #gatewayDefaults(): Variables {
    const {
      STARLING_NAME: name = 'node',
      STARLING_SEEDS: seeds = '',
      STARLING_API_REMOTE: remote,
    } = this.variables('node');
    // All hosts of a network get this setting from their invitations, so the seeds have it too.
    const others = remote?.toLowerCase() === 'true' ? seedsAsTargets(seeds, name, ownAddresses()) : [];
    return {
      STARLING_GATEWAY_TARGETS: [`${name}=${this.apiUrl()}`, ...others].join(','),
      ...(existsSync(this.tokenFile) && { STARLING_GATEWAY_TOKEN_FILE: this.tokenFile }),
    };
  }

  /** The trusted roots, PEM; empty before the host has joined. */
  roots(exceptFile?: string): string {
    const folder = this.settings('node')['STARLING_TRUST_DIR'] ?? '';
    return rootFilesIn(folder, exceptFile)
      .map((name) => readForeignFile(join(folder, name)))
      .join('\n');
  }

  /** What a TLS client needs to present itself as this host. */
  clientCertificate(): ClientCertificate {
    const folder = this.settings('node')['STARLING_CERTIFICATE_DIR'] ?? '';
    return {
      cert: readForeignFile(join(folder, 'tls.crt')),
      key: readForeignFile(join(folder, 'tls.key')),
      ca: this.roots(),
    };
  }
}

/** Another authority may have written the file, with a preamble in any encoding. */
export function readPemIfPresent(path: string): string {
  return existsSync(path) ? readForeignFile(path) : '';
}

export function readIfPresent(path: string): string {
  return existsSync(path) ? readTextFile(path) : '';
}

/** Returns the names of the files in a trust directory that a node reads. */
export function rootFilesIn(folder: string, exceptFile?: string): string[] {
  const names = existsSync(folder) ? readdirSync(folder).sort() : [];
  return names.filter((name) => /^[^.].*\.(?:crt|pem)$/.test(name) && name !== exceptFile);
}
