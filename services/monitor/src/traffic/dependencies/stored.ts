/** The files with the earned edges, so that a path that is broken by a reboot is still known to have worked. */
import type { Schema } from '@starling/contract';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import type { SavedEdge } from './edges.ts';
import type { SavedOwner } from './namespaces.ts';
import type { ClosedPort } from './ports.ts';

const failureSchema = stored.object({ sinceMs: stored.number, isRefused: stored.boolean });

function edgesSchema(address: Schema): Schema {
  return stored.list(
    stored.object(
      {
        node: stored.orNull({ type: 'string', pattern: '^[0-9a-f]{64}$' }),
        address,
        port: stored.integer,
        units: stored.list(stored.text),
        usedMs: stored.number,
      },
      { formerPort: stored.integer, failure: failureSchema, suspicion: failureSchema },
    ),
  );
}

export const dependenciesFile: StateDeclaration<{
  readonly edges: readonly SavedEdge[];
  readonly closedPorts?: readonly ClosedPort[];
  readonly hungPorts?: readonly number[];
}> = {
  name: 'dependencies.json',
  maxBytes: 524_288,
  content: 'servers that this machine uses',
  hasMeasurements: true,
  schema: stored.object(
    { edges: edgesSchema({ type: 'string', pattern: '^[0-9a-f.:]+$' }) },
    {
      closedPorts: stored.list(stored.object({ port: stored.integer, owner: stored.text })),
      hungPorts: stored.list(stored.integer),
    },
  ),
};

/** A node learns either about pods or about containers, so both share this file. */
export const namespaceEdgesFile: StateDeclaration<{ readonly owners: readonly SavedOwner[] }> = {
  name: 'namespace-edges.json',
  maxBytes: 4_194_304,
  content: 'services that the pods or containers of this machine use',
  hasMeasurements: true,
  schema: stored.object({
    owners: stored.list(stored.object({ owner: stored.text, edges: edgesSchema(stored.text) })),
  }),
};
