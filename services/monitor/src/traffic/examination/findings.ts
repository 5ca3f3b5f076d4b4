/** Turns the culprits of the examination into findings. The rules of causes then decide what each finding explains. */
import { formatCount, groupBy } from '@starling/contract';
import { factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import { blame } from '../../core/causes/blame.ts';
import { doubts, stoppedSubjectsOf } from '../../core/causes/evidence.ts';
import type { Graph } from '../../core/causes/graph.ts';
import { parseSubject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import { completeFinding, type FinderView, type FindingDraft } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { localServicesKind } from '../common/local-services-record.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { hasSignOfFault, serviceReportsKind } from '../common/service-reports.ts';
import { type Culprit, CulpritSearch } from './culprits.ts';
import { describeErrors } from './log-report.ts';
import { withoutHarmlessWaits } from './long-requests.ts';
import {
  describeLongest,
  describeLostServers,
  edgesOf,
  isSymptom,
  nameOfService,
  portOf,
  programAt,
  reportOf,
  serversAt,
  unitOf,
} from './services.ts';
import { statementOfCulprit } from './statements.ts';

const causesBySign = {
  frozen: 'service-frozen',
  waiting: 'service-waiting',
  errors: 'service-errors',
  crowded: 'service-crowded',
} as const;

// oxlint-disable-next-line complexity
export function withCulprits(findings: readonly Finding[], view: FinderView, graph?: Graph): readonly Finding[] {
  const reports = view.nodes.flatMap(({ id, state }) => {
    const own = state === 'alive' ? view.record(serviceReportsKind, id) : undefined;
    return own?.filter(hasSignOfFault).map((report) => ({ node: id, report })) ?? [];
  });
  if (graph === undefined || reports.length === 0) return findings;
  const search = new CulpritSearch(graph, view);
  const drafts = new Map<SubjectId, FindingDraft>();
  const stopped = stoppedSubjectsOf(findings, kindOf);

  // A dead or unreachable service makes its clients wait and log errors, and is the better explanation.
  const { causes } = blame(withoutLaterDuplicates(findings), graph, kindOf);
  for (const symptom of findings.filter(isSymptom)) {
    const known = causes.get(symptom);
    // A port also stalls when all threads of its service wait for another service.
    const stalled = known?.cause.about ?? '';
    const isWaiting =
      (reportOf(stalled, graph, view)?.waits.length ?? 0) > 0 ||
      edgesOf(stalled, graph).some(({ state }) => state === 'waiting');
    if (known !== undefined && known.doubt < doubts.possible && !isWaiting) continue;
    // The culprit worked for as long as its symptom did, so a fault that the symptom has outlived cannot explain the culprit.
    const workedAtMs = graph.workedAtMs(symptom.about ?? '') ?? Infinity;
    for (const culprit of search.ofSymptom(symptom.about ?? '', factsOf(symptom).attempts === 'unanswered')) {
      if (stopped.has(culprit.subject) || drafts.has(culprit.subject)) continue;
      const draft = draftOf(culprit, graph, view);
      const evidence = {
        ...draft.evidence,
        symptom: symptom.about ?? '',
        ...(Number.isFinite(workedAtMs) && { workedAtMs }),
      };
      // The counts of real requests say how grave the harm is.
      const severity = factsOf(symptom).counted === undefined ? draft.severity : symptom.severity;
      drafts.set(culprit.subject, { ...draft, severity, evidence, suspicion: 'early' });
    }
  }

  // A client that is stuck or frozen is harmed, so its culprit needs no other symptom.
  for (const { node, report } of reports) {
    const client = subjectId('unit', node, report.unit);
    const culprits = report.waits
      .filter(({ isStuck }) => isStuck)
      .flatMap((wait) =>
        waitedServers(client, wait.port, graph)
          .flatMap((server) => search.ofWait(client, server, wait))
          .map((culprit): Culprit & { readonly waitedPort?: number } => ({ ...culprit, waitedPort: wait.port })),
      )
      .filter((culprit) => isAdmitted(culprit, graph, view));
    if (report.isAbandoned) {
      // A symptom reaches a local service at its port, and must find the same finding there.
      const port = view.record(localServicesKind, node)?.find(({ unit }) => unit === report.unit)?.ports[0];
      const subject = port === undefined ? client : subjectId('port', node, String(port));
      culprits.push({ subject, sign: 'frozen', sinceMs: view.localTime(node, report.sinceMs) });
    }
    const reporterIncarnation = nodeById(view.nodes, node)?.incarnation ?? 0;
    for (const { waitedPort, ...culprit } of culprits.filter(({ subject }) => !stopped.has(subject))) {
      const { suspicion: _, ...draft } = drafts.get(culprit.subject) ?? {
        ...draftOf(culprit, graph, view),
        severity: 'warning' as const,
      };
      const reporter = waitedPort !== undefined && {
        reporter: node,
        reporterIncarnation,
        waitedPort,
        ...(report.unit !== '' && { waitingUnit: report.unit }),
      };
      drafts.set(culprit.subject, { ...draft, evidence: { ...draft.evidence, ...reporter } });
    }
  }
  const culprits = [...drafts.values()].map((draft) => completeFinding(draft, view));
  return [...findings, ...withoutHarmlessWaits(culprits, view)];
}

/** A fault can be listed as a suspicion and as a finding. The later start of the two would hide that a site has outlived it. */
function withoutLaterDuplicates(findings: readonly Finding[]): Finding[] {
  const byKey = groupBy(findings, ({ key }) => key);
  const isLater = (finding: Finding): boolean =>
    (byKey.get(finding.key) ?? []).some((other) => startMsOf(other) < startMsOf(finding));
  return findings.filter((finding) => isSymptom(finding) || !isLater(finding));
}

/** Without a symptom, a client's word alone must not raise a finding about another member. */
function isAdmitted({ subject, sign }: Culprit, graph: Graph, view: FinderView): boolean {
  if (sign !== 'waiting') return sign === 'frozen';
  const holds = reportOf(subject, graph, view)?.holds ?? [];
  return parseSubject(subject).type === 'endpoint' || holds.some(({ port }) => port === portOf(subject));
}

function waitedServers(client: SubjectId, port: number, graph: Graph): SubjectId[] {
  const { node, name } = parseSubject(client);
  const needs = [client, subjectId('unit', node)].flatMap((id) => graph.needsOf(id));
  return serversAt(node, name, port, graph).filter((server) =>
    needs.some(({ subject, state }) => subject === server && state === 'waiting'),
  );
}

function draftOf(culprit: Culprit, graph: Graph, view: FinderView): FindingDraft {
  const { subject, sign, sinceMs, wait, error } = culprit;
  const { type, node, name } = parseSubject(subject);
  const unit = unitOf(subject, graph) ?? '';
  const service = serviceNameOf(unit) || programAt(subject, view);
  const isWorkload = type === 'workload';
  return {
    subject: isWorkload ? { type: 'network', nodes: [], name } : node,
    // The id leaves out the sign, so that a culprit whose sign changes stays one finding. pods.ts reports the errors of workloads.
    id: `examined:${isWorkload ? 'waits' : type}:${name}`,
    cause: causesBySign[sign],
    severity: 'critical',
    about: subject,
    text: describeCulprit(culprit, graph, view),
    statement: statementOfCulprit(culprit, graph, view),
    since: new Date(sinceMs).toISOString(),
    evidence: {
      ...(unit !== '' && { unit }),
      ...(service !== '' && { service }),
      ...(isWorkload && { workload: name }),
      ...(type !== 'unit' && !isWorkload && { port: portOf(subject) }),
      ...(wait !== undefined && { waitSeconds: Math.round(wait.longestMs / 1_000) }),
      ...(error !== undefined && { line: error.text, linesPerMinute: error.perMinute }),
    },
  };
}

function describeCulprit(culprit: Culprit, graph: Graph, view: FinderView): string {
  const { subject, sign, wait, error, client } = culprit;
  const { type, name: port } = parseSubject(subject);
  const name = nameOfService(subject, graph, view);
  const service = type === 'port' && name !== `port ${port}` ? `${name} (port ${port})` : name;
  const clientName = client === undefined ? '' : nameOfService(client, graph, view);
  const quotation = error === undefined ? '' : `${formatCount(error.perMinute)} a minute: "${error.text}"`;
  const logsErrors = (writer: SubjectId): string => describeErrors(reportOf(writer, graph, view));
  switch (sign) {
    case 'frozen':
      return `${service} is frozen: all its processes are stopped`;
    case 'waiting': {
      const hold = reportOf(subject, graph, view)?.holds.find((each) => each.port === wait?.port);
      const longest = describeLongest(Math.max(wait?.longestMs ?? 0, hold?.longestMs ?? 0));
      const waiting = `${service} keeps ${type === 'endpoint' ? clientName : 'its clients'} waiting${longest}`;
      const others = [describeLostServers(subject, graph, view), error && `${logsErrors(subject)}, ${quotation}`];
      return [waiting, ...others].filter((sign) => sign !== undefined && sign !== '').join(' and ');
    }
    case 'crowded':
      return `${service} has far more connections than usual, and may have reached its limit`;
    case 'errors':
      return client === undefined
        ? `${service} ${logsErrors(subject)}, ${quotation}`
        : `${service} fails its clients: ${clientName} ${logsErrors(client)} about it, ${quotation}`;
  }
}
