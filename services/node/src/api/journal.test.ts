import * as fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import { apiLimits } from './api-limits.ts';
import { Journal } from './journal.ts';

const event = (text: string) => ({
  type: 'joined' as const,
  node: null,
  name: null,
  time: '2026-01-01T00:00:00.000Z',
  text,
});

let firstChanges: number;
let journal: Journal;
beforeEach(() => {
  firstChanges = 0;
  journal = new Journal(() => (firstChanges += 1));
});

describe('Journal', () => {
  it('numbers frames consecutively and skips empty ones', () => {
    journal.closeFrame();
    expect(journal.sequence).toBe(0);
    journal.onPeersChanged();
    journal.closeFrame();
    journal.closeFrame();
    journal.onStatisticsChanged({ refused: false });
    journal.closeFrame();
    expect([journal.sequence, firstChanges]).toEqual([2, 2]);
  });

  it('combines frames: each changed node once, and all events', () => {
    journal.onNodeChanged('a', 'description');
    journal.onNodeChanged('c', 'state');
    journal.onTimelineEvent(event('first'));
    journal.closeFrame();
    journal.onNodeChanged('a', 'record');
    journal.onNodeChanged('b', 'record');
    journal.closeFrame();
    journal.onNodeForgotten('b');
    journal.onTimelineEvent(event('second'));
    journal.onStatisticsChanged({ refused: true });
    journal.closeFrame();
    expect(journal.since(0)).toEqual({
      sequence: 3,
      nodes: ['a', 'c'],
      states: ['a', 'c'],
      descriptions: ['a', 'c'],
      forgotten: ['b'],
      events: [event('first'), event('second')],
      findings: [],
      peersChanged: false,
      rejectionsChanged: true,
    });
    expect(journal.since(1)).toMatchObject({ nodes: ['a'], states: [], events: [event('second')] });
    expect(journal.since(3)).toMatchObject({ sequence: 3, nodes: [], events: [] });
  });

  it('omits changes of the open frame', () => {
    journal.onNodeChanged('a', 'description');
    expect(journal.since(0)?.nodes).toEqual([]);
    journal.closeFrame();
    expect(journal.since(0)?.nodes).toEqual(['a']);
  });

  it('reports the description of a node that was forgotten and returned', () => {
    journal.onNodeChanged('a', 'description');
    journal.closeFrame();
    journal.onNodeForgotten('a');
    journal.onNodeChanged('a', 'record');
    journal.closeFrame();
    expect(journal.since(1)).toMatchObject({ nodes: ['a'], descriptions: ['a'], forgotten: ['a'] });
  });

  it('returns null for evicted frames and for frames that do not exist', () => {
    for (let i = 0; i <= apiLimits.maxFrames; i++) {
      journal.onPeersChanged();
      journal.closeFrame();
    }
    expect(journal.since(0)).toBeNull();
    expect(journal.since(1)).not.toBeNull();
    expect(journal.since(journal.sequence + 1)).toBeNull();
  });

  it('limits the number of entries', () => {
    for (let frame = 0; frame < 3; frame++) {
      for (let i = 0; i < apiLimits.maxFrameEntries / 2; i++) journal.onNodeForgotten(`${frame}-${i}`);
      journal.closeFrame();
    }
    expect(journal.since(0)).toBeNull();
    expect(journal.since(1)?.forgotten).toHaveLength(apiLimits.maxFrameEntries);
    for (let i = 0; i < apiLimits.maxFrameEvents + 5; i++) journal.onTimelineEvent(event(String(i)));
    journal.closeFrame();
    const changes = journal.since(journal.sequence - 1);
    expect(changes?.events).toHaveLength(apiLimits.maxFrameEvents);
    expect(changes?.events[0]?.text).toBe('5');
  });
});

describe('a client of the journal', () => {
  it('misses no changed node, however far it lags behind', async () => {
    const step = fc.oneof(
      fc.record({ what: fc.constant('change' as const), id: fc.constantFrom('a', 'b', 'c', 'd') }),
      fc.record({ what: fc.constant('close' as const) }),
      fc.record({ what: fc.constant('read' as const) }),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const tested = new Journal(() => undefined);
        const expected = new Map<string, number>();
        const received = new Map<string, number>();
        let sequence = 0;
        const read = () => {
          const changes = tested.since(sequence);
          if (changes === null) throw new Error('too few frames for that');
          for (const id of changes.nodes) received.set(id, expected.get(id) as number);
          sequence = changes.sequence;
        };
        steps.forEach((each, i) => {
          if (each.what === 'change') {
            expected.set(each.id, i);
            tested.onNodeChanged(each.id, 'record');
          } else if (each.what === 'close') tested.closeFrame();
          else read();
        });
        tested.closeFrame();
        read();
        expect(Object.fromEntries(received)).toEqual(Object.fromEntries(expected));
      }),
    );
  });
});
