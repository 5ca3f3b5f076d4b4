/** The values for notifications, and the token of the visualizer. */
import { describe, expect, it } from 'vitest';
import { readSinks } from '../../../services/features/src/alerting/notifications/addresses.js';
import { environmentOf, helmSkipReason, notes, objects, podSpecs, renderInCluster } from './helm.js';

const set = (...values: string[]) => ['--set', values.join(',')];

describe.skipIf(helmSkipReason !== '')(`the chart${helmSkipReason}`, () => {
  it('gives the nodes headers, authorities, heartbeat, page and proxy', () => {
    const values = [
      ...[
        'addresses={teams:https://a.example/x}',
        'headersSecret.name=h',
        'caConfigMap.name=c',
        'heartbeatSecret.name=b',
      ],
      ...['pageUrl=https://page.example', 'proxy=http://proxy.example:3128'],
    ];
    const pod = podSpecs(objects(set(...values.map((value) => `node.notify.${value}`)))).get('DaemonSet starling');
    expect(environmentOf(pod)).toMatchObject({
      STARLING_NOTIFY_HEADERS_FILE: '/etc/starling/notify-headers/headers',
      STARLING_NOTIFY_CA_FILE: '/etc/starling/notify-ca/ca.crt',
      STARLING_NOTIFY_PAGE_URL: 'https://page.example',
      HTTPS_PROXY: 'http://proxy.example:3128',
    });
    const text = JSON.stringify(pod);
    expect(pod?.containers[0]?.env).toContainEqual({
      name: 'STARLING_NOTIFY_HEARTBEAT',
      valueFrom: { secretKeyRef: { name: 'b', key: 'heartbeat' } },
    });
    expect(text).toContain('{"name":"notify-headers","secret":{"secretName":"h"}}');
    expect(text).toContain('{"name":"notify-ca","mountPath":"/etc/starling/notify-ca"');
  });

  it.each([
    ['ui.ingress.enabled=true,ui.ingress.hosts={*.a.example,b.example,c.example}', 'http://b.example/'],
    ['ui.ingress.enabled=true,ui.ingress.hosts={b.example},ui.ingress.tls[0].secretName=s', 'https://b.example/'],
    [
      'ui.ingress.enabled=true,ui.ingress.hosts={b.example},node.notify.pageUrl=https://own.example',
      'https://own.example',
    ],
    ['ui.ingress.hosts={b.example}', undefined],
  ])('with %s, links in notifications lead to %s', (values, url) => {
    const pod = podSpecs(objects(set(values))).get('DaemonSet starling');
    expect(environmentOf(pod)['STARLING_NOTIFY_PAGE_URL']).toBe(url);
  });

  it('gives the token to the visualizer and to the test, and rejects a scope without one', () => {
    const pods = podSpecs(objects(set('ui.token.secret.name=t', 'ui.token.scope=all')));
    expect(environmentOf(pods.get('Deployment starling-ui'))).toMatchObject({
      STARLING_GATEWAY_TOKEN_FILE: '/etc/starling/token/token',
      STARLING_GATEWAY_TOKEN_SCOPE: 'all',
    });
    expect(environmentOf(pods.get('Pod starling-test'))).toHaveProperty('TOKEN');
    expect(() => objects(set('ui.token.scope=all'))).toThrow('all needs ui.token.secret.name');
  });

  it('warns of a visualizer that is exposed without a token', () => {
    expect(notes(set('ui.service.type=NodePort'))).toContain('WARNING: the web UI has no token');
    expect(notes(set('ui.service.type=NodePort', 'ui.token.secret.name=t'))).not.toContain('has no token');
  });
});

describe.skipIf(helmSkipReason !== '')(`an address of ntfy without a topic${helmSkipReason}`, () => {
  const rule = 'the address must end with a topic of 1 to 64 letters';
  const withAddresses = (...addresses: string[]) => [
    '--set-json',
    `node.notify.addresses=${JSON.stringify(addresses)}`,
  ];

  it.each([
    'https://ntfy.sh',
    'https://ntfy.sh/starling/secret',
    'phone=ntfy:https://a.example/topic/',
    'https://b.example/x; ntfy:http://a.example/a.b?p=/x',
  ])('is rejected by a new installation: %s', (address) => {
    expect(readSinks(address)).toMatchObject({
      value: expect.arrayContaining([expect.objectContaining({ warning: expect.stringContaining('a topic') })]),
    });
    expect(() => renderInCluster([], withAddresses(address))).toThrow(rule);
  });

  it('is not mistaken for another address', () => {
    const addresses = [
      'ntfy:https://user:a,b;c@a.example/prefix/topic_1?tags=a,b',
      'https://ntfy.sh/topic, https://a.example/?to=https://ntfy.sh',
      'webhook:https://ntfy.sh/',
      'https://ntfy.sh.example/',
      'https://ntfy.sh/other;',
    ];
    expect(renderInCluster([], withAddresses(...addresses)).notes).not.toContain(rule);
  });

  it('stays with a warning if the release has it, or if Helm cannot know that', () => {
    const old = 'ntfy:https://a.example/';
    const data = { addresses: Buffer.from(`https://b.example/x,${old}`).toString('base64') };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'starling-notify' }, data };
    const upgrade = (address: string) => renderInCluster([secret], ['--is-upgrade', ...withAddresses(address)]);
    expect(upgrade(old).notes).toContain(rule);
    expect(() => upgrade('ntfy:https://a.example')).toThrow(rule);
    expect(notes(withAddresses(old))).toContain(rule);
  });
});
