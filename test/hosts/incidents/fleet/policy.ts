/** A fleet whose hosts trust an operator key, and `starling apply` for that fleet. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ChecksResponse } from '@starling/monitor/api';
import { onTestFinished } from 'vitest';
import { OperatorFolder } from '../../../../services/cli/src/hosts/operator-folder.ts';
import { eventually } from '../../../support/eventually.ts';
import { TestHosts, type FleetOptions } from './fleet.ts';

export interface PolicyFleet {
  readonly fleet: TestHosts;
  readonly apply: (policy: object) => ReturnType<TestHosts['starling']>;
  /** Waits until the checks have these summaries, in the order of the policy. */
  readonly untilChecks: (summaries: readonly string[]) => Promise<ChecksResponse>;
}

export async function startPolicyFleet(options: FleetOptions): Promise<PolicyFleet> {
  const operator = new OperatorFolder(mkdtempSync(join(tmpdir(), 'starling-operator-')));
  onTestFinished(() => rmSync(operator.path, { recursive: true, force: true }));
  await operator.create('starling', ['198.18.0.1:9740']);
  const settings = { STARLING_OPERATOR_KEYS: operator.signer().id, ...options.settings };
  const fleet = await TestHosts.start({ ...options, settings });
  const apply: PolicyFleet['apply'] = (policy) => {
    writeFileSync(operator.file('policy.json'), JSON.stringify(policy, null, 2));
    // On a busy machine, the gateway may show another node for a while, which may be too old for policies.
    return fleet.starling('apply', operator.file('policy.json'), '--dir', operator.path, '--from', 'host-1');
  };
  const untilChecks: PolicyFleet['untilChecks'] = (summaries) => {
    let seen = '';
    const matchingAnswer = async (): Promise<ChecksResponse | null> => {
      const answer = await fleet.get<ChecksResponse>('/v1/checks');
      seen = answer?.checks.map(({ summary }) => summary).join('; ') ?? '';
      return seen === summaries.join('; ') ? answer : null;
    };
    return eventually(() => `the checks are ${summaries.join('; ')}, not ${seen}`, matchingAnswer, 120_000, 500);
  };
  return { fleet, apply, untilChecks };
}
