/**
 * Two stacks with blindly chosen faults. The cases are model-labelled, and a row without a cause is ordinary work.
 * Each fault names the source of its mechanism. A model read a "report" as an excerpt. A "summary" is an entry of
 * https://github.com/danluu/post-mortems, whose original was not read.
 */
import { defineStack, hostPackages } from './define-stack.ts';
import * as scored from './scored-cases.ts';
import * as further from './further-cases.ts';
import { control, type Page } from './stack.ts';

const times = { learningMs: 330_000, observedMs: 300_000 };
const imagePackages = { ...hostPackages, gcc: '/usr/bin/gcc' };
const shape = 'site';
/** Only these sites of `records` run their CronJob, because the pods of 16 CronJobs overload two cores. */
const withDump = 'with-dump';

function jsonPost(path: string, body: unknown, perMinute: number): Page {
  return { path, form: JSON.stringify(body), contentType: 'application/json', perMinute };
}

const inNamespace = (objects: string): string => String.raw`\brecords-#/(?:${objects})\b`;
const stalledClients = String.raw`${inNamespace('dump')}|\brecords-#/api: \d+ of \d+ pods`;
const collection = (name: string): string => `v1/buckets/site/collections/${name}/records`;

/**
 * On Kubernetes, Traefik passes a visit to nginx (`front`), and nginx passes the visit to Kinto (`api`), which stores
 * records in PostgreSQL (`db`). The CronJob `dump` saves the database every two minutes. NetworkPolicies allow only
 * these connections and DNS. Each site has its own public address, which is a Service in front of Traefik.
 */
export const records = defineStack({
  ...times,
  rig: 'records',
  packages: imagePackages,
  site: String.raw`\b(?:site|records)-#\b|\b10\.96\.0\.1##\b`,
  frontPage: String.raw`\b(?:site-#|records-#\.test|front\.records-#(?:\.svc[\w.]*)?:80|records-#/front:80)\b`,
  pagesOf: (siteShape) => [
    { path: `${collection('news')}/welcome`, perMinute: 60 },
    { path: `${collection('notes')}?_limit=5`, perMinute: 21 },
    jsonPost(collection('notes'), { data: { text: 'A short note.' } }, 14),
    jsonPost(collection('drafts'), { data: { text: 'A longer draft. '.repeat(280) } }, 10),
    ...(siteShape === 'with-offer' ? [{ path: `${collection('news')}/offer`, perMinute: 15 }] : []),
  ],
  rows: {
    [control]: { shape: withDump },
    'rolling-restart': { shape },
    'front-scaled-up': { shape },
    'index-added': { shape },
    'manual-dump': { shape: withDump },
    'policy-added': { shape },
    // A changed NetworkPolicy blocks DNS. The rig then closes the pooled connections, as their age would.
    // Report: https://www.nine.ch/en/platform-news/posts/postmortem-dns-netpol-block
    'dns-blocked': {
      shape,
      group: 'total',
      cause: String.raw`${inNamespace('allow-dns|api')}|^(?=.*\bNetworkPolicy\b).*\brecords-#\b`,
      change: inNamespace('allow-dns'),
      symptom: inNamespace('dump'),
    },
    // The database's port gets a new name, and the Service still targets the old name.
    // Report: https://github.com/rimusz/charts/issues/145
    'port-renamed': { shape, group: 'total', cause: inNamespace('db'), symptom: stalledClients },
    // A migration waits behind a long read, and every query waits behind the migration.
    // Summary: GoCardless
    'migration-queued': { shape, group: 'total', cause: inNamespace('db'), symptom: stalledClients },
    // The password changes in the database, but not in the Secret.
    // Summary: Travis CI, incomplete password rotation
    'half-rotated-password': {
      shape,
      group: 'total',
      cause: inNamespace('db|api'),
      symptom: inNamespace('dump'),
      line: /password authentication failed/,
    },
    // A migration from the wrong branch adds a required column, which the running code does not fill.
    // Summary: VZaar
    'required-column': { shape, group: 'partial', cause: inNamespace('db'), line: /not-null constraint/ },
    // Root owns the folder in which nginx buffers large request bodies.
    // Report: https://github.com/ZoeyVid/NPMplus/issues/3369
    'body-folder-closed': { shape, group: 'partial', cause: inNamespace('front'), line: /Permission denied/ },
    // nginx gets a rate limit for each client address, but sees only Traefik's address.
    // Report: https://github.com/superseriousbusiness/gotosocial/issues/1125
    'one-address-limited': { shape, group: 'partial', cause: inNamespace('front'), line: /limiting requests/ },
    // The CronJob names an image that does not exist, so its Job never starts.
    // Report: https://github.com/kubernetes/kubernetes/issues/58748
    'dump-image-missing': { shape: withDump, group: 'background', cause: inNamespace('dump') },
    // The CronJob is pointed at a replica's Service, behind which nothing listens.
    // Report: https://github.com/reactive-tech/kubegres/issues/143
    'dump-from-absent-replica': {
      shape: withDump,
      group: 'background',
      cause: inNamespace('dump|db-replica'),
      line: /connection to server/,
    },
    // The public Service targets a port name that the router lacks.
    // Report: https://github.com/goauthentik/helm/pull/104
    'public-port-mismatch': { shape, group: 'before-router', cause: String.raw`\btraefik/records-#\b` },
    ...further.recordsRows,
    ...scored.recordsRows,
  },
});

