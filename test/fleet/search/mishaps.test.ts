/** Scenarios in which the search has found an alert that stayed open, or surfaces that disagreed. */
import { describe, it } from 'vitest';
import { expectRightAnswers } from './expect.ts';

describe('receivers and surfaces agree:', () => {
  it('a sender that has restarted lists a stop that another sender has announced', () =>
    expectRightAnswers({
      seed: 1023,
      parts: ['replica', 'exporter', 'script', 'short-connections'],
      steps: [
        { at: 9, act: 'freeze', on: 'host-3/app' },
        { at: 88, act: 'stop-by-mistake', on: 'host-3/postgresql' },
        { at: 93, act: 'acknowledge', on: 'latest' },
        { at: 106, act: 'maintenance', on: 'host-3/app', until: 331 },
        { at: 107, act: 'restart-sender', on: 'host-1', until: 117 },
        { at: 188, act: 'break-receiver', on: 'webhook.example', until: 222 },
      ],
      end: 548,
      senders: 2,
    }));

  it('the problems of an absent machine stay open across a restart of the senders', () =>
    expectRightAnswers({
      seed: 1075,
      parts: ['pooler', 'replica', 'cache', 'fallback-list', 'script'],
      steps: [
        { at: 25, act: 'freeze', on: 'host-2/app' },
        { at: 31, act: 'restart-sender', on: 'host-1', until: 58 },
        { at: 32, act: 'failover', on: 'host-3/postgresql' },
        { at: 179, act: 'power-cut', on: 'host-3' },
        { at: 224, act: 'add-pager', on: 'all' },
      ],
      end: 424,
      senders: 2,
    }));

  it('the last problem of an absent machine counts as part of its absence', () =>
    expectRightAnswers({
      seed: 1102,
      parts: ['replica', 'fallback-list', 'script', 'worker'],
      steps: [
        { at: 8, act: 'crash', on: 'host-1/geo' },
        { at: 38, act: 'kill-sender', on: 'host-1', until: 78 },
        { at: 44, act: 'break-receiver', on: 'webhook.example', until: 89 },
        { at: 66, act: 'stop-by-mistake', on: 'host-3/postgresql' },
        { at: 114, act: 'scan-ports', on: 'host-3', until: 119 },
        { at: 117, act: 'scan-ports', on: 'host-3', until: 122 },
        { at: 133, act: 'power-cut', on: 'host-3' },
        { at: 155, act: 'add-pager', on: 'all' },
        { at: 219, act: 'damage-sender-state', on: 'host-1', until: 274 },
      ],
      end: 526,
      senders: 2,
    }));

  it('a sender ends its own absence after the other sender has died', () =>
    expectRightAnswers({
      seed: 1142,
      parts: ['replica', 'blue-green', 'standby-balancer', 'script'],
      steps: [
        { at: 12, act: 'crash', on: 'host-2/app' },
        { at: 12, act: 'switch-colour', on: 'host-2/app', until: 78 },
        { at: 26, act: 'break-receiver', on: 'pager.example', until: 63 },
        { at: 52, act: 'switch-colour', on: 'host-2/app', until: 492 },
        { at: 56, act: 'break-receiver', on: 'pager.example', until: 87 },
        { at: 80, act: 'acknowledge', on: 'latest' },
        { at: 88, act: 'damage-sender-state', on: 'host-2', until: 146 },
        { at: 118, act: 'power-cut', on: 'host-1' },
        { at: 170, act: 'firewall', on: 'host-3/postgresql' },
      ],
      end: 512,
      senders: 2,
    }));

  it('a node that looks late to a starting sender gives no incident its id', () =>
    expectRightAnswers({
      seed: 1082,
      parts: ['fallback-list', 'standby-balancer', 'background-resets'],
      steps: [
        { at: 15, act: 'crash', on: 'host-2/geo' },
        { at: 31, act: 'fill-disk', on: 'host-1:/srv' },
        { at: 101, act: 'acknowledge', on: 'latest' },
        { at: 130, act: 'crash', on: 'host-3/postgresql', until: 251 },
        { at: 168, act: 'restart-sender', on: 'host-1', until: 222 },
        { at: 212, act: 'fill-sender-disk', on: 'host-1', until: 331 },
        { at: 229, act: 'damage-sender-state', on: 'host-2', until: 252 },
      ],
      end: 531,
      senders: 2,
    }));

  it('the message about the victim of a silenced cause has the id of that victim', () =>
    expectRightAnswers({
      seed: 92,
      parts: ['database-host', 'replica', 'cache', 'exporter', 'server-checks', 'background-resets'],
      steps: [
        { at: 24, act: 'crash', on: 'host-1/exporter' },
        { at: 34, act: 'silence', on: 'host-3' },
        { at: 39, act: 'crash', on: 'host-3/app' },
        { at: 75, act: 'fill-disk', on: 'host-4:/', until: 223 },
        { at: 113, act: 'maintenance', on: 'host-2/replica', until: 206 },
        { at: 121, act: 'restart', on: 'host-3/app', until: 126 },
      ],
      end: 433,
    }));
});

it('a node that has rebooted during the outage of a check groups that check as the other nodes do', () =>
  expectRightAnswers({
    seed: 16_344,
    parts: ['database-host', 'exporter', 'server-checks'],
    steps: [
      { at: 121, act: 'reboot', on: 'host-2', until: 211 },
      { at: 184, act: 'restart-sender', on: 'host-1' },
      { at: 190, act: 'add-pager', on: 'all' },
      { at: 191, act: 'lock-table', on: 'host-4/postgresql' },
    ],
    end: 300,
    senders: 1,
  }));

it('a new pager hears of an incident that is acknowledged while its sender starts', () =>
  expectRightAnswers({
    seed: 25_190,
    parts: ['database-host', 'cache', 'fallback-list', 'background-resets'],
    steps: [
      { at: 4, act: 'silence', on: 'host-1' },
      { at: 9, act: 'crash', on: 'host-1/memcached' },
      { at: 19, act: 'fill-disk', on: 'host-2:/srv' },
      { at: 78, act: 'add-pager', on: 'all' },
      { at: 97, act: 'acknowledge', on: 'latest' },
    ],
    end: 290,
    senders: 1,
  }));
