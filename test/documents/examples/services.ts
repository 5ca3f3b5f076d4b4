/** The examples about checks, containers, and the services of hosts. */
import type { Finding } from '@starling/monitor/api';
import { subjectId } from '../../../services/monitor/src/core/causes/subject.ts';
import { withCommonFaults } from '../../../services/monitor/src/core/causes/everywhere.ts';
import { Graph } from '../../../services/monitor/src/core/causes/graph.ts';
import { type Finder, runFinders } from '../../../services/monitor/src/core/findings/finder.ts';
import { readPolicy } from '../../../services/monitor/src/core/policy/policy.ts';
import { goodQuality, type Quality } from '../../../services/monitor/src/core/verdicts/quality.ts';
import { containerFindings } from '../../../services/monitor/src/host/docker/faults.ts';
import {
  resolverFindings,
  resolverHealthKind,
} from '../../../services/monitor/src/host/expectations/resolver-health.ts';
import { containerStatesKind } from '../../../services/monitor/src/records/container-states.ts';
import { reachedPortsKind } from '../../../services/monitor/src/traffic/entrances/reached-ports.ts';
import { entrancesKind } from '../../../services/monitor/src/records/entrances/record.ts';
import { localServicesKind } from '../../../services/monitor/src/traffic/common/local-services-record.ts';
import { servedPortsKind, tagOf } from '../../../services/monitor/src/records/served-ports.ts';
import {
  healthyReport,
  type ServiceReport,
  serviceReportsKind,
} from '../../../services/monitor/src/traffic/common/service-reports.ts';
import { dependenciesKind } from '../../../services/monitor/src/records/used-ports.ts';
import { checkFindings } from '../../../services/monitor/src/traffic/checks/findings.ts';
import { checkQualityKind, type Vote, votesKind } from '../../../services/monitor/src/traffic/checks/record.ts';
import { VerdictMemory } from '../../../services/monitor/src/traffic/checks/verdict-memory.ts';
import { verdictsOf } from '../../../services/monitor/src/traffic/checks/verdicts.ts';
import { dependencyFindings } from '../../../services/monitor/src/traffic/dependencies/findings.ts';
import { endedLocalServices } from '../../../services/monitor/src/traffic/dependencies/local-needs.ts';
import { asChangedAnswer } from '../../../services/monitor/src/traffic/entrances/changed-answers.ts';
import { checkOfEntrance } from '../../../services/monitor/src/traffic/entrances/entrance-checks.ts';
import {
  blockedSiteFindings,
  brokenFromStartFindings,
} from '../../../services/monitor/src/traffic/entrances/host-findings.ts';
import { withCulprits } from '../../../services/monitor/src/traffic/examination/findings.ts';
import {
  allIds,
  clientId,
  machineId,
  type Names,
  nowMs,
  peerId,
  type Published,
  published,
  since,
  sinceMs,
  viewOf,
} from './scene.ts';

type Check = ReturnType<typeof checkOfEntrance>;

const degradation = { isConfirmed: true, sinceMs };
export const slow: Quality = { usualMs: 20, slow: { ...degradation, typicalMs: 800 }, unreliable: null };
export const unreliable: Quality = { usualMs: 20, slow: null, unreliable: { ...degradation, share: 0.2 } };

export function findIn(names: Names, finder: Finder, ...records: Published[]): Finding[] {
  return runFinders([finder], viewOf(names, { records }));
}

export async function findingsOfServices(names: Names): Promise<Finding[]> {
  const ofChecks = await findingsOfChecks(names);
  const symptom = ofChecks.slice(0, 1);
  return [
    ...ofChecks,
    ...findingsOfHostSites(names),
    ...findingsOfContainers(names),
    ...findingsOfResolvers(names),
    ...findingsOfClients(names),
    ...findingsOfExamination(names, symptom),
  ];
}

async function checksOf(...lines: string[]): Promise<Check[]> {
  const policy = await readPolicy(`checks:\n${lines.map((line) => `  ${line}\n`).join('')}`);
  if (!policy.ok) throw new Error(policy.reason);
  return [...policy.value.checks];
}

