/** Compares what the chat received with the truth about a run. Only the last four properties rest on a node's word. */
import type { Defect, Harm } from '../rig/visitors.ts';
import type { ActName } from './acts.ts';
import { type Lead, readChat, type Statement, type Subject } from './chat.ts';
import { beginsWithHarmlessChange, isTrueLead, leadsToBrokenRelease, namesChange } from './leads.ts';
import { countedDeadlineOf, countedLimits, isBeyondStatedLimits } from './partial/deadline.ts';
import type { Deed, Run } from './scenario.ts';
import { hostOf } from './system.ts';

export const limits = {
  /** An outage of a checked service must be told within this time. */
  outageMs: 150_000,
  /** An entrance is requested only once a minute, and may fail for 70 s. */
  entranceOutageMs: 180_000,
  /** The time for harm that no check sees, or that follows a requested stop, which has a grace of five minutes. */
  slowHarmMs: 450_000,
  /** The time for a service that fails only a part of its requests. */
  partialHarmMs: 600_000,
  /** The end of a problem must be told within this time. */
  resolvedMs: 180_000,
  /** The time for the end of a problem that came and went, or that failed only a part of the requests. */
  slowResolvedMs: 720_000,
  /** A service that a message calls "at risk" must fail within this time. */
  riskMs: 60_000,
  /** A message may describe a state that has ended this long ago. */
  lagMs: 150_000,
  /** No alert may call a machine missing that has been back for this time. */
  returnMs: 60_000,
} as const;

export const properties = {
  told: 'lasting harms that were told in time',
  cause: 'named causes that took part in the harm',
  leads: 'leads that were true observations',
  harmless: 'runs in which no harmless change came first, once a probe had passed since',
  quiet: 'runs without a message about ordinary work',
  severity: 'alerts about one server of a working pool that were only warnings',
  bounded: 'runs with a bounded number of messages',
  truthful: 'runs whose resolved messages, last messages and claims that a fault is older than an incident are true',
  waited: 'runs in which no finding was quiet for longer than its reason allows',
  believed: 'runs in which the webhook and the pager followed the status in time',
  final: 'runs in which no ended incident changed its title, members or times',
  agreed: 'runs that ended with the same count, ids and outcomes on every surface',
  past: 'runs that ended with the same past on every node',
} as const;

export type Property = keyof typeof properties;

export interface Violation {
  readonly property: Property;
  readonly text: string;
}

export interface Verdict {
  readonly violations: readonly Violation[];
  /** How often each property was tested. */
  readonly trials: Readonly<Partial<Record<Property, number>>>;
  /** The number of lasting harms whose culprit, or the change that broke it, was the cause or the first lead of a message. */
  readonly rightCauses: number;
  /** The number of lasting harms whose culprit, or the change that broke it, was the cause or any lead of a message. */
  readonly amongThree: number;
  /** The number of alerts that said "because", and how many of them were wrong about their harm. */
  readonly becauses: { readonly all: number; readonly wrong: number };
  /** The number of lasting partial harms, also those beyond the limits that the manual states, and how many were told in time. */
  readonly partials: { readonly all: number; readonly told: number };
  /** For each lasting outage that was told, the time from its start until people knew of it. */
  readonly delaysMs: readonly number[];
}

/** A time in which a service failed all requests without a break, or a part of the requests. */
interface Episode {
  readonly service: string;
  readonly isTotal: boolean;
  readonly fromMs: number;
  toMs: number;
  readonly defects: Set<Defect>;
}

/** Faults that begin within this time of each other begin together. */
const togetherMs = 30_000;
/** Visitors notice a fault at their next request. */
const visitGapMs = 2_000;
const faultsOfRunningServices: readonly ActName[] = [
  'bad-release',
  'bad-config',
  'bad-hosts',
  'answer-with-errors',
  'freeze',
  'lock-table',
];

