/** A site can lose all its visitors while every process runs, and without any server error. */
import { expect, it } from 'vitest';
import { RecordedEngine } from './rig/docker.js';
import { Fleet } from './rig/fleet.js';
import type { Machine } from './rig/machine.js';
import type { Duration } from './rig/time.js';

async function expectTexts(fleet: Fleet, duration: Duration, ...patterns: RegExp[]): Promise<void> {
  await fleet.run(duration);
  expect(fleet.takeTexts(), fleet.describe()).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
}

/** Starts a Compose project, takes it down, and brings it up without a published port. */
async function losePort(newHash: string) {
  let engine!: RecordedEngine;
  const setHash = (hash: string): unknown => engine.labels.set('proxy', { 'com.docker.compose.config-hash': hash });
  const prepare = (machine: Machine): void => {
    engine = new RecordedEngine(machine, 'kill');
    setHash('with-port');
  };
  const settings = { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock', STARLING_ENTRANCES: 'notify' };
  const fleet = await Fleet.start({ machines: [{ name: 'nas', isSender: true, prepare }], settings, warmUp: '3m' });
  const bringUp = engine.takeDown();
  await fleet.run('40s');
  setHash(newHash);
  engine.publishesPorts = false;
  bringUp();
  return { fleet, engine };
}

it('a declared port that is no longer published is an outage, which outlasts a restart of the node', async () => {
  const { fleet, engine } = await losePort('with-port');
  await expectTexts(fleet, '3m', /^Critical: the site shop-proxy:8080 on nas is down/);
  fleet.machine('nas').node.restart();
  await expectTexts(fleet, '7m');
  engine.publishesPorts = true;
  engine.takeDown()();
  // The wording depends on whether the probe or the scan of the ports sees the recovery first.
  await expectTexts(fleet, '2m', /^(?:Resolved|Nothing is affected any more): /);
  expect(fleet.sentences().join()).not.toContain('8080');
});

it('a port that the owner has removed from the Compose file sends no message', async () => {
  const { fleet } = await losePort('without-port');
  await expectTexts(fleet, '7m');
});
