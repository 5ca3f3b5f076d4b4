/** A machine that died stays missed, whatever happens to the other nodes, until a person dismisses it. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { peekBundle, toHex } from '@starling/gossip';
import { afterEach, expect, it } from 'vitest';
import { main } from '../../services/cli/src/main.js';
import { eventually } from '../support/eventually.js';
import { failedIn, LocalNodes } from './local-nodes.js';

const dead = 'node-4';
const others = ['node-1', 'node-2', 'node-3'];
/** For a busy machine, milliseconds. */
const deadlineMs = 60_000;
let nodes: LocalNodes | null = null;

afterEach(async () => {
  await nodes?.close();
  nodes = null;
});

async function misses(name: string, missing: readonly string[]): Promise<void> {
  let seen = '';
  const isAsExpected = async () => {
    const view = await (nodes as LocalNodes).view(name);
    seen = view === null ? 'it does not answer' : `it misses ${failedIn(view).join() || 'nobody'}`;
    return view !== null && failedIn(view).join() === missing.join();
  };
  await eventually(`${name} misses ${missing.join() || 'nobody'}`, isAsExpected, deadlineMs).catch((error: Error) => {
    throw new Error(`${error.message}: ${seen}`, { cause: error });
  });
}

it('misses a dead node after all others restarted, until a person dismisses it', async () => {
  const network = (nodes = await LocalNodes.start(4, 0.9));
  await network.agree();
  const deadId = (await network.view('node-1'))?.nodes.find(({ name }) => name === dead)?.id ?? '';
  network.member(dead).kill();
  for (const name of others) await misses(name, [dead]);
  for (const name of others) {
    await network.member(name).stop(5_000);
    await network.member(name).start();
    await misses(name, [dead]);
  }
  const hasSaved = (name: string) => {
    const file = join(network.places.dataOf(name), 'nodes.json');
    if (!existsSync(file)) return false;
    const { bundles } = JSON.parse(readFileSync(file, 'utf8')) as { bundles: { bytes: string }[] };
    return bundles.some(
      ({ bytes }) => toHex(peekBundle(Buffer.from(bytes, 'base64'))?.origin ?? new Uint8Array()) === deadId,
    );
  };
  await eventually('all to save the dead node', () => others.every(hasSaved), deadlineMs);

  // A power cut of the whole network.
  for (const name of others) network.member(name).kill();
  await Promise.all(others.map((name) => network.member(name).start()));
  for (const name of others) await misses(name, [dead]);

  const [offline = '', ...online] = [...others].reverse();
  await eventually('the last node to save the dead one again', () => hasSaved(offline), deadlineMs);
  network.member(offline).kill();
  expect(await main(['forget', dead, '--url', network.cluster.url])).toBe(0);
  for (const name of online) await misses(name, [offline]);
  const log = () => readFileSync(network.places.logOf(offline), 'utf8');
  const linesBefore = log().length;
  await network.member(offline).start();
  // It restores the dead node from its disk, and then learns that it was dismissed.
  const hasForgotten = () => /"origin":"(\w+)".*"Node forgotten"/.exec(log().slice(linesBefore))?.[1] === deadId;
  await eventually('the offline node to forget the dead one', hasForgotten, deadlineMs);
  for (const name of others) await misses(name, []);
}, 600_000);
