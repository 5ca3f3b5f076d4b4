/**
 * Reads the settings of a program from the options of `startNetwork`, and from the folder that `starling join --dir` has
 * written. An option replaces the folder's setting. The environment sets nothing.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readSettingsFile, readSettingsText, readTable, suggestName, variableOf } from '@starling/runtime';
import { StartError } from '../errors.ts';
import { operatorKeySettings } from '../replicated/operator-keys.ts';
import { networkSettingDefinitions, type NetworkSettings, readNetworkSettings } from '../settings.ts';
import type { NetworkOptions } from './api.ts';
import { checkLabels } from './own-descriptor.ts';

export interface ProgramSettings extends NetworkSettings {
  /** Empty with the option `kubernetes`, like `trustDir`. */
  readonly certificateDir: string;
  readonly operatorKeys: readonly string[];
  readonly isReplica: boolean;
  /** Describes the values that were ignored. */
  readonly warnings: readonly string[];
}

type Variables = Readonly<Record<string, string>>;

const definitions = {
  ...networkSettingDefinitions,
  ...operatorKeySettings,
  // A pod gets its roots from the Kubernetes API. `checkOptions` demands the directory of every other program.
  trustDir: { ...networkSettingDefinitions.trustDir, isRequired: false },
};
/** The file may also have settings of the monitor, such as its receivers. */
const otherVariables = /^STARLING_/;
const directoryOptions = ['certificateDir', 'trustDir', 'dataDir'] as const;
/** Each of these options has the name of its setting in `definitions`. */
const settingOptions = ['listen', 'name', 'cluster', 'seeds', 'operatorKeys', ...directoryOptions] as const;
const listOptions: readonly string[] = ['seeds', 'operatorKeys'];
const optionNames: readonly string[] = [
  'dir',
  'kubernetes',
  'labels',
  'ephemeral',
  'onError',
  'signal',
  ...settingOptions,
];

/**
 * @param options have passed `checkOptions`
 * @param defaults the options that a Helm release gives to a pod
 * @throws StartError
 */
export function readProgramSettings(options: NetworkOptions, defaults: NetworkOptions = {}): ProgramSettings {
  const file = options.dir === undefined ? null : join(resolve(options.dir), 'node.env');
  const inFolder = file === null ? {} : readFolderVariables(file);
  const variables = {
    STARLING_ADVERTISE_IPS: 'auto',
    ...inFolder,
    ...variablesOfOptions(defaults),
    ...variablesOfOptions(options),
  };
  const { values, errors } = readTable(definitions, variables, [], otherVariables);
  const warnings: string[] = [];
  const settings = readNetworkSettings(values, errors, warnings);
  if (settings === null) throw new StartError(`${file ?? 'startNetwork'} has invalid settings: ${errors.join('; ')}.`);
  if ('STARLING_EPHEMERAL' in inFolder)
    warnings.push(`${file}: STARLING_EPHEMERAL has no effect on a program. Pass the option ephemeral to startNetwork.`);
  return {
    ...settings,
    labels: options.labels ?? settings.labels,
    certificateDir: values.certificateDir ?? '',
    trustDir: values.trustDir ?? '',
    operatorKeys: values.operatorKeys ?? [],
    isReplica: options.ephemeral ?? defaults.ephemeral ?? false,
    warnings,
  };
}

/** @throws StartError, or the error of `checkLabels` */
export function checkOptions(options: NetworkOptions): void {
  const unknown = Object.keys(options).find((name) => !optionNames.includes(name));
  if (unknown !== undefined)
    throw new StartError(`"${unknown}" is no option of startNetwork${suggestName(unknown, optionNames) || '.'}`);
  const { kubernetes, ephemeral, labels, signal } = options;
  if (kubernetes === undefined) checkFolderOptions(options);
  else checkPodOptions(options);
  if (ephemeral !== undefined && typeof ephemeral !== 'boolean')
    throw new StartError('The option ephemeral must be true or false.');
  if (signal !== undefined && typeof signal?.throwIfAborted !== 'function')
    throw new StartError('The option signal must be an AbortSignal.');
  if (labels !== undefined) checkLabels(labels);
  // A pod may wait long for its release, so a wrong value is rejected before that wait.
  variablesOfOptions(options);
}

function checkFolderOptions(options: NetworkOptions): void {
  const { dir } = options;
  const hasDirectories = directoryOptions.every((name) => options[name] !== undefined);
  if (dir === undefined ? !hasDirectories : typeof dir !== 'string' || dir === '')
    throw new StartError(
      'startNetwork needs the option dir: the folder that "starling join --dir" has written. Without such a folder, pass dataDir with either kubernetes, or certificateDir and trustDir.',
    );
}

function checkPodOptions(options: NetworkOptions): void {
  const { namespace, release } = { ...options.kubernetes };
  if (![namespace, release].every((name) => typeof name === 'string' && /^[a-z0-9][a-z0-9.-]*$/.test(name)))
    throw new StartError(
      "The option kubernetes must name a Helm release, such as { namespace: 'starling', release: 'starling' }.",
    );
  const other = (['dir', 'certificateDir', 'trustDir', 'cluster'] as const).find((name) => options[name] !== undefined);
  if (other !== undefined) throw new StartError(`The option kubernetes replaces the option ${other}. Remove ${other}.`);
  if (options.dataDir === undefined)
    throw new StartError('The option kubernetes needs the option dataDir: a writable directory, such as an emptyDir.');
}

function variablesOfOptions(options: NetworkOptions): Variables {
  const variables: Record<string, string> = {};
  for (const name of settingOptions) {
    const value: unknown = options[name];
    if (value === undefined) continue;
    const isList = listOptions.includes(name);
    const items: unknown[] = Array.isArray(value) ? value : [value];
    if (Array.isArray(value) !== isList || items.some((item) => typeof item !== 'string' || item === ''))
      throw new StartError(
        `The option ${name} must be ${isList ? 'an array of strings' : 'a string that is not empty'}.`,
      );
    const text = items.join(',');
    const result = definitions[name].read(text);
    if (!result.ok) throw new StartError(`The option ${name} is invalid: ${result.reason}.`);
    variables[variableOf(definitions[name].name)] = text;
  }
  return variables;
}

/** Returns the variables of a folder's `node.env`, with the folder's directories as defaults. */
function readFolderVariables(file: string): Variables {
  if (!existsSync(file))
    throw new StartError(
      `${file} does not exist. The option dir must name a folder that "starling join --dir" has written.`,
    );
  const variables = readSettingsFile(readSettingsText(file), file);
  if (!variables.ok) throw new StartError(variables.reason);
  return {
    STARLING_CERTIFICATE_DIR: join(file, '../certificate'),
    STARLING_TRUST_DIR: join(file, '../trust'),
    STARLING_DATA_DIR: join(file, '../data'),
    ...Object.fromEntries(Object.entries(variables.value).filter(([, value]) => value !== '')),
  };
}
