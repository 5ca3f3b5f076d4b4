import { decodeText, describeIgnoredSettings, readTable, setting } from '@starling/runtime';
import { describe, expect, it } from 'vitest';
import { readHeartbeatAddress, readSinks } from './addresses.ts';
import { parseHeaders } from './headers-file.ts';

function sinksOf(text: string) {
  const sinks = readSinks(text);
  if (!sinks.ok) throw new Error(sinks.reason);
  return sinks.value;
}

it.each([
  ['https://hooks.slack.com/services/T0/B0/x', 'slack'],
  ['https://hooks.slack.com/triggers/T0/1/x', 'webhook'],
  ['webhook:https://hooks.slack.com/services/T0/B0/x', 'webhook'],
  ['https://hooks.slack.com.example.org/services/x', 'webhook'],
  ['https://discord.com/api/webhooks/1/x', 'discord'],
  ['https://discord.com/api/webhooks/1/x/slack', 'webhook'],
  ['https://chat.googleapis.com/v1/spaces/A/messages?key=k&token=t', 'googlechat'],
  ['https://a1.02.environment.api.powerplatform.com:443/powerautomate/automations/direct/workflows/1', 'teams'],
  ['https://team.cloud.mattermost.com/hooks/x', 'mattermost'],
  ['https://ntfy.sh/topic', 'ntfy'],
  ['https://api.telegram.org/bot1:x/sendMessage?chat_id=1', 'telegram'],
  ['https://api.telegram.org/bot1:x/sendMessage?chat_id=1&parse_mode=HTML', 'webhook'],
  ['https://push.example/message?token=AbCd.fGh-jKlMn0', 'gotify'],
  ['https://push.example/message?token=1', 'webhook'],
  ['https://api.pushover.net/1/messages.json?token=1', 'webhook'],
  ['smtps://ops@example.org:secret@mail.example?to=ops@example.org', 'mail'],
  ['https://a.webhook.office.com:443/webhookb2/1@2/IncomingWebhook/3', 'teams'],
  ['http://relay:8080/send?to=ops@example.org', 'webhook'],
  ['http://relay:8080/send/ops@example.org', 'webhook'],
  ['http://relay:8080/ops@example.org', 'webhook'],
  ['http://relay:8080/ops@example.org/send', 'webhook'],
  ['http://relay:2525/ops@example.org?subject=alert', 'webhook'],
  ['https://matrix.example:8448/hooks/@bot:example.org/secret', 'webhook'],
])('%s is of the type %s', (address, type) => {
  expect(sinksOf(address)[0]?.receiver.type).toBe(type);
});

it.each([
  ['http://a.example/hook/', 'http://a.example/hook/'],
  ['alertmanager:http://a.example', 'http://a.example/api/v2/alerts'],
  ['alertmanager:http://a.example/prefix/', 'http://a.example/prefix/api/v2/alerts'],
  ['alertmanager:http://a.example/api/v2/alerts', 'http://a.example/api/v2/alerts'],
  ['ntfy:https://tk_1@a.example/topic', 'https://:tk_1@a.example/topic'],
  ['https://discord.com/api/webhooks/1/x', 'https://discord.com/api/v10/webhooks/1/x?wait=true&with_components=true'],
  ['https://api.telegram.org/bot1:x?chat_id=1', 'https://api.telegram.org/bot1:x/sendMessage?chat_id=1'],
  ['gotify:https://a.example/gotify/?token=1', 'https://a.example/gotify/message?token=1'],
  ['discord:https://a.example/x?thread_id=1', 'https://a.example/x?thread_id=1&wait=true&with_components=true'],
])('%s is sent to %s', (address, url) => {
  expect(sinksOf(address)[0]?.url().href).toBe(url);
});

it('a list is split only before the next address, and its names differ and hold no secret', () => {
  const sinks = sinksOf(',ntfy:http://a.example/t?tags=a,b,https://u:secret@b.example/1, https://b.example/2,,');
  expect(sinks.map(({ name }) => name)).toEqual(['ntfy a.example', 'webhook b.example', 'webhook b.example #2']);
  expect(sinks[0]?.url().search).toBe('?tags=a,b');
  expect(JSON.stringify(sinks)).not.toContain('secret');
});

