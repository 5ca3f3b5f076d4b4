import { statSync } from 'node:fs';
import type { Finding } from '@starling/contract';
import { describe, expect } from 'vitest';
import { isThorough } from '../../support/repetitions.js';
import { TestHosts, incident } from './fleet/fleet.js';

/** The node keeps its state on /srv, so `state-unsaved` is a victim if the node writes while that disk is full. */
const isUnsavedVictim = ({ cause, role }: Finding) => cause === 'state-unsaved' && role === 'affected';

incident('a full disk is one message, and its end is another', async () => {
  const fleet = await TestHosts.start({ hosts: 3 });

  await fleet.host(2).fillDisk();
  await fleet.untilFindings([/^host-2: \/srv is [\d.]+ % full/], undefined, isUnsavedVictim);
  const { code, output } = await fleet.starling('status');
  expect(output).toMatch(/^\/srv on host-2 is (?:nearly )?full \(since .*\)(?:, which affects host-2)?\.\n/);
  expect(code).toBe(3);
  await fleet.untilMessage(/full/);

  await fleet.host(2).emptyDisk();
  await fleet.untilWell();
  await fleet.untilMessage(/^Resolved/);
  await fleet.finalTexts();
  // Unlike a chat, a webhook gets a request of its own for a victim that joins an incident later.
  const messages = fleet.messages.filter(({ findings }) => findings.length === 0 || !findings.every(isUnsavedVictim));
  expect(messages.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^\/srv on host-2 is (?:nearly )?full \([\d.]+ % in use\)/),
    expect.stringMatching(/^Resolved: \/srv on host-2\b.* has free space again/),
  ]);
});

describe.runIf(isThorough)('the only sender, whose own disk is full,', () => {
  incident('repeats no message after a crash, and sends the end that it has not seen', async () => {
    const fleet = await TestHosts.start({ hosts: 2, senders: [1] });
    const host = fleet.host(1);

    await host.fillDisk();
    // After one large file, ext4 still has a few blocks, which are enough for the state files.
    await host.namespace.run('for i in $(seq 2000); do echo >/srv/small-$i 2>/dev/null || break; done; sync -f /srv');
    await fleet.untilMessage(/full/);
    await fleet.finalTexts(2_000);
    // Only a file that was written into the reserve has the size of the reserve.
    expect(statSync(host.pathOf('/srv/starling/notifications.json')).size).toBe(131_072);
    await host.crash();
    await host.start();
    // A sender waits 17.5 s after its start.
    await fleet.finalTexts(30_000);

    await host.crash();
    await host.emptyDisk();
    await host.start();
    await fleet.untilMessage(/^Resolved.*free space/);
    expect((await fleet.finalTexts()).filter((text) => text.includes('/srv on host-1'))).toEqual([
      expect.stringMatching(/^\/srv on host-1 is (?:nearly )?full \([\d.]+ % in use\)/),
      expect.stringMatching(/^Resolved: \/srv on host-1\b.* has free space again/),
    ]);
    expect(host.output).not.toMatch(/(?:state of notifications|list of recent incidents) cannot be/);
  });
});
