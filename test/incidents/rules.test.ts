import { rmSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { Fleet, incident } from './fleet/fleet.js';

incident('a backup job that no longer runs is one message, also across a restart of its node', async () => {
  const metric = 'backup_last_success_timestamp_seconds';
  const rule = { metric, measure: 'age', above: '25h', text: 'The backup is {value} old' };
  const fleet = await Fleet.start({ hosts: 3, rules: { 'backup-old': rule } });
  const host = fleet.host(2);
  const file = host.pathOf('/srv/metrics/backup.prom');
  const succeed = (hoursAgo: number) =>
    writeFileSync(file, `${metric} ${Math.floor(Date.now() / 1_000) - hoursAgo * 3_600}\n`);

  succeed(30);
  const [before] = await fleet.untilFindings(['host-2: The backup is 1 d 6 h old']);
  await fleet.untilMessage(/backup is/);

  const counts = await fleet.starling('rules', 'host-2');
  expect(counts.output).toContain(`backup-old: age of ${metric} above 90000 (1 series)\n  warning   ${metric}: The`);
  expect((await fleet.starling('rules', 'host-1')).output).toContain(
    `(no series)\n  doubtful  there is no metric ${metric}`,
  );

  await host.stop();
  rmSync(file);
  await host.start();
  const [after] = await fleet.untilFindings(['host-2: The backup is 1 d 6 h old']);
  // The start is corrected by an estimate of the clock offset.
  expect(Math.abs(Date.parse(after?.since ?? '') - Date.parse(before?.since ?? ''))).toBeLessThan(2_000);

  succeed(0);
  await fleet.untilWell();
  await fleet.untilMessage(/^Resolved/);
  expect(await fleet.finalTexts()).toEqual([
    expect.stringMatching(/^host-2: The backup is 1 d 6 h old/),
    expect.stringMatching(/^Resolved: host-2\b.* was: The backup/),
  ]);
});
