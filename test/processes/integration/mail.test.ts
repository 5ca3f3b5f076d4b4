/** Three real senders deliver to real SMTP servers, one for each way to connect. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { noRules } from '../../support/cluster-process.ts';
import { eventually } from '../../support/eventually.ts';
import { mailModes, serveMail } from '../../support/mail-server.ts';
import { ProcessNetwork } from './node-process.ts';

it('three senders produce one mail when a problem fires, and one in the same thread when it resolves', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const servers = await Promise.all(mailModes.map((mode) => serveMail(mode, network.authority)));
  const rules = join(network.folder, 'rules.json');
  const authorityFile = join(network.folder, 'mail-ca.crt');
  writeFileSync(rules, noRules);
  writeFileSync(authorityFile, network.authority.root);
  const common = { STARLING_RULES: rules, STARLING_SAMPLE_INTERVAL: '1s' };
  const sender = {
    ...common,
    STARLING_NOTIFY: servers.map(({ address }) => `${address}?to=ops@example.org`).join(','),
    STARLING_NOTIFY_CA_FILE: authorityFile,
  };
  const first = await network.start('web-1', [], sender);
  const senders = [first];
  for (const name of ['web-2', 'web-3']) senders.push(await network.start(name, [first.address], sender));
  const victim = await network.start('db-1', [first.address], common);
  const knowAll = async () =>
    (await Promise.all(senders.map((node) => node.nodes()))).every(({ length }) => length === 4);
  await eventually('all senders know all nodes', knowAll, 60_000);

  const mailsAbout = (pattern: RegExp) =>
    servers.map(({ mails }) => mails.filter(({ subject = '' }) => pattern.test(subject)));
  const arrives = (pattern: RegExp) =>
    eventually(`every server has ${pattern}`, () => mailsAbout(pattern).every(({ length }) => length > 0), 80_000);
  await victim.kill();
  await arrives(/^\[Critical\] db-1 is missing/);
  await network.run(victim.program);
  await arrives(/^Re: \[Resolved\] db-1 is missing/);

  for (const mails of mailsAbout(/db-1 is missing/)) {
    expect(mails).toHaveLength(2);
    expect(mails[1]?.inReplyTo).toBe(mails[0]?.messageId);
  }
  expect(senders.map(({ output }) => output).join('')).not.toMatch(/word@|p%40ss|p@ss|ops@example/);
});
