/** The cases of the three stacks whose programs this project did not write. The script of each rig stages a case by its name. */
import { defineStack, hostPackages, pageAndForm } from './define-stack.ts';
import { control } from './stack.ts';

const blogPages = pageAndForm('?p=1', '', 's=hello');
const wikiPages = pageAndForm('?title=Main_Page&action=history', '?title=Special:Search', 'search=main');
const shopPages = pageAndForm('?page=2', '', 'product=1');
const gitPages = pageAndForm('explore/repos', 'user/login', 'user_name=visitor');

const onHostOfSite = (service: string): string => String.raw`^(?=.*\b(?:web|db)-#\b).*\b(?:${service})`;
const nginx = onHostOfSite('nginx|port 443');
const phpFpm = onHostOfSite(String.raw`php[\d.]*-fpm`);
const shopWeb = onHostOfSite('shop-web|port 3000');
const mariadb = onHostOfSite('mariadb|mysql|port 3306');

export const sites = defineStack({
  rig: 'sites',
  observedMs: 210_000,
  packages: { ...hostPackages, 'systemd-container': '/usr/bin/systemd-nspawn', openssl: '/usr/bin/openssl' },
  site: String.raw`\b(?:site-|web-|db-|10\.77\.0\.)#\b`,
  frontPage: String.raw`\b(?:site-#|web-#:(?:80|443))\b`,
  pagesOf: (shape) => (shape.endsWith('wiki') ? wikiPages : shape.endsWith('shop') ? shopPages : blogPages),
  rows: {
    [control]: { shape: 'blog' },
    'blog-maintenance': { shape: 'blog' },
    'wiki-maintenance': { shape: 'wiki' },
    'db-bind': { shape: 'split-wiki', cause: mariadb },
    'db-frozen': { shape: 'wiki', cause: mariadb },
    'db-stopped': { shape: 'blog', cause: mariadb },
    'db-bad-config': { shape: 'split-blog', cause: mariadb, line: /unknown variable/ },
    'db-lock': { shape: 'blog', cause: mariadb },
    'remote-db-lock': { shape: 'split-blog', cause: mariadb },
    'db-connections': { shape: 'blog', cause: mariadb, line: /Too many connections/ },
    'db-password': { shape: 'split-blog', cause: mariadb, line: /Access denied/ },
    'fpm-bad-reload': { shape: 'blog', cause: phpFpm, line: /unknown entry/ },
    'pool-exhausted': { shape: 'split-blog', cause: phpFpm },
    'plugin-fatal': { shape: 'blog', cause: phpFpm, line: /undefined function/ },
    'web-bad-config': { shape: 'blog', cause: nginx, line: /unexpected/ },
    'bad-release': { shape: 'shop', cause: shopWeb, change: '/srv/shop/current', line: /Unknown column/ },
    'hosts-file': { shape: 'split-shop', cause: '/etc/hosts' },
    'proxy-port': { shape: 'shop', cause: nginx },
    'app-bad-config': { shape: 'shop', cause: shopWeb, change: '/etc/shop/', line: /syntax error/ },
    'harmless-edit': { shape: 'shop', cause: mariadb },
    'managed-db-lock': { shape: 'managed-shop', cause: mariadb },
  },
});

const container = (service: string): string => String.raw`\b(?:blog|git)#/(?:${service})\b`;
const proxy = String.raw`${container('proxy')}|\bport 80##\b`;

export const compose = defineStack({
  rig: 'compose',
  observedMs: 210_000,
  packages: { ...hostPackages, 'dnsmasq-base': '/usr/sbin/dnsmasq', netbase: '/etc/protocols' },
  site: String.raw`\b(?:site-|blog|git)#\b|(?:port |:)80##\b`,
  frontPage: String.raw`\bsite-#\b|:80##\b`,
  pagesOf: (shape) => (shape === 'git' ? gitPages : blogPages),
  rows: {
    'table-lock': { shape: 'git', cause: container('db') },
    [control]: { shape: 'blog' },
    deployment: { shape: 'blog' },
    'one-off-tasks': { shape: 'blog' },
    killed: { shape: 'blog', cause: container('db') },
    paused: { shape: 'blog', cause: container('db') },
    'left-stopped': { shape: 'blog', cause: container('db') },
    'mariadb-lock': { shape: 'blog', cause: container('db') },
    'wrong-password': { shape: 'blog', cause: container('app|db'), line: /Access denied/ },
    'bad-plugin': { shape: 'blog', cause: container('app'), line: /undefined function/ },
    'stale-address': { shape: 'blog', cause: proxy },
    'port-conflict': { shape: 'blog', cause: proxy },
  },
});

const workload = (name: string): string => String.raw`\bblog-#/(?:${name})\b`;

export const kubernetes = defineStack({
  rig: 'kubernetes',
  observedMs: 270_000,
  packages: { curl: '/usr/bin/curl' },
  site: String.raw`\b(?:site|blog)-#\b`,
  frontPage: String.raw`\b(?:site-#|blog-#\.test)\b`,
  pagesOf: () => blogPages,
  rows: {
    [control]: { shape: 'deployment' },
    backup: { shape: 'backup' },
    rollout: { shape: 'skipper' },
    crash: { shape: 'deployment', cause: workload('wordpress') },
    replicaset: { shape: 'replicaset', cause: workload('wordpress') },
    'db-dead': { shape: 'deployment', cause: workload('db'), line: /unknown (?:variable|option)/ },
    'db-zero': { shape: 'deployment', cause: workload('db') },
    lock: { shape: 'deployment', cause: workload('db') },
    'blocked-cache': { shape: 'deployment', cause: workload('cache') },
    rotation: { shape: 'deployment', cause: workload('db|wordpress'), line: /Access denied/ },
    route: { shape: 'deployment', cause: String.raw`^(?=.*\bIngress\b).*\bblog-#\b` },
    httproute: { shape: 'httproute', cause: String.raw`^(?=.*\bHTTPRoute\b).*\bblog-#\b` },
    controller: { shape: 'skipper', cause: 'kube-system/skipper-ingress', isLate: true },
    webhook: {
      shape: 'deployment',
      cause: String.raw`^(?=.*\bwebhook\b).*\bblog-#\b`,
      symptom: workload('wordpress'),
      isLate: true,
    },
  },
});
