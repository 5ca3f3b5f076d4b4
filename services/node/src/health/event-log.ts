import type { EngineEvent, NodeId, Now } from '@starling/gossip';
import type { Level, Log } from '@starling/runtime';

/** Warnings of one kind are logged at most once per interval; the next one reports how many were suppressed. */
const warningIntervalMs = 60_000;

const memberTexts = {
  joined: 'Node joined',
  alive: 'Node is alive',
  suspect: 'Node is suspect',
  failed: 'Node is missing',
  left: 'Node left',
} as const;

/** Lines with the same `throttleKey` are throttled together. Peers must not be able to choose new keys. */
type Line = readonly [level: Level, text: string, fields: object, throttleKey?: string];

/**
 * Logs the events of the engine.
 * - error: this node cannot do its job
 * - warn: a person may have to act
 * - info: changes that belong in a timeline
 * - debug: deviations
 * - trace: single records and messages
 *
 * A line about a member has the member's name. Other text that peers choose, such as a close reason, appears at debug
 * and below only.
 */
export class EventLog {
  readonly #log: Log;
  readonly #factsOf: (origin: NodeId) => object;
  readonly #nameOf: (node: NodeId) => string | undefined;
  readonly #warnings = new Map<string, { loggedAtMs: number; suppressed: number }>();

  /** `factsOf` returns what is known about an absent node, as fields of the log. */
  constructor(
    log: Log,
    factsOf: (origin: NodeId) => object = () => ({}),
    nameOf: (node: NodeId) => string | undefined = () => undefined,
  ) {
    this.#nameOf = nameOf;
    this.#log = log;
    this.#factsOf = factsOf;
  }

  /** Call it for every event of the engine. */
  onEvent(event: EngineEvent, { monotonicMs }: Now): void {
    if (isHighVolume(event) && !this.#log.isLevelEnabled('trace')) return;
    const [level, text, ownFields, throttleKey] = (lines[event.type] as (event: EngineEvent) => Line)(event);
    const node = 'origin' in event ? event.origin : 'peer' in event ? event.peer : null;
    const fields = node && this.#log.isLevelEnabled(level) ? { name: this.#nameOf(node), ...ownFields } : ownFields;
    if (throttleKey !== undefined) return this.#logThrottled([level, text, fields], throttleKey, monotonicMs);
    const isAbsent = event.type === 'member-changed' && event.state !== 'alive';
    this.#log[level](isAbsent ? { ...fields, ...this.#factsOf(event.origin) } : fields, text);
    if (event.type === 'peer-down') {
      const { peer, connection, reason } = event;
      this.#log.debug({ peer, connection, reason }, 'Reason for the disconnect');
    }
  }

  #logThrottled([level, text, fields]: Line, key: string, nowMs: number): void {
    const last = this.#warnings.get(key);
    if (last !== undefined && nowMs - last.loggedAtMs < warningIntervalMs) {
      last.suppressed += 1;
      return;
    }
    this.#warnings.set(key, { loggedAtMs: nowMs, suppressed: 0 });
    this.#log[level](
      last === undefined || last.suppressed === 0 ? fields : { ...fields, suppressed: last.suppressed },
      text,
    );
  }
}

/** There may be thousands of these events per second. */
function isHighVolume({ type }: EngineEvent): boolean {
  return (
    type === 'bundle-merged' ||
    type === 'events-received' ||
    type === 'duplicate-received' ||
    type === 'message-counted'
  );
}

