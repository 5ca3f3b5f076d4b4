/** No incident can flood a chat, whatever its findings do. */
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { stallsKind } from '../../records/stalls.ts';
import { DeliveryError } from './delivery-queue.ts';
import { SenderNetwork } from './notifier.fixture.ts';

const disk = findingOf('a', 'filesystem-full:/');
const victimOf = (cause: Finding, finding: Finding): Finding => ({
  ...finding,
  role: 'affected',
  causeKey: cause.key,
  certainty: 'possible',
});
const warning = (number: number): Finding =>
  victimOf(disk, findingOf('a', `unit-failed:${number}`, { severity: 'warning' }));
const check = (name: string): Finding =>
  findingOf('', `check-down:${name}`, { subject: { type: 'network', nodes: [], name }, evidence: { check: name } });
const secondsOf = ({ receivers }: SenderNetwork): number[] => receivers.chat.requests.map(({ second }) => second);

/** Gives the full disk a new victim every 20 s. */
async function churn(network: SenderNetwork, seconds: number): Promise<void> {
  for (let count = 0; 20 * count < seconds; count++) {
    network.findings = [disk, ...Array.from({ length: count }, (_, number) => warning(number))];
    await network.run(20);
  }
}

it('the pauses between the updates of an incident double, whichever sender has sent the previous update', async () => {
  const network = await SenderNetwork.start(2, 'slack:http://chat');
  network.receivers.chat.errorFor = (sender) =>
    sender === `sender-${network.told.length % 2}` ? new DeliveryError('down') : null;
  await churn(network, 600);
  const notes = network.receivers.chat.messages.map(({ items }) => items[0].note);
  expect(notes).toEqual([undefined, ...Array<string>(5).fill('new-harm')]);
});

it('new harm is told within two minutes, and the end at once, although updates are far apart', async () => {
  const network = await SenderNetwork.start(2, 'slack:http://chat');
  await churn(network, 520);
  const before = network.told.length;
  network.findings = [...network.findings, victimOf(disk, check('shop'))];
  await network.run(110);
  expect(network.told).toHaveLength(before + 1);
  expect(network.receivers.chat.messages.at(-1)?.items[0].incident?.affected).toContain('shop');
  network.findings = [];
  await network.run(10);
  expect(network.told.at(-1)).toBe('ended a filesystem-full:/');
});

it.each(['sender-0', 'sender-1'])('new harm is told within two minutes, although %s has stalled', async (slow) => {
  const network = await SenderNetwork.start(2, 'slack:http://chat');
  await churn(network, 260);
  const before = network.told.length;
  network.findings = [...network.findings, victimOf(disk, check('blog'))];
  while (network.told.length === before) await network.run(1);
  await network.run(1);
  network.publish(slow, stallsKind, [{ atMs: Date.UTC(2026, 11, 23) + network.nowMs, durationMs: 20_000 }]);
  network.senders.delete(slow);
  network.findings = [...network.findings, victimOf(disk, check('shop'))];
  await network.run(115);
  expect(network.receivers.chat.messages.at(-1)?.items[0].incident?.affected).toContain('shop');
});

it('harm that keeps moving to new causes sends one alert in 90 s, and no cause ends before the next is told', async () => {
  const network = await SenderNetwork.start(2, 'slack:http://chat');
  for (let number = 0; number < 21; number++) {
    const cause = findingOf('a', `unit-failed:${number}`);
    network.findings = [cause, victimOf(cause, check('shop'))];
    await network.run(20);
  }
  const alertSeconds = secondsOf(network).filter((_, index) => network.told[index]?.startsWith('begun'));
  expect(alertSeconds.length).toBeLessThanOrEqual(7);
  const statuses = network.told.map((text) => text.split(' ')[0]);
  expect(statuses.join(' ')).toMatch(/^begun( begun ended)+$/);
});

it('harm that begins and ends during a pause is named in the next update, once', async () => {
  const network = await SenderNetwork.start(2, 'slack:http://chat');
  await churn(network, 260);
  const before = network.told.length;
  const standing = network.findings;
  network.findings = [...standing, victimOf(disk, check('shop'))];
  await network.run(30);
  network.findings = standing;
  expect(network.told).toHaveLength(before);
  await network.run(400);
  expect(network.told).toHaveLength(before + 1);
  expect(network.receivers.chat.messages.at(-1)?.items[0].incident?.affected).toMatch(/for a short time: shop$/);
});

it('harm that outlasts its cause does not keep the long pause of that cause', async () => {
  const network = await SenderNetwork.start(2, 'slack:http://chat');
  network.findings = [disk, victimOf(disk, check('shop'))];
  for (let number = 0; number < 26; number++) {
    network.findings = [...network.findings, warning(number)];
    await network.run(20);
  }
  network.findings = network.findings.map((finding) => (finding.name === 'shop' ? check('shop') : finding));
  await network.run(220);
  expect(network.told).toContain('begun check-down:shop (cause-ruled-out)');
});
