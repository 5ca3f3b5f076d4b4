/**
 * Health checks of services over HTTP, TCP, TLS and DNS (blackbox monitoring). A monitor that probes from one place
 * cannot tell "the site is down" from "I cannot reach the site", so several nodes probe each service.
 *
 * Users define the checks in the policy file. A hash assigns each check to three nodes in different zones
 * (assignment.ts). These nodes probe the service (platform/probes) and publish their results. Every node then counts the
 * results (verdicts.ts):
 *
 *     shop: down from 3 of 3 machines: connection refused     a majority fails, so a notification is sent
 *     shop: fails only from zone-b: no connection within 5s  the web UI shows it, and nobody is paged
 *     shop: slow from 3 of 3 machines: 1.3 s instead of 8 ms   a warning, as is a share of failed probes
 *
 * Entrances (entrances/node.ts) are checks that nobody has typed. The nodes that find an entrance are its probers.
 *
 * The verdicts and the counts of real requests feed one timeline for each check (site-timelines.ts).
 *
 * Unchanged results are sent along with the node's regular measurements, so passing checks cause no extra messages.
 */
import {
  type CheckInfo,
  type CheckResult,
  type ChecksResponse,
  monitorProblem,
  type SiteSpan,
} from '@starling/monitor/api';
import { readOneOf, readPath, setting, type ValidSettingValues } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import type { ProbeResult, Probes } from '../../platform/probes/probes.ts';
import { policyStatusKind } from '../../core/policy/record.ts';
import type { FeatureContext, Provider } from '../../core/feature/feature.ts';
import { FeatureStartError, type Reading } from '@starling/telemetry/feature';
import type { Needs } from '../../core/feature/needs.ts';
import { openEntranceSource, sourceSettings } from '../entrances/node.ts';
import type { SuccessesOf } from '../entrances/dead-ends.ts';
import { currentViewOf, type FinderView } from '../../core/findings/finder.ts';
import { checkSettings, requestsPublicSites } from '../../core/policy/check-settings.ts';
import type { ExpectedPort } from '../../records/entrances/declaration.ts';
import { entrancesKind, hostScope } from '../../records/entrances/record.ts';
import { logSettings } from '../../platform/foreign-text/settings.ts';
import { withErrorPageGate } from '../../platform/probes/error-page-gate.ts';
import { probeSettings } from '../../platform/probes/settings.ts';
import { slotMs } from '../../platform/probes/strip.ts';
import { readAuthorities } from '../../platform/probes/trusted-context.ts';
import { isOverloaded } from '../../core/verdicts/overload.ts';
import { watchFile } from '../../core/feature/watch-file.ts';
import { availabilityFile } from './availability.ts';
import { withBalancedEntrances, withoutUnreachedEntrances } from '../entrances/entrance-findings.ts';
import { checkGraph } from './graph.ts';
import { isShuttingDown } from '../../machine/shutdown.ts';
import { keepTimelines } from './lasting-timelines.ts';
import { OwnChecks } from './own-checks.ts';
import { OwnEntrances } from '../entrances/own-entrances.ts';
import { blockedSiteFindings, brokenFromStartFindings } from '../entrances/host-findings.ts';
import { withInnerProbes } from '../entrances/inner-probes.ts';
import { HostMemory, pastsFile } from '../entrances/host-memory.ts';
import { PortConfirmer, reachedPortsFile } from '../entrances/port-confirmer.ts';
import { PublicSites } from '../entrances/public-sites.ts';
import { withProxyWarnings } from './proxy-warnings.ts';
import { CheckSeries } from './readings.ts';
import { RecentResults } from './recent-results.ts';
import {
  addCheckMetrics,
  type OwnVerdict,
  reportCheck,
  reportHistory,
  reportTotals,
  reportUnlisted,
  withTimeline,
} from './report.ts';
import { entrancesFile } from '../entrances/saved-entrances.ts';
import { noteBlindSpot } from '@starling/telemetry/records';
import { unprobedSubject } from '../../records/gap-subjects.ts';
import { reportUnwatched } from '../entrances/unwatched-report.ts';
import { votesFile } from './saved-votes.ts';
import { maxSecretsBytes, Secrets } from './secrets.ts';
import { quorumOf } from './slot-merge.ts';
import { trialHandler, trialSettings } from './trial.ts';
import { derived } from '../../platform/derived.ts';

