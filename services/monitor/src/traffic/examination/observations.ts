/** Turns the reports of the examination into leads, the deepest service first. core/causes/leads.ts ranks the leads. */
import { groupBy, printable } from '@starling/contract';
import { factsOf, type Finding, type Lead, startMsOf } from '@starling/monitor/api';
import { type Graph, isAssumedSharedNeed } from '../../core/causes/graph.ts';
import { isWitnessedCause, leadOf, type LeadType } from '../../core/causes/leads.ts';
import { type Need, parseSubject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import {
  areUnusual,
  type ErrorLine,
  hasSignOfFault,
  type ServiceReport,
  serviceReportsKind,
} from '../common/service-reports.ts';
import { podReportsOf } from './pods.ts';
import { isSymptom, nameOfService, reportOf, unitOf } from './services.ts';
import { wordsOfErrors } from './statements.ts';
import { describeWaits } from './trail.ts';
import { withWaitingReplicas } from './waiting-replicas.ts';

const maxIncidents = 64;
const maxSymptoms = 8;
const maxSubjects = 400;
/** The symptoms of one fault begin within this time, because some probes run only once a minute. */
const sameFaultMs = 2 * 60_000;

export function withObservations(findings: readonly Finding[], view: FinderView, graph?: Graph): readonly Finding[] {
  const allSymptoms = findings.filter(isSymptom);
  const symptomsByCause = groupBy(allSymptoms, ({ key, causeKey = key }) => causeKey);
  if (graph === undefined || symptomsByCause.size === 0) return findings;
  let left = maxIncidents;
  return findings.map((finding) => {
    const symptoms = symptomsByCause.get(finding.key);
    if (symptoms === undefined || isWitnessedCause(finding, symptoms) || left-- <= 0) return finding;
    const own = symptoms.slice(0, maxSymptoms);
    const startMs = Math.min(...own.map((symptom) => startMsOf(symptom)));
    const older = allSymptoms.filter((symptom) => startMsOf(symptom) < startMs - sameFaultMs).slice(0, maxSymptoms);
    const leads = [...(finding.leads ?? []), ...observationsOf(finding, own, older, graph, view)];
    return leads.length === 0 ? finding : { ...finding, leads };
  });
}

function observationsOf(
  finding: Finding,
  symptoms: readonly Finding[],
  olderSymptoms: readonly Finding[],
  graph: Graph,
  view: FinderView,
): Lead[] {
  const { about: own = '', cause } = finding;
  // A lead claims no link, so the path includes the edges that are only guessed.
  const below = (id = ''): SubjectId[] => [
    ...graph.reachableFrom([id], maxSubjects, (need: Need) => need.state !== 'idle' && !isAssumedSharedNeed(need)),
  ];
  const [outermost = [], ...others] = symptoms.map(({ about }) => below(about)).sort((a, b) => b.length - a.length);
  const path = distinctServices([...below(own).reverse(), ...outermost.reverse(), ...others.flat()], graph, view);
  const machines = new Set(path.map((id) => parseSubject(id).node));
  const troubled = [...machines].flatMap((node) =>
    (view.record(serviceReportsKind, node) ?? [])
      .filter(hasSignOfFault)
      .map(({ unit }) => subjectId('unit', node, unit)),
  );
  // The services below an older symptom were already in trouble while this finding's site still worked.
  const ofOlderFaults = new Set(
    olderSymptoms.flatMap(({ about }) => below(about)).map((id) => serviceKeyOf(id, graph)),
  );
  const nearby = distinctServices([...path, ...troubled.filter((id) => !ofOlderFaults.has(id))], graph, view).slice(
    path.length,
  );

  const podReports = podReportsOf(view);
  const { leadType } = kindOf(cause);
  const quotations = new Set([factsOf(finding).line]);
  let hasWait = leadType === 'wait';
  // oxlint-disable-next-line complexity
  return [...path, ...nearby].flatMap((id) => {
    const report = reportOf(id, graph, view);
    const { type, node, name } = parseSubject(id);
    const service = type === 'workload' ? name : `${nameOfService(id, graph, view)} on ${view.nameOf(node)}`;
    const leads: Lead[] = [];
    const add = (leadKind: LeadType, sign: string, text: string, reporter: string, sinceMs = 0): void => {
      const timeMs = reporter === '' ? sinceMs : view.localTime(reporter, sinceMs);
      leads.push({
        type: nearby.includes(id) ? 'nearby' : leadKind,
        title: printable(`${service} ${sign}`),
        text: printable(`${service} ${text}`),
        about: printable(id),
        ...(sinceMs > 0 && { time: new Date(timeMs).toISOString() }),
      });
    };
    const isOwn = leadType !== undefined && serviceKeyOf(id, graph) === serviceKeyOf(own, graph);
    if (isOwn) leads.push(leadOf(finding));
    if (report?.state === 'frozen') add('fault', 'is frozen', 'is frozen', node, report.sinceMs);
    const waits = report?.state === 'running' && !isOwn ? describeWaits(id, report, graph, view) : [];
    // Every service above the deepest wait waits too. A Unix socket does not show its waits, so its crowd always counts.
    if (waits[0] !== undefined && (!hasWait || areUnusual(report?.unixClients))) {
      add(
        'wait',
        waits[0].words,
        waits.map(({ words, figures }) => words + figures).join(' and '),
        node,
        startOf(report),
      );
      hasWait = true;
    }
    const pods = podReports.get(id);
    const error: ErrorLine | undefined = (pods ?? report)?.errors[0];
    if (error !== undefined && error.perMinute > 0 && !quotations.has(error.text)) {
      const { present, qualifier, detail } = wordsOfErrors(error, pods !== undefined || report?.hasLog !== false);
      add('errors', present, `${present}, ${qualifier}: ${detail}`, pods?.node ?? node, (pods ?? report)?.sinceMs);
      quotations.add(error.text);
    }
    return leads.map((lead) => withWaitingReplicas(lead, outermost, graph, view));
  });
}

/** Returns each service of the live machines once. A port stands for its unit, because the port has the waiting clients. */
function distinctServices(ids: readonly SubjectId[], graph: Graph, view: FinderView): SubjectId[] {
  const services = ids.filter((id) => {
    const { type, node } = parseSubject(id);
    return type === 'workload' || (unitOf(id, graph) !== undefined && nodeById(view.nodes, node)?.state === 'alive');
  });
  return [...groupBy(services, (id) => serviceKeyOf(id, graph)).values()].map(
    (parts) => parts.find((id) => parseSubject(id).type === 'port') ?? parts[0],
  );
}

function serviceKeyOf(id: SubjectId, graph: Graph): string {
  const unit = unitOf(id, graph);
  return unit === undefined ? id : subjectId('unit', parseSubject(id).node, unit);
}

function startOf(report: ServiceReport | undefined): number | undefined {
  return (report?.waits[0] ?? report?.holds[0])?.sinceMs;
}
