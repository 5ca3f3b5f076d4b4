/** What the owner sets during a run, and what the nodes still know of it at the end. */
import { ProblemError } from '@starling/contract';
import { addCheck, readPolicy } from '@starling/monitor/policy';
import type { OperatorFolder } from '../../../../services/cli/src/hosts/operator-folder.ts';
import { signPolicy } from '../../../../services/cli/src/monitor/policy/applying.ts';
import { signedPolicy } from '../../../../services/cli/src/monitor/policy/editing.ts';
import { cluster } from '../../../protocol/simulator/src/toy-crypto.ts';
import type { ApiRequest, Fleet } from '../../rig/fleet.ts';
import { epochMs } from '../../rig/time.ts';
import type { FinalView, Setting } from './history.ts';
import { healthyUrl, lastingSite, silencedSite, type World } from './world.ts';

/** Resolves to the name of the setting once the node has accepted it, or to null if there was nothing to set. */
type Request = (fleet: Fleet, from: string, at: number) => Promise<string | null>;

export const silenceQuery = { rule: `check:${silencedSite}`, for: '1h' };

/** The requests leave the nodes idle, because live values would multiply the cost of a run. */
export function askedOf(from: string): ApiRequest {
  return { from, isHealthCheck: true };
}

const requests: Readonly<Record<Setting['type'], Request>> = {
  silence: async (fleet, from, at) => {
    const reason = `silence-${at}`;
    await fleet.request('addSilence', { ...askedOf(from), query: { ...silenceQuery, reason } });
    return reason;
  },
  // The silence from before the story has another reason, and stays.
  cancellation: async (fleet, from) => {
    const { silences } = await fleet.request('listSilences', { ...askedOf(from) });
    const [silence] = silences
      .filter(({ reason }) => reason.startsWith('silence-'))
      .sort((a, b) => a.reason.localeCompare(b.reason));
    if (silence === undefined || !fleet.isAnswering(from)) return null;
    await fleet.request('cancelSilence', { ...askedOf(from), params: { id: silence.id } });
    return silence.reason;
  },
  acknowledgement: async (fleet, from) => {
    const { causes } = await fleet.request('acknowledge', { ...askedOf(from), query: { name: lastingSite } });
    return causes.find(({ id }) => id === `check:${lastingSite}`)?.id ?? null;
  },
  // These are the steps of `starling check add`, on an operator's machine whose clock is right.
  check: async (fleet, from, at) => {
    const { operator } = fleet;
    const network = { cluster, operatorKeys: [operator.id] };
    const folder = { network: () => network, signer: () => operator } as unknown as OperatorFolder;
    const name = `edit-${at}`;
    const before = await fleet.request('getPolicy', { ...askedOf(from) });
    const edited = await fleet.timeline.whileLoading(
      signedPolicy(before, folder).then((policy) => addCheck(policy, name, { url: healthyUrl })),
    );
    if (!edited.ok) throw new Error(edited.reason);
    if (!fleet.isAnswering(from)) return null;
    const entry = signPolicy(edited.value, before.entry, folder, epochMs + fleet.nowMs);
    await fleet.request('applyPolicy', { ...askedOf(from), query: { entry, replaces: before.received ?? '' } });
    return name;
  },
};

/** Asks a node for a setting. Only a request that the node answers with success counts. */
export function requestSetting(world: World, type: Setting['type'], host: string): void {
  const { fleet, now: at } = world;
  if (!fleet.isAnswering(host)) return;
  requests[type](fleet, host, at).then(
    (name) => name !== null && world.settings.push({ at, host, type, name }),
    (error: unknown) => error instanceof ProblemError || fleet.errors.push(`${type} at ${host}: ${String(error)}`),
  );
}

export async function finalViewOf(fleet: Fleet, from: string): Promise<FinalView> {
  const { silences } = await fleet.api('listSilences', { ...askedOf(from) });
  const policy = await readPolicy((await fleet.api('getPolicy', { ...askedOf(from) })).text ?? '');
  return {
    host: from,
    silences: silences.map(({ reason }) => reason),
    checks: policy.ok ? policy.value.checks.map(({ name }) => name) : [],
    unacknowledged: fleet.findings(from).flatMap(({ id, acknowledged }) => (acknowledged === undefined ? id : [])),
    warnings: fleet.findings(from).flatMap(({ sentence, isQuiet }) => (isQuiet === true ? [] : sentence)),
  };
}