const inProject = (services: string): string => String.raw`\btalk#[/-](?:${services})\b`;

/**
 * On one Docker host, HAProxy (`proxy`) passes a visit to the comment server Isso in Gunicorn (`comments`), which stores
 * comments in SQLite. The service `backup` copies the database every 30 seconds.
 */
export const talk = defineStack({
  ...times,
  rig: 'talk',
  packages: { ...imagePackages, netbase: '/etc/protocols' },
  site: String.raw`\b(?:site-|talk)#\b|(?:port |:)80##\b`,
  frontPage: String.raw`\bsite-#\b|:80##\b`,
  pagesOf: () => [
    { path: '?uri=/news&limit=5', perMinute: 60 },
    { path: 'js/embed.min.js', perMinute: 25, followsRedirect: true },
    jsonPost('count', ['/welcome', '/news'], 25),
    jsonPost('new?uri=/news', { title: 'News', text: 'Thanks for the *article*.' }, 10),
  ],
  rows: {
    [control]: { shape },
    'proxy-reloaded': { shape },
    'workers-replaced': { shape },
    'retention-raised': { shape },
    'integrity-check': { shape },
    'restart-policy-changed': { shape },
    // A backup pauses the application, fails, and never resumes the application.
    // Report: https://github.com/Start9Labs/start-technologies/issues/2388
    'left-paused': { shape, group: 'total', cause: inProject('comments') },
    // A new image listens only on the loopback address.
    // Report: https://github.com/movim/movim_docker/issues/40
    'loopback-release': { shape, group: 'total', cause: inProject('comments') },
    // The list of blocked paths gets the entry "/".
    // Summary: Google, January 2009
    'everything-blocked': { shape, group: 'total', cause: inProject('proxy') },
    // Root owns the database file, so the application can only read.
    // Report: https://github.com/isso-comments/isso/issues/710
    'database-file-read-only': { shape, group: 'partial', cause: inProject('comments'), line: /readonly database/ },
    // The spam guard is switched on, and counts all visitors of one network as one author.
    // Report: https://github.com/isso-comments/isso/issues/35
    'spam-guard': { shape, group: 'partial', cause: inProject('comments') },
    // The log of a batch job fills the disk of the database.
    // Summary: Tarsnap
    'log-fills-disk': {
      shape: 'small-disk',
      group: 'partial',
      cause: String.raw`/srv/talk#/data\b|${inProject('comments')}`,
      line: /disk is full/,
    },
    // A staging project joins the network with the same service name, and gets half of the requests.
    // Report: https://github.com/moby/moby/issues/43016
    'shared-alias': { shape, group: 'partial', cause: inProject('comments|staging') },
    // A forgotten SQLite shell holds the write lock.
    // Report (another program holds the lock): https://github.com/giorginolab/zotfile_doctor/issues/6
    'write-lock-held': { shape, group: 'partial', cause: inProject('comments'), line: /database is locked/ },
    // An interrupted backup leaves its lock behind, so every later backup is skipped.
    // Report: https://github.com/GameServerManagers/LinuxGSM/issues/2916
    'stale-backup-lock': { shape, group: 'background', cause: inProject('backup'), line: /File exists/ },
    // A firewall rule drops connections from outside to the published port.
    // Summary: Stack Overflow, August 2014
    'public-port-dropped': { shape, group: 'before-router', cause: String.raw`${inProject('proxy')}|\bport 80##\b` },
    ...further.talkRows,
    ...scored.talkRows,
  },
});
