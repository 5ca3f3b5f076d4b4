import type { EngineEvent } from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import { listen, outgoing, Town } from './town.fixture.ts';

const dbAddress = '192.0.2.2';

/** Closes the port of a server for eight minutes. The outage ends just after a regular scan of the listeners. */
async function closePort(isClientRefused: boolean) {
  const town = new Town();
  const app = await town.add('app', outgoing(2, dbAddress, 6_379));
  const db = await town.add('db', [listen(6_379)]);
  town.connect(app, '192.0.2.1', db, dbAddress);
  await town.run(5);
  db.sockets = [];
  app.sockets = [];
  if (isClientRefused) app.rates = { ActiveOpens: 5, AttemptFails: 5 };
  await town.run(8);
  const secondsUntilListed = async (): Promise<number> => {
    db.sockets = [listen(6_379, 2)];
    let seconds = 0;
    for (; seconds < 120 && !town.portStates(db).includes('6379 open'); seconds++) await town.time.advance(1_000);
    return seconds;
  };
  return { town, app, db, secondsUntilListed };
}

describe('a port that has returned', () => {
  it('is listed after 15 s while a member cannot reach the port', async () => {
    const { town, secondsUntilListed } = await closePort(true);

    expect(town.edges()).toEqual(['app > db:6379 failing']);
    expect(await secondsUntilListed()).toBe(15);
  });

  it('is listed after the usual 30 s if its client has only stopped using the port', async () => {
    const { town, secondsUntilListed } = await closePort(false);

    expect(town.edges()).toEqual(['app > db:6379 idle']);
    expect(await secondsUntilListed()).toBe(30);
  });

  it('is listed after the usual 30 s if the member that could not reach the port has failed', async () => {
    const { town, app, db, secondsUntilListed } = await closePort(true);
    db.running.onEvent?.({ type: 'member-changed', origin: app.id, state: 'failed' } as EngineEvent, town.time.now());
    await town.run(0.5);

    expect(town.edges()).toEqual(['app > db:6379 failing']);
    expect(await secondsUntilListed()).toBe(30);
  });
});
