/** The file that keeps what a node has learned about its entrances, so that an outage outlasts a restart of the node. */
import { toHex } from '@starling/gossip/format';
import { type EntranceList, entrancesKind } from '../../records/entrances/record.ts';
import { decodeStored, encodeWithin, type StateDeclaration, stored } from '@starling/telemetry/records';

/** The list is stored in its wire format, so the file stays compatible across releases. */
export const entrancesFile: StateDeclaration<EntranceList, { isNewInstallation?: boolean; list: string }> = {
  name: 'entrances.json',
  maxBytes: 32_768,
  content: 'entrances of this node',
  schema: stored.object({ list: stored.text }, { isNewInstallation: stored.boolean }),
  toStored: (list) => ({
    // Nothing reads this field, but after a rollback, the schema of release 0.10.0 requires it.
    isNewInstallation: true,
    list: toHex(encodeWithin(entrancesKind, list, entrancesKind.maxBytes)),
  }),
  fromStored: ({ list }) => decodeStored(entrancesKind, list),
};
