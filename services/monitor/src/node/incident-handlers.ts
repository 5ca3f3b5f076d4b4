/** The present findings, and the incidents that this node has logged or that are in the signed histories of the nodes. */
import type { Now } from '@starling/gossip';
import {
  type Finding,
  type IncidentResponse,
  type IncidentsResponse,
  monitorProblem,
  type MonitorRouteHandlers,
  type WholeIncident,
  wholeIncidentsOf,
} from '@starling/monitor/api';
import type { FindingsReader } from '@starling/telemetry/feature';
import { kindOf } from '../core/findings/finding-kinds.ts';
import { describeIncident, endOf, findIncident, type LoggedIncident } from '../core/incidents/incident.ts';
import { networkIncidents } from '../network-incidents.ts';
import { type NetworkReader, readQueryTime, throwUnknownNode } from '@starling/telemetry/view';

/** An answer has at most this many incidents; the newest are kept. */
const maxIncidents = 5_000;
const maxVictims = 1_000;

export interface IncidentsReader extends FindingsReader<Finding> {
  /** The problems that absent nodes had last. They are not among the current findings. */
  lastKnown(): readonly Finding[];
  /** The incidents that this node has seen, including the incidents that are still open. */
  incidents(): readonly LoggedIncident[];
}

type Query = Parameters<MonitorRouteHandlers['listIncidents']>[0]['query'];

export function incidentHandlers(
  view: NetworkReader,
  findings: IncidentsReader,
  clock: { now(): Now },
): Pick<MonitorRouteHandlers, 'listFindings' | 'listIncidents' | 'listWholeIncidents' | 'getIncident'> {
  const list = async ({ from = '31d', node, cause, open }: Query): Promise<IncidentsResponse> => {
    const fromMs = readQueryTime('from', from, { nowMs: clock.now().wallMs, maxAgeMs: Number.POSITIVE_INFINITY });
    const logged = findings.incidents();
    const only = node === undefined ? undefined : findSubject(view, logged, node);
    const isWanted = (incident: LoggedIncident): boolean =>
      endOf(incident) >= fromMs &&
      (open === undefined || open === String(incident.outcome === 'open')) &&
      (cause === undefined ? kindOf(incident.finding.cause).isTransient !== true : incident.finding.cause === cause);
    const incidents = (await networkIncidents(view, logged, only))
      .filter(isWanted)
      .sort((a, b) => b.startMs - a.startMs)
      .slice(0, maxIncidents);
    const { wallMs } = clock.now();
    return { asOf: view.asOf(), incidents: incidents.map((incident) => describeIncident(incident, wallMs)) };
  };
  return {
    listFindings: () => ({ asOf: view.asOf(), findings: [...findings.recent()] }),
    listIncidents: ({ query }) => list(query),
    listWholeIncidents: async ({ query: { open, ...query } }) => {
      const { asOf, incidents } = await list(query);
      const isWanted = ({ outcome }: WholeIncident): boolean =>
        open === undefined || open === String(outcome === 'open');
      return { asOf, incidents: wholeIncidentsOf(incidents).filter(isWanted) };
    },
    getIncident: async ({ params: { id } }) => {
      const logged = findings.incidents();
      const exact = logged.find((incident) => incident.id === id);
      const incident = exact ?? findIncident(await networkIncidents(view, logged), id);
      if (incident === undefined)
        throw monitorProblem(
          'unknown-incident',
          `${view.asOf().name} does not know this incident. Ask another node, or list the incidents with GET /v1/incidents.`,
        );
      const { meaning, advice } = kindOf(incident.finding.cause);
      const { wallMs } = clock.now();
      const whole = wholeIncident(logged, id, wallMs) ?? wholeIncident(logged, incident.finding.incident, wallMs);
      return {
        asOf: view.asOf(),
        incident: describeIncident(incident, wallMs),
        meaning,
        advice,
        ...(whole && { whole }),
      };
    },
  };
}

function wholeIncident(
  logged: readonly LoggedIncident[],
  id: string | undefined,
  nowMs: number,
): IncidentResponse['whole'] {
  const members = logged.filter(({ finding }) => id !== undefined && finding.incident === id);
  const cause = members.find(({ finding }) => finding.role === 'cause');
  if (cause === undefined) return undefined;
  const victims = members.filter((member) => member !== cause).slice(0, maxVictims);
  const { meaning, advice } = kindOf(cause.finding.cause);
  return {
    cause: describeIncident(cause, nowMs),
    affected: victims.map((victim) => describeIncident(victim, nowMs)),
    meaning,
    advice,
  };
}

/** Returns the id of a node, also of a forgotten node that has incidents. @throws ProblemError */
function findSubject(view: NetworkReader, logged: readonly LoggedIncident[], idOrName: string): string {
  const isNamed = ({ finding: { node, name } }: LoggedIncident): boolean =>
    node !== '' && (node === idOrName || name === idOrName);
  return view.findId(idOrName) ?? logged.filter(isNamed).at(-1)?.finding.node ?? throwUnknownNode(idOrName);
}