export function judge(run: Run): Verdict {
  const statements = readChat(run.messages, run.system);
  const alerts = statements.filter(({ level }) => level !== 'ended');
  const episodes = episodesOf(run);
  const due = episodes.filter((episode) => mustBeTold(episode, run));
  const lasting = due.filter((episode) => episode.isTotal || !isBeyondStatedLimits(episode, run));
  const isToldInTime = (episode: Episode): boolean => isTold(episode, statements, run, deadlineOf(episode, run));
  const namedCauses = alerts.filter((alert) => alert.victims.length > 0 || blamesPath(alert));
  const covered = alerts.filter((alert) => isCoveredCrash(alert, run));
  const leads = alerts.flatMap(({ atMs, leads: own }) => own.map((lead) => ({ lead, atMs })));
  const time = (atMs: number): string => `${Math.round((atMs - run.startMs) / 1_000)} s`;
  // A mishap may delay or repeat a message, and has findings of its own.
  const hasMishap = run.deeds.some(({ role }) => role === 'mishap');
  const texts: Record<Property, string[]> = {
    told: lasting
      .filter((episode) => !isToldInTime(episode))
      .map((episode) => `${episode.service} failed from ${time(episode.fromMs)}, and nobody was told in time`),
    cause: namedCauses.flatMap((alert) => {
      const error = errorOfCause(alert, run);
      return error === undefined ? [] : `at ${time(alert.atMs)}, "${alert.subject.text}" ${error}`;
    }),
    leads: leads.flatMap(({ lead, atMs }) =>
      isTrueLead(lead, atMs, run, (id) => hasTrouble(id, atMs, run))
        ? []
        : `at ${time(atMs)}, "${lead.text}" was untrue`,
    ),
    harmless: alerts
      .filter((alert) => beginsWithHarmlessChange(alert, harmStartOf(alert, episodes), run))
      .slice(0, 1)
      .map(({ atMs, leads: [first] }) => `at ${time(atMs)}, the first lead was "${first?.text}"`)
      .concat(run.messages.filter(leadsToBrokenRelease).map(({ atMs }) => `at ${time(atMs)}, a way back was broken`)),
    quiet: alerts
      .filter((alert) => !isAboutFault(alert, run))
      .slice(0, 1)
      .map(({ atMs, line }) => `at ${time(atMs)}, no fault justified "${line}"`),
    severity: covered
      .filter(({ level }) => level === 'critical')
      .map(({ atMs, line }) => `at ${time(atMs)}, nobody was harmed by "${line}"`),
    bounded: run.messages.length > maxMessagesOf(run, episodes) ? [`${run.messages.length} messages were sent`] : [],
    truthful: hasMishap
      ? falseAbsences(alerts, run).slice(0, 1)
      : [
          ...falseRecoveries(statements, episodes, run),
          ...falseLastWords(statements, lasting, run),
          ...falseAlibis(alerts, episodes, run),
        ].slice(0, 1),
    waited: run.longWaits?.slice(0, 1) ?? [],
    believed: run.falseBeliefs?.slice(0, 1) ?? [],
    final: run.changedIncidents?.slice(0, 1) ?? [],
    past: run.differingPasts?.slice(0, 1) ?? [],
    agreed: run.disagreements?.slice(0, 1) ?? [],
  };
  const judged = hasMishap
    ? (['truthful', 'waited', 'believed', 'agreed', 'past'] as const)
    : (Object.keys(texts) as Property[]);
  const trials = { told: lasting.length, cause: namedCauses.length, leads: leads.length, severity: covered.length };
  const trialsOf = (property: Property): number => (property in trials ? trials[property as keyof typeof trials] : 1);
  const countNamed = (maxLeads: number): number =>
    (hasMishap ? [] : lasting).filter((episode) => alerts.some((alert) => namesCulprit(alert, maxLeads, episode, run)))
      .length;
  const becauses = alerts.filter(({ saysBecause }) => saysBecause && !hasMishap);
  const wrong = becauses.filter((alert) => alert.victims.slice(0, 1).some((harm) => !didHarm(alert, harm, run)));
  const partials = due.filter(({ isTotal }) => !isTotal && !hasMishap);
  return {
    violations: judged.flatMap((property) => texts[property].map((text) => ({ property, text }))),
    trials: Object.fromEntries(judged.map((property) => [property, trialsOf(property)])),
    delaysMs: lasting.filter(({ isTotal }) => isTotal).flatMap((episode) => delayOf(episode, statements, run) ?? []),
    rightCauses: countNamed(1),
    amongThree: countNamed(3),
    becauses: { all: becauses.length, wrong: wrong.length },
    partials: { all: partials.length, told: partials.filter(isToldInTime).length },
  };
}

