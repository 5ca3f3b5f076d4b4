/**
 * Routes, an acknowledgement and a window, with a real process, the command line and a real SMTP server. The virtual fleet
 * tests reminders, which take at least a minute.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { noRules } from '../../support/cluster-process.ts';
import { serveMail } from '../../support/mail-server.ts';
import { ProcessNetwork } from './node-process.ts';
import { poll, starling } from './notifying-hosts.ts';

it('a warning reaches only the team, and the pager gets a critical incident and its acknowledgement', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const { address, mails } = await serveMail('relay', network.authority);
  const metrics = join(network.folder, 'metrics');
  mkdirSync(metrics);
  const setMetrics = (text: string): void => {
    writeFileSync(join(metrics, 'next'), text);
    renameSync(join(metrics, 'next'), join(metrics, 'test.prom'));
  };
  const writeFile = (name: string, text: string): string => {
    writeFileSync(join(network.folder, name), text);
    return join(network.folder, name);
  };
  const policy = {
    rules: {
      queue: { metric: 'queue_length', above: 1, text: 'The queue is long' },
      orders: { metric: 'orders_lost', above: 0, critical: 0.5, keep: '0s', text: 'Orders are lost' },
      backup: { metric: 'backup_load', above: 0, text: 'The backup is busy' },
    },
    routes: { pager: { severity: 'critical' } },
    windows: { always: { from: '00:00', to: '24:00', timezone: 'UTC', rule: 'backup' } },
  };
  const host = await network.start('web-1', [], {
    STARLING_RULES: writeFile('rules.json', noRules),
    STARLING_POLICY: writeFile('policy.json', JSON.stringify(policy)),
    STARLING_TEXTFILES: metrics,
    STARLING_SAMPLE_INTERVAL: '1s',
    STARLING_API_PLAINTEXT: 'true',
    STARLING_NOTIFY: `team=${address}?to=team@example.org,pager=${address}?to=pager@example.org`,
  });
  const linesFor = (mailbox: string) => (): string[] =>
    mails
      .filter(({ recipients }) => recipients[0]?.startsWith(mailbox))
      .map(({ subject = '', text = '' }) => `${subject}\n${text.split('\n')[0]}`);
  const matching = (...patterns: RegExp[]): unknown[] =>
    patterns.map((pattern): unknown => expect.stringMatching(pattern));

  setMetrics('queue_length 5\norders_lost 1\nbackup_load 1\n');
  await expect.poll(linesFor('pager'), poll).toHaveLength(1);
  await expect.poll(linesFor('team'), poll).toHaveLength(2);
  expect(await starling(host, 'notify', 'test', '--dry-run')).toMatch(
    /pager \(on web-1\)\n {2}gets critical .*\n {2}now: web-1: Orders are lost\n$/,
  );
  const id = /(\S+) .*Orders are lost/.exec(await starling(host, 'incidents'))?.[1] ?? '';
  expect(await starling(host, 'ack', id, '--comment', 'on it')).toBe('Acknowledged: web-1: Orders are lost\n');
  await expect.poll(linesFor('pager'), poll).toHaveLength(2);
  setMetrics('queue_length 5\norders_lost 0\nbackup_load 1\n');

  const critical = /^\[Critical\] web-1: Orders are lost/;
  const after = [/^Acknowledged by .*\(on it\)/m, /\[Resolved\] web-1: Orders/];
  await expect.poll(linesFor('pager'), poll).toEqual(matching(critical, ...after));
  await expect.poll(linesFor('team'), poll).toEqual(matching(critical, /^\[Warning\] web-1: The queue/, ...after));
});
