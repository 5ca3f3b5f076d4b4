/** `starling seeds`: replaces the seeds of all nodes, and of later invitations. */
import { listOf } from '@starling/contract';
import { type SeedList, seedListCodec, seedListLimits, seedsEntryKey, seedsKind } from '@starling/telemetry/kinds';
import { signEntry } from '@starling/gossip/format';
import { ApiClient } from '../api-client.ts';
import { defineCommand } from '../command.ts';
import { gatewayFlags } from '../gateway-client.ts';
import { networkSettingsError } from '../hosts/invitation.ts';
import { OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import { readSeedsFlag } from '../hosts/seeds.ts';
import { formatEntry, verifiedEntries } from '../signed-entries.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { commandExitCodes, UsageError } from '../usage.ts';

export const seedsCommand = defineCommand({
  name: 'seeds',
  group: 'Configuration',
  summary: 'replace the seeds of all nodes, and of later invitations',
  details: 'No node needs a restart, and an absent node gets the seeds when it returns.',
  examples: ['seeds web-7,web-8'],
  arguments: {
    addresses: {
      help: 'two or three hosts that are usually up, separated by commas; port 9740 by default',
      required: true,
    },
  },
  flags: { ...gatewayFlags, ...operatorFlags, ...jsonFlag },
  async run({ addresses, url, from, dir, json }): Promise<number> {
    const folder = new OperatorFolder(dir);
    const network = folder.network();
    const seeds = [...new Set(readSeedsFlag(addresses))];
    const error =
      seeds.length > seedListLimits.seeds
        ? `at most ${seedListLimits.seeds} seeds are allowed`
        : networkSettingsError({ ...network, seeds });
    if (error !== null) throw new UsageError(`Cannot replace the seeds: ${error}.`);
    const api = await ApiClient.openAsOperator({ url, from, dir });
    // The new entry takes over parts of the previous entry, so a node must not be able to invent that entry.
    const [previous] = verifiedEntries(seedsKind, (await api.ask('getSeeds')).entries, network);
    const before = previous && seedListCodec.decode(previous.value);
    const standIns = folder
      .invitations()
      .reverse()
      .flatMap(({ standInSeeds = [] }) => standInSeeds);
    const earlier = new Set([...network.seeds, ...(before?.seeds ?? []), ...(before?.retired ?? []), ...standIns]);
    const retired = [...earlier].filter((seed) => !seeds.includes(seed)).slice(0, seedListLimits.retired);
    const list: SeedList = { seeds, retired };
    const draft = { key: seedsEntryKey, expiresAtMs: null, value: seedListCodec.encode(list) };
    const scope = { cluster: network.cluster, kind: seedsKind };
    const entry = signEntry(scope, draft, folder.signer(), { previous, nowMs: Date.now() });
    const answer = await api.ask('replaceSeeds', { entry: formatEntry(seedsKind, entry) });
    folder.saveNetwork({ ...network, seeds });
    const lines = [
      `The seeds are now ${listOf(seeds)}.`,
      'A host that loses its data directory has only the seeds of its node.env, so invite such a host again.',
    ];
    printResult(json, answer, `${lines.join('\n')}\n`);
    return commandExitCodes.done;
  },
});
