/**
 * Two stacks with blindly chosen faults (test/hosts/field/README.md). A row without a cause is ordinary work.
 * Each fault names its source, which a model read as an excerpt or a summary.
 */
import { defineStack, hostPackages, pageAndForm } from './define-stack.ts';
import { control } from './stack.ts';

const onHostOfSite = (service: string): string => String.raw`^(?=.*\b(?:web|mail)-#\b).*\b(?:${service})`;
const dovecot = onHostOfSite('dovecot|port 993');
const postgres = onHostOfSite('postgres|port 5432');
/** The judge reads only the end of "A cannot reach B". */
const unreachableImap = String.raw`^port 993\b.*\bmail-#\b`;

/**
 * On hosts with systemd, Debian's HAProxy passes a visit to lighttpd, php-fpm and Roundcube. Roundcube keeps a session
 * in PostgreSQL, asks dnsmasq for the address of Dovecot, and reads the operator's notices over IMAP with TLS. Dovecot
 * checks the password in OpenLDAP. On some sites, Dovecot, OpenLDAP and Postfix have a second host.
 */
export const webmail = defineStack({
  rig: 'webmail',
  observedMs: 240_000,
  packages: { ...hostPackages, 'systemd-container': '/usr/bin/systemd-nspawn', openssl: '/usr/bin/openssl' },
  site: String.raw`\b(?:site-|web-|mail-|10\.77\.0\.)#\b`,
  frontPage: String.raw`\b(?:site-#|web-#:443)\b`,
  pagesOf: () => pageAndForm('?_task=mail', '?_task=login', '_action=login'),
  rows: {
    [control]: { shape: 'single' },
    // HAProxy and Dovecot get new certificates, and both are reloaded.
    'renew-certificates': { shape: 'single' },
    // logrotate rotates every log, and the journal is rotated.
    'rotate-logs': { shape: 'single' },
    // The database, the directory and a mailbox are saved, while the servers run.
    backup: { shape: 'single' },
    // OpenLDAP, Dovecot, Postfix and php-fpm are restarted. A visit in these seconds may fail.
    'restart-after-update': { shape: 'split' },
    // Twenty users are added to the directory. Each user gets a message, and a new notice is posted.
    'add-users': { shape: 'single' },
    // An update brings a configuration with a keyword that this HAProxy does not know. HAProxy is restarted and does
    // not start.
    // Report: https://openbuildservice.org/2023/01/05/post-mortem/
    'proxy-config': { shape: 'single', cause: onHostOfSite('haproxy|port 443'), line: /not supported anymore/ },
    // Automation empties the internal DNS zone, so the IMAP server's name no longer resolves.
    // Report: https://engineering.zalando.com/posts/2024/01/tale-of-metadpata-the-revenge-of-the-supertools.html
    'dns-records-deleted': { shape: 'single', cause: onHostOfSite('dnsmasq|DNS|port 53'), line: /getaddrinfo|0 names/ },
    // A rotation changes the password of Dovecot's account in the directory and stops there. Dovecot keeps the old
    // password.
    // Report: https://status.beyondidentity.com/incidents/6y5g8vp47q9n
    'half-rotated-password': {
      shape: 'split',
      cause: onHostOfSite('dovecot|slapd|port 993|port 389'),
      line: /Invalid credentials/,
    },
    // A failed renewal leaves Dovecot with an expired certificate, which Roundcube rejects. The certificate that
    // visitors see stays valid.
    // Report: https://it.uoregon.edu/news/jan-28
    'imap-certificate-expired': { shape: 'split', cause: dovecot, line: /certificate (?:expired|verify failed)/ },
    // A phone vendor's gateway keeps an IMAP session open for each of 110 users. Dovecot's default limit is 100 login
    // processes.
    // Report: http://noticeboard.ru.ac.za/archive/5532557.html
    'imap-sessions-exhausted': { shape: 'single', cause: dovecot, line: /process_limit/ },
    // The log of a retired program fills the root file system. PostgreSQL cannot create its next WAL segment, and
    // stops.
    // Report: https://blog.i0.pm/posts/the-outage-caused-by-a-full-var-230722/
    'disk-full': {
      shape: 'single',
      cause: String.raw`^web-#: (?:space on )?/ |^/ on web-# |${postgres}`,
      line: /No space left/,
    },
    // A release of the plugin contains a file that only root can read. PHP cannot load that file.
    // Report: https://openbuildservice.org/2022/12/06/post-mortem/
    'unreadable-release': {
      shape: 'single',
      cause: onHostOfSite(String.raw`php[\d.]*-fpm`),
      change: onHostOfSite(String.raw`mailbox\.php`),
      line: /Permission denied/,
    },
    // A new firewall rule on web-N names the source port instead of the destination port, and drops the replies of the
    // IMAP server.
    // Report: https://stackstatus.net/post/96025967369/outage-post-mortem-august-25th-2014
    'firewall-drops-replies': { shape: 'split', cause: `${onHostOfSite('nftables|firewall')}|${unreachableImap}` },
    // A migration waits for the table lock of a long report. Every query of the session table waits behind the
    // migration.
    // Report: https://gocardless.com/blog/zero-downtime-postgres-migrations-the-hard-parts/
    'migration-lock': { shape: 'single', cause: postgres },
    // The mail host dies without closing its connections, and stays down.
    // Report: https://noticeboard.ru.ac.za/archive/5530188.html
    'mail-host-crash': { shape: 'split', cause: String.raw`^mail-# `, symptom: String.raw`cannot reach .*\bmail-#\b` },
  },
});

