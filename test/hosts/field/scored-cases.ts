/**
 * The cases of the published score, for the stacks of talk-and-records.ts. The cases are model-labelled, and a row
 * without a cause is ordinary work. Each fault names a report of its mechanism, which a model read as an excerpt.
 *
 * The circumstances were drawn by sorting each stack's faults by the SHA-256 of "fifth-blind:NAME". The first faults
 * of `talk` got early, twice, twice and restarted. The first faults of `records` got early, replaced and replaced.
 */
import type { Row } from './define-stack.ts';

const shape = 'site';
const withDump = 'with-dump';

const inProject = (services: string): string => String.raw`\btalk#[/-](?:${services})\b`;
const inNamespace = (objects: string): string => String.raw`\brecords-#/(?:${objects})\b`;

export const talkRows: Readonly<Record<string, Row>> = {
  // The script gets a new address, and its old address rightly answers with a redirect.
  'script-moved': { shape },
  // For two minutes, a crawler follows links to pages that never existed, and rightly gets 404s.
  'dead-links-crawled': { shape },
  'minor-release': { shape },
  'log-rotation-set': { shape },
  'memory-limit-set': { shape },
  'database-vacuumed': { shape },
  'newsletter-sent': { shape },
  'old-backups-deleted': { shape },
  // The application's root file system becomes read-only, so Gunicorn finds no folder for temporary files.
  // Report: https://github.com/benoitc/gunicorn/issues/2859
  'read-only-root': { shape, group: 'total', cause: inProject('comments'), line: /No usable temporary directory/ },
  // HAProxy sends the PROXY protocol to an application that expects plain HTTP.
  // Report: https://github.com/canonical/lxd/issues/5598
  'proxy-protocol-sent': {
    shape,
    group: 'total',
    cause: inProject('proxy'),
    line: /Invalid (?:request|HTTP)/i,
    circumstance: 'restarted',
  },
  // The password prompt of the staging site reaches the public site.
  // Report (noticed before the rollout): https://github.com/pathoplexus/pathoplexus/pull/208
  'staging-login': { shape, group: 'total', cause: inProject('proxy'), circumstance: 'twice' },
  // The application's service gets a new name, and the proxy still looks up the old name.
  // Report: https://github.com/Anyesh/wardrowbe/issues/124
  'service-renamed': { shape, group: 'total', cause: inProject('comments|isso') },
  // A timeout lacks its unit, so HAProxy waits for milliseconds instead of seconds, and the slower requests fail.
  // Report: https://github.com/rcbops/ansible-lxc-rpc/issues/320
  'timeout-without-unit': { shape, group: 'partial', cause: inProject('proxy') },
  // Empty cache files use up the inodes of the database's disk, so SQLite cannot create its journal.
  // Report: https://github.com/partkeepr/PartKeepr/issues/927
  'inodes-exhausted': {
    shape: 'small-disk',
    group: 'partial',
    cause: String.raw`/srv/talk#/data\b|${inProject('comments')}`,
    line: /unable to open database file|disk is full/,
  },
  // A page of an index is damaged, so writes fail while reads work.
  // Report: https://github.com/moneymanagerex/moneymanagerex/issues/5550
  'index-corrupt': { shape, group: 'partial', cause: inProject('comments'), line: /malformed/ },
  // The proxy's new rewrite of one path drops the query string, so the application rejects new comments.
  // Report: https://github.com/marklogic-community/roxy/issues/30
  'query-dropped': { shape, group: 'partial', cause: inProject('proxy') },
  // A new image lacks the program that makes the backup. The container keeps running.
  // Report: https://github.com/dani-garcia/vaultwarden/issues/1656
  'backup-tool-missing': {
    shape,
    group: 'background',
    cause: inProject('backup'),
    line: /sqlite3: not found/,
    circumstance: 'twice',
  },
  // The proxy's port is published only on the loopback address.
  // Report (a review that warns of the effect): https://github.com/aha-oida/aha-secret/pull/384
  'published-on-loopback': {
    shape,
    group: 'before-router',
    cause: String.raw`${inProject('proxy')}|\bport 80##\b`,
    circumstance: 'early',
  },
};

export const recordsRows: Readonly<Record<string, Row>> = {
  // An offer ends and its record is deleted. The visitors who still follow its link rightly get 404s.
  'offer-withdrawn': { shape: 'with-offer' },
  'release-rolled-back': { shape },
  'password-fully-rotated': { shape },
  'debug-pod': { shape },
  'table-reindexed': { shape },
  'dump-rescheduled': { shape: withDump },
  'limit-range-added': { shape },
  // A clean-up deletes Kinto's Secret, and Kinto's next pod cannot start.
  // Report: https://github.com/elastic/cloud-on-k8s/issues/545
  'secret-pruned': { shape, group: 'total', cause: inNamespace('api|database'), circumstance: 'replaced' },
  // PostgreSQL waits for a synchronous standby that does not exist. The hanging commits take all of Kinto's threads.
  // Report: https://github.com/patroni/patroni/issues/3468
  'standby-awaited': {
    shape,
    group: 'total',
    cause: inNamespace('db'),
    symptom: String.raw`\brecords-#/api: \d+ of \d+ pods`,
  },
  // An update changes the path of the data, so PostgreSQL starts with an empty database.
  // Report: https://github.com/DefectDojo/django-DefectDojo/pull/14362
  'data-path-moved': { shape, group: 'total', cause: inNamespace('db'), circumstance: 'replaced' },
  // nginx gets a limit for request bodies that long drafts exceed.
  // Report: https://github.com/openaustralia/righttoknow/issues/705
  'body-limit': { shape, group: 'partial', cause: inNamespace('front'), line: /too large body/, circumstance: 'early' },
  // The sequence of a 32-bit column reaches its maximum, so every insert fails.
  // Report: https://github.com/home-assistant/core/issues/137223
  'sequence-exhausted': { shape, group: 'partial', cause: inNamespace('db'), line: /reached maximum value/ },
  // An orphaned EndpointSlice sends half of the connections to Kinto's Service to the address of a deleted pod.
  // Report: https://github.com/kubernetes/kubernetes/issues/103804
  'stale-endpoint': { shape, group: 'partial', cause: inNamespace('api') },
  // The Ingress of a new static site also matches a path of Kinto, and answers its requests with errors.
  // Report (another router): https://github.com/cloudflare/cloudflared/issues/889
  'path-shadowed': { shape, group: 'partial', cause: inNamespace('handbook') },
  // The dump no longer runs as root, and cannot write to its volume.
  // Report: https://github.com/loomio/loomio-deploy/issues/46
  'dump-as-non-root': { shape: withDump, group: 'background', cause: inNamespace('dump'), line: /Permission denied/ },
  // The dump's pods get another label, so the NetworkPolicy of the database drops their connections.
  // Report: https://github.com/FlowFuse/flowfuse/issues/4549
  'dump-relabelled': {
    shape: withDump,
    group: 'background',
    cause: inNamespace('dump|allow-db'),
    symptom: `${inNamespace('dump')}.* cannot reach `,
    line: /Connection timed out/,
  },
  // The public Service gets the traffic policy Local, and visitors arrive at a machine without a pod of Traefik.
  // Report: https://github.com/SREGym/SREGym/pull/805
  'local-traffic-policy': { shape, group: 'before-router', cause: String.raw`\btraefik/records-#\b` },
};
