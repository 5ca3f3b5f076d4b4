/**
 * The policy is one file with the rules and checks for all nodes, so that a threshold is changed once instead of on
 * every host.
 *
 * On hosts, `starling apply` signs the file with the operator's key. The nodes pass it on to each other and store it,
 * so a node that joins later receives it too. On Kubernetes, the file is mounted into each pod instead. Each node
 * publishes which version it has applied, and any error. `starling apply` uses this to report "applied by 48 of 50; too
 * old: a, b".
 *
 * If its operator key is removed, the rules and checks of a policy stay in force on the nodes that have stored them, until
 * a present key signs any policy. The removed key can set nothing new.
 * Such a lapse is a finding, and so is an edit that was lost (losses.ts).
 *
 * The saved policy is in force when `start` returns the function `policy`, and so before any rule is evaluated.
 */
import { ProblemError } from '@starling/contract';
import { type NodeId, type ReplicatedEntry, runsMonitor } from '@starling/gossip/format';
import { monitorProblem, type PolicyResponse } from '@starling/monitor/api';
import { type EntryRejection, operatorKeySettings, type Replica } from '@starling/network/replicated';
import { readOneOf, readPath, readText, setting, type ValidSettingValues } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import { hasCrossed } from './ancestry.ts';
import { checkSettings, requestsPublicSites } from './check-settings.ts';
import type { FeatureContext, Provider } from '../feature/feature.ts';
import { type Lapse, replicate } from '@starling/telemetry/feature';
import type { Needs } from '../feature/needs.ts';
import { watchFile } from '../feature/watch-file.ts';
import { DoubtWatcher, policyFindings } from './findings.ts';
import { followFormerSelf } from './former-self.ts';
import { currentLosses, lossFindings, lostEditsOf } from './losses.ts';
import { openLastGoodFile } from './last-good-file.ts';
import { OwnPolicy } from './own-policy.ts';
import { maxPolicyBytes, policyVersionOf, unpackPolicy } from './packing.ts';
import { type Loss, policyEntryKey, policyKind, type PolicyStatus, policyStatusKind } from './record.ts';
import { referencesIn } from './references.ts';
import { ruleSettingsOf } from './rule-settings.ts';
import type { Finder } from '../findings/finder.ts';
import { derived } from '../../platform/derived.ts';

const settings = {
  ...operatorKeySettings,
  ...checkSettings,
  installation: setting(
    settingNames.installation,
    'host',
    readOneOf('host', 'compose', 'demo'),
    'The kind of installation whose commands the web UI shows. compose.yaml and the demo set it, and a pod needs no value.',
  ),
  helmRelease: setting(
    settingNames.helmRelease,
    null,
    readText(/^[\w-]+\/[\w.-]+$/, 'NAMESPACE/NAME'),
    'The Helm release that printed commands upgrade, as `NAMESPACE/NAME`. The chart sets it.',
  ),
  policy: setting(
    settingNames.policy,
    null,
    readPath,
    'JSON or YAML file with rules and checks (docs/monitor/rules.md). Give all nodes the same file. A file with content replaces the policy of `starling apply`. Changes take effect without a restart.',
  ),
  firstPolicy: setting(
    settingNames.firstPolicy,
    null,
    readText(/^[\w-]+$/, 'a signed policy'),
    'A signed policy that counts until `starling apply` replaces it. `starling init --kubernetes` moves the policy of a chart here.',
  ),
} as const;

type Context = FeatureContext<ValidSettingValues<typeof settings>>;
type PendingNode = PolicyResponse['pending'][number];

/** The Helm chart mounts its value `policy` here. */
const chartPolicyPath = '/etc/starling/policy/policy';

const rejectionTexts: Partial<Record<EntryRejection, string>> = {
  'signer-not-allowed':
    'its STARLING_OPERATOR_KEYS does not contain the key that signed the policy. A node reads that setting only at its start',
  'bad-signature': 'the signature is invalid, or was made for another cluster',
  superseded: 'it has a newer policy, which somebody else has applied',
  full: 'the policy is too large',
};

const publishedFindings: Finder = derived((view) => [...policyFindings(view), ...lossFindings(view)]);

