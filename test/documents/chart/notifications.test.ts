/** The values for notifications. */
import { describe, expect, it } from 'vitest';
import { environmentOf, helmSkipReason, objects, podSpecs } from './helm.ts';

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
    const pod = podSpecs(objects(set(values, 'ui.token.secret.name=t'))).get('DaemonSet starling');
    expect(environmentOf(pod)['STARLING_NOTIFY_PAGE_URL']).toBe(url);
  });

  it('refuses the example topic', () => {
    for (const topic of ['YOUR-TOPIC', 'my-secret-topic'])
      expect(() => objects(set(`node.notify.addresses={ntfy:https://ntfy.sh/${topic}}`))).toThrow(
        /such as ntfy:https:\/\/ntfy\.sh\/starling-[a-z\d]{24}/,
      );
  });
});
