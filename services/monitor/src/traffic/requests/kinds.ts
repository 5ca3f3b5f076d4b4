import type { FindingKinds } from '../../core/findings/finding-kind.js';
import { endOfRequests } from './outcome.js';

/** The counts of real requests need two minutes longer than a probe to show a recovery. */
const recoveryMs = 240_000;

export const requestKinds: FindingKinds = {
  'requests-failing': {
    class: 'service',
    recoveryMs,
    // Only real requests inherit a mute, and their counts recover later than the muted probe.
    keepsMuteOfCause: true,
    endOf: endOfRequests,
    isHarm: true,
    effect: 'impairs',
    isSymptom: true,
    valueName: 'badRequests',
    phrases: ['fails real requests', 'fail real requests'],
    meaning:
      "For at least two minutes, a site's router has counted far more answers with a status from 500 on than usual, or far more visitors who stopped waiting. The finding is critical if half of the usual requests fail and the good answers have fallen too.",
    advice:
      "Look for the failing paths in the router's access log. `STARLING_REQUESTS_CRITICAL` sets the share that is critical.",
  },
  'requests-rejected': {
    class: 'service',
    recoveryMs,
    endOf: endOfRequests,
    isHarm: true,
    isSymptom: true,
    needsChange: true,
    valueName: 'badRequests',
    phrases: ['rejects or redirects real requests', 'reject or redirect real requests'],
    meaning:
      "For at least two minutes, a site's router has counted far more answers with a status of 4xx, or of 3xx, than usual. A message is sent only if the rise began within two minutes after a change on the site's path.",
    advice:
      "Look for these statuses in the router's access log, and undo the change if it was a mistake. If the answers are intended, do nothing: their share counts as usual after an hour.",
  },
  'requests-slow': {
    class: 'service',
    recoveryMs,
    endOf: endOfRequests,
    isHarm: true,
    effect: 'impairs',
    isSymptom: true,
    valueName: 'badRequests',
    phrases: ['answers real requests slowly', 'answer real requests slowly'],
    meaning:
      "For at least two minutes, a site's router has counted far more answers that took over a second than usual, at least a quarter of all answers, and fewer fast answers.",
    advice: 'Look at the load of the application, and at what it waits for.',
  },
};
