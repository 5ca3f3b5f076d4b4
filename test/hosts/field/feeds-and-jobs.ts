/**
 * Two stacks with blindly chosen faults (test/hosts/field/README.md). A row without a cause is ordinary work.
 * Each fault names its source. A model read a "report" as an excerpt. A "summary" is a third party's account, whose
 * original was not read.
 */
import { defineStack, hostPackages, pageAndForm } from './define-stack.ts';
import { control } from './stack.ts';

const onHostOfSite = (names: string): string => String.raw`^(?=.*\b(?:web|db)-#\b).*\b(?:${names})`;
const apache = onHostOfSite('apache|port 8000');
const postgres = onHostOfSite('postgres|port 5432');

/**
 * On hosts with systemd, HAProxy passes a visit to Apache, which runs Tiny Tiny RSS. The login page reads from
 * PostgreSQL through PgBouncer. All programs are Debian's. Tiny Tiny RSS sends some errors with the status 200, so
 * HAProxy checks the page's content, and answers 503 while that check fails. Two sites have PostgreSQL on a second
 * host, which makes 18 hosts.
 */
export const feeds = defineStack({
  rig: 'feeds',
  observedMs: 240_000,
  packages: { ...hostPackages, 'systemd-container': '/usr/bin/systemd-nspawn', openssl: '/usr/bin/openssl' },
  site: String.raw`\b(?:site-#|web-#|db-#|10\.77\.0\.(?:#|1##))\b`,
  frontPage: String.raw`\b(?:site-#|(?:web-|10\.77\.0\.)#:80)\b`,
  pagesOf: () => pageAndForm('public.php?op=forgotpass', 'api/', '{"op":"isLoggedIn"}'),
  rows: {
    [control]: { shape: 'single' },
    'good-release': { shape: 'single' },
    'pool-enlarged': { shape: 'single' },
    'rotate-logs': { shape: 'single' },
    backup: { shape: 'single' },
    vacuum: { shape: 'single' },
    // The application's configuration calls `arrray()`.
    // Report: https://wikitech.wikimedia.org/wiki/Incidents/20151005-MediaWiki
    'config-typo': { shape: 'single', cause: apache, change: onHostOfSite('etc/tt-rss') },
    // The link `current` moves to a release that lacks a file.
    // Report (first entry): https://phabricator.wikimedia.org/P4469
    'incomplete-release': { shape: 'single', cause: apache, change: onHostOfSite('srv/feeds') },
    // A PHP extension that the application needs is switched off.
    // Report: https://wikitech-static.wikimedia.org/wiki/Incidents/20150814-MediaWiki
    'extension-disabled': { shape: 'single', cause: apache, change: onHostOfSite('etc/php|pdo_pgsql') },
    // PgBouncer is stopped for a package upgrade, and is not started again. The update is Debian's package with a
    // higher version number.
    // Report: https://secure.phabricator.com/T13686
    'upgrade-stops-pooler': {
      shape: 'upgradable',
      cause: onHostOfSite('pgbouncer|port 6432'),
      change: onHostOfSite('pgbouncer'),
    },
    // A new `pg_hba.conf` shuts PgBouncer out of the running database.
    // Summary: https://postmortems.app/postmortem/6b02808c-2659-407b-9feb-9fc3860635ff
    'database-access-rules': { shape: 'single', cause: postgres, change: onHostOfSite('etc/postgresql|pg_hba') },
    // A migration renames a column that the running code reads. The labelled change is the table, since no
    // configuration or code changes.
    // Report: https://www.val.town/embed/x/cdignam/blog/posts/2025-04-02-post-mortem-db-migration.md
    'early-migration': { shape: 'single', cause: `${postgres}|${apache}`, change: onHostOfSite('ttrss_version') },
    // A new rule on the web host drops the database's replies.
    // Summary: https://byu-se.github.io/idb/incidents/17.html
    'firewall-rule': {
      shape: 'split',
      cause: String.raw`${onHostOfSite('nftables|firewall')}|^port 5432\b.*\bdb-#\b`,
      change: onHostOfSite('nftables'),
    },
    // The WAL folder fills the disk, and PostgreSQL stops. One large file stands in for the segments.
    // Report: https://www.opsbypallav.in/blogs/database-vacation.html
    'wal-fills-disk': { shape: 'single', cause: String.raw`^web-#: (?:space on )?/ |^/ on web-# |${postgres}` },
    // PostgreSQL's main process ends with SIGSEGV.
    // Report: https://status.eu-central-1.saucelabs.com/incidents/byvr6hyt5xzh
    'database-crash': { shape: 'single', cause: postgres },
    // The database host loses power.
    // Summary (GitHub, January 2016): https://github.com/danluu/post-mortems
    'power-loss': { shape: 'split', cause: '^db-# ', symptom: String.raw`cannot reach .*\bdb-#\b` },
  },
});

