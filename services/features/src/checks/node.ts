/**
 * Health checks of services over HTTP, TCP, TLS and DNS (blackbox monitoring). A monitor that probes from one place
 * cannot tell "the site is down" from "I cannot reach the site", so several nodes probe each service.
 *
 * Users define the checks in the policy file. A hash assigns each check to three nodes in different zones
 * (assignment.ts). These nodes probe the service (shared/probes) and publish their results. Every node then counts the
 * results (verdicts.ts):
 *
 *     shop: down from 3 of 3 places: connection refused     a majority fails, so a notification is sent
 *     shop: fails only from zone-b: no connection within 5s  the web UI shows it, and nobody is paged
 *     shop: slow from 3 of 3 places: 1.3 s instead of 8 ms   a warning, as is a share of failed probes
 *
 * Unchanged results are sent along with the node's regular measurements, so passing checks cause no extra messages.
 */
import { readText, setting, type ValidSettingValues } from '@starling/runtime';
import { policyStatusKind } from '../base/policy/record.js';
import { type Feature, type FeatureContext, FeatureStartError } from '../feature.js';
import { type FinderView, finderViewOf } from '../finder.js';
import { checkSettings } from '../base/policy/check-settings.js';
import { slotMs } from '../shared/probes/strip.js';
import { readAuthorities } from '../shared/probes/trusted-context.js';
import { isOverloaded } from '../shared/verdicts/overload.js';
import { OwnChecks } from './own-checks.js';
import { checkReadings } from './readings.js';
import { addCheckMetrics, type OwnVerdict, reportCheck } from './report.js';
import { votesFile } from './saved-votes.js';

const settings = {
  ...checkSettings,
  checksCaFile: setting(
    'CHECKS_CA_FILE',
    null,
    readText(/^[^\0]+$/, 'a path'),
    'File with private certificate authorities (PEM) that checks trust, besides those of the system.',
  ),
} as const;

type Context = FeatureContext<ValidSettingValues<typeof settings>>;

export const checksFeature: Feature<typeof settings> = {
  settings,
  async start(context) {
    const { self, network } = context;
    const authorities = authoritiesOf(context);
    const checks = new OwnChecks({
      ...context,
      probe: (check) => context.probes.probe({ ...check, authorities }),
      ownAddresses: () => ownAddresses(context),
      saved: await context.state(votesFile),
    });
    const currentView = (): FinderView =>
      finderViewOf({
        asOf: network.asOf(),
        nodes: network.statuses(),
        record: (kind, node) => network.record(kind, node),
      });
    network.onRecord(policyStatusKind, () => checks.onMembersChanged());
    addCheckMetrics(context.registry, (): OwnVerdict[] =>
      (checks.names.length === 0 ? [] : checks.verdicts(currentView())).flatMap((verdict) =>
        verdict.places.filter(({ node }) => node.id === self.id).map((place) => ({ verdict, place })),
      ),
    );
    return {
      findings: (view) => checks.findings(view),
      onReadings: (readings, isComplete) =>
        checks.update(isComplete, checks.names.length > 0 && isOverloaded(readings)),
      historyReadings: () => checkReadings(context),
      onEvent: (event) => (event.type === 'member-changed' ? checks.onMembersChanged() : undefined),
      handlers: {
        listChecks: () => {
          const view = currentView();
          const reports = checks
            .verdicts(view)
            .map((verdict) => reportCheck(verdict, view, checks.memory.isStarting(verdict)));
          return { asOf: view.asOf, slotSeconds: slotMs / 1_000, checks: [...reports, ...context.builtInChecks(view)] };
        },
      },
    };
  },
};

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