const lines: { readonly [Type in EngineEvent['type']]: (event: Extract<EngineEvent, { type: Type }>) => Line } = {
  'bundle-merged': ({ origin, bundle: { incarnation, sequence }, via, hops, path }) => [
    'trace',
    'Record merged',
    { origin, incarnation, sequence, via, hops, path },
  ],
  'live-record-received': ({ origin }) => ['trace', 'Live record received', { origin }],
  'question-received': ({ question: { asker } }) => ['trace', 'Question received', { asker }],
  'answer-received': ({ origin, ticket }) => ['trace', 'Answer received', { origin, ticket }],
  'question-ended': ({ ticket, wasSent }) => ['trace', 'Question ended', { ticket, wasSent }],
  'turn-granted': () => ['trace', 'Turn granted', {}],
  'events-received': ({ origin }) => ['trace', 'Events received', { origin }],
  'events-missed': ({ origin }) => ['debug', 'Events of a program are missing', { origin }],
  'budget-exceeded': ({ origin }) => [
    'warn',
    'A program sends more than its share of the budget, and its excess is dropped',
    { origin },
    'budget-exceeded',
  ],
  'duplicate-received': ({ origin, via }) => ['trace', 'Duplicate record received', { origin, via }],
  'message-counted': ({ direction, kind, bytes, bundles }) => [
    'trace',
    `Message ${direction}`,
    { direction, kind, bytes, bundles },
  ],
  'bundle-rejected': ({ origin, via, reason, verdict }) => [
    verdict === 'reject' ? 'debug' : 'trace',
    'Record rejected',
    { origin, via, reason },
  ],
  'equivocation-proven': ({ origin }) => [
    'debug',
    'Equivocation: a node signed two different records with one sequence number',
    { origin },
  ],
  'leaf-reused': ({ first, second }) => [
    'warn',
    'Two nodes use the same leaf certificate: issue one for each',
    { first, second },
    'leaf-reused',
  ],
  'credential-admitted': ({ origin, facts: { uri, notAfterMs } }) => [
    'debug',
    'Credential admitted',
    { origin, uri, notAfter: new Date(notAfterMs).toISOString() },
  ],
  'own-identity-conflict': ({ incarnation, sequence }) => [
    'debug',
    "Received a record signed with this node's key that this process did not publish",
    { incarnation, sequence },
  ],
  'member-changed': ({ origin, state, previous, incarnation }) => [
    'info',
    memberTexts[previous === null && state === 'alive' ? 'joined' : state],
    { origin, state, previous, incarnation },
  ],
  'member-unheard': ({ origin }) => ['trace', 'Only old records of a node have arrived', { origin }],
  'member-untrusted': ({ origin }) => ['warn', 'The certificate of a node is no longer trusted', { origin }],
  'forgotten-member-listed': ({ nodeId }) => ['debug', 'A peer still lists a forgotten node', { origin: nodeId }],
  'member-forgotten': ({ origin }) => ['info', 'Node forgotten', { origin }],
  'dial-failed': ({ address, reason }) => ['debug', 'Connection attempt failed', { address, reason }],
  // Everybody who joins dials a seed, whose log must not become a list of all addresses.
  'peer-up': ({ peer, connection, direction, address }) => [
    'info',
    'Peer connected',
    { peer, connection, direction, ...(direction === 'dialled' && { address }) },
  ],
  'peer-down': ({ peer, connection }) => ['info', 'Peer disconnected', { peer, connection }],
  'peer-push-changed': ({ peer, push }) => ['debug', `Broadcast link is now ${push}`, { peer, push }],
  'peer-refused': ({ peer, connection, reason }) => [
    'warn',
    'Rejected a connection',
    { peer, connection, reason },
    `peer ${reason}`,
  ],
  'limit-reached': ({ limit }) => [
    'warn',
    'Limit reached, data was dropped (spec/PROTOCOL.md section 11)',
    { limit },
    `limit ${limit}`,
  ],
  'anti-entropy-ended': ({ peer, received, sent }) => [
    received > 0 ? 'debug' : 'trace',
    'Anti-entropy exchange completed',
    { peer, received, sent },
  ],
  'catch-up-changed': ({ isActive, hasPresent }) => {
    if (hasPresent === true) return ['info', 'The present state of all members is known; their histories follow', {}];
    return ['info', isActive ? 'Catching up with the network' : 'Catching up ended', {}];
  },
  'slowdown-changed': ({ factor }) => [
    'info',
    factor > 1
      ? 'This node works at reduced speed, because its timers have fired late. Check the load and the CPU limit'
      : 'This node works at full speed again',
    { factor },
  ],
  'views-compared': ({ agreeing, total, views }) => ['trace', 'Views compared', { agreeing, total, views }],
};

/** Logs how many processes use the key of a node. The events of each conflict appear at level debug only. */
export function logKeyUse(
  log: Log,
  {
    node,
    isSelf,
    use,
  }: { readonly node: NodeId; readonly isSelf: boolean; readonly use: 'single' | 'unclear' | 'shared' },
): void {
  const owner = isSelf ? 'this node' : 'a node';
  if (use === 'single') log.info({ node }, `The key of ${owner} is no longer used by two processes`);
  else if (use === 'shared')
    log[isSelf ? 'error' : 'warn']({ node }, `Two processes use the key of ${owner}: stop one of them`);
  else
    log.warn(
      { node },
      `Others have newer records of ${owner} than its own: its data directory was restored, or another process uses its key`,
    );
}
