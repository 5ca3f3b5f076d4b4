import { describe, expect, it } from 'vitest';
import { Echo, isEcho, RecentLoss } from './echo.ts';
import { parseSocketDrops } from './socket-drops.ts';

/** `a` asks `count` times. The functions say by the number of the request whether it, or its answer, is lost. */
function exchange(
  a: Echo,
  b: Echo,
  count: number,
  losesRequest: (i: number) => boolean,
  losesAnswer = (_: number) => false,
) {
  for (let i = 1; i <= count; i++) {
    a.request();
    const request = Buffer.from(a.take(1_000 * i));
    if (losesRequest(i)) continue;
    b.receive(request, 5);
    const answer = Buffer.from(b.take(5));
    if (!losesAnswer(i)) a.receive(answer, 1_000 * i + 10 + (i % 7));
  }
}

describe('Echo', () => {
  it('gives both ends the loss of each direction, and the asking end the shortest round trip', () => {
    const [a, b] = [new Echo(() => false), new Echo(() => false)];
    exchange(
      a,
      b,
      100,
      (i) => i % 10 === 3,
      (i) => i === 50 || i === 51,
    );
    const [there, back] = [
      { packets: 100, lost: 10 },
      { packets: 90, lost: 2 },
    ];
    expect(a.read()).toEqual({ roundTripMs: 10, sent: there, received: back });
    expect(b.read()).toEqual({ roundTripMs: null, sent: { ...back, packets: 89 }, received: there });
    expect(a.read()).toEqual({ roundTripMs: null, sent: { packets: 0, lost: 0 }, received: { packets: 0, lost: 0 } });
  });

  it('does not count what the own socket has dropped, at either end', () => {
    const [a, b] = [new Echo(() => false), new Echo(() => true)];
    exchange(a, b, 100, (i) => i > 10 && i < 60);
    expect(a.read().sent).toEqual({ packets: 100, lost: 0 });
    expect(b.read().received).toEqual({ packets: 100, lost: 0 });
  });

  it('does not count an echo that another one has overtaken', () => {
    const [a, b] = [new Echo(() => false), new Echo(() => false)];
    for (const bytes of [a.take(0), a.take(0)].reverse()) b.receive(Buffer.from(bytes), 0);
    expect(b.read().received).toEqual({ packets: 2, lost: 0 });
  });

  it('answers several requests once, and an answer not at all', () => {
    const [a, b] = [new Echo(() => false), new Echo(() => false)];
    for (let i = 0; i < 3; i++) {
      a.request();
      b.receive(Buffer.from(a.take(0)), 0);
    }
    const answer = b.take(0);
    a.receive(Buffer.from(answer), 0);
    expect([isEcho(answer), b.isDue, a.isDue]).toEqual([true, false, false]);
  });

  it('does not believe that the peer has seen more than was sent', () => {
    const echo = new Echo(() => false);
    echo.take(0);
    echo.receive(Buffer.alloc(22, 255), 0);
    expect(echo.read().sent).toEqual({ packets: 1, lost: 1 });
  });
});

it('the recent loss of an old connection follows a fault and its repair within about a minute', () => {
  const recent = new RecentLoss();
  const total = { packets: 0, lost: 0 };
  let nowMs = 0;
  const run = (seconds: number, lostPerStep: number) => {
    let ratio = null;
    for (let i = 0; i < seconds / 5; i++) {
      [total.packets, total.lost] = [total.packets + 10, total.lost + lostPerStep];
      ratio = recent.ratio(total, (nowMs += 5_000));
    }
    return ratio;
  };
  expect([run(600, 0), run(65, 1), run(65, 0)]).toEqual([0, 0.1, 0]);
  expect(new RecentLoss().ratio({ packets: 0, lost: 0 }, 0)).toBeNull();
});

it('the drops of a socket are found by its local port', () => {
  const table = `   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops
 1205: 0100007F:260C 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 51234 2 0000000000000000 17
 1300: 0100007F:0035 0100007F:260C 01 00000000:00000000 00:00000000 00000000     0        0 51235 2 0000000000000000 4
`;
  expect([9_740, 53, 1].map((port) => parseSocketDrops(table, port))).toEqual([17, 4, 0]);
});