export const policyFeature: Provider<typeof settings, unknown, Needs<'policy' | 'noteLapse'>> = {
  settings,
  fallbacks: { policy: () => null, noteLapse: () => undefined },
  async start(context) {
    const { guard } = context;
    const { policy: path, operatorKeys, checks: runsChecks } = context.settings;
    const own = new OwnPolicy(
      context,
      {
        watchesFile: path !== null,
        runsChecks,
        ...(requestsPublicSites(context.settings) && { requestsPublicSites: true }),
      },
      path === null ? undefined : await openLastGoodFile(context),
    );
    let applying: Promise<void> = Promise.resolve();
    let lostEdits: readonly Loss[] = [];
    const lapses = new Map<string, Lapse>();
    const noteLapse = (kindName: string, lapse: Lapse | null): void =>
      void (lapse === null ? lapses.delete(kindName) : lapses.set(kindName, lapse));
    const lostRulesOf = await followFormerSelf(context);
    const reportLosses = (): void => {
      const losses = currentLosses(lapses, [...lostEdits, ...lostRulesOf(own.current())], context.clock.now().wallMs);
      // A node with a policy file does not depend on the signed policy.
      const usesFile = own.current()?.source === 'file';
      own.setLosses(losses.filter(({ type, name }) => !usesFile || (type !== 'crossed' && name !== policyKind.name)));
    };
    const applyEntry = (source: Replica): Promise<void> => {
      const entry = signedPolicyOf(source);
      if (entry === undefined) return applying;
      const text = unpackPolicy(entry.value);
      const reason = 'the signed policy is damaged, or has the format of a later release';
      const isLapsed = policyEntryIn(source.entries()) === undefined;
      const received = own.receive(
        'signed',
        text === null ? { ok: false, reason } : { ok: true, value: text },
        isLapsed,
      );
      return (applying = received.then(async () => {
        const { losses, mended } = await lostEditsOf(source.kept(), entry);
        if (entry === signedPolicyOf(source)) {
          lostEdits = losses;
          source.discard(mended);
        }
        reportLosses();
      }));
    };
    if (path !== null)
      await watchFile(context, { path, maxBytes: maxPolicyBytes }, (content) =>
        own.receive(
          'file',
          typeof content === 'string'
            ? { ok: true, value: content }
            : { ok: false, reason: `the file cannot be read: ${content.message}` },
        ),
      );
    const replicaContext = { ...context, noteLapse };
    const replica: Replica = await replicate(replicaContext, {
      kind: policyKind,
      maySign: (signer) => operatorKeys.includes(signer),
      onChange: () => guard(() => applyEntry(replica)),
      describeLapse: () => 'the policy',
      hasCrossed,
      expectsNoEntry: operatorKeys.length === 0,
    });
    addFirstPolicy(context, replica);
    await applyEntry(replica);
    const doubts = new DoubtWatcher();
    return {
      offers: { policy: () => own.current(), noteLapse },
      findings: (view) => [
        ...publishedFindings(view),
        ...doubts.findings(own.current(), view, context.clock.now().monotonicMs),
      ],
      onReadings: reportLosses,
      handlers: {
        getPolicy: () => describePolicy(context, own, replica),
        applyPolicy: async ({ query }) => {
          addEntry(context, own, replica, query);
          await applying;
          return describePolicy(context, own, replica);
        },
      },
    };
  },
};

/** Returns the signed policy, or else the stored policy whose operator key was removed. */
function signedPolicyOf(replica: Replica): ReplicatedEntry | undefined {
  const lapsed = replica.kept().flatMap(({ reason, entry }) => (reason === 'lapsed' ? entry : []));
  return policyEntryIn([...replica.entries(), ...lapsed]);
}

/** The setting stays for years, so it counts only on a node that has stored no policy. */
function addFirstPolicy({ settings: { firstPolicy }, log }: Context, replica: Replica): void {
  if (firstPolicy === null || signedPolicyOf(replica) !== undefined) return;
  const entry = decodePolicyEntry(firstPolicy);
  const rejection = entry === undefined ? 'bad-signature' : replica.add(entry);
  if (rejection !== null) log.warn(`STARLING_FIRST_POLICY is ignored: ${rejectionTexts[rejection] ?? rejection}`);
}

function decodePolicyEntry(base64url: string): ReplicatedEntry | undefined {
  return policyEntryIn(policyKind.decode(Buffer.from(base64url, 'base64url')) ?? []);
}

function policyEntryIn(entries: readonly ReplicatedEntry[]): ReplicatedEntry | undefined {
  return entries.find(({ key }) => key === policyEntryKey);
}