const inNamespace = (objects: string): string => String.raw`\bjobs-#/(?:${objects})\b`;

/**
 * On Kubernetes, Traefik passes a visit to nginx, and nginx passes the visit to Sidekiq's dashboard in Puma. The
 * dashboard reads the queues from Redis, and keeps a session there. The programs behind Traefik are Debian's. Each site
 * has three pods.
 */
export const jobs = defineStack({
  rig: 'jobs',
  observedMs: 270_000,
  packages: { curl: '/usr/bin/curl' },
  site: String.raw`\b(?:site|jobs)-#\b`,
  frontPage: String.raw`\b(?:site-#|jobs-#\.test|proxy\.jobs-#(?:\.svc[\w.]*)?:80|jobs-#/proxy:80)\b`,
  pagesOf: () => pageAndForm('queues', 'queues/default', 'pause=1'),
  rows: {
    [control]: { shape: 'site' },
    'good-release': { shape: 'site' },
    'header-added': { shape: 'site' },
    'scaled-up': { shape: 'site' },
    snapshot: { shape: 'site' },
    'batch-enqueued': { shape: 'site' },
    // The Ingress gets a class that no controller serves.
    // Report: https://gitlab.com/gitlab-com/gl-infra/production/-/issues/6139
    'ingress-class': { shape: 'site', cause: inNamespace('public'), change: inNamespace('public') },
    // nginx gets a rate limit for each client address, but sees only Traefik's address. The limit is scaled down to the
    // trial's few visits.
    // Report: https://status.sirv.com/incident/295487
    'shared-rate-limit': { shape: 'site', cause: inNamespace('proxy'), change: inNamespace('proxy') },
    // A new image passes an argument of the wrong type on each visit. The pod stays ready.
    // Report: https://wikitech-static.wikimedia.org/wiki/Incidents/20150814-MediaWiki
    'failing-release': { shape: 'site', cause: inNamespace('dashboard'), change: inNamespace('dashboard') },
    // A cut in capacity leaves the dashboard too little memory, and the rollout keeps no old pod.
    // Summary (Buildkite, where the database was downsized): https://github.com/danluu/post-mortems
    'memory-cut': { shape: 'site', cause: inNamespace('dashboard'), change: inNamespace('dashboard') },
    // A mistyped command scales the dashboard to zero.
    // Summary (Amazon S3, February 2017): https://github.com/danluu/post-mortems
    'capacity-removed': { shape: 'site', cause: inNamespace('dashboard'), change: inNamespace('dashboard') },
    // Redis restarts with a new password, while the dashboard keeps the old password.
    // Summary (a discussion that quotes Heroku's report): https://techecho.bigdataflowing.com/en/item/7947236
    'credential-roll': { shape: 'site', cause: inNamespace('redis|dashboard'), change: inNamespace('redis') },
    // A clean-up in the wrong cluster deletes the dashboard's Service.
    // Report (2020-09-21): https://github.com/ministryofjustice/cloud-platform/blob/0210e19f0c8b0cf34aa3f0346e3c5849ca4b1a58/runbooks/source/incident-log.html.md.erb
    'service-deleted': { shape: 'site', cause: inNamespace('dashboard'), change: inNamespace('dashboard') },
    // Redis reaches `maxmemory`, and rejects new sessions.
    // Report: https://status.out-smart.com/incidents/3fzrdkwhr1fl
    'store-full': { shape: 'site', cause: inNamespace('redis') },
    // One command blocks Redis. `DEBUG SLEEP` stands in for `KEYS`, and uses no CPU.
    // Report: https://sagarbudhathoki.com/writing/redis-keys-outage/
    'store-blocked': {
      shape: 'site',
      cause: inNamespace('redis'),
      symptom: String.raw`\bjobs-#/dashboard: \d+ of \d+ pods`,
    },
    // The stored data outgrows the memory limit of Redis, which is killed at each start.
    // Report (2023-07-25): https://github.com/ministryofjustice/cloud-platform/blob/0210e19f0c8b0cf34aa3f0346e3c5849ca4b1a58/runbooks/source/incident-log.html.md.erb
    'store-outgrows-limit': { shape: 'unbounded', cause: inNamespace('redis') },
  },
});
