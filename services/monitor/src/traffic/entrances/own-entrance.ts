/** What a node keeps about one entrance that it requests (own-entrances.ts), and what the node states about it. */
import type { Task } from '@starling/runtime';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Declaration } from '../../records/entrances/declaration.ts';
import { type Entrance, isFailing, type UnwatchedReason, type UnwatchedSite } from '../../records/entrances/record.ts';
import type { DeadEnds, SuccessesOf } from './dead-ends.ts';
import type { EntrancePast } from './entrance-past.ts';
import type { EntranceRequest, VisitResult } from './entrance-request.ts';
import type { Turn } from './entrance-share.ts';
import type { SecondSigns } from './second-signs.ts';

export interface OwnEntrance {
  declaration: Declaration;
  readonly check: ServiceCheck;
  past: EntrancePast;
  readonly request: EntranceRequest;
  readonly signs: SecondSigns;
  readonly deadEnds: DeadEnds;
  turn: Turn;
  followedAtMs: number;
  /** Present while a new defect has not lasted long enough to be published. */
  defectDelay?: Task | undefined;
  lastVisit?: VisitResult;
  /** True while an access rule keeps this node out (refusals.ts). */
  isBarred: boolean;
  /** True while the past is only known to hold for requests from the loopback address. */
  isFromLoopback: boolean;
  isSlow?: boolean;
  /** True if the last certificate that the site has shown had expired. */
  showsExpiredCertificate?: boolean;
  /** True if the site has been broken ever since Starling was installed. */
  isBrokenFromStart?: boolean;
}

/** What an earlier run of this node, or another prober, has learned about an entrance. */
export type Inherited = Pick<Entrance, 'usual' | 'hadValidCertificate' | 'usesTls' | 'state' | 'controller'>;

export function describe({ declaration, past, request, signs, defectDelay, isSlow }: OwnEntrance): Entrance {
  const { name, declaredBy, backend, controller, counterTags } = declaration;
  const defect = defectDelay === undefined ? declaration.defect : '';
  const { usual, hadValidCertificate } = past;
  // Without a controller, a removed backend leaves nothing to request, so no failed request can set the state.
  const isLeftBehind = declaration.isBackendRemoved === true && declaration.addresses.length === 0 && usual !== 'none';
  const judged = isSlow === true && past.state === 'well' ? 'needs-attention' : signs.stateOf(past.state);
  const state = isLeftBehind ? 'removed' : judged;
  const { usesTls, port } = request.routeOf(declaration);
  const entrance = { name, declaredBy, usesTls, port, backend, controller, defect, usual, hadValidCertificate, state };
  return counterTags === undefined ? entrance : { ...entrance, counterTags };
}

/**
 * A backend may answer only its controller, because of a NetworkPolicy or a rewritten path. So a healthy entrance that begins to
 * skip its controller must prove itself anew. An entrance that fails keeps its past, so that its outage stays open.
 * The reverse holds after an upgrade that has found the controller, which may refuse Starling.
 */
export function needsNewPast(earlier: Inherited | undefined, declaration: Declaration, isInherited: boolean): boolean {
  if (earlier === undefined || isFailing(earlier)) return false;
  return earlier.controller === ''
    ? isInherited && declaration.controller !== ''
    : declaration.skipsController === true;
}

/** Lets the router's counts decide about an answer of a front page in which the entrance's past sees no failure. */
export function withDeadEnd(
  { declaration, past, deadEnds }: OwnEntrance,
  visit: VisitResult,
  entrances: ReadonlyMap<string, OwnEntrance>,
  { clock, successesOf }: Pick<FeatureContext, 'clock'> & { readonly successesOf: SuccessesOf },
): VisitResult {
  if (visit.status === 0 || declaration.mayChangeStatus === true || past.failureOf(visit) !== null) return visit;
  return deadEnds.judge(visit, past, {
    nowMs: Math.round(clock.now().wallMs),
    successes: () => successesOf(declaration.name),
    hasTlsAt: (port) => [...entrances.values()].some((other) => other.declaration.ports.https === port),
  });
}

/** Returns why the requests to an entrance cannot show all harm to its visitors, or undefined if they can. */
export function gapOf(entrance: OwnEntrance): UnwatchedReason | undefined {
  const { declaration, past, isBarred, showsExpiredCertificate, isBrokenFromStart } = entrance;
  if (isBarred) return 'access-rule';
  if (past.hasNeverWorked) return isBrokenFromStart === true ? 'error-from-start' : 'never-worked';
  if (showsExpiredCertificate !== true || past.hadValidCertificate || declaration.hostName === null) return undefined;
  return isBrokenFromStart === true ? 'expired-from-start' : 'expired';
}

/** The gap of a site stands for the gaps of its variants. */
export function gapsOf(entrances: ReadonlyMap<string, OwnEntrance>): UnwatchedSite[] {
  return [...entrances.values()].flatMap((entrance) => {
    const { name, declaredBy, variantOf = '' } = entrance.declaration;
    const site = entrances.get(variantOf);
    const reason = gapOf(entrance);
    return reason === undefined || (site !== undefined && gapOf(site) !== undefined)
      ? []
      : { name, declaredBy, reason };
  });
}

/** A port that gives no answer may speak another protocol, so only an error of a web server shows a broken site. */
export function isBroken(entrance: OwnEntrance): boolean {
  const reason = gapOf(entrance);
  return reason === 'expired' || (reason === 'never-worked' && (entrance.lastVisit?.status ?? 0) >= 500);
}
