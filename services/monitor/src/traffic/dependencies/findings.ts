/** Words one finding for each port that its regular clients can no longer reach. */
import { listOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { unableTo } from '@starling/monitor/api';
import { subjectId } from '../../core/causes/subject.ts';
import type { Finder, FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { portFaults, type ServedPort, servedPortsKind } from '../../records/served-ports.ts';
import { patienceMsWith } from '../../records/stalls.ts';
import { isWatcher, unitsOf } from './pools.ts';
import { type FailingTarget, failingTargets } from './targets.ts';
import { namesClients } from './traits.ts';
import { statementOfRule } from '../../core/rules/findings.ts';
import { quietIf } from '../../core/findings/quiet.ts';

/** On these ports of mail and web, two machines that each lose one of their many outside servers have no fault in common. */
const publicPorts: readonly number[] = [25, 80, 443];
const portIsOpen = 'although the port is open';

export const dependencyFindings: Finder = (view) => {
  const targets = failingTargets(view);
  const rebounds = [...targets.flatMap((target) => reboundSeenByClients(target, view)), ...reboundsSeenByServers(view)];
  return [
    ...targets.flatMap((target) => findingOf(target, view)),
    ...new Map(rebounds.map((draft) => [draft.about, draft])).values(),
  ];
};

/** Suspects each port that has just moved to the loopback address. A check fails sooner than its clients see refusals. */
function reboundsSeenByServers(view: FinderView): FindingDraft[] {
  const { nodes, record, localTime } = view;
  return nodes.flatMap(({ id, state }) => {
    const { ports = [], stalls = [] } = (state === 'alive' ? record(servedPortsKind, id) : undefined) ?? {};
    return stalls.flatMap(({ port, sinceMs }) => {
      const served = ports.find((other) => other.port === port);
      return served !== undefined && isLoopbackOnly(served) ? reboundOf(id, served, localTime(id, sinceMs), view) : [];
    });
  });
}

/**
 * Suspects a port that listens only on the loopback address while its clients on other machines fail. The server
 * forgets the move at a restart of its node.
 */
function reboundSeenByClients({ server, served, failing, sinceMs }: FailingTarget, view: FinderView): FindingDraft[] {
  if (server === null || served === undefined || failing.every(({ client }) => client === server)) return [];
  return isLoopbackOnly(served) ? [reboundOf(server, served, sinceMs, view)] : [];
}

function isLoopbackOnly({ state }: ServedPort): boolean {
  return state === 'loopback' || state === 'rebound';
}

function reboundOf(server: NodeId, { port, owner }: ServedPort, sinceMs: number, view: FinderView): FindingDraft {
  const facts = { value: '1', port: String(port), fault: portFaults.rebound ?? '' };
  return {
    subject: server,
    about: subjectId('port', server, String(port)),
    id: `port-stalled:${port}`,
    cause: 'port-stalled',
    severity: 'critical',
    text: `port ${port}${owner === '' ? '' : ` (${owner})`} ${portFaults.rebound}`,
    statement: statementOfRule('port-stalled', view.nameOf(server), facts),
    evidence: { portFault: 'rebound' },
    since: new Date(sinceMs).toISOString(),
    suspicion: 'early',
  };
}

// oxlint-disable-next-line complexity
function findingOf(target: FailingTarget, view: FinderView): FindingDraft | [] {
  const { server, port, served, failing, sinceMs, place, about, servedBy } = target;
  const confirmed = failing.filter(({ state }) => state === 'failing');
  const isConfirmed = confirmed.length > 0;
  // One lost packet makes a client suspect its server, which must not turn another client's note into an alert.
  const deciding = isConfirmed ? confirmed : failing;
  // The early evidence about a closed port comes from the server.
  if (!isConfirmed && place === 'port') return [];
  const clients = failing.map(({ client }) => client);
  const name = listOf(clients.map(view.nameOf).sort());
  const owner = served === undefined || served.owner === '' ? '' : ` (${served.owner})`;
  const inability = unableTo(
    `reach port ${port}${owner} ${server === null ? 'outside the network' : `on ${view.nameOf(server)}`}`,
    clients.length > 1,
  );
  const phrase = inability.present;
  const location = describePlace(target, view);
  const substitutes = listOf(servedBy.map(view.nameOf).sort());
  // Sockets do not show that every request is served, so the text states only what they show.
  const substitution = substitutes && `connections to ${substitutes} work`;
  const remark = [location === portIsOpen ? 'the port is open' : location, substitution]
    .filter((clause) => clause !== '')
    .join('; ');
  const isOneOfMany = deciding.length === 1 || (server === null && publicPorts.includes(port));
  // An unknown client of a closed port may be a script or a health checker, so the port's own finding decides the severity.
  const isGuess = deciding.every(({ client, units }) => units.length === 0 && namesClients(view, client));
  // Routes and silences follow the subject, so the word of a single client does not make the server the subject.
  const isAtServer = server !== null && (place === 'port' || failing.length > 1);
  return {
    subject: { type: 'network', name, nodes: isAtServer ? [server] : clients.slice(0, 16) },
    id: `dependency-unreachable:${server?.slice(0, 12) ?? 'outside'}:${port}`,
    cause: 'dependency-unreachable',
    severity: place === 'port' && isGuess ? 'warning' : 'critical',
    about,
    text: `${name} ${phrase}${location && `${location === portIsOpen ? ',' : ';'} ${location}`}${substitution && `; ${substitution}`}`,
    statement: { subject: name, ...inability, remark },
    phrases: [phrase, phrase],
    since: new Date(sinceMs).toISOString(),
    evidence: {
      port,
      place,
      attempts: failing.every(({ isRefused }) => isRefused) ? 'refused' : 'unanswered',
      ...(isGuess && { clients: 'unknown' }),
      failingClients: failing.length,
      workingClients: target.working.length,
      ...(servedBy.length > 0 && { servedBy: substitutes }),
    },
    ...quietIf({
      'served-by-others': servedBy.length > 0,
      'only-monitors-fail': deciding.every((use) => unitsOf(use).every(isWatcher)),
      'some-attempts-work': isOneOfMany && deciding.every(({ isPartial }) => isPartial),
    }),
    ...(!isConfirmed && { suspicion: 'early' }),
  };
}

function describePlace({ place, server, served, working, failing }: FailingTarget, view: FinderView): string {
  const { nameOf } = view;
  const others = working.length === 0 ? '' : `${listOf(working.map(nameOf).sort())} can`;
  switch (place) {
    case 'port': {
      const state = served?.state ?? 'closed';
      const fault = { closed: 'is closed', loopback: 'listens only on the loopback address', ...portFaults }[state];
      return `the port ${fault ?? 'accepts no connections'}`;
    }
    case 'server':
      return 'no client can, so the fault is at the server or its firewall';
    case 'path':
      return `${others}, so the fault is on the path`;
    case 'client':
      return `${others || 'it cannot reach other servers either'}, so the fault is at ${nameOf(failing[0]?.client ?? '')}`;
    case 'unknown':
      // Do not call the port open if stalls may have delayed the record of the server.
      return served === undefined || patienceMsWith(server ?? '', view) > 0 ? '' : portIsOpen;
  }
}