/** The feature that counts the real requests of sites obeys this setting too. */
export const entranceSettings = {
  entrances: setting(
    settingNames.entrances,
    'notify',
    readOneOf('notify', 'show', 'off'),
    'Requests the web servers of this machine or the Ingresses of its cluster once a minute (docs/monitor/sites.md); every member can read their names. `show` sends no notification about them.',
  ),
} as const;

const settings = {
  ...sourceSettings,
  ...checkSettings,
  ...probeSettings,
  ...trialSettings,
  ...logSettings,
  ...entranceSettings,
  checksCaFile: setting(
    settingNames.checksCaFile,
    null,
    readPath,
    'File with private certificate authorities (PEM) that checks trust, besides those of the system.',
  ),
  checksSecretsFile: setting(
    settingNames.checksSecretsFile,
    null,
    readPath,
    'File with secret request headers of checks, each with the hosts that may receive it (docs/monitor/checks.md). A change needs no restart.',
  ),
} as const;

interface OwnNeeds extends Needs<
  'policy' | 'handOver' | 'findings' | 'graph' | 'lastFindings' | 'lastGraph' | 'lookForCause' | 'probes' | 'registry'
> {
  /** Returns the state of other features' probes, which `/v1/checks` lists beside the policy's checks. */
  readonly builtInChecks: (view: FinderView) => readonly CheckInfo[];
  readonly findExpectedPort: (context: FeatureContext, port: number) => ExpectedPort | undefined;
}

interface Offers {
  readonly checks: () => readonly CheckInfo[];
  /** Returns the results of a check from about the last two hours, without evaluating any check. */
  readonly checkResults: (name: string) => readonly CheckResult[];
  /** Returns the last hour of a site, by the name of its subject. */
  readonly siteTimeline: (name: string) => readonly SiteSpan[];
  /** Takes the successful real requests of this host's sites, without which no dead end is an outage (dead-ends.ts). */
  readonly provideSuccesses: (successesOf: SuccessesOf) => void;
}

type Context = FeatureContext<ValidSettingValues<typeof settings>> & OwnNeeds;

const hostFindings = derived((view: FinderView) => [...blockedSiteFindings(view), ...brokenFromStartFindings(view)]);

function noteSwitchedOff(context: Context): void {
  const { probes, checks } = context.settings;
  if (!checks) noteBlindSpot(context, 'sites', 'STARLING_CHECKS=false', 'switched-off');
  else if (!probes) noteBlindSpot(context, unprobedSubject, 'STARLING_PROBES=false', 'switched-off');
  else noteBlindSpot(context, 'sites', 'STARLING_ENTRANCES=off', 'switched-off');
}

