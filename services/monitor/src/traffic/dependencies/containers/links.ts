/** The edges between the containers of one machine. The ports of containers can repeat, so such an edge leads to a unit. */
import type { NodeId } from '@starling/gossip/format';
import { kindNumbers } from '../../../manifest.ts';
import { type GraphSource, type Need, subjectId } from '../../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../../core/findings/finder.ts';
import { codecOf, field, firstItems, isEmptyList, type RecordKind } from '@starling/telemetry/records';
import { containerStatesKind } from '../../../records/container-states.ts';
import { serviceNameOf } from '../../../machine/unit-names.ts';
import { portField } from '../../../records/served-ports.ts';

/** `interrupted`: one end does not run. `gone`: the server does not run, and no engine has told how it ended. */
const linkStates = ['working', 'idle', 'failing', 'interrupted', 'gone'] as const;

export interface ContainerLink {
  readonly client: string;
  readonly server: string;
  readonly state: (typeof linkStates)[number];
  /** Since when the link fails or its server is gone, as a Unix time by the node's clock; otherwise 0. */
  readonly sinceMs: number;
  /** The server's ports that the client uses. Stored bundles up to 0.4.0 lack these ports. */
  readonly ports?: readonly number[];
}

const maxLinks = 128;
const linkField = field.object<Omit<ContainerLink, 'ports'>>({
  client: field.text(48),
  server: field.text(48),
  state: field.oneOf(linkStates),
  sinceMs: field.time,
});

/**
 * @clause 4.26
 * `client` and `server` are units.
 * @see ContainerLink, linkStates
 */
export const containerLinksKind: RecordKind<readonly ContainerLink[]> = {
  name: 'container-links',
  number: kindNumbers['container-links'],
  priority: 'essential',
  shrinks: firstItems('some calls between containers'),
  isEmpty: isEmptyList,
  summary: 'Which containers of the machine use which other containers of the machine.',
  examples: [
    [],
    [{ client: 'container shop/web', server: 'container shop/db', state: 'working', sinceMs: 0 }],
    [{ client: 'container shop/web', server: 'container shop/db', state: 'idle', sinceMs: 0, ports: [5_432] }],
  ],
  ...codecOf(
    field.extendedList<ContainerLink, 'ports'>(linkField, maxLinks, { ports: [field.list(portField, 4), []] }),
  ),
  // Release 0.10.0 accepts no larger record.
  maxBytes: field.list(linkField, maxLinks).maxBytes,
};

export const containerLinkGraph: GraphSource = (view) => {
  const linksOf = (node: NodeId): readonly ContainerLink[] => view.record(containerLinksKind, node) ?? [];
  const needOf = (node: NodeId, { server, state, sinceMs, ports = [] }: ContainerLink): Need => {
    const isFaulty = view.record(containerStatesKind, node)?.faults.some(({ unit }) => unit === server) === true;
    return {
      subject: subjectId('unit', node, server),
      origin: 'learned',
      ports,
      // The replicas of a Compose service are alternatives.
      pool: server.includes('/') ? server.replace(/-\d+$/, '') : server,
      // The name of a stopped container does not resolve, so its clients make no attempts, and only look idle.
      ...((state === 'working' || state === 'idle') && !isFaulty && { state }),
      ...(state === 'failing' && { state, failingSinceMs: view.localTime(node, sinceMs) }),
    };
  };
  return {
    needsOf: ({ type, node, name }) => {
      const needs =
        type === 'unit' ? linksOf(node).flatMap((link) => (link.client === name ? needOf(node, link) : [])) : [];
      return needs.map(({ pool, ...need }) =>
        pool !== undefined && needs.filter((other) => other.pool === pool).length > 1 ? { ...need, pool } : need,
      );
    },
    clientsOf: ({ type, node, name }) =>
      type === 'unit'
        ? linksOf(node).flatMap(({ client, server }) => (server === name ? subjectId('unit', node, client) : []))
        : [],
    subjects: () => view.nodes.flatMap(({ id }) => linksOf(id).map(({ client }) => subjectId('unit', id, client))),
  };
};

/** Nobody knows why such a container is gone, so its absence can only explain other findings. */
export function goneContainers({ nodes, record, localTime, nameOf }: FinderView): FindingDraft[] {
  return nodes.flatMap(({ id, state }) => {
    const gone =
      state === 'alive' ? (record(containerLinksKind, id) ?? []).filter((link) => link.state === 'gone') : [];
    return [...new Map(gone.map(({ server, sinceMs }) => [server, sinceMs]))].map(
      ([server, sinceMs]): FindingDraft => ({
        subject: id,
        about: subjectId('unit', id, server),
        cause: 'container-down',
        id: `container-down:${server}`,
        severity: 'critical',
        text: `${serviceNameOf(server)} no longer runs`,
        statement: {
          subject: `${serviceNameOf(server)} on ${nameOf(id)}`,
          present: 'no longer runs',
          past: 'did not run',
          end: 'runs again',
        },
        since: new Date(localTime(id, sinceMs)).toISOString(),
        suspicion: 'early',
      }),
    );
  });
}
