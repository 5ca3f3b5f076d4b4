/** The file that keeps what a node has learned about its entrances, so that an outage outlasts a restart of the node. */
import { toHex } from '@starling/gossip/format';
import { type EntranceList, entrancesKind } from '../../records/entrances/record.js';
import { decodeStored, type StateDeclaration, stored } from '../../core/state.js';
import { encodeWithin } from '../../records/shrinking.js';

export interface SavedEntrances {
  /** True if the node's data directory was new when the file was first written. */
  readonly isNewInstallation: boolean;
  readonly list: EntranceList;
}

/** The list is stored in its wire format, so the file stays compatible across releases. */
export const entrancesFile: StateDeclaration<SavedEntrances, { isNewInstallation: boolean; list: string }> = {
  name: 'entrances.json',
  maxBytes: 32_768,
  content: 'entrances of this node',
  schema: stored.object({ isNewInstallation: stored.boolean, list: stored.text }),
  toStored: ({ isNewInstallation, list }) => ({
    isNewInstallation,
    list: toHex(encodeWithin(entrancesKind, list, entrancesKind.maxBytes)),
  }),
  fromStored: ({ isNewInstallation, list: hex }) => {
    const list = decodeStored(entrancesKind, hex);
    return list && { isNewInstallation, list };
  },
};