async function findingsOfChecks(names: Names): Promise<Finding[]> {
  const { site, service, job, machine } = names;
  const own = await checksOf(`${site}: https://example.com/`);
  const outside = await checksOf(
    `${site}: https://example.com/`,
    `${service}: https://example.org/`,
    `${job}: https://example.net/`,
  );
  /** Each prober has the vote at its position in `votes`. */
  const probe = (checks: Check[], votes: Partial<Vote>[], quality = goodQuality): Finding[] => {
    const records = votes.flatMap((vote, i) => {
      const passed = {
        outcome: 'passed',
        status: 200,
        durationMs: 20,
        sinceMs,
        certificate: null,
        strip: '1',
      } as const;
      const failure = quality.unreliable && ({ outcome: 'wrong-status', status: 502 } as const);
      const node = allIds.slice(i, i + 1);
      return [
        published(votesKind, { atMs: nowMs, votes: checks.map(({ id }) => ({ check: id, ...passed, ...vote })) }, node),
        published(
          checkQualityKind,
          checks.map(({ id }) => ({ check: id, quality, failure })),
          node,
        ),
      ];
    });
    const finder: Finder = (view) => {
      const assignment = new Map(
        checks.map((check) => [check, { regular: check.isOnEachNode ? [machineId] : allIds, standby: undefined }]),
      );
      const verdicts = verdictsOf(assignment, view);
      const memory = new VerdictMemory();
      for (const monotonicMs of [0, 600_000]) memory.update(verdicts, monotonicMs);
      return checkFindings(verdicts, view, memory);
    };
    return findIn(names, finder, ...records);
  };
  const entranceOf = (name: string, isOfCluster: boolean, fields = {}): Check[] => {
    const facts = {
      name,
      declaredBy: `Ingress ${site}/front`,
      usesTls: true,
      port: 443,
      backend: `${site}/front`,
      controller: 'ingress/traefik',
      defect: '',
      usual: 'success',
      isNotifying: true,
      ...fields,
    };
    const entrance = {
      name,
      scope: '',
      isOfCluster,
      probers: new Map(allIds.map((id) => [id, facts])),
      facts,
      isNotifying: true,
      hasWorked: true,
    };
    return [{ ...checkOfEntrance(facts, isOfCluster), entrance } as unknown as Check];
  };
  const only = (cause: string, findings: Finding[]): Finding[] => findings.filter((finding) => finding.cause === cause);
  const error = { outcome: 'wrong-status', status: 502 } as const;
  const refused = { outcome: 'refused', status: 0 } as const;
  const timeout = { outcome: 'connect-timeout', status: 0 } as const;
  const expiring = { certificate: { notBeforeMs: nowMs - 83 * 86_400_000, notAfterMs: nowMs + 6.5 * 86_400_000 } };
  const subject = { type: 'network' as const, nodes: [], name: site };
  const outage = { subject, cause: 'check-down', severity: 'critical', text: '', since } as const;
  const defect = `leads to the Service ${site}/front, which does not exist`;
  return [
    ...probe(own, [error, error, error]),
    ...probe(own, [refused, refused, {}]),
    ...probe(entranceOf(`${machine}:443`, false), [error]),
    ...probe(own, [timeout, {}, {}]),
    ...probe(own, [{}]),
    ...probe(own, [{}, {}, {}], slow),
    ...probe(own, [{}, {}, {}], unreliable),
    ...probe(own, [expiring, expiring, expiring]),
    ...(['changed', 'maintenance', 'removed', 'unseen'] as const).flatMap((excuse) =>
      findIn(names, () => [asChangedAnswer(outage, site, excuse, 'HTTP status 503')]),
    ),
    ...only('uplink-down', probe(outside, [timeout, timeout, timeout])),
    ...only('probers-failing', probe(outside, [timeout, timeout, {}])),
    ...only('route-broken', probe(entranceOf(`${site}.example`, true, { defect }), [error, error, error])),
    ...only('controller-unreachable', probe(entranceOf(`${site}.example`, true), [refused, refused, refused])),
  ];
}

