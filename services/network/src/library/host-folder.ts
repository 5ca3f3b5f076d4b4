/** Reads the settings of a member from the folder that `starling join --dir` has written. The environment has no effect. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readHostPort, readSettingsFile, readSettingsText, readTable } from '@starling/runtime';
import { StartError } from '../errors.js';
import { operatorKeySettings } from '../replicated/operator-keys.js';
import { networkSettingDefinitions, type NetworkSettings, readNetworkSettings } from '../settings.js';
import type { NetworkOptions } from './api.js';

export interface FolderSettings extends NetworkSettings {
  readonly certificateDir: string;
  readonly operatorKeys: readonly string[];
  readonly isReplica: boolean;
  /** Describes the values that were ignored. */
  readonly warnings: readonly string[];
}

const definitions = { ...networkSettingDefinitions, ...operatorKeySettings };
/** The file may also have settings of the monitor, such as its receivers. */
const otherVariables = /^STARLING_/;

/** @throws StartError */
export function readHostFolder({
  dir,
  listen,
  ephemeral = false,
  onError: _,
  ...unknown
}: NetworkOptions): FolderSettings {
  if (typeof dir !== 'string' || dir === '')
    throw new StartError('startNetwork needs the option dir: the folder that "starling join --dir" has written.');
  const [unknownOption] = Object.keys(unknown);
  if (unknownOption !== undefined)
    throw new StartError(
      `"${unknownOption}" is no option of startNetwork. Settings such as the seeds are in node.env.`,
    );
  if (typeof ephemeral !== 'boolean') throw new StartError('The option ephemeral must be true or false.');
  const address = listen === undefined ? null : readHostPort(String(listen));
  if (address?.ok === false) throw new StartError(`The option listen is invalid: ${address.reason}.`);
  const folder = resolve(dir);
  const file = join(folder, 'node.env');
  if (!existsSync(file))
    throw new StartError(
      `${file} does not exist. The option dir must name a folder that "starling join --dir" has written.`,
    );
  const variables = readSettingsFile(readSettingsText(file), file);
  if (!variables.ok) throw new StartError(variables.reason);
  const defaults = {
    STARLING_CERTIFICATE_DIR: join(folder, 'certificate'),
    STARLING_TRUST_DIR: join(folder, 'trust'),
    STARLING_DATA_DIR: join(folder, 'data'),
    STARLING_ADVERTISE_IPS: 'auto',
  };
  const given = Object.fromEntries(Object.entries(variables.value).filter(([, value]) => value !== ''));
  const environment = { ...defaults, ...given, ...(listen !== undefined && { STARLING_LISTEN: listen }) };
  const { values, errors } = readTable(definitions, environment, [], otherVariables);
  const warnings: string[] = [];
  const settings = readNetworkSettings(values, errors, warnings);
  if (settings === null) throw new StartError(`${file} has invalid settings: ${errors.join('; ')}.`);
  if ('STARLING_EPHEMERAL' in given)
    warnings.push(`${file}: STARLING_EPHEMERAL has no effect on a program. Pass the option ephemeral to startNetwork.`);
  const certificateDir = values.certificateDir ?? defaults.STARLING_CERTIFICATE_DIR;
  return { ...settings, certificateDir, operatorKeys: values.operatorKeys ?? [], isReplica: ephemeral, warnings };
}
