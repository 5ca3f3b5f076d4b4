import type { EngineEvent } from '@starling/gossip';
import { type LogOptions, createLog } from '@starling/runtime';
import { beforeEach, describe, expect, it } from 'vitest';
import { EventLog } from './event-log.ts';

const id = 'aa'.repeat(32);
const now = { monotonicMs: 1_000, wallMs: 0 };
let lines: string[];

beforeEach(() => {
  lines = [];
});

const open = (options: LogOptions) => createLog(options, { write: (line) => void lines.push(line) });
const entries = () => lines.map((line) => JSON.parse(line) as Record<string, unknown>);

describe('EventLog', () => {
  const levelOf = (event: EngineEvent): unknown => {
    lines = [];
    new EventLog(open({ level: 'trace', format: 'json' })).onEvent(event, now);
    return entries()[0]?.['level'];
  };

  it.each<[string, EngineEvent]>([
    ['trace', { type: 'duplicate-received', origin: id, via: id }],
    ['trace', { type: 'bundle-rejected', origin: id, via: id, verdict: 'ignore', reason: 'superseded' }],
    ['debug', { type: 'bundle-rejected', origin: id, via: id, verdict: 'reject', reason: 'malformed' }],
    ['info', { type: 'member-changed', origin: id, state: 'failed', previous: 'suspect', incarnation: 1 }],
    ['info', { type: 'peer-down', connection: 1, peer: id, reason: 'x' }],
    ['warn', { type: 'limit-reached', limit: 'maxOrigins' }],
  ])('logs at level %s: %j', (level, event) => expect(levelOf(event)).toBe(level));

  it('logs the address of a peer that this node has dialled, and not the address of a peer that joins through it', () => {
    const log = new EventLog(open({ level: 'info', format: 'json' }));
    for (const direction of ['dialled', 'accepted'])
      log.onEvent(
        { type: 'peer-up', connection: 1, peer: id, direction, address: '192.0.2.1:9740' } as EngineEvent,
        now,
      );
    expect(entries().map(({ address }) => address)).toEqual(['192.0.2.1:9740', undefined]);
  });

  it('logs text of the remote side at level debug only', () => {
    new EventLog(open({ level: 'info', format: 'json' })).onEvent(
      { type: 'peer-down', connection: 1, peer: id, reason: 'buy my pills' },
      now,
    );
    expect(lines.join('')).not.toContain('pills');
    new EventLog(open({ level: 'debug', format: 'json' })).onEvent(
      { type: 'peer-down', connection: 1, peer: id, reason: 'buy my pills' },
      now,
    );
    expect(lines.join('')).toContain('pills');
  });

  it('names the peer or member that a line is about', () => {
    const log = new EventLog(open({ level: 'info', format: 'json' }), undefined, (node) => (node === id ? 'db-1' : ''));
    log.onEvent({ type: 'peer-down', connection: 1, peer: id, reason: '' }, now);
    log.onEvent({ type: 'member-changed', origin: id, state: 'failed', previous: 'alive', incarnation: 1 }, now);
    expect(entries().map((entry) => entry['name'])).toEqual(['db-1', 'db-1']);
  });

  it('logs why a node is absent if that is known', () => {
    const log = new EventLog(open({ level: 'info', format: 'json' }), () => ({ absence: 'evicted' }));
    log.onEvent({ type: 'member-changed', origin: id, state: 'left', previous: 'alive', incarnation: 1 }, now);
    log.onEvent({ type: 'member-changed', origin: id, state: 'alive', previous: 'left', incarnation: 2 }, now);
    expect(entries().map((entry) => entry['absence'])).toEqual(['evicted', undefined]);
  });

  it('logs one warning of a kind per minute, and counts the others', () => {
    const log = new EventLog(open({ level: 'info', format: 'json' }));
    for (let i = 0; i < 5; i++) log.onEvent({ type: 'limit-reached', limit: 'maxOrigins' }, now);
    log.onEvent({ type: 'limit-reached', limit: 'maxMissing' }, now);
    log.onEvent({ type: 'limit-reached', limit: 'maxOrigins' }, { ...now, monotonicMs: now.monotonicMs + 60_000 });
    expect(entries().map((entry) => [entry['limit'], entry['suppressed']])).toEqual([
      ['maxOrigins', undefined],
      ['maxMissing', undefined],
      ['maxOrigins', 4],
    ]);
  });
});
