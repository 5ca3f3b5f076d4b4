import { describe, expect, it } from 'vitest';
import { OwnConnections } from './own-connections.ts';
import { listen, outgoing, Town } from './town.fixture.ts';

const dbAddress = '192.0.2.2';

describe('a probe of Starling', () => {
  it.each([
    ['is not subtracted from the traces of other programs if the probe was refused', true, ['app > db:6379 working']],
    ['is subtracted from the traces if the probe was accepted', false, []],
  ])('%s', async (_title, isRefused, edges) => {
    const town = new Town();
    const app = await town.add('app', outgoing(2, dbAddress, 6_379, { state: 'TIME-WAIT' }));
    town.connect(app, '192.0.2.1', await town.add('db', [listen(6_379)]), dbAddress);
    town.time.scheduler.every(5_000, () => {
      app.onOwnAttempt(dbAddress, 6_379);
      if (isRefused) app.onOwnRefusal(dbAddress, 6_379);
    });
    await town.run(5);

    expect(town.edges()).toEqual(edges);
  });
});

it('a refusal removes only the latest attempt to the refusing address and port', () => {
  const connections = new OwnConnections();
  connections.noteAttempt(dbAddress, 6_379, 0);
  connections.noteAttempt(dbAddress, 6_379, 1_000);
  connections.noteAttempt(dbAddress, 6_379, 100_000);
  connections.noteAttempt(dbAddress, 5_432, 100_000);
  connections.noteAttempt('192.0.2.3', 6_379, 100_000);
  connections.noteAttempt(dbAddress, 80, 100_000);
  connections.forgetAttempt(dbAddress, 6_379);
  connections.forgetAttempt(`::ffff:${dbAddress}`, 80);
  connections.forgetAttempt('192.0.2.9', 6_379);
  const traces = connections.tracesBy((address) => address, 100_000);

  expect(traces(dbAddress, 6_379)).toBe(2);
  expect(traces(dbAddress, 5_432)).toBe(1);
  expect(traces('192.0.2.3', 6_379)).toBe(1);
  expect(traces(dbAddress, 80)).toBe(0);
});