function episodesOf({ harms, system, harmedAtMs }: Run): Episode[] {
  const episodes: Episode[] = [];
  for (const { service, share, fromMs, toMs, cutSets } of harms) {
    if (!system.entrances.includes(service)) continue;
    const isTotal = share === 1;
    // The short outage of a deployment does not restart the count of the harmed requests.
    const gapMs = harmedAtMs === undefined || isTotal ? 0 : togetherMs;
    const continues = (known: Episode): boolean => known.toMs <= fromMs && fromMs - known.toMs <= gapMs;
    let episode = episodes.find((known) => known.service === service && known.isTotal === isTotal && continues(known));
    if (episode === undefined) episodes.push((episode = { service, isTotal, fromMs, toMs, defects: new Set() }));
    episode.toMs = toMs;
    for (const defect of cutSets.flat()) episode.defects.add(defect);
  }
  return episodes;
}

/** Returns the deeds that set an episode off, as opposed to older faults that had only used up the redundancy. */
function triggersOf({ defects, fromMs, toMs }: Episode, { deeds }: Run): Deed[] {
  return deeds.filter(
    (deed) => deed.fromMs > fromMs - togetherMs && deed.fromMs < toMs && deed.defects.some((id) => defects.has(id)),
  );
}

function deadlineOf(episode: Episode, run: Run): number {
  if (!episode.isTotal)
    return run.harmedAtMs ? countedDeadlineOf(episode, run.harmedAtMs) : episode.fromMs + limits.partialHarmMs;
  const isChecked = Object.values(run.system.checks).includes(episode.service);
  const isRequested = triggersOf(episode, run)[0]?.step.act === 'stop-by-mistake';
  const outageMs = run.system.parts.includes('entrances') ? limits.entranceOutageMs : limits.outageMs;
  return episode.fromMs + (isChecked && !isRequested ? outageMs : limits.slowHarmMs);
}

/** A silence excuses harm on the silenced machine, and harm that a fault of that machine has set off. */
function mustBeTold(episode: Episode, run: Run): boolean {
  const deadlineMs = deadlineOf(episode, run);
  const triggers = triggersOf(episode, run).filter(({ fromMs }) => fromMs < episode.fromMs + togetherMs);
  const hosts = [episode.service, ...triggers.map(({ step }) => step.on)].map(hostOf);
  const isSilenced = run.deeds.some(
    ({ step, fromMs }) => step.act === 'silence' && fromMs < deadlineMs && hosts.includes(step.on),
  );
  return episode.toMs >= deadlineMs && !isSilenced;
}

/**
 * People know of harm if the latest word about the service is an alert, or if an alert has named the fault that set the
 * harm off. An outage needs a critical alert.
 */
