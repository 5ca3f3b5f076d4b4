/** Real nodes notify a real Alertmanager, and imitations of the other receivers. */
import { expect, it } from 'vitest';
import { imitatedTypes, imitateReceivers } from '../../support/receiver-imitations.ts';
import { startAlertmanager, withoutAlertmanager } from './alertmanager-process.ts';
import { poll, startHosts } from './notifying-hosts.ts';

it.skipIf(withoutAlertmanager !== '')(
  `three senders give each healthy receiver one message, while one hangs and one rejects${withoutAlertmanager}`,
  async () => {
    const [alertmanager, { addressOf, outcomes }] = [await startAlertmanager(), await imitateReceivers()];
    const revoked = addressOf('slack').replace(/slack$/, 'revoked');
    const addresses = [addressOf('hanging'), ...imitatedTypes.map(addressOf), alertmanager.address, revoked];
    const { hosts, setQueue } = await startHosts(3, addresses);
    const counts = () =>
      imitatedTypes.map((type) => outcomes(type).filter(({ shown }) => shown?.includes('queue is long')).length);
    const timeouts = () => hosts.filter(({ output }) => output.includes('no answer in time')).length;

    setQueue(15);
    // By then the turns of the other two senders have passed.
    await expect.poll(timeouts, poll).toBeGreaterThan(0);
    await expect.poll(counts, poll).toEqual(imitatedTypes.map(() => 1));
    await expect.poll(alertmanager.firing, poll).toContain('host-1 queue warning');
    // Every sender tries the receiver that rejects, so one message may name several senders.
    await expect
      .poll(() => outcomes('teams').map(({ shown }) => shown), poll)
      .toContainEqual(expect.stringMatching(/notifications to slack \S+ #2(?:\n.*)?: it answered with status 404/));
    expect(counts()).toEqual(imitatedTypes.map(() => 1));

    const queueAlerts = async () => (await alertmanager.firing())?.filter((alert) => alert.includes('queue'));
    setQueue(25);
    await expect.poll(queueAlerts, poll).toEqual(['host-1 queue critical']);
    setQueue(0);
    await expect.poll(queueAlerts, poll).toEqual([]);
  },
);
