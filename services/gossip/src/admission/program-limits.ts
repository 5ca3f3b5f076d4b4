/**
 * The rate limits of programs. Events and changed values share one budget (PROTOCOL 5.15). For its other bundles, each program
 * has an allowance of its own (PROTOCOL 5.16).
 */
import type { DecodedBundle } from '../format/bundle.ts';
import { isProgramData } from '../format/events.ts';
import { isProgramCertificate } from '../format/spiffe-id.ts';
import { topicsKind } from '../format/topics.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import { costMsOf, ProgramAccount } from '../state/program-budget.ts';

/** Repairs may fill only this part of a limit, so that the new bundles of an honest sender still fit. */
const maxRepairUsage = 0.5;
/** An honest sender stays above this part of a limit for a few seconds at most, after a stall of the receiver. */
const pressingUsage = 0.75;
/** A sender charges itself this much more than the others do, so that they catch up with it after a stall. */
const ownCostFactor = 1.25;

export interface ProgramBundle {
  readonly bundle: DecodedBundle;
  readonly arrival: { readonly path: string };
}

/** Whether the limits of programs apply. A member downloads the network at its start, which says nothing about a rate. */
export function isLimitedAsProgram({ bundle, arrival }: ProgramBundle, origin: Origin, context: Context): boolean {
  const isDownload = !context.hasJoined || context.catchUpPhase.isActive;
  if (isDownload && arrival.path !== 'eager' && arrival.path !== 'own') return false;
  return isProgramData(bundle) || bundle.has(topicsKind) || isProgramCertificate(origin.credential.facts);
}

/** Call this function only for a verified bundle, so that nobody can spend the share of another origin. */
export function chargeProgram({ bundle }: ProgramBundle, origin: Origin, { programBudget, nowMs }: Context): void {
  const account = (origin.account ??= new ProgramAccount());
  const { length } = bundle.bytes;
  if (isProgramData(bundle))
    return programBudget.charge(account, costMsOf(length) * (origin.isSelf ? ownCostFactor : 1), nowMs);
  const costMs = 1_000 * Math.max(1 / limits.allowanceBundlesPerSecond, length / limits.allowanceBytesPerSecond);
  account.allowanceDebtUntilMs = Math.max(account.allowanceDebtUntilMs, nowMs) + costMs;
}

/** Returns true if the bundle must be refused. Also reports an origin that keeps pushing against its limit. */
export function exceedsProgramLimit({ bundle, arrival }: ProgramBundle, origin: Origin, context: Context): boolean {
  const { account } = origin;
  const { programBudget, nowMs } = context;
  if (account === null) return false;
  const isData = isProgramData(bundle);
  const usage = isData
    ? programBudget.usage(account, nowMs)
    : (account.allowanceDebtUntilMs - nowMs) / limits.allowanceBurstMs;
  if (arrival.path !== 'eager') return usage > maxRepairUsage;
  if (usage > pressingUsage) notePressure(origin, account, context);
  return usage > 1;
}

/** Whether a repair of this origin's events or values would be refused now, so that it is not worth a request. */
export function isTooBusyForRepair({ account }: Origin, { programBudget, nowMs }: Context): boolean {
  return account !== null && programBudget.usage(account, nowMs) > maxRepairUsage;
}

/** After an own stall, the bundles of an honest sender arrive together, so the pressure so far says nothing about it. */
export function forgetPressure({ origins }: Context): void {
  for (const { account } of origins.all()) if (account !== null) account.pressedAtMs = Number.NEGATIVE_INFINITY;
}

function notePressure(origin: Origin, account: ProgramAccount, context: Context): void {
  const { nowMs } = context;
  if (nowMs - account.pressedAtMs > limits.overBudgetMs / 2) account.pressedSinceMs = nowMs;
  account.pressedAtMs = nowMs;
  if (nowMs - account.pressedSinceMs < limits.overBudgetMs) return;
  account.pressedSinceMs = nowMs;
  context.emit({ type: 'budget-exceeded', origin: origin.id });
}
