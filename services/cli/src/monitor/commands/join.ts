/** Extends `starling join` and `starling replace-root` by the receivers and the policy of a host. */
import { joinCommand } from '../../commands/join.ts';
import { replaceRootCommand } from '../../commands/replace-root.ts';
import { MonitorClient } from '../monitor-client.ts';
import { signPolicyOfHosts, updatePolicy } from '../hosts/carried-policy.ts';
import { canNotify } from '../hosts/receivers.ts';

export const join = joinCommand({
  canNotify,
  updatePolicy: (host, step) => updatePolicy(new MonitorClient(host.path), step),
});

export const replaceRoot = replaceRootCommand(signPolicyOfHosts);
