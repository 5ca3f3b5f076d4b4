import { readBoolean, setting } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';

/** The one setting that lets the names in another program's error messages leave this machine. */
export const logSettings = {
  logs: setting(
    settingNames.logs,
    'false',
    readBoolean,
    'Reads the last minutes of the log of a service below a failed check, and publishes up to three new error lines (docs/monitor/incidents.md). Only plain words, names and short numbers of a line pass; every member and receiver can read the lines. The node needs the groups `systemd-journal` and `adm`. Without this setting, only the common words of an error page are quoted.',
  ),
} as const;