export const checksFeature: Provider<typeof settings, OwnNeeds, Offers> = {
  settings,
  fallbacks: { checks: () => [], checkResults: () => [], siteTimeline: () => [], provideSuccesses: () => undefined },
  async start(ownContext) {
    const context = { ...ownContext, probes: withErrorPageGate(ownContext.probes, ownContext.settings.logs) };
    const { self, network, builtInChecks } = context;
    const secrets = await watchSecrets(context);
    const { entrances: mode, probes: mayProbe, checks: runsChecks } = context.settings;
    const isOn = mode !== 'off' && mayProbe && runsChecks;
    if (!isOn) noteSwitchedOff(context);
    // The source gets the saved entrances before its first scan.
    const saved = isOn ? await context.state(entrancesFile) : undefined;
    const pasts = isOn ? await context.state(pastsFile) : undefined;
    const reachedPorts = isOn ? await context.state(reachedPortsFile) : undefined;
    const source = isOn ? openEntranceSource(context, (port) => context.findExpectedPort(context, port)) : null;
    const authorities = authoritiesOf(context);
    const probe: Probes['probe'] = (request) => context.probes.probe({ ...request, authorities });
    let successesOf: SuccessesOf | undefined;
    const entrances =
      source === null || saved === undefined
        ? undefined
        : new OwnEntrances({
            ...context,
            source,
            isNotifying: mode === 'notify',
            saved,
            successesOf: (site) => successesOf?.(site),
            memory: source.scope === hostScope && pasts ? new HostMemory(pasts, saved.loaded) : undefined,
            probe,
          });
    const confirmer =
      reachedPorts && (source?.scope ?? '') === '' ? new PortConfirmer(context, reachedPorts) : undefined;
    const savedVotes = await context.state(votesFile);
    const checks = new OwnChecks({
      ...context,
      entrances,
      publicSites: requestsPublicSites(context.settings)
        ? new PublicSites({ ...context, saved: savedVotes.loaded, probe })
        : undefined,
      probe: proberOf(context, secrets, authorities),
      ownAddresses: () => ownAddresses(context),
      saved: savedVotes,
      savedAvailability: await context.state(availabilityFile),
    });
    checks.countTimeOff(context.machine.uptimeMs());
    const { availability } = checks;
    context.handOver(availabilityFile, {
      current: () => availability.histories,
      adopt: (copies) => {
        // Time that this node has observed, but has not counted yet, must not look like a gap.
        checks.timelines.countUntil(context.clock.now());
        availability.adopt(copies, context.clock.now().wallMs, quorumOf(network));
      },
      isMergedAfterSplit: true,
    });
    await keepTimelines(context, checks.timelines);
    network.onRecord(policyStatusKind, () => checks.onMembersChanged());
    network.onRecord(entrancesKind, (node, list) =>
      context.guard(() => entrances?.onList(node, list).forEach((name) => checks.probeSoon(name))),
    );
    network.onRecord(entrancesKind, (node) => context.guard(() => confirmer?.update(node)));
    addCheckMetrics(context.registry, (): OwnVerdict[] =>
      (checks.isProbing ? checks.verdicts(currentViewOf(network)) : []).flatMap((verdict) =>
        verdict.places
          .filter(({ node }) => node.id === self.id)
          .map((place) => ({ verdict, place, history: reportHistory(checks.totalsOf(verdict.check.name)) })),
      ),
    );
    const timelineOf = (name: string): SiteSpan[] => checks.timelines.spansOf(name, context.clock.now().wallMs);
    const listChecks = (): ChecksResponse => {
      const view = currentViewOf(network);
      checks.timelines.countUntil(context.clock.now());
      const reports = checks.verdicts(view).map((verdict) => ({
        ...withTimeline(reportCheck(verdict, view, checks.memory.isStarting(verdict)), timelineOf(verdict.check.name)),
        history: reportHistory(checks.totalsOf(verdict.check.name)),
      }));
      return { asOf: view.asOf, slotSeconds: slotMs / 1_000, checks: [...reports, ...builtInChecks(view)] };
    };
    const listForPeople = (): ChecksResponse => {
      const view = currentViewOf(network);
      const answer = listChecks();
      return { ...answer, checks: withProxyWarnings(answer.checks, checks.verdicts(view), view, context.graph()) };
    };
    const recent = new RecentResults();
    const series = new CheckSeries();
    return {
      findings: (view) => {
        recent.update(checks.verdicts(view), context.clock.now().wallMs);
        return [...checks.findings(view), ...hostFindings(view)];
      },
      graph: (view) => checkGraph(() => checks.verdicts(view), view, checks.timelines),
      lookForHarm: (testTimeOf) => checks.lookForHarm(testTimeOf),
      onReadings: (readings, isComplete) => checks.update(isComplete, checks.isProbing && isOverloaded(readings)),
      readings: () => secretsReadings(secrets),
      series: () => series.readings(checks.results, context.policy()?.checks ?? []),
      review: (findings, view, graph) =>
        graph === undefined
          ? findings
          : withBalancedEntrances(
              withoutUnreachedEntrances(withInnerProbes(findings, checks.verdicts(view), view), checks.verdicts(view)),
              graph,
            ),
      reviewStage: 'filter',
      onEvent: (event) => {
        confirmer?.onEvent(event);
        if (event.type !== 'member-changed') return;
        checks.onMembersChanged();
        entrances?.onMembersChanged();
      },
      stop: async () => {
        source?.stop();
        // Unless the machine shuts down, it may serve for weeks until the next boot. That time is unknown, and not down.
        if (availability.ownSites.length > 0 && !(await isShuttingDown(context.machine)))
          for (const name of availability.ownSites) availability.noteOwnSite(name, null);
      },
      offers: {
        checks: () => listChecks().checks,
        checkResults: (name) => recent.of(name),
        siteTimeline: timelineOf,
        provideSuccesses: (provided) => void (successesOf = provided),
      },
      handlers: {
        tryCheck: trialHandler(context, probe),
        listChecks: () => {
          const view = currentViewOf(network);
          return {
            ...listForPeople(),
            ...reportUnlisted(view),
            ...reportUnwatched(view),
          };
        },
        getCheck: ({ params: { id } }) => {
          const { checks: all, ...rest } = listForPeople();
          // Several sites can share a former name, and a program that asks for that name must not miss an outage.
          const renamed = all.filter(({ entrance }) => entrance?.formerNames?.includes(id) === true);
          const check =
            all.find(({ name }) => name === id) ?? renamed.find(({ state }) => state === 'down') ?? renamed[0];
          if (check === undefined) {
            const { unlisted } = reportUnlisted(currentViewOf(network));
            throw monitorProblem(
              'unknown-check',
              `GET /v1/checks lists the names.${unlisted ? ` ${unlisted.text}` : ''}`,
            );
          }
          const months = checks
            .monthsOf(check.name)
            .map((totals) => ({ month: totals.month, ...reportTotals(totals) }));
          return { ...rest, check, recent: recent.of(check.name), months };
        },
      },
    };
  },
};

