import { statSync } from 'node:fs';
import { describe, expect } from 'vitest';
import { TestHosts, incident } from './fleet/fleet.ts';

describe('the only sender, whose own disk is full,', () => {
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