/** A client whose pods are not ready is really broken, but is not the cause. */
const unreadyClient = String.raw`\btickets-#/(?:web|worker): \d+ of \d+ pods`;
const faultOf = (objects: string): { shape: string; cause: string; symptom: string } => ({
  shape: 'site',
  cause: String.raw`\btickets-#/(?:${objects})\b`,
  symptom: unreadyClient,
});

/**
 * On the cluster, Traefik passes a visit to the Node.js server `web`, which sends a request through the broker NATS to
 * a `worker`. The worker writes a row to PostgreSQL.
 */
export const tickets = defineStack({
  rig: 'tickets',
  observedMs: 270_000,
  packages: { curl: '/usr/bin/curl' },
  site: String.raw`\b(?:site|tickets)-#\b`,
  frontPage: String.raw`\b(?:site-#|tickets-#\.test)\b`,
  pagesOf: () => [{ path: '', form: 'seat=2', perMinute: 4 }],
  rows: {
    [control]: { shape: 'site' },
    // The broker's ConfigMap gets a generous connection limit, and the broker reloads its configuration.
    'broker-reload': { shape: 'site' },
    // The web server gets a rolling restart.
    'web-restart': { shape: 'site' },
    // The worker is scaled to two pods, and 15 s later back to one.
    'worker-scaling': { shape: 'site' },
    // A Job runs `pg_dump`.
    backup: { shape: 'site' },
    // A Job runs a migration that adds a nullable column.
    'column-added': { shape: 'site' },
    // The password of the database role is changed and its sessions are ended. The Secret keeps the old password.
    // Report: https://status.beyondidentity.com/incidents/6y5g8vp47q9n
    'password-rotated': { ...faultOf('postgres|worker'), line: /password authentication failed/ },
    // A report keeps a transaction open. A migration waits for the report's table lock, and all inserts hang behind the
    // migration.
    // Report: https://gocardless.com/blog/zero-downtime-postgres-migrations-the-hard-parts/
    'migration-blocked': faultOf('postgres|migrate|report'),
    // A migration renames a column, but the matching release of the worker does not follow.
    // Report: https://www.val.town/embed/x/cdignam/blog/posts/2025-04-02-post-mortem-db-migration.md
    'column-renamed': { ...faultOf('postgres|migrate|worker'), line: /column .* does not exist/ },
    // The selector of the Service `web` gains a label that no pod has.
    // Report: https://github.com/envoyproxy/gateway/issues/7309
    'selector-changed': faultOf('web'),
    // The worker is set to render tickets at a much higher resolution, under its old memory limit. Each request gets
    // the worker OOM-killed.
    // Report: https://www.lukretium.com/blog/memory-limit-we-copy-pasted-from-stack-overflow
    'memory-outgrown': faultOf('worker'),
    // The namespace gets a quota, and the broker's memory limit is raised beyond it. The old pod is deleted, and the
    // new pod is rejected.
    // Report: https://github.com/apecloud/kubeblocks/issues/5366
    'quota-exceeded': faultOf('nats|namespace-quota'),
    // The database's files become group-writable, as `fsGroup` makes them on a remount, and the pod is replaced.
    // PostgreSQL refuses to start.
    // Report: https://github.com/CrunchyData/postgres-operator/issues/3023
    'volume-permissions': { ...faultOf('postgres|data-postgres'), line: /has invalid permissions/ },
    // The broker's monitoring pages move under a prefix, so the path of its probes stops answering 200. The restarted
    // broker never gets ready. In the source, an upgrade put the path behind a login.
    // Report: https://github.com/maximhq/bifrost/issues/1955
    'probe-path-moved': faultOf('nats'),
    // The worker gets an image from the wrong build stage, which lacks its libraries. The worker crashes at each start.
    // Report: https://avys.group.lt/saint/how-a-single-docker-tag-cost-us-51-minutes-of-downtime
    'broken-release': { ...faultOf('worker'), line: /Cannot find package/ },
    // The worker is restarted with the queue name of another environment. All pods run, but no worker takes the
    // requests of `web`.
    // Report: https://github.com/ShipSecAI/studio/pull/145
    'subject-mismatch': faultOf('worker'),
  },
});
