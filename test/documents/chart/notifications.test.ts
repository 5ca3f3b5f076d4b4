/** The values for notifications, and the token of the visualizer. */
import { describe, expect, it } from 'vitest';
import { environmentOf, helmSkipReason, notes, objects, podSpecs } from './helm.js';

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
