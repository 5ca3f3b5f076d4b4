/** Reads the chat as a person does: what does each line say is broken, and whom does it say is affected? */
import type { Message } from '../rig/fleet.ts';
import type { System } from './system.ts';

/** What some words of a message refer to. */
export interface Subject {
  readonly text: string;
  readonly type: 'check' | 'service' | 'path' | 'clients' | 'disk' | 'machine';
  /** The ids of the services, file systems or machines that the words can mean. A check means its target. */
  readonly ids: readonly string[];
  /** True for a victim that the message only expects to fail. */
  readonly isAtRisk?: boolean;
}

/** A numbered line below an alert. */
export interface Lead {
  readonly text: string;
  readonly subject: Subject;
  /** Present if the lead is a change. The name is empty for a change in a cluster. */
  readonly changedHost?: string;
}

/** One problem in a message. In "shop is down, because X", the subject is X, and the shop is its first victim. */
export interface Statement {
  readonly atMs: number;
  readonly level: 'critical' | 'warning' | 'ended';
  readonly line: string;
  readonly subject: Subject;
  readonly victims: Subject[];
  readonly saysBecause: boolean;
  readonly leads: Lead[];
  /** The open faults of which the message says that the subject has worked since. */
  readonly outlived: Subject[];
}

// oxlint-disable-next-line complexity
export function readChat(messages: readonly Message[], system: System): Statement[] {
  const statements: Statement[] = [];
  for (const { atMs, text } of messages) {
    let current: Statement | undefined;
    for (const line of text.split('\n')) {
      const [, label = '', rest = ''] = /^([^:]+): (.*)$/.exec(line) ?? [];
      if (/^\d\. /.test(line)) current?.leads.push(leadOf(line.slice('1. '.length), system));
      else if (/^(?:Probably |Possibly )?(?:also )?affected/i.test(label))
        current?.victims.push(...victimsIn(rest).map((words) => victimOf(words, current, system)));
      else if (label === 'At risk')
        current?.victims.push(...rest.split(', ').map((words) => ({ ...subjectOf(words, system), isAtRisk: true })));
      else if (label.startsWith('Also open'))
        current?.outlived.push(
          ...rest.split(/; (?=host-|\S+ on host-)/).map((words) => subjectOf(words.split('; ')[0] ?? '', system)),
        );
      else if (label.startsWith('Acknowledged')) current = undefined;
      else if (/^(?:Critical|Warning|Resolved|No longer|Silenced|Began and ended|Nothing is affected)/.test(label)) {
        const level = label === 'Critical' ? 'critical' : label === 'Warning' ? 'warning' : 'ended';
        const [, harm, cause = rest] = /^((?:(?!: |; ).)*?), (?:probably )?because (.*)/.exec(rest) ?? [];
        const subject = subjectOf(problemIn(cause), system);
        const victims = harm === undefined ? [] : [subjectOf(harm, system)];
        current = { atMs, level, line, subject, victims, saysBecause: harm !== undefined, leads: [], outlived: [] };
        statements.push(current);
      }
    }
  }
  return statements;
}

/** The quoted log line, the changes and the remarks after a problem name other things than its subject. */
function problemIn(sentence: string): string {
  const [problem = ''] = sentence
    .replace(/: ".*/, '')
    .replace(' could not reach ', ' cannot reach ')
    .replace(' can reach ', ' cannot reach ')
    .split(/, since |; /);
  return problem;
}

function leadOf(text: string, system: System): Lead {
  const [, changedHost = '', change] = /^Changed [^:]*?(?:, on ([\w-]+))?: (?:the Service )?(.*)/.exec(text) ?? [];
  if (change !== undefined) return { text, subject: subjectOf(change, system), changedHost };
  // A service that waits for a server, or in whose errors a client is named, is the only subject of its lead.
  const [sign = ''] = problemIn(text.replace(/^Possibly related: /, '')).split(
    / waits for | is named in | has no lasting /,
  );
  return { text, subject: subjectOf(sign, system) };
}

/** Splits a list of victims, of which one can be a list itself, such as "clients on host-1, host-2 and host-3". */
function victimsIn(list: string): string[] {
  return list.match(/clients on (?:host-\d, )+host-\d and host-\d|[^, ][^,]*/g) ?? [];
}

/** The machines that an overload of most machines lists are starved, and not down. */
function victimOf(text: string, cause: Statement | undefined, system: System): Subject {
  const isStarved = system.hosts.includes(text) && cause?.subject.text.includes('overloaded') === true;
  return isStarved ? { text, type: 'machine', ids: [`${text}:node`] } : subjectOf(text, system);
}

function subjectOf(text: string, { checks, services, hosts }: System): Subject {
  if (text.includes('overloaded')) {
    const starved = text.startsWith('most machines') ? hosts : hosts.filter((host) => text.includes(host));
    return { text, type: 'machine', ids: starved.map((host) => `${host}:node`) };
  }
  const [, server] = text.split(' cannot reach ');
  const workload = services.find(({ id, name }) =>
    [id, name].includes(/(?<=^|^the CronJob )[\w-]+\/[\w-]+/.exec(server ?? text)?.[0] ?? ''),
  );
  if (workload !== undefined) return { text, type: server === undefined ? 'service' : 'path', ids: [workload.id] };
  // On hosts, the entrance of the shop has the name of the balancer's machine and port, or the name that nginx declares.
  const isShop = /\bhost-1:80\b|\b(?:requests to|the site) shop\b/.test(text);
  const target = checks[isShop ? 'shop' : (/^[\w-]+/.exec(text)?.[0] ?? '')];
  if (target !== undefined) return { text, type: 'check', ids: [target] };
  const isPath = text.includes('cannot reach port');
  const words = isPath ? text.slice(text.indexOf('cannot reach port')) : text;
  const namedHosts = hosts.filter((host) => words.includes(host));
  const places = namedHosts.length > 0 ? namedHosts : hosts;
  if (text.startsWith('clients on')) return { text, type: 'clients', ids: places };
  const port = Number(/port (\d+)/.exec(words)?.[1]);
  const named = services.filter(({ host, name, ports }) => {
    const isNamed = Number.isNaN(port) ? new RegExp(`\\b${name}\\b`).test(words) : ports?.includes(port);
    return places.includes(host) && isNamed === true;
  });
  if (named.length > 0) return { text, type: isPath ? 'path' : 'service', ids: named.map(({ id }) => id) };
  const mountpoint = /(?:^| )(\/\w*)(?= |$)/.exec(words)?.[1];
  if (mountpoint !== undefined) return { text, type: 'disk', ids: places.map((host) => `${host}:${mountpoint}`) };
  return { text, type: 'machine', ids: places };
}