it.each([' ', '\n', '\r\n', ';', '; ', ' , '])('addresses that are separated by %j stay apart', (separator) => {
  const sinks = sinksOf(`https://a.example/hook?a=1;b=2${separator}ntfy:https://b.example/secret`);
  expect(sinks.map(({ url }) => url().href)).toEqual(['https://a.example/hook?a=1;b=2', 'https://b.example/secret']);
});

it.each(['ntfy:secret', 'htps://a.example/secret', 'slak:https://a.example/secret', 'http://', ' secret'])(
  '"%s" is rejected without being repeated',
  (address) => {
    expect(() => sinksOf(`http://a.example,${address}`)).toThrow(/^item 2: (?!.*secret)/);
  },
);

it.each([
  ['https://secret:2024#Pw@a.example/x', '%23'],
  ['https://secret:2024/P/w#@a.example/x', '%23'],
  ['https://secret:/P/w@a.example/x', '%2F'],
  ['https://secret:2024/Pw=@a.example/x', '%2F'],
  ['https://secret:2024/Pw@a.example/x', '%2F'],
  ['alertmanager:http://secret:2024/Pw@a.example:9093', '%2F'],
  ['smtp://secret@example.org:12?Pw@a.example?to=a@b.example', '%3F'],
  ['telegram:https://api.telegram.org/botsecret/sendMessage', 'chat_id'],
  ['pushover:https://api.pushover.net/1/messages.json?token=secret', 'USER_KEY'],
  ['pagerduty:https://events.pagerduty.com/v2/enqueue?routing_key=secret', '32 characters'],
  ['smtp://ops:secret@a.example', 'recipients'],
  ['smtp://a.example?to=a@b.example%0D%0ABcc:secret@c.example', 'recipients'],
  ['smtp://a.example?to=a@b.example&secret=1', 'only the parameters'],
  ['smtp://a.example?to=a@b.example&from=secret@b.example&from=c@b.example', 'more than once'],
  ['smtps://ops:secret@a.example?to=a@b.example&tls=off', 'does not apply'],
])('%s is rejected with what it lacks, and without its secret', (address, advice) => {
  expect(() => sinksOf(address)).toThrow(new RegExp(`^(?!.*secret).*${advice}`));
});

it('two heartbeat addresses are never joined into one address', () => {
  const table = { heartbeat: setting('HEARTBEAT', null, readHeartbeatAddress, '') };
  const args = ['--heartbeat', 'https://a.example/1', '--heartbeat', 'https://b.example/2'];
  expect(readTable(table, {}, args, /^$/).values.heartbeat?.url().href).toBe('https://b.example/2');
  expect(describeIgnoredSettings(table, {}, args)).toEqual([expect.stringContaining('The last one counts')]);
  expect(readHeartbeatAddress('https://a.example/1,https://b.example/2').ok).toBe(false);
});

describe('a headers file', () => {
  const sinks = sinksOf('alertmanager:https://a.example,http://b.example:8080/x');
  const file =
    '# Tenants\n\nalertmanager X-Scope-OrgID: "lab" \nA.example:443\tAuthorization: Bearer a: b # prod\nb.example X-Key:1';

  it.each([Buffer.from(file), Buffer.from(`\uFEFF${file.replaceAll('\n', '\r\n')}\r\n`, 'utf16le')])(
    'selects addresses by type or host, however it was saved',
    (bytes) => {
      expect(Object.fromEntries(parseHeaders(decodeText(bytes, 'headers'), sinks))).toEqual({
        'alertmanager a.example': { 'x-scope-orgid': 'lab', authorization: 'Bearer a: b' },
        'webhook b.example:8080': { 'x-key': '1' },
      });
    },
  );

  it.each([
    'Authorization: Bearer secret',
    'c.example X-Key: secret',
    'b.example Host: secret',
    'b.example X: “secret”',
  ])('with "%s" is rejected with the number of the line, and without the value', (line) => {
    expect(() => parseHeaders(`\n${line}`, sinks)).toThrow(/^line 2 (?!.*secret)/);
  });
});
