import { readBoolean, setting, type ValidSettingValues } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import { probeSettings } from '../../platform/probes/settings.ts';

/** The settings that decide which checks a node runs. Other nodes learn their values, and so know who probes. */
export const checkSettings = {
  ...probeSettings,
  checks: setting(
    settingNames.checks,
    'true',
    readBoolean,
    'Lets this node probe the checks of the policy (docs/monitor/checks.md). With `false`, the node sends no such request, and other nodes take over.',
  ),
  publicSites: setting(
    settingNames.publicSites,
    'false',
    readBoolean,
    'Lets this node request the public names of up to 50 sites of Kubernetes clusters once a minute (docs/operate/several-locations.md). Any user who can edit an Ingress controls these names.',
  ),
} as const;

export function requestsPublicSites({
  publicSites,
  checks,
  probes,
}: ValidSettingValues<typeof checkSettings>): boolean {
  return publicSites && checks && probes;
}
