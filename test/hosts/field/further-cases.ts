/**
 * Further blindly chosen cases, for the stacks of talk-and-records.ts. The cases are model-labelled, and a row
 * without a cause is ordinary work. Each fault names a report of its mechanism, which a model read as an excerpt.
 *
 * The circumstances were drawn by sorting each stack's faults by the SHA-256 of "fourth-blind:NAME". The first faults
 * of `talk` got early, twice, twice and restarted. The first faults of `records` got early, replaced and replaced.
 */
import type { Row } from './define-stack.ts';

const shape = 'site';
const withDump = 'with-dump';

const inProject = (services: string): string => String.raw`\btalk#[/-](?:${services})\b`;
const inNamespace = (objects: string): string => String.raw`\brecords-#/(?:${objects})\b`;

export const talkRows: Readonly<Record<string, Row>> = {
  'manual-backup': { shape },
  'scanner-path-blocked': { shape },
  'compression-enabled': { shape },
  'spam-deleted': { shape },
  'second-replica': { shape },
  // HAProxy's new health check gets a 404, so HAProxy takes the healthy application out of service.
  // Report: https://github.com/haproxy/haproxy/issues/2330
  'health-path-missing': {
    shape,
    group: 'total',
    cause: inProject('proxy'),
    line: /Layer7 wrong status/,
    circumstance: 'twice',
  },
  // The application gets a network of its own, and so leaves the proxy's network.
  // Report: https://github.com/nginx-proxy/nginx-proxy/issues/478
  'network-split': {
    shape,
    group: 'total',
    cause: inProject('comments'),
    change: String.raw`\btalk#_(?:backend|default)\b`,
    circumstance: 'restarted',
  },
  // HAProxy's configuration loses its last line feed, so HAProxy exits at every start.
  // Report: https://github.com/element-hq/ess-helm/issues/821
  'last-line-feed-missing': { shape, group: 'total', cause: inProject('proxy'), line: /Missing LF on last line/ },
  // HAProxy redirects plain HTTP to HTTPS, but receives every request as plain HTTP.
  // Report: https://github.com/docker-archive/dockercloud-haproxy/pull/235
  'https-redirect': { shape, group: 'total', cause: inProject('proxy') },
  // A restore copies an SQL dump over the database file, so the application cannot start.
  // Report: https://github.com/pawelsalawa/letos/issues/4757
  'dump-as-database': {
    shape,
    group: 'total',
    cause: inProject('comments'),
    symptom: inProject('backup'),
    line: /file is not a database/,
  },
  // A new image lacks the JavaScript bundle.
  // Report: https://github.com/minetest-mapserver/mapserver/issues/170
  'bundle-missing': { shape, group: 'partial', cause: inProject('comments') },
  // An imported comment is not valid UTF-8, so nobody can read its thread.
  // Report: https://github.com/coleifer/sqlite-web/issues/132
  'latin1-import': { shape, group: 'partial', cause: inProject('comments'), line: /Could not decode to UTF-8/ },
  // The proxy's new list of allowed methods omits a method that the application needs.
  // Report: https://github.com/debops/debops/pull/942
  'post-forbidden': { shape, group: 'partial', cause: inProject('proxy') },
  // The backup script is saved with Windows line endings, so its container keeps restarting.
  // Report: https://github.com/bodleian/iiif-static-choices/issues/20
  'backup-script-crlf': {
    shape,
    group: 'background',
    cause: inProject('backup'),
    line: /Syntax error|bad trap/,
    circumstance: 'twice',
  },
  // The project's only network becomes internal, so Docker no longer publishes the proxy's port.
  // Report: https://github.com/code-ministry-ltd/the-librarian/pull/376
  'network-internal': {
    shape,
    group: 'before-router',
    cause: String.raw`${inProject('proxy')}|\bport 80##\b|\btalk#_default\b`,
    circumstance: 'early',
  },
};

export const recordsRows: Readonly<Record<string, Row>> = {
  'resources-requested': { shape },
  'slow-queries-logged': { shape },
  'disruption-budget-added': { shape },
  'second-host-added': { shape },
  'reader-role-added': { shape },
  // Kinto's Service is deleted and created again, and nginx keeps the old address.
  // Report: https://github.com/cloudendpoints/esp/issues/224
  'service-recreated': { shape, group: 'total', cause: inNamespace('front|api'), line: /while connecting to upstream/ },
  // The Ingress names a middleware that does not exist, so Traefik drops the route.
  // Report: https://github.com/paperclipinc/openclaw-operator/issues/109
  'middleware-missing': {
    shape,
    group: 'total',
    cause: inNamespace('public'),
    line: /middleware .* does not exist/,
    circumstance: 'replaced',
  },
  // Kinto and its database are made read-only for maintenance, and stay read-only.
  // Report (only the database is read-only): https://github.com/jhu-bids/TermHub/issues/405
  'left-read-only': { shape, group: 'partial', cause: inNamespace('api|db') },
  // A new worker copies Kinto's label and port but does not listen, so half of the Service's connections fail.
  // Report: https://github.com/zenml-io/zenml/pull/4567
  'worker-selected': { shape, group: 'partial', cause: inNamespace('worker|api'), line: /Connection refused/ },
  // A new B-tree index cannot hold large values, so saving a long draft fails.
  // Report: https://github.com/baserow/baserow/issues/2040
  'index-rejects-drafts': {
    shape,
    group: 'partial',
    cause: inNamespace('db'),
    line: /index row size/,
    circumstance: 'replaced',
  },
  // A new location ends with a slash, so nginx redirects the path without the slash to its unreachable internal port.
  // Report: https://github.com/geolens-io/geolens/issues/1597
  'slash-redirect': { shape, group: 'partial', cause: inNamespace('front') },
  // A published table loses its replica identity when an index is created again, so PostgreSQL rejects writes.
  // Report: https://github.com/Schema-Smith/SchemaSmith/issues/407
  'replica-identity-lost': { shape, group: 'partial', cause: inNamespace('db'), line: /replica identity/i },
  // The superuser leaves a table behind that the dump's user cannot read.
  // Report: https://github.com/DH-Center-Tuebingen/Spacialist/issues/318
  'foreign-table': {
    shape: withDump,
    group: 'background',
    cause: inNamespace('dump|db'),
    line: /permission denied for table/,
  },
  // A new ResourceQuota rejects the CronJob's pods, which request no resources.
  // Report: https://github.com/enix/kube-image-keeper/issues/359
  'quota-rejects-dump': {
    shape: withDump,
    group: 'background',
    cause: inNamespace('dump|compute'),
    circumstance: 'early',
  },
  // The public Service is created again with another address, and visitors still use the old address.
  // Report: https://github.com/canonical/traefik-k8s-operator/issues/443
  'public-address-changed': { shape, group: 'before-router', cause: String.raw`\btraefik/records-#\b` },
};
