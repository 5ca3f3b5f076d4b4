import type { FindingKinds } from '../../core/findings/finding-kind.ts';

/** The counts of real requests need two minutes longer than a probe to show a recovery. */
const recoveryMs = 240_000;

export const requestKinds: FindingKinds = {
  'requests-failing': {
    class: 'service',
    recoveryMs,
    // Only real requests inherit a mute, and their counts recover later than the muted probe.
    keepsMuteOfCause: true,
    isHarm: true,
    effect: 'impairs',
    isSymptom: true,
    valueName: 'badRequests',
    phrases: ['fails real requests', 'fail real requests'],
    meaning:
      "For at least two minutes, a site's reverse proxy has counted far more answers with a status from 500 on than usual, or far more visitors who stopped waiting. The finding is critical if half of the usual requests fail and the good answers have fallen too.",
    details: [
      'The finding fires when about 1 % of the requests get a status of 500 or above, or when about 7 % of the visitors stop waiting (status 499). Caddy and Envoy do not count visitors who stop waiting.',
      'A site that usually has more bad answers must reach about four times its usual share.',
      'The finding needs at least nine bad answers.',
      'Until Starling has counted a site for three minutes and has seen 100 requests, an eighth of the requests must fail.',
      "In an access log, Starling ignores failing health checks, and the status 503 for clients that keep exceeding nginx's `limit_req`. A reverse proxy's metrics cannot tell these requests from the requests of visitors.",
      'A reverse proxy answers some requests with an error of its own, and the metrics of most reverse proxies do not say for which site. A finding about these errors names the reverse proxy, as in "requests to the router ingress/traefik".',
      'A site that is down, closed or left out also causes such errors of the reverse proxy. Starling ignores these errors up to twice the former request rate of that site.',
    ],
    advice:
      "Look for the failing paths in the reverse proxy's access log. `STARLING_REQUESTS_CRITICAL` sets the share that is critical.",
  },
  'requests-rejected': {
    class: 'service',
    recoveryMs,
    isHarm: true,
    isSymptom: true,
    needsChange: true,
    valueName: 'badRequests',
    phrases: ['rejects or redirects real requests', 'reject or redirect real requests'],
    meaning:
      "For at least two minutes, a site's reverse proxy has counted far more answers with a status of 4xx, or of 3xx, than usual. A message is sent only if the rise began within two minutes after a change on the site's path.",
    details: [
      'The finding fires when about 5 % of the requests get such a status, or 2 % for 15 minutes.',
      'A new backend of a site is compared with the usual shares of that site.',
    ],
    advice:
      "Look for these statuses in the reverse proxy's access log, and undo the change if it was a mistake. If the answers are intended, do nothing: their share counts as usual after an hour.",
  },
  'requests-slow': {
    class: 'service',
    recoveryMs,
    isHarm: true,
    effect: 'impairs',
    isSymptom: true,
    valueName: 'badRequests',
    phrases: ['answers real requests slowly', 'answer real requests slowly'],
    meaning:
      "For at least two minutes, a site's reverse proxy has counted far more answers that took over a second than usual, at least a quarter of all answers, and fewer fast answers.",
    details: [
      'The finding fires when about 28 % of the answers are slow.',
      "If the reverse proxy's histogram has no bucket that ends at one second, the next bucket sets the limit.",
      "In an access log, Starling ignores a single slow client. A reverse proxy's metrics cannot tell that client from other visitors.",
    ],
    advice: 'Look at the load of the application, and at what it waits for.',
  },
};
