/** A victim inherits the silence of its cause. This table has the victims that are told all the same. */
import { type Finding, type Silence, startMsOf } from '@starling/monitor/api';
import { isHarm, kindOf } from '../../core/findings/finding-kinds.ts';
import { togetherMs } from '../../core/findings/began-together.ts';
import type { Exception } from '../../core/findings/exceptions.ts';

interface SilencedCause {
  readonly victim: Finding;
  readonly cause: Finding;
  readonly silence: Pick<Silence, 'since'>;
}

export const silenceExceptions: readonly Exception<SilencedCause>[] = [
  {
    name: 'silence-spares-guessed-victim',
    reason: 'db-1 is silenced and has a full disk, which may or may not be why the shop is down, so the shop is told.',
    mends:
      'Hidden harm: on a real machine, a read-only volume took an unrelated OOM kill as its victim, and nobody was told (87e0af0e).',
    applies: ({ victim }) => victim.certainty === 'possible',
  },
  {
    name: 'silence-spares-scattered-failures',
    reason:
      'A silenced server of a pool died at 09:00, and the shop has failed now and then since, so the shop is told: its first failure may have been only the failover.',
    mends:
      'Hidden harm: the failing requests of a bad release were muted for good beside a silenced dead primary (fc63f860).',
    applies: ({ victim, cause }) =>
      isHarm(victim) && kindOf(victim.cause).effect === 'impairs' && kindOf(cause.cause).effect === 'stops',
  },
  {
    name: 'silence-spares-victim-of-symptom',
    reason:
      'The check of the silenced web-1 fails, and so does the shop, so the shop is told: the unknown cause may break web-2 too.',
    mends:
      "Hidden harm: a bad release broke both servers of a site, which inherited the silence of one server's check (78b19bb9).",
    applies: (given) => isNewHarm(given) && isHarm(given.cause) && given.victim.certainty !== 'certain',
  },
  {
    name: 'silence-spares-later-harm',
    reason: 'The silenced web-1 died at 09:00, and the shop went down only at 09:05, so the shop is told.',
    mends:
      'Hidden harm: an outage inherited the silence of a firewall that began 40 s apart from it (312a56ab, 267f6f4c).',
    applies: (given) =>
      isNewHarm(given) && !(Math.abs(startMsOf(given.victim) - startMsOf(given.cause)) <= togetherMs.causeAndVictim),
  },
];

/** Returns true for harm that is not known to have begun before the silence. */
function isNewHarm({ victim, silence }: SilencedCause): boolean {
  return isHarm(victim) && !(startMsOf(victim) <= Date.parse(silence.since));
}