/** Returns null if this node has no file of secrets. */
async function watchSecrets(context: Context): Promise<Secrets | null> {
  const path = context.settings.checksSecretsFile;
  if (path === null) return null;
  const secrets = new Secrets();
  await watchFile(context, { path, maxBytes: maxSecretsBytes }, async (content) => {
    await secrets.receive(content);
    if (secrets.error !== null) context.log.warn(`STARLING_CHECKS_SECRETS_FILE: ${secrets.error}`);
  });
  return secrets;
}

/** Reports a mistake in the file of secrets through the rule `source-failed`. */
function secretsReadings(secrets: Secrets | null): Reading[] {
  if (secrets === null) return [];
  const attributes = { kind: 'file', source: 'STARLING_CHECKS_SECRETS_FILE' };
  const metric = { name: 'starling.source.failed', attributes, unit: '', type: 'gauge', exponent: 0 } as const;
  return [{ metric, value: Number(secrets.error !== null), reason: secrets.error ?? undefined }];
}

/** Returns the function that probes a check with this node's certificate authorities and secrets. */
function proberOf(
  context: Context,
  secrets: Secrets | null,
  authorities: string | undefined,
): (check: ServiceCheck) => Promise<ProbeResult> {
  const { probes, log } = context;
  const loggedReasons = new Map<string, string>();
  return async (check) => {
    if (check.secret === undefined) return probes.probe({ ...check, authorities });
    const secret = secrets?.find(check);
    if (secret?.ok === true) return probes.probe({ ...check, authorities, secretHeadersFor: secret.value });
    const reason = secret?.reason ?? 'the setting is missing';
    if (loggedReasons.get(check.name) !== reason)
      log.warn(`The check ${check.name} lacks its secret ${check.secret}. STARLING_CHECKS_SECRETS_FILE: ${reason}`);
    loggedReasons.set(check.name, reason);
    return { outcome: 'secret-missing', status: 0, durationMs: 0, certificate: null };
  };
}

/** @throws FeatureStartError */
function authoritiesOf({ settings: { checksCaFile } }: Context): string | undefined {
  try {
    return checksCaFile === null ? undefined : readAuthorities(checksCaFile);
  } catch (error) {
    throw new FeatureStartError(`STARLING_CHECKS_CA_FILE, ${checksCaFile}: ${(error as Error).message}`);
  }
}

function ownAddresses({ machine }: Context): string[] {
  const addresses = Object.values(machine.interfaces() ?? {}).flatMap((list) => list ?? []);
  return addresses.filter(({ internal }) => !internal).map(({ address }) => address);
}