function isTold(episode: Episode, statements: readonly Statement[], run: Run, deadlineMs: number): boolean {
  const inTime = statements.filter(({ atMs }) => atMs <= deadlineMs);
  const isAlert = ({ level }: Statement): boolean => level === 'critical' || (level === 'warning' && !episode.isTotal);
  const isWarnedOf = ({ atMs, victims }: Statement): boolean =>
    atMs >= episode.fromMs - limits.riskMs && victims.some(({ ids }) => ids.includes(episode.service));
  const mentions = inTime.filter((statement) => isMentioned(episode.service, statement) || isWarnedOf(statement));
  const before = mentions.filter(({ atMs }) => atMs < episode.fromMs).slice(-1);
  const since = mentions.filter(({ atMs }) => atMs >= episode.fromMs);
  if ((since.length > 0 ? since : before).some(isAlert)) return true;
  return inTime.some((statement) => isAlert(statement) && namesTrigger(statement, episode, run));
}

function delayOf(episode: Episode, statements: readonly Statement[], run: Run): number | undefined {
  const timesMs = [episode.fromMs, ...statements.map(({ atMs }) => atMs).filter((atMs) => atMs > episode.fromMs)];
  const toldAtMs = timesMs.find((atMs) => isTold(episode, statements, run, atMs));
  return toldAtMs === undefined ? undefined : toldAtMs - episode.fromMs;
}

function isMentioned(id: string, { subject, victims }: Statement): boolean {
  return [subject, ...victims].some(({ ids, isAtRisk }) => ids.includes(id) && isAtRisk !== true);
}

function namesTrigger({ atMs, subject }: Statement, episode: Episode, run: Run): boolean {
  return triggersOf(episode, run).some(
    ({ fromMs, defects }) => atMs >= fromMs && defects.some((id) => episode.defects.has(id) && names(subject, id)),
  );
}

/** Whether the subject of an alert, or one of its first leads, is what has set an episode off. */
function namesCulprit(alert: Statement, maxLeads: number, episode: Episode, run: Run): boolean {
  const isNamedBy = (lead: Lead): boolean =>
    lead.changedHost === undefined
      ? namesTrigger({ ...alert, subject: lead.subject }, episode, run)
      : triggersOf(episode, run).some(
          (deed) =>
            alert.atMs >= deed.fromMs &&
            deed.defects.some((id) => episode.defects.has(id) && namesChange(lead, deed, id, run)),
        );
  return namesTrigger(alert, episode, run) || alert.leads.slice(0, maxLeads).some(isNamedBy);
}

/** Returns the start of the latest harm of an alert's subject, or the time of the alert if no visitor was harmed. */
function harmStartOf({ atMs, subject }: Statement, episodes: readonly Episode[]): number {
  return (
    episodes.filter(({ service, fromMs }) => subject.ids.includes(service) && fromMs <= atMs).at(-1)?.fromMs ?? atMs
  );
}

function hasTrouble(id: string, atMs: number, run: Run): boolean {
  const hasDefect = recentDefects(run.deeds, atMs).some((defect) => defect === id || defect.endsWith(`>${id}`));
  return hasDefect || recentHarms([id], atMs, run).length > 0;
}

/** Whether a subject is the defect. A service also stands for its dead machine, and for a cut path to the service. */
function names({ type, ids }: Subject, defect: Defect): boolean {
  if (type === 'check') return false;
  if (type === 'machine' || type === 'disk') return ids.includes(defect);
  return ids.some((id) => defect === id || defect === hostOf(id) || defect.endsWith(`>${id}`));
}

function recentHarms(ids: readonly string[], atMs: number, { harms }: Run): Harm[] {
  return harms.filter(
    ({ service, fromMs, toMs }) => ids.includes(service) && fromMs <= atMs && toMs > atMs - limits.lagMs,
  );
}

/** Returns the defects that made the services of a subject fail shortly before a time. */
function defectsBehind({ ids }: Subject, atMs: number, run: Run): Defect[] {
  const cutPaths = recentDefects(run.deeds, atMs).filter((defect) => ids.some((id) => defect.endsWith(`>${id}`)));
  return [...recentHarms(ids, atMs, run).flatMap(({ cutSets }) => cutSets.flat()), ...cutPaths];
}

