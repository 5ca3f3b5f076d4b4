import { describe, expect, it } from 'vitest';
import { createTestAuthority } from '../../../../../test/support/authority.ts';
import { findingOf } from '../../../../../test/support/findings.ts';
import { mailModes, serveMail } from '../../../../../test/support/mail-server.ts';
import type { DeliveryError } from './delivery-queue.ts';
import { readMailAddress } from './mail-address.ts';
import { MailClient, type MailClientOptions } from './mail-client.ts';
import type { Notification } from './message.ts';
import { SenderNetwork } from './notifier.fixture.ts';
import { mail } from './receivers/mail.ts';

const authority = await createTestAuthority();
const context = { cluster: 'lab', sender: 'web-1', pageUrl: null, now: new Date() };
const text = '/dätä is full <b>\r\nBcc: other@example.org';
const message: Notification = {
  items: [{ finding: findingOf('db-1', 'filesystem-full:/data', { text }), status: 'begun', occurrence: 1 }],
};

function addressOf(url: string) {
  const address = readMailAddress(new URL(url));
  if (!address.ok) throw new Error(address.reason);
  return address.value;
}

function send(url: string, options: Partial<MailClientOptions> = {}, sent = message) {
  const client = new MailClient({ authorities: authority.root, ...options });
  return client.send(addressOf(url), mail.request(sent, context)).catch((error: DeliveryError) => error);
}

it.each([
  ['smtp://relay?to=a@b.example', { port: 25, tls: 'offered', from: 'a@b.example' }],
  ['smtp://me@b.example:pw@[::1]?to=a@b.example', { host: '::1', port: 587, tls: 'required', from: 'me@b.example' }],
  ['smtp://me:pw@mail:465?to=a@b.example&from=c@b.example', { tls: 'implicit', from: 'c@b.example' }],
  ['smtps://me:pw@mail/?to=a@b.example,c@b.example&to=d@b.example', { port: 465, to: { length: 3 } }],
])('the address %s has the usual defaults', (url, expected) => {
  expect(addressOf(url)).toMatchObject(expected);
});

it.each(mailModes)('a mail arrives over %s, and the text of a user stays text', async (mode) => {
  const { address, mails } = await serveMail(mode, authority);
  expect(await send(`${address}?to=ops+alerts@example.org,lab@example.org`)).toBeNull();
  expect(mails).toMatchObject([
    {
      recipients: ['ops+alerts@example.org', 'lab@example.org'],
      isEncrypted: mode !== 'relay',
      subject: expect.stringMatching(/^\[Critical\] db-1 has a full disk \(Starling: lab\)$/),
      text: expect.stringContaining('/dätä is full <b>'),
      // The SMTP greeting must contain a dot, since strict servers reject a bare host name such as a pod's name.
      greeting: expect.stringContaining('.'),
    },
  ]);
  expect(mails[0]?.html).toBeUndefined();
  expect(mails[0]?.user).toBe(mode === 'relay' ? undefined : 'alerts@example.org');
});

describe('a failure', () => {
  const rejecting = (responseCode: number) =>
    serveMail('relay', authority, {
      onRcptTo: ({ address }, _session, done) =>
        done(address.startsWith('gone') ? Object.assign(new Error(`${address} is unknown`), { responseCode }) : null),
    });

  it.each([
    [550, true],
    [451, false],
  ])('with reply %d has the answer of the server without the mailbox', async (code, isLasting) => {
    const error = await send(`${(await rejecting(code)).address}?to=gone@example.org`);
    expect(error).toMatchObject({ message: `the server rejects the mail: ${code} ... is unknown`, isLasting });
  });

  it('of one recipient is reported, while the other recipient gets the mail', async () => {
    const { address, mails } = await rejecting(550);
    const result = await send(`${address}?to=ops@example.org,gone@example.org`);
    expect(result).toBe('the server rejects 1 of 2 recipients: 550 ... is unknown');
    expect(mails).toMatchObject([{ recipients: ['ops@example.org'] }]);
  });

  it('of a login with an escape in its password explains the percent sign', async () => {
    const { port } = await serveMail('STARTTLS', authority);
    const result = await send(`smtp://someone:Kq%56tG@127.0.0.1:${port}?to=ops@example.org`);
    expect(result).toHaveProperty('message', expect.stringContaining('as %25'));
  });

  it('of the login repeats no password', async () => {
    const { port } = await serveMail('STARTTLS', authority);
    expect(await send(`smtp://someone:mistyped@127.0.0.1:${port}?to=ops@example.org`)).toMatchObject({
      message: 'the server rejects the login: 535 No such login: ... ...',
      isLasting: true,
    });
  });

  it('keeps the password from a server without STARTTLS, unless the address says tls=off', async () => {
    const options = { disabledCommands: ['STARTTLS'], allowInsecureAuth: true };
    const { address, mails } = await serveMail('STARTTLS', authority, options);
    expect(await send(`${address}?to=ops@example.org`)).toHaveProperty('message', expect.stringContaining('tls=off'));
    expect(mails).toEqual([]);
    expect(await send(`${address}?to=ops@example.org&tls=off`)).toBeNull();
  });

  it.each(['STARTTLS', 'implicit TLS'] as const)('of the certificate with %s names the setting', async (mode) => {
    const { address } = await serveMail(mode, authority);
    const error = await send(`${address}?to=ops@example.org`, { authorities: undefined });
    expect(error).toHaveProperty('message', expect.stringContaining('STARLING_NOTIFY_CA_FILE'));
  });

  it('of implicit TLS on a port for STARTTLS names the other scheme', async () => {
    const { address } = await serveMail('STARTTLS', authority);
    const error = await send(`${address.replace('smtp', 'smtps')}?to=ops@example.org`);
    expect(error).toHaveProperty('message', expect.stringContaining('use smtp://'));
  });

  it('of a server that never greets ends at the deadline', async () => {
    const { address } = await serveMail('relay', authority, { onConnect: () => undefined });
    expect(await send(`${address}?to=ops@example.org`, { timeoutMs: 50 })).toHaveProperty(
      'message',
      'no answer in time',
    );
  });
});

it('an update and a resolved message join the first mail, whichever sender sends them, and a new occurrence does not', async () => {
  const network = await SenderNetwork.start(3);
  const show = async (...severities: ('warning' | 'critical')[]) => {
    const since = '2026-12-23T00:00:20Z';
    network.findings = severities.map((severity) =>
      findingOf('a', 'filesystem-full:/data', { severity, since, isCondition: true }),
    );
    await network.run(30);
  };
  await show('warning');
  network.kill(network.receivers.chat.requests[0]?.sender ?? '');
  await show('critical');
  await show();
  await show('warning');

  const { address, mails } = await serveMail('relay', authority);
  for (const sent of network.receivers.chat.messages) await send(`${address}?to=ops@example.org`, {}, sent);
  const firstId = mails[0]?.messageId;
  expect(mails.map(({ subject, inReplyTo }) => [subject?.replace(/ a has .*/, ''), inReplyTo])).toEqual([
    ['[Warning]', undefined],
    ['Re: [Critical]', firstId],
    ['Re: [Resolved]', firstId],
    ['[Warning]', undefined],
  ]);
  expect(mails[2]?.references).toContain(firstId);
  expect(new Set(mails.map(({ messageId }) => messageId)).size).toBe(4);
});
