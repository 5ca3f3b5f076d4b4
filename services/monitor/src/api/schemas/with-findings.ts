/** The answers and messages of the contract to which the monitor adds its findings. */
import { schemas } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import { finding, findingList } from './finding.ts';

export const findingsResponse = object({ asOf, findings: findingList });

const { keys, ...nodesProperties } = schemas.nodesResponse.properties;

export const monitorNodesResponse = object({ ...nodesProperties, findings: findingList, keys }, ['findings', 'keys']);

export const monitorSnapshotMessage = object({ ...schemas.snapshotMessage.properties, findings: findingList }, [
  'findings',
]);

export const monitorChangesMessage = object(
  {
    ...schemas.changesMessage.properties,
    findings: { ...findingList, description: 'Findings that are new or changed; absent if there are none' },
    endedFindings: {
      type: 'array',
      items: { type: 'string' },
      description: 'Keys of the findings that are gone; absent if there are none',
    },
  },
  ['findings', 'endedFindings'],
);

const { sides } = schemas.disagreement.properties;

const side = object({
  ...sides.items.properties,
  findings: {
    type: 'array',
    items: finding,
    maxItems: 1_000,
    description: 'The worst findings of this side about nodes that do not report on all sides',
  },
});

export const monitorDisagreement = object({ ...schemas.disagreement.properties, sides: { ...sides, items: side } }, [
  'sides',
]);

const currentDisagreement = { anyOf: [monitorDisagreement, { type: 'null' }] } as const;

export const monitorDisagreementResponse = object({
  disagreement: { ...schemas.disagreementResponse.properties.disagreement, ...currentDisagreement },
});

export const monitorDisagreementMessage = object({
  ...schemas.disagreementMessage.properties,
  disagreement: currentDisagreement,
});