/**
 * Validates a signed policy from `starling apply`, stores it and publishes it.
 * @throws ProblemError if the policy is rejected
 */
function addEntry(
  { self }: Context,
  own: OwnPolicy,
  replica: Replica,
  query: { readonly entry?: string; readonly replaces?: string },
): void {
  const entry = decodePolicyEntry(query.entry ?? '');
  if (entry === undefined || unpackPolicy(entry.value) === null)
    throw new ProblemError('malformed-request', 'The parameter "entry" needs a signed policy. Use starling apply.');
  const reject = (reason: string): ProblemError =>
    monitorProblem('policy-rejected', `${self.name} rejects the policy: ${reason}.`);
  const { source, received } = own.status();
  if (source === 'file') throw reject('it takes its policy from the file in STARLING_POLICY. Change that file');
  // The status follows a stored policy only once its text is parsed, and a second request may come before that.
  const stored = signedPolicyOf(replica);
  const storedText = stored === undefined ? null : unpackPolicy(stored.value);
  if (query.replaces !== undefined && query.replaces !== (storedText === null ? received : policyVersionOf(storedText)))
    throw reject('somebody else has just applied another policy. Nothing was changed, so try again');
  const rejection = replica.add(entry);
  if (rejection !== null) throw reject(rejectionTexts[rejection] ?? rejection);
}

function describePolicy(
  { self, network, machine, settings: { policy: path, installation, helmRelease, operatorKeys } }: Context,
  own: OwnPolicy,
  replica: Replica,
): PolicyResponse {
  const ownStatus = own.status();
  const entry = signedPolicyOf(replica);
  const members = network.statuses().filter((node) => node.state !== 'left' && runsMonitor(node));
  const statusOf = (id: NodeId): PolicyStatus | undefined =>
    id === self.id ? ownStatus : network.record(policyStatusKind, id);
  const pending = members.flatMap(({ id, name, state }): PendingNode[] => {
    const status = statusOf(id);
    const hasReceived = (status?.received ?? '') === ownStatus.received;
    const pendingFor = (reason: PendingNode['reason'], error: string | null = null): PendingNode[] => [
      { id, name, reason, error },
    ];
    if (hasReceived && !status?.error) return [];
    if (state !== 'alive') return pendingFor('absent');
    if (hasReceived) return pendingFor('error', status?.error);
    // Kubernetes fills the empty policy file of each pod at its own time, up to about a minute apart.
    const hasEmptyFile = ownStatus.source === 'file' && status?.source === 'none' && status.watchesFile;
    return pendingFor(status?.source === 'file' || hasEmptyFile ? 'other-file' : 'unconfirmed');
  });
  const { source, received, applied, error } = ownStatus;
  const policy = own.current();
  const references = policy === null ? [] : referencesIn(policy);
  const needsFile = source === 'file' || (path !== null && operatorKeys.length === 0);
  return {
    asOf: network.asOf(),
    source,
    version: applied || null,
    received: received || null,
    text: own.current()?.text ?? null,
    error: error || null,
    entry: entry === undefined ? null : Buffer.from(policyKind.encode([entry])).toString('base64url'),
    appliedBy: members.length - pending.length,
    pending,
    origin: needsFile ? (path === chartPolicyPath ? 'helm' : 'file') : 'operator',
    installation: machine.host.system.container === 'pod' ? 'kubernetes' : installation,
    ...(helmRelease !== null && { helmRelease }),
    mutes: [...(own.current()?.mutes ?? [])],
    rules: ruleSettingsOf(own.current()?.rules ?? []),
    ...(references.length > 0 && { references }),
    ...describeKept(replica),
  };
}

function describeKept(replica: Replica): Pick<PolicyResponse, 'lapsedSince' | 'lost'> {
  const lapsed = replica.kept().find(({ reason }) => reason === 'lapsed');
  const lost = replica.kept().flatMap(({ reason, sinceMs, entry }) => {
    const text = reason === 'crossed' ? unpackPolicy(entry.value) : null;
    return text === null ? [] : { version: policyVersionOf(text), since: new Date(sinceMs).toISOString(), text };
  });
  return { ...(lapsed && { lapsedSince: new Date(lapsed.sinceMs).toISOString() }), ...(lost.length > 0 && { lost }) };
}