function recentDefects(deeds: readonly Deed[], atMs: number): Defect[] {
  return deeds
    .filter(({ fromMs, toMs }) => fromMs <= atMs && toMs > atMs - limits.lagMs)
    .flatMap(({ defects }) => defects);
}

/** Whether an alert says that a server works, and that the fault is at a client or on the way to the server. */
function blamesPath({ subject, line }: Statement): boolean {
  return subject.type === 'path' && /so the fault is (?:on the path|at host)/.test(line);
}

function errorOfCause(alert: Statement, run: Run): string | undefined {
  const { atMs, subject, victims } = alert;
  const isCut = recentDefects(run.deeds, atMs).some((defect) => defect.includes('>') && names(subject, defect));
  if (blamesPath(alert) && !isCut) return 'blamed a client or a path that worked';
  const unharmed = victims.filter((victim) => !didHarm(alert, victim, run));
  return unharmed.length === 0 ? undefined : `was blamed for ${unharmed.map(({ text }) => text).join(', ')}`;
}

/** Whether the subject of an alert is a defect that made the victim fail, or a check or path on the way to that defect. */
function didHarm({ atMs, subject, leads }: Statement, victim: Subject, run: Run): boolean {
  const failing = victim.type === 'clients' ? { ...victim, ids: serversOfClients(victim.ids, run) } : victim;
  const defects = defectsBehind(failing, atMs, run);
  if (victim.isAtRisk === true) defects.push(...defectsBehind(failing, atMs + limits.riskMs, run));
  if (victim.type === 'machine' || victim.type === 'disk')
    defects.push(...recentDefects(run.deeds, atMs).filter((defect) => victim.ids.includes(defect)));
  // An alert with leads begins with a harm and names no cause, so "also affected" claims only a common defect.
  const isSymptom = subject.type === 'check' || subject.type === 'path' || leads.length > 0;
  const deeper = isSymptom ? defectsBehind(subject, atMs, run) : [];
  // A defect of a service or its machine is the only cause of its closed port. A port also stalls while its service waits.
  const isPortOrUnit = victim.type === 'service' && victim.text.includes(' on ');
  const isOwnState = isPortOrUnit && defects.some((defect) => names(victim, defect));
  return defects
    .filter((defect) => !isOwnState || names(victim, defect))
    .some((defect) => names(subject, defect) || deeper.includes(defect));
}

/** Returns the ids of all services that the programs of some machines connect to. */
function serversOfClients(hosts: readonly string[], { system: { services } }: Run): string[] {
  const targets = services
    .filter(({ host }) => hosts.includes(host))
    .flatMap(({ host, calls = [], balances = [], fallbacks = [], polls = [] }) =>
      [calls, balances, fallbacks, polls].flat().map((target) => target.replace('localhost', host)),
    );
  return services.filter(({ host, ports }) => targets.includes(`${host}:${ports?.[0]}`)).map(({ id }) => id);
}

/** Whether an alert names a fault, or something that failed with the help of a fault. */
function isAboutFault({ atMs, subject, victims }: Statement, run: Run): boolean {
  const faults = recentDefects(
    run.deeds.filter(({ role }) => role === 'fault'),
    atMs,
  );
  return [subject, ...victims].some(
    (named) =>
      faults.some((defect) => names(named, defect)) ||
      defectsBehind(named, atMs, run).some((defect) => faults.includes(defect)),
  );
}

/** Whether an alert is about a crashed server of a pool, while no check fails and nobody is harmed. */
function isCoveredCrash({ atMs, subject }: Statement, run: Run): boolean {
  const { services, entrances, checks } = run.system;
  // No node can know the clients of a fallback server that has never had a request.
  const pools = services.flatMap(({ balances = [], fallbacks = [] }) => [...balances, ...fallbacks.slice(0, 1)]);
  const members = services.filter(({ host, ports }) => pools.includes(`${host}:${ports?.[0]}`)).map(({ id }) => id);
  const crashes = run.deeds.filter(({ step }) => step.act === 'crash' && members.includes(step.on));
  const isHarmless = recentHarms([...entrances, ...Object.values(checks)], atMs, run).length === 0;
  return isHarmless && recentDefects(crashes, atMs).some((defect) => names(subject, defect));
}

