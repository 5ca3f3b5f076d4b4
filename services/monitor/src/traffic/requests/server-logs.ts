/** Finds the access logs of nginx and Apache in their configurations, with the format and the sites of each log. */
import { posix } from 'node:path';
import { groupBy } from '@starling/contract';
import { parseApache } from '../entrances/servers/apache.ts';
import {
  argsOf,
  type ConfigurationFiles,
  type Directive,
  flatten,
  splitAddress,
} from '../entrances/servers/configuration.ts';
import { blocksOf, parseNginx } from '../entrances/servers/nginx.ts';
import type { DeclaredLog } from './log-files.ts';
import { commonFormat, fromApacheFormat } from './log-format.ts';
import type { SiteNames } from './site-names.ts';
import type { SourcePlan } from './sources.ts';

interface LoggedSite {
  readonly names: SiteNames;
  /** Undefined if the site has no log in a plain file. */
  readonly log: Omit<DeclaredLog, 'sites'> | undefined;
}

const maxLogs = 1_000;

export function planOfNginx(mainFile: string, files: ConfigurationFiles): SourcePlan {
  const http = blocksOf(parseNginx(mainFile, files), 'http').flat();
  const formats = new Map(
    argsOf(http, 'log_format').map(([name, ...parts]) => [name, parts.filter((part) => !/^escape=/.test(part))]),
  );
  // The packages of nginx are built with this default, and the builds of OpenResty keep their logs beside `conf`.
  const prefix = posix.dirname(posix.dirname(mainFile));
  const defaultLog = mainFile.startsWith('/etc/') ? '/var/log/nginx/access.log' : 'logs/access.log';
  const common = http.filter(({ name }) => name.startsWith('limit_'));
  const sites = blocksOf(http, 'server').flatMap((server): LoggedSite | [] => {
    const logs = [argsOf(server, 'access_log'), argsOf(http, 'access_log')].find((list) => list.length > 0);
    // A log with a condition may lack the good answers or the bad answers.
    const [path, formatName = 'combined', ...logOptions] =
      (logs ?? [[defaultLog]]).find(
        ([file = '', ...options]) =>
          !/^(?:off$|syslog:|\/dev\/)|\$/.test(file) && !options.some((option) => /^(?:if=|gzip)/.test(option)),
      ) ?? [];
    const names = namesOf(argsOf(server, 'server_name').flat());
    // A server that only redirects has no requests worth a gap.
    if (path === undefined && argsOf(server, 'return').length > 0) return [];
    const format = formats.get(formatName)?.join('').replaceAll('\\"', '"').replaceAll('\\t', '\t') ?? commonFormat;
    const traits = {
      format,
      isBuffered: delaysLines(logOptions),
      hasRateLimit: limitsWith503([...common, ...flatten(server)]),
    };
    return { names, log: path === undefined ? undefined : { path: posix.resolve(prefix, path), ...traits } };
  });
  const plan = planOf(sites);
  const counted = new Set(sites.map(({ log }) => log?.path));
  const isCounted = (file: string): boolean =>
    /^(?:off|\/dev\/null)$/.test(file) || counted.has(posix.resolve(prefix, file));
  // The logs of a location replace the logs of its site. A location whose log is off is left out on purpose.
  const hasUncountedLocation = blocksOf(http, 'server')
    .flatMap(locationsIn)
    .map((location) => argsOf(location, 'access_log'))
    .some((logs) => logs.length > 0 && !logs.some(([file = '']) => isCounted(file)));
  if (plan.type !== 'files' || !hasUncountedLocation) return plan;
  return {
    gap: { reason: 'no-access-log', text: 'a location with its own access_log lacks that of its site' },
    ...plan,
  };
}

/** A buffer that is written within a few seconds delays no line beyond its step. */
function delaysLines(logOptions: readonly string[]): boolean {
  const isSoonWritten = logOptions.some((option) => /^flush=(?:\d+ms|[12]?\ds?)$/.test(option));
  return !isSoonWritten && logOptions.some((option) => option.startsWith('buffer='));
}

