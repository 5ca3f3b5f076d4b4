/** The setting that names the keys which may sign revocations and the policy. */
import { isNodeId, type Result } from '@starling/gossip/format';
import { readList, setting } from '@starling/runtime';

export const operatorKeySettings = {
  operatorKeys: setting(
    'OPERATOR_KEYS',
    '',
    readOperatorKeys,
    'Public keys whose revocations and policy this node applies, separated by commas; `starling init` prints them. Without one, it applies none.',
  ),
} as const;

function readOperatorKeys(text: string): Result<readonly string[]> {
  const list = readList(text.toLowerCase());
  const invalid = list.ok ? list.value.findIndex((key) => !isNodeId(key)) : -1;
  // Do not quote the invalid value in the error, since the user may have pasted the private key by mistake.
  return invalid === -1 ? list : { ok: false, reason: `item ${invalid + 1} is not a key of 64 hexadecimal digits` };
}
