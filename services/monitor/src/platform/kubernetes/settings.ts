/** The settings that several features about Kubernetes read. */
import { readOneOf, readText, setting } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';

/**
 * The setting that decides whether crashing, throttled and evicted pods are reported. The `machines` feature reads the
 * setting too, because evictions are detected there.
 */
export const containerSettings = {
  containers: setting(
    settingNames.containers,
    'off',
    readOneOf('off', 'show', 'notify'),
    'In Kubernetes, with `HOST_ROOT`: reports containers that crash in a loop or are throttled, and evicted pods; every member can read their names. `show` sends no notification about them, and `notify` does.',
  ),
} as const;

export const daemonSetSettings = {
  daemonSet: setting(
    settingNames.daemonSet,
    null,
    readText(/^[a-z0-9-]{1,63}\/[a-z0-9.-]{1,253}$/, 'of the form namespace/name'),
    'With `MACHINE`: the DaemonSet of this pod, `namespace/name`. Three of its nodes then watch which machines should exist. Needs a role for the Kubernetes API.',
  ),
} as const;

/** The feature `dependencies` reads these settings too, because it learns the edges of the watched workloads. */
export const workloadSettings = {
  workloads: setting(
    settingNames.workloads,
    'off',
    readOneOf('off', 'show', 'notify'),
    'With `DAEMON_SET`: reports Kubernetes workloads without a ready pod, and pods that cannot start; every member can read their names. `show` sends no notification about them, and `notify` does.',
  ),
  workloadNamespaces: setting(
    settingNames.workloadNamespaces,
    '*',
    readText(
      /^!?(?:[a-z0-9-]{1,63}\*?|\*)(?:,!?(?:[a-z0-9-]{1,63}\*?|\*)){0,255}$/,
      'a list such as shop,team-*,!team-test',
    ),
    'With `WORKLOADS`: the watched namespaces, separated by commas. A name may end in `*`, and a leading `!` excludes it.',
  ),
} as const;