function findingsOfHostSites(names: Names): Finding[] {
  const name = `${names.site}.example`;
  const entrances = [{ ...entrancesKind.examples[1]!.entrances[0]!, name, state: 'well' as const }];
  const unwatched = [{ name, declaredBy: 'nginx', reason: 'error-from-start' as const, sinceMs }];
  const list = {
    scope: '',
    isNotifying: true,
    omitted: 0,
    entrances,
    notes: { controllers: [], unwatched, omitted: 0 },
  };
  const blocked = [{ server: tagOf(machineId), port: 443, blockedSinceMs: sinceMs }];
  return [
    ...findIn(
      names,
      blockedSiteFindings,
      published(entrancesKind, list),
      published(reachedPortsKind, blocked, [peerId]),
    ),
    ...findIn(names, brokenFromStartFindings, published(entrancesKind, list)),
  ];
}

function findingsOfContainers(names: Names): Finding[] {
  const common = {
    unit: `container ${names.site}/${names.service}`,
    exitCode: 1,
    isServer: true,
    isConfirmed: true,
    sinceMs,
  };
  const faults = [{ trouble: 'crashed', exitCode: 137 }, { trouble: 'looping' }, { trouble: 'unhealthy' }] as const;
  const absences = ['stopped', 'paused', 'unstarted', 'not-returned'] as const;
  return [
    ...faults.map((fault) => ({ faults: [{ ...common, isOutOfMemory: false, ...fault }], absences: [] })),
    ...absences.map((trouble) => ({ faults: [], absences: [{ ...common, trouble, blockedBy: '', takenPort: 0 }] })),
  ].flatMap((states) =>
    findIn(names, containerFindings, published(containerStatesKind, { access: 'granted', ...states })),
  );
}

function findingsOfResolvers(names: Names): Finding[] {
  const healths = [
    { quality: goodQuality, publicFailure: degradation },
    { quality: slow, publicFailure: null },
    { quality: unreliable, publicFailure: null },
  ];
  return healths.flatMap((health) => {
    const ofEach = findIn(names, resolverFindings, published(resolverHealthKind, health, allIds));
    return withCommonFaults(ofEach, viewOf(names)).filter(({ node }) => node === machineId || node === '');
  });
}

function findingsOfClients(names: Names): Finding[] {
  const use = {
    server: tagOf(machineId),
    port: 6_379,
    units: [],
    state: 'failing',
    sinceMs,
    isRefused: false,
    isPartial: false,
    awaitsServer: false,
  } as const;
  const ports = [{ port: 6_379, state: 'open', owner: names.service }] as const;
  const served = published(servedPortsKind, {
    ports,
    shortClients: [],
    matches: [],
    stalls: [],
    untested: [],
    recoveries: [],
  });
  const ended = { unit: `${names.service}.service`, ports: [], endedAtMs: sinceMs, wasStopped: false };
  return [
    ...findIn(
      names,
      dependencyFindings,
      served,
      published(dependenciesKind, { uses: [use], hints: [] }, [peerId, clientId]),
    ),
    ...findIn(names, endedLocalServices, published(localServicesKind, [ended])),
  ];
}

/** The failing check needs the service, which shows one sign after the other. */
function findingsOfExamination(names: Names, symptoms: Finding[]): Finding[] {
  const unit = `${names.service}.service`;
  const [port, behindPort] = [subjectId('port', machineId, '6379'), subjectId('unit', machineId, unit)];
  const signs: Partial<ServiceReport>[] = [
    { state: 'frozen' },
    { holds: [{ port: 6_379, longestMs: 139_000, sinceMs, isStuck: true }] },
    { hasLog: true, errors: [{ text: 'ERROR: the disk is full', perMinute: 16 }] },
    { unixClients: 'crowded' },
  ];
  return signs.flatMap((sign) => {
    const view = viewOf(names, {
      records: [published(serviceReportsKind, [{ ...healthyReport, unit, sinceMs, ...sign }])],
    });
    // A crowd only counts at a service that the check's target needs.
    const target = sign.unixClients === undefined ? port : subjectId('port', machineId, '443');
    const needs = new Map([
      [symptoms[0]?.about, target],
      [target, port],
      [port, behindPort],
    ]);
    const graph = new Graph(view, [
      {
        needsOf: ({ id }) => [needs.get(id) ?? []].flat().map((subject) => ({ subject, isTarget: subject === target })),
      },
    ]);
    return withCulprits(symptoms, view, graph).slice(symptoms.length);
  });
}