/** Each fault may cause an alert, an update and an end. Each episode of harm and each acknowledgement may add a message. */
function maxMessagesOf({ deeds }: Run, episodes: readonly Episode[]): number {
  const faults = deeds.filter(({ role }) => role === 'fault').length;
  const acknowledgements = deeds.filter(({ step }) => step.act === 'acknowledge').length;
  // The property `quiet` reports the messages of a run without a fault.
  return Math.max(3, 3 * faults + episodes.length + acknowledgements);
}

/** Finds the alerts about a missing machine that no step has taken away shortly before. */
function falseAbsences(alerts: readonly Statement[], { deeds, startMs }: Run): string[] {
  return alerts.flatMap(({ atMs, line }) => {
    const host = /\b(host-\d+) is missing/.exec(line)?.[1];
    const isAway = ({ step, role, defects, fromMs, toMs }: Deed): boolean =>
      (role === 'mishap' ? step.on === host : defects.some((id) => id === host || id === `${host}:node`)) &&
      fromMs <= atMs &&
      atMs < toMs + limits.returnMs;
    if (host === undefined || deeds.some(isAway)) return [];
    return `at ${Math.round((atMs - startMs) / 1_000)} s, ${host} had been up for a minute despite "${line}"`;
  });
}

/** Finds each "Resolved" whose subject has been broken without a break, from well before the message until after it. */
function falseRecoveries(statements: readonly Statement[], episodes: readonly Episode[], run: Run): string[] {
  return statements.flatMap(({ atMs, line, subject }) => {
    const lasts = ({ fromMs, toMs }: Deed | Episode): boolean => fromMs < atMs - togetherMs && toMs > atMs;
    // A service that answers with errors does run, so "runs again" is true of it, whereas "works again" is false.
    const contradicts = ({ role, step }: Deed): boolean =>
      role === 'fault' && !(line.includes(' runs again') && faultsOfRunningServices.includes(step.act));
    // A probe that passes again says nothing about the other pages, but the counts do.
    const isDenied = (episode: Episode): boolean =>
      episode.isTotal || (line.includes('requests to') && !isBeyondStatedLimits(episode, run));
    const isBroken = (id: string): boolean => {
      if (subject.type === 'check')
        return episodes.some((episode) => episode.service === id && isDenied(episode) && lasts(episode));
      // A path recovers when its clients move to another server, but not because the machine of its server has died.
      if (subject.type === 'path')
        return episodes.some((episode) => episode.isTotal && episode.defects.has(hostOf(id)) && lasts(episode));
      return (
        !isRepaired(id, atMs, run) &&
        run.deeds.some((deed) => contradicts(deed) && deed.defects.includes(id) && lasts(deed))
      );
    };
    return /^(?:Resolved|Began and ended)/.test(line) && subject.ids.every(isBroken)
      ? `"${line}" came while the fault lasted`
      : [];
  });
}

/** Whether a service on a host has no defect of its own. A reboot or a release can end a fault before the end of its deed. */
function isRepaired(id: string, atMs: number, { system, harms }: Run): boolean {
  const isOwnDefect = (defect: Defect): boolean => defect === id || defect === hostOf(id);
  const hasOwnDefect = harms.some(
    ({ service, fromMs, toMs, cutSets }) =>
      service === id && fromMs <= atMs && toMs >= atMs - visitGapMs && cutSets.flat().some(isOwnDefect),
  );
  return system.services.some((service) => service.id === id && service.host !== '') && !hasOwnDefect;
}

/**
 * Whether people still have an open alert about the check of a service, or an open alert that lists that check as a victim.
 * The end of a crash of the checked service leaves such an alert open.
 */