function limitsWith503(directives: readonly Directive[]): boolean {
  return ['limit_req', 'limit_conn'].some((limit) => {
    const [status = '503'] = argsOf(directives, `${limit}_status`).at(-1) ?? [];
    return status === '503' && argsOf(directives, limit).length > 0;
  });
}

function locationsIn(block: readonly Directive[]): (readonly Directive[])[] {
  return blocksOf(block, 'location').flatMap((location) => [location, ...locationsIn(location)]);
}

export function planOfApache(mainFile: string, files: ConfigurationFiles): SourcePlan {
  const all = parseApache(mainFile, files);
  const root = argsOf(all, 'serverroot')[0]?.[0] ?? posix.dirname(mainFile).replace(/\/conf$/, '');
  const logOf = (block: readonly Directive[]): LoggedSite['log'] => {
    const logs = [argsOf(block, 'customlog'), argsOf(all, 'customlog')].find((list) => list.length > 0) ?? [];
    // A condition such as `env=!dontlog` only leaves some requests out.
    const [file, given = ''] =
      logs.find(([path = '', , condition = 'env=!']) => !/^(?:\||\/dev\/)/.test(path) && /^env=!/.test(condition)) ??
      [];
    if (file === undefined) return undefined;
    const format = argsOf([...block, ...all], 'logformat').find(([, name]) => name === given)?.[0] ?? given;
    // Debian sets the variable in the server's environment, and Red Hat's folder `logs` is a link.
    const path = posix
      .resolve(root, file.replace('${APACHE_LOG_DIR}', '/var/log/apache2'))
      .replace(/^\/etc\/httpd\/logs\//, '/var/log/httpd/');
    const isBuffered = argsOf(all, 'bufferedlogs').some(([value = '']) => value.toLowerCase() === 'on');
    return path.includes('$') ? undefined : { path, format: fromApacheFormat(format), isBuffered };
  };
  const hosts = blocksOf(all, 'virtualhost');
  return planOf(
    (hosts.length > 0 ? hosts : [all]).map((block) => {
      const names = [...argsOf(block, 'servername'), ...argsOf(block, 'serveralias')].flat();
      return {
        names: namesOf(names.map((name) => splitAddress(name.replace(/^\w+:\/\//, '')).host)),
        log: logOf(block),
      };
    }),
  );
}

function planOf(sites: readonly LoggedSite[]): SourcePlan {
  const logged = sites.flatMap(({ names, log }) => (log === undefined ? [] : { names, ...log }));
  const logs = [...groupBy(logged, ({ path }) => path).values()].map((ofLog) => ({
    path: ofLog[0].path,
    format: ofLog[0].format,
    sites: ofLog.map(({ names }) => names),
    ...(ofLog.some(({ isBuffered }) => isBuffered) && { isBuffered: true }),
    ...(ofLog.some(({ hasRateLimit }) => hasRateLimit) && { hasRateLimit: true }),
  }));
  const loggedNames = new Set(logged.flatMap(({ names }) => names));
  // A nameless site without a log is a status page, or turns strangers away.
  const lacksLog = sites.some(({ names }) => names.some((name) => name !== '' && !loggedNames.has(name)));
  if (logs.length === 0) return { type: 'none', gap: { reason: 'no-access-log' } };
  const gap =
    logs.length > maxLogs
      ? ({ reason: 'limit', text: `a node reads at most ${maxLogs} access logs of a server` } as const)
      : lacksLog && ({ reason: 'no-access-log', text: 'some of its sites write no access log into a file' } as const);
  return { type: 'files', logs: logs.slice(0, maxLogs), ...(gap && { gap }) };
}

/** `_` and `localhost` are the conventional names of the default site. `.example.org` also stands for `example.org`. */
function namesOf(declared: readonly string[]): SiteNames {
  const names = declared
    .map((name) => name.toLowerCase())
    .flatMap((name) => (name.startsWith('.') ? [name.slice(1), `*${name}`] : name))
    .filter((name) => !['', '_', '*', 'localhost'].includes(name));
  return names.length === 0 ? [''] : names;
}
