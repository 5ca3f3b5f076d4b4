/**
 * The reasons why Starling does not watch something. `starling doctor`, the web UI, the warning about a loss and the manual
 * take their words from this table. Never rename a reason, because records and programs use the names.
 */

export interface GapReason {
  /**
   * - `fault`: the gap is a loss, and sends one warning, if its subject was watched before.
   * - `obstacle`: the gap is only listed, because it costs details, or because another finding tells of its start.
   * - `accepted`: the owner has chosen the gap, or nothing can close it.
   */
  readonly class: 'fault' | 'obstacle' | 'accepted';
  /** Why the subject is not watched, as a clause. A gap may have a more exact text of its own. */
  readonly text: string;
  /** What closes the gap, in full sentences. Backticks mark code. */
  readonly remedy: string;
  /** True if a check of the site closes the gap. */
  readonly isClosedByCheck?: true;
}

export type GapReasonName = keyof typeof table;

const addCheck = 'Add a check of the site.';
const choosePath =
  'Name a path of the site in the annotation or label `starling.entrance`, or on a host in `STARLING_ENTRANCE_PATHS`.';

const table = {
  unreadable: {
    class: 'fault',
    text: 'a source cannot be read',
    remedy: "Remove the error, or let the node's user read the source.",
  },
  'no-right': {
    class: 'fault',
    text: 'Kubernetes denies a right',
    remedy: "Restore the chart's roles with `helm upgrade`, or leave the namespace out of `node.workloadNamespaces`.",
  },
  unavailable: {
    class: 'obstacle',
    text: 'a source is not available',
    remedy: 'Remove the named obstacle on the machine. The node tries again by itself.',
  },
  'in-container': {
    class: 'accepted',
    text: 'the node runs in a container',
    remedy: 'To watch this too, install Starling on the host itself (docs/start/hosts.md).',
  },
  limit: {
    class: 'accepted',
    text: 'a limit is reached',
    remedy: 'Add checks or rules for what matters most. docs/operate/limits.md lists the limits.',
  },
  'public-name-unreached': {
    class: 'obstacle',
    text: 'a public name has never answered from outside its cluster',
    remedy:
      'Give the name a public address and a valid certificate, and let a CDN or firewall admit this machine. A site for internal use needs no change.',
  },
  'record-full': {
    class: 'fault',
    text: 'a record is full',
    remedy: 'The items return when the record has room. Until then, add checks for what matters most.',
  },
  'series-limit': {
    class: 'obstacle',
    text: 'the node keeps no more series',
    remedy: 'Publish fewer custom series with shorter labels. If `STARLING_SERIES_LIMIT` is below 2000, raise it.',
  },
  'series-room': {
    class: 'obstacle',
    text: 'the data directory has no room for more series',
    remedy:
      'Free or enlarge the volume of the data directory. Each 200 series need 17 MB of free space, and take 5.4 MB.',
  },
  'no-engine-access': {
    class: 'obstacle',
    text: 'STARLING_DOCKER is not set',
    remedy: 'Set `STARLING_DOCKER`, as docs/monitor/machines.md describes.',
  },
  'engine-silent': {
    class: 'obstacle',
    text: 'the engine does not answer',
    remedy: 'Start the container engine and its proxy, or correct `STARLING_DOCKER`.',
  },
  'api-server-silent': {
    class: 'obstacle',
    text: 'no answer from the API server',
    remedy: "Check that Starling's pods can reach the Kubernetes API server.",
  },
  'part-unseen': {
    class: 'accepted',
    text: 'the cluster lacks this part, or hides it from pods',
    remedy: 'If the cluster has the part, let pods reach it. docs/operate/kubernetes.md says what each platform hides.',
  },
  'router-blocked': {
    class: 'obstacle',
    text: 'connections to its pods fail, so the requests skip it',
    remedy:
      "Open the ports of the reverse proxy's pods between all machines, and admit Starling's pods in its NetworkPolicy (docs/operate/kubernetes.md).",
  },
  'requests-need-logs': {
    class: 'obstacle',
    text: 'it counts its requests only in its access log',
    remedy:
      'Set `STARLING_LOGS=true`, and let the node read the log. Messages then also quote error lines (docs/monitor/incidents.md).',
  },
  'pod-logs-off': {
    class: 'accepted',
    text: 'the logs of pods are not read',
    remedy:
      'With `node.logs=true`, a message quotes up to three new error lines of the failing workload, which often name the cause. Every member and receiver can read these lines, without their values and addresses (docs/monitor/incidents.md).',
  },
  'no-access-log': {
    class: 'obstacle',
    text: 'it writes no access log into a plain file',
    // The examination takes a file without "access" in its name for an error log, whose lines it may quote.
    remedy:
      "For nginx, add `access_log /var/log/nginx/SITE.access.log;` to the site, and to each location that has another log. For Apache, add `CustomLog /var/log/apache2/SITE.access.log combined`. Such a log stores the visitors' addresses.",
  },
  'log-format': {
    class: 'fault',
    text: 'the format of its access log is unknown',
    remedy: 'Write an access log in the format `combined`, or in a declared format that has the status.',
  },
  'traefik-metrics': {
    class: 'obstacle',
    text: 'its metrics are off',
    remedy:
      'Start Traefik with `--metrics.prometheus=true --metrics.prometheus.entryPoint=metrics --entryPoints.metrics.address=127.0.0.1:8082`, or put these options into its file if it has one. If Traefik declares no entry point yet, also add `--entryPoints.http.address=:80`, or it stops serving port 80. In a container, use `:8082`, and do not publish that port.',
  },
  'caddy-metrics': {
    class: 'obstacle',
    text: 'its metrics are off',
    remedy:
      'Switch on the global option `metrics` with `per_host`, and reload Caddy. Before Caddy 2.9, use a block `servers` with the line `metrics`.',
  },
  'haproxy-metrics': {
    class: 'obstacle',
    text: 'its metrics are off',
    remedy:
      'Add a `frontend metrics` with the lines `mode http`, `bind 127.0.0.1:8405` and `http-request use-service prometheus-exporter`. In a container, use `bind :8405`, and do not publish that port.',
  },
  'controller-metrics': {
    class: 'obstacle',
    text: 'its pods have no port named metrics',
    remedy:
      "Switch on the metrics in the controller's chart: `controller.metrics.enabled=true` for ingress-nginx. docs/monitor/sites.md lists the controllers.",
  },
  'requests-unreadable': {
    class: 'fault',
    text: 'its counts cannot be read',
    remedy:
      "Let the node read the reverse proxy's configuration and log, or reach its metrics. `STARLING_REQUESTS_FROM` names another source (docs/monitor/sites.md).",
  },
  'requests-uncounted': {
    class: 'fault',
    text: "the reverse proxy's counts lack Starling's own probes",
    remedy:
      'After a rotation, let the server reopen its log, as with `nginx -s reopen`. Otherwise let the reverse proxy log or count the requests to the site (docs/monitor/sites.md).',
  },
  'requests-shared': {
    class: 'obstacle',
    text: 'its requests are counted together with a closed site',
    remedy:
      'Let the reverse proxy count each site apart, as with an `access_log` for each site (docs/monitor/sites.md).',
  },
  'requests-unattributed': {
    class: 'obstacle',
    text: 'no site is known for its counter',
    remedy:
      'Add a check of each important path. A later release of Starling may know the names that the reverse proxy uses.',
  },
  'no-machine-access': {
    class: 'obstacle',
    text: 'no access to the machines',
    remedy: 'Choose a wider `node.access` in the chart (docs/operate/privacy.md).',
  },
  'telemetry-only': {
    class: 'obstacle',
    text: 'the node runs with telemetry only',
    remedy:
      "To get alerts about more than the machine's death, remove `STARLING_TELEMETRY_ONLY`, or `node.telemetryOnly` in the chart.",
  },
  'embedding-program': {
    class: 'obstacle',
    text: 'the member is a program that embeds the network, and does not measure its machine',
    remedy: "If the program's machine has no node of its own, install Starling there (docs/start/hosts.md).",
  },
  'no-receiver': {
    class: 'obstacle',
    text: 'no machine sends notifications',
    remedy: 'Add a receiver, as docs/monitor/notifications.md describes.',
  },
  'no-sender-outside': {
    class: 'obstacle',
    text: 'nobody is notified if the whole cluster fails, because all senders run in it',
    remedy:
      'Add a host outside the cluster (docs/operate/several-locations.md), or set a heartbeat in `node.notify.heartbeatSecret`. To accept this gap, mute the rule `no-sender-outside`.',
  },
  'untrusted-members': {
    class: 'obstacle',
    text: 'their records are rejected, because their root is not trusted',
    remedy:
      'Give every cluster and host all roots. Run `starling init --kubernetes NAME` for each cluster, and then the commands that it prints (docs/operate/several-locations.md).',
  },
  'senders-unheard': {
    class: 'obstacle',
    text: 'the answering node is cut off from every sender',
    remedy: 'Ask a sender with `starling doctor --from NAME`. If no sender runs, start one.',
  },
  'crowded-seed': {
    class: 'obstacle',
    text: 'too many hosts behind routers depend on one node',
    remedy:
      'Invite another machine with a public address, and add it with `starling seeds` (docs/operate/several-locations.md).',
  },
  'chart-value': {
    class: 'accepted',
    text: 'a value of the Helm chart leaves it out',
    remedy: 'Change the named value with `helm upgrade`. docs/operate/privacy.md says what each value costs.',
  },
  'none-seen': {
    class: 'accepted',
    text: 'none seen yet',
    remedy: 'Starling learns the calls when the workloads make them.',
  },
  'not-measured': {
    class: 'accepted',
    text: 'it cannot be measured',
    remedy: 'If the values matter, supply them as custom metrics (docs/telemetry/own-numbers.md).',
  },
  'not-gossiped': {
    class: 'obstacle',
    text: 'the gossip has no room for these metrics',
    remedy:
      "Give them fewer label values or buckets. A machine's own rules and `/metrics` still have them (docs/reference/metrics.md#the-snapshot).",
  },
  'no-snapshots': {
    class: 'obstacle',
    text: 'while a node of release 0.10.0 runs, `/metrics/network` of every node has only an excerpt of the custom metrics',
    remedy: 'Upgrade or stop the named nodes.',
  },
  'app-metrics-label': {
    class: 'obstacle',
    text: 'starling.metrics is not understood',
    remedy: 'Correct the label or annotation, as in `starling.metrics: "9100/metrics queue_length"`.',
  },
  'app-metrics-unreadable': {
    class: 'obstacle',
    text: 'the page of the metrics cannot be read',
    remedy:
      "Check the port and the path in `starling.metrics`. The application must listen on all addresses, and a NetworkPolicy must admit Starling's pods.",
  },
  'app-metrics-invalid': {
    class: 'obstacle',
    text: 'a line of the page is left out',
    remedy:
      'Correct the line, or name the wanted metrics after the port in `starling.metrics`. Several workers must share their totals.',
  },
  'app-metrics-limit': {
    class: 'obstacle',
    text: 'the application has too many series',
    remedy: 'Name fewer metrics after the port in `starling.metrics`, or give the metrics fewer label values.',
  },
  'app-metrics-absent': {
    class: 'accepted',
    text: 'the page lacks a metric that starling.metrics names',
    remedy: 'Check the name in `starling.metrics`. Some programs create a metric only with its first event.',
  },
  // Only nodes of 0.10.0 publish this gap. Without the row, their gap would count as open.
  'replica-sum': {
    class: 'accepted',
    text: 'the rule evaluates each replica, and not their sum',
    remedy: 'Make sure that the threshold fits one replica (docs/monitor/rules.md).',
  },
  'not-expected': {
    class: 'accepted',
    text: 'the node runs in a pod, or STARLING_EXPECTATIONS is false',
    remedy: 'On a host, remove `STARLING_EXPECTATIONS=false` to get alerts about closed ports and lost mounts.',
  },
  'switched-off': {
    class: 'accepted',
    text: 'switched off',
    remedy: 'Remove the setting to get these alerts. docs/operate/privacy.md says what each setting costs.',
  },
  'names-hidden': {
    class: 'accepted',
    text: 'STARLING_CONSUMERS=false',
    remedy:
      'A failed unit still alerts, without its name. Remove the setting to get alerts about containers, memory limits and each site.',
  },
  'no-known-page': {
    class: 'obstacle',
    isClosedByCheck: true,
    text: 'the probe gets only a redirect, a login or a status 4xx',
    remedy:
      'Choose a page that needs what visitors need, and that is safe to request every minute (docs/monitor/sites.md). If the site is meant only to redirect, add a check.',
  },

  'site-other': {
    class: 'obstacle',
    text: 'a later release of Starling knows the reason',
    remedy: 'Ask a node of that release.',
  },
  'site-never-worked': {
    class: 'obstacle',
    text: 'it has not given a good answer yet',
    remedy: 'Repair or remove the site.',
  },
  'site-limit': {
    class: 'fault',
    isClosedByCheck: true,
    text: 'it is beyond a limit (docs/operate/limits.md)',
    remedy: addCheck,
  },
  'site-switched-off': {
    class: 'accepted',
    text: 'starling.entrance is off',
    remedy: 'Remove the annotation or label `starling.entrance`.',
  },
  'site-bad-choice': {
    class: 'fault',
    text: 'starling.entrance is no plain path that leads to a backend of this object',
    remedy: choosePath,
  },
  'site-other-choice': {
    class: 'accepted',
    text: 'starling.entrance chooses a path that leads to another backend',
    remedy: addCheck,
  },
  'site-pattern': {
    class: 'fault',
    text: 'no path is known that its rule matches; name a path in starling.entrance',
    remedy: choosePath,
  },
  'site-conditions': {
    class: 'fault',
    isClosedByCheck: true,
    text: 'its rule is not understood, or needs more than a plain GET; add a check',
    remedy: addCheck,
  },
  'site-shadowed': { class: 'obstacle', text: 'another rule gets the requests for its path', remedy: choosePath },
  'site-bad-name': {
    class: 'obstacle',
    isClosedByCheck: true,
    text: 'its host name is a pattern or a variable; add a check',
    remedy: addCheck,
  },
  'site-not-accepted': {
    class: 'obstacle',
    text: 'no Gateway has accepted the route',
    remedy: 'Read the status of the route with `kubectl describe`, and repair or delete the route.',
  },
  'site-sleeping': {
    class: 'accepted',
    text: 'a request would wake its backend',
    remedy: 'If the backend may stay awake, add a check.',
  },
  'site-scaled-to-zero': {
    class: 'accepted',
    text: 'its backend is scaled to zero',
    remedy: 'The site is watched again when its backend runs.',
  },
  'site-outside': {
    class: 'fault',
    isClosedByCheck: true,
    text: 'its backend is no Service that selects pods; add a check',
    remedy: addCheck,
  },
  'site-foreign-service': {
    class: 'fault',
    isClosedByCheck: true,
    text: 'its Service is in another namespace, and the request cannot go through a controller',
    remedy: addCheck,
  },
  'site-router-unknown': {
    class: 'obstacle',
    isClosedByCheck: true,
    text: 'no Service of it is known, so the requests skip it',
    remedy: 'Add a check of the public address of one of its sites.',
  },
  'site-router-shared': {
    class: 'obstacle',
    isClosedByCheck: true,
    text: 'another namespace claims the host and path too, so the requests skip the reverse proxy',
    remedy: "Add a check of the site's public address, or narrow the other namespace's rule.",
  },
  'site-unread-kind': {
    class: 'obstacle',
    isClosedByCheck: true,
    text: 'Starling does not read this kind of route',
    remedy: 'Add a check for each such site.',
  },
  'site-access-rule': {
    class: 'fault',
    isClosedByCheck: true,
    text: "an access rule refuses the machine's own address",
    remedy:
      "Allow that address, or add a check of the site's public address. `STARLING_ENTRANCE_PATHS=NAME=off` leaves the site out.",
  },
  'site-local-site': {
    class: 'fault',
    isClosedByCheck: true,
    text: 'only the machine itself may call it, so a request could start a job',
    remedy:
      'If a request does no harm, add a check with `each`. `STARLING_ENTRANCE_PATHS=NAME=off` leaves the site out.',
  },
  'site-local-path': {
    class: 'accepted',
    text: 'only this machine or chosen clients may call this path, so a request could start a job',
    remedy: 'If a request does no harm, add a check with `each`.',
  },
  'site-endpoint': {
    class: 'accepted',
    text: 'its backend has only single endpoints, such as a webhook, so a request could start a job',
    remedy: 'If a request does no harm, name the path in `STARLING_ENTRANCE_PATHS`.',
  },
  'site-further-path': {
    class: 'obstacle',
    text: 'a host requests only the front page by itself, because a request to another path could start a job',
    remedy:
      'If a request does no harm, add `NAME=PATH` to `STARLING_ENTRANCE_PATHS`, as in `shop.example/api/=/api/`. `NAME=off` leaves the path out.',
  },
  'site-behind-router': {
    class: 'accepted',
    text: 'visitors reach it through another site of this machine, which is requested instead',
    remedy: 'If visitors also use this port, add a check.',
  },
  'site-left-out': {
    class: 'accepted',
    text: 'STARLING_ENTRANCE_PATHS leaves it out',
    remedy: 'Remove the name from `STARLING_ENTRANCE_PATHS`.',
  },
  'site-unknown-choice': {
    class: 'obstacle',
    text: 'STARLING_ENTRANCE_PATHS names it, but the machine has no such site',
    remedy: 'Use a name that `starling checks` shows, or remove the name from the setting.',
  },
  'site-expired': {
    class: 'obstacle',
    text: 'its certificate has expired and was never seen valid, so only its answers are watched',
    remedy: 'Renew the certificate, and make the server load the new certificate.',
  },
  'site-error-from-start': {
    class: 'obstacle',
    text: 'it has answered with a status from 500 on since Starling was installed',
    remedy: 'Repair or remove the site.',
  },
  'site-expired-from-start': {
    class: 'obstacle',
    text: 'its certificate had expired before Starling was installed, so only its answers are watched',
    remedy: 'Renew the certificate, and make the server load the new certificate.',
  },
  'site-no-router': {
    class: 'fault',
    text: 'no reverse proxy listens at port 80 or 443 of the machine',
    remedy: 'Start the reverse proxy, or label the container with `starling.entrance: "off"`.',
  },
  'site-not-listening': {
    class: 'fault',
    text: 'its server does not listen at the declared address and port',
    remedy: "Test the server's configuration and reload it, or remove the site.",
  },
  'site-default-site': {
    class: 'accepted',
    text: 'it is the default site, and visitors ask for the names of the other sites',
    remedy: 'If visitors use the default site, add a check.',
  },
  'site-unreadable': {
    class: 'fault',
    isClosedByCheck: true,
    text: 'a part of the configuration is closed to Starling, or is not understood',
    remedy: "Test the server's configuration, and let the node's user read its files. Otherwise add checks.",
  },
} as const satisfies Record<string, GapReason>;

// The annotations keep the table out of the web UI's bundle, which gets each remedy from the API.
export const gapReasons: ReadonlyMap<string, GapReason> = /* @__PURE__ */ new Map(
  /* @__PURE__ */ Object.entries(table),
);

/** A reason of a later release counts as a fault, so that its losses are told. */
export function gapReasonOf(name: string): GapReason {
  return gapReasons.get(name) ?? { ...table['site-other'], class: 'fault' };
}