function hasOpenAlert(service: string, statements: readonly Statement[]): boolean {
  const isCheck = ({ type, ids, isAtRisk }: Subject): boolean =>
    type === 'check' && ids.includes(service) && isAtRisk !== true;
  const isOpen = (alert: Statement | undefined): boolean =>
    alert !== undefined &&
    statements
      // An alert with leads can end in the words of a lead, which list the check as a victim.
      .filter(
        ({ subject, victims }) =>
          isSameSubject(subject, alert.subject) || (alert.leads.length > 0 && victims.some(isCheck)),
      )
      .at(-1)?.level !== 'ended';
  return (
    isOpen(statements.filter(({ subject }) => isCheck(subject)).at(-1)) ||
    isOpen(statements.filter(({ victims }) => victims.some(isCheck)).at(-1))
  );
}

function isSameSubject(a: Subject, b: Subject): boolean {
  return a.type === b.type && a.ids.join() === b.ids.join();
}

/** Finds outages that the chat calls resolved, and alerts that stay open although their subject has long worked again. */
function falseLastWords(statements: readonly Statement[], lasting: readonly Episode[], run: Run): string[] {
  const lastAbout = (id: string): Statement | undefined =>
    statements.filter((statement) => isMentioned(id, statement)).at(-1);
  const texts: string[] = [];
  for (const { service, fromMs, toMs, isTotal } of lasting) {
    const last = lastAbout(service);
    const isCalledResolved = last?.level === 'ended' && last.atMs > fromMs && last.atMs < run.endMs - limits.outageMs;
    const isSeen = isTotal || run.harmedAtMs !== undefined;
    if (isSeen && toMs > run.endMs - togetherMs && isCalledResolved && !hasOpenAlert(service, statements))
      texts.push(`${service} still fails after "${last.line}"`);
  }
  for (const statement of statements) {
    const { level, line, subject, atMs } = statement;
    if (level === 'ended' || subject.ids.some((id) => lastAbout(id) !== statement)) continue;
    // A later cause lists a failing path as "clients on host-1", and ends together with that path.
    const laterVictims = statements.filter((later) => later.atMs > atMs).flatMap(({ victims }) => victims);
    if (subject.type === 'path' && laterVictims.some(({ type }) => type === 'clients')) continue;
    const harms = run.harms.filter(({ service }) => subject.ids.includes(service));
    const deeds = run.deeds.filter(({ defects }) => defects.some((defect) => names(subject, defect)));
    const worksSinceMs = Math.max(atMs, ...[...harms, ...deeds].map(({ toMs }) => toMs));
    if (run.endMs - worksSinceMs > timeToResolve(line, harms)) texts.push(`"${line}" was never resolved`);
  }
  return texts;
}

function timeToResolve(line: string, harms: readonly Harm[]): number {
  if (line.includes('comes and goes')) return limits.slowResolvedMs;
  if (line.includes('requests to')) return countedLimits.resolvedMs;
  return harms.some(({ share }) => share < 1) ? limits.slowResolvedMs : limits.resolvedMs;
}

/** Finds the claims that a service has worked since a fault, although the service has been down from the fault's start. */
function falseAlibis(alerts: readonly Statement[], episodes: readonly Episode[], { deeds }: Run): string[] {
  return alerts.flatMap(({ atMs, subject, outlived }) => {
    const outage = episodes.find(
      ({ service, isTotal, fromMs, toMs }) => isTotal && subject.ids.includes(service) && fromMs <= atMs && toMs > atMs,
    );
    const isFalse = (fault: Subject): boolean => {
      const named = deeds.filter(({ fromMs, defects }) => fromMs < atMs && defects.some((id) => names(fault, id)));
      return named.length > 0 && named.every(({ fromMs }) => fromMs >= (outage?.fromMs ?? Infinity) - visitGapMs);
    };
    return outlived.filter(isFalse).map(({ text }) => `${subject.ids.join()} has not worked since "${text}"`);
  });
}
