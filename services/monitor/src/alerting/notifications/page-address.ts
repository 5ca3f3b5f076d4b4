/**
 * Learns where the web UI is, for the links in messages. `starling page` signs the address with an operator key, and
 * the entry spreads to all nodes. No member can sign such an entry, so no member can lead people to its own site.
 */
import { ProblemError } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import { monitorProblem, type PageResponse } from '@starling/monitor/api';
import { operatorKeySettings } from '@starling/network/replicated';
import { readPageUrl, setting, type ValidSettingValues } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import type { FeatureContext, RunningFeature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { replicateOperatorEntry } from '@starling/telemetry/feature';
import { type PageAddress, pageAddressCodec, pageEntryKey, pageKind } from './page-record.ts';

export const pageSettings = {
  ...operatorKeySettings,
  notifyPageUrl: setting(
    settingNames.notifyPageUrl,
    null,
    readPageUrl,
    'Address of the web UI, for the links in a notification. `starling page` replaces an address that an invitation has set.',
  ),
} as const;

export interface KnownPage {
  /** Returns the address for the links of this node, or null. */
  readonly url: () => string | null;
  readonly handlers: RunningFeature['handlers'];
}

export async function learnPageAddress(
  context: FeatureContext<ValidSettingValues<typeof pageSettings>> & Needs<'noteLapse'>,
): Promise<KnownPage> {
  const replica = await replicateOperatorEntry(context, pageKind);
  const describe = (): PageResponse => ({ ...replica.describe(), url: addressIn(replica.entries())?.url ?? null });
  return {
    url: () => choosePageUrl(context.settings.notifyPageUrl, addressIn(replica.entries())),
    handlers: {
      getPage: describe,
      replacePage: ({ query }) => {
        const reason = replica.add(parseEntry(query.entry));
        if (reason === null) return describe();
        throw monitorProblem('page-rejected', `${context.self.name} rejects the address: ${reason}.`);
      },
    },
  };
}

/** An address that somebody has set on this node alone stays in force, because the operator has not retired it. */
function choosePageUrl(own: string | null, signed: PageAddress | null): string | null {
  return signed !== null && (own === null || signed.retired.includes(own)) ? signed.url : own;
}

function addressIn(entries: readonly ReplicatedEntry[]): PageAddress | null {
  const entry = entries.find(({ key }) => key === pageEntryKey);
  const address = entry === undefined ? null : pageAddressCodec.decode(entry.value);
  return address !== null && readPageUrl(address.url).ok ? address : null;
}

function parseEntry(text: string | undefined): ReplicatedEntry {
  const [entry] = pageKind.decode(Buffer.from(text ?? '', 'base64url')) ?? [];
  if (entry !== undefined && addressIn([entry]) !== null) return entry;
  throw new ProblemError('malformed-request', 'The parameter "entry" needs a signed address. Use starling page.');
}
