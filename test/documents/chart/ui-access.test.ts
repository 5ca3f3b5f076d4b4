/** Who can reach the web UI. */
import { describe, expect, it } from 'vitest';
import { readGatewaySettings } from '../../../services/gateway/src/settings.ts';
import { promisedPorts } from '../../support/security-tables.ts';
import { environmentOf, findObject, helmSkipReason, notes, objects, podSpecs, valueAt } from './helm.ts';

const set = (values: string): string[] => ['--set', values];
const environmentWith = (pod: string, args: string[] = []) => environmentOf(podSpecs(objects(args)).get(pod));
/** Reads the environment of the web UI as the gateway does. @throws if the gateway would not start */
const gatewayWith = (values: string) => readGatewaySettings(environmentWith('Deployment starling-ui', set(values)), []);
const ingress = 'ui.ingress.enabled=true,ui.ingress.hosts={b.example}';
const route = 'ui.httpRoute.enabled=true,ui.httpRoute.hostnames={b.example},ui.httpRoute.parentRefs[0].name=g';

describe.skipIf(helmSkipReason !== '')(`an installation${helmSkipReason}`, () => {
  it.each([
    ['Node', 'DaemonSet starling'],
    ['Web UI', 'Deployment starling-ui'],
  ])('listens where the manual says: %s', (program, pod) => {
    const ports = Object.entries(environmentWith(pod)).flatMap(([variable, address = '']) =>
      variable.endsWith('_LISTEN')
        ? `TCP ${address.split(':')[1]} ${address.startsWith('127.') ? 'loopback' : 'open'}`
        : [],
    );
    expect(ports.sort()).toEqual(promisedPorts('Kubernetes', { program }).filter((port) => port.startsWith('TCP')));
  });

  it('tests itself through a gateway of its own, which its network policy lets reach the nodes', () => {
    const environment = environmentWith('Pod starling-test');
    expect(environment).not.toHaveProperty('URL');
    expect(readGatewaySettings(environment, []).targets[0].url.host).toBe('starling-api.demo.svc.cluster.local:9741');
    const policy = findObject(objects(set('networkPolicy.enabled=true')), 'NetworkPolicy', 'starling');
    expect(valueAt(policy, 'spec.ingress.1')).toMatchObject({
      from: ['ui', 'test'].map((name) => ({ podSelector: { matchLabels: { 'app.kubernetes.io/component': name } } })),
      ports: [{ port: 'api' }],
    });
  });

  it.each([
    ['ui.ingress', ingress],
    ['ui.httpRoute', route],
    ['ui.service.type=NodePort', 'ui.service.type=NodePort'],
    ['ui.service.type=LoadBalancer', 'ui.service.type=LoadBalancer'],
    ['ui.access=cluster', 'ui.access=cluster'],
    ['ui.allowedHosts', 'ui.allowedHosts={own-ingress.example}'],
    ['ui.env.STARLING_GATEWAY_ALLOWED_HOSTS', 'ui.env.STARLING_GATEWAY_ALLOWED_HOSTS=own-ingress.example'],
    ['ui.env.STARLING_GATEWAY_LISTEN', 'ui.env.STARLING_GATEWAY_LISTEN=0.0.0.0:8080'],
  ])('opens the web UI through %s only with a token, or with the scope none', (name, values) => {
    for (const scope of ['all', 'write'])
      expect(() => objects(set(`${values},ui.token.scope=${scope}`))).toThrow(`ui.token.secret.name: with ${name},`);
    const listen = { host: '0.0.0.0' };
    expect(gatewayWith(`${values},ui.token.secret.name=t`)).toMatchObject({
      listen,
      tokenFile: '/etc/starling/token/token',
      tokenScope: 'all',
    });
    expect(gatewayWith(`${values},ui.token.scope=none`)).toMatchObject({ listen, tokenScope: 'none' });
  });

  it.each([
    ['ui.replicas=1', '127.0.0.1', 'none'],
    ['ui.token.scope=none', '127.0.0.1', 'none'],
    ['node.notify.pageUrl=https://own-ingress.example,ui.service.annotations.a=b', '127.0.0.1', 'none'],
    ['ui.token.secret.name=t', '0.0.0.0', 'all'],
    ['ui.token.secret.name=t,ui.token.scope=write', '0.0.0.0', 'write'],
    ['ui.token.secret.name=t,ui.access=port-forward', '127.0.0.1', 'all'],
    [`${ingress},ui.env.STARLING_GATEWAY_TOKEN_FILE=/vault/token`, '0.0.0.0', 'all'],
  ])('with %s, has a web UI that listens on %s with the scope %s', (values, host, tokenScope) => {
    expect(gatewayWith(values)).toMatchObject({ listen: { host }, tokenScope });
  });

  it('gives the token to the test of an open web UI', () => {
    const environment = environmentWith('Pod starling-test', set('ui.token.secret.name=t'));
    expect(Object.keys(environment)).toEqual(expect.arrayContaining(['URL', 'TOKEN']));
  });

  it('has short notes without a warning by default, and warns that pods can bypass a login', () => {
    expect(notes().trim().split('\n').length, notes()).toBeLessThanOrEqual(12);
    expect(notes()).not.toContain('WARNING');
    expect(notes(set(`${ingress},ui.token.scope=none`))).toContain('every pod can bypass your login');
  });

  it('leads an Ingress with the given class, host and certificate to the Service of the web UI', () => {
    const all = objects([
      ...set(`${ingress},ui.ingress.className=nginx,ui.token.secret.name=t`),
      ...set('ui.ingress.tls[0].secretName=web-ui,ui.ingress.tls[0].hosts={b.example}'),
    ]);
    const service = { name: 'starling-ui', port: { name: 'http' } };
    expect(findObject(all, 'Ingress')['spec']).toEqual({
      ingressClassName: 'nginx',
      tls: [{ secretName: 'web-ui', hosts: ['b.example'] }],
      rules: [{ host: 'b.example', http: { paths: [{ path: '/', pathType: 'Prefix', backend: { service } }] } }],
    });
    expect(valueAt(findObject(all, 'Service', service.name), 'spec.ports.0')).toMatchObject(service.port);
  });

  it.each([
    ['ui.access=port-forward,ui.service.type=NodePort', 'set ui.access=cluster'],
    ['ui.access=port-forward,ui.env.STARLING_GATEWAY_LISTEN=0.0.0.0:8080', 'remove that variable'],
    ['ui.access=port-forward,ui.allowedHosts={a.example}', 'ui.token.secret.name: with ui.allowedHosts'],
    ['ui.livenessProbe.httpGet.port=8080', 'use the port "metrics"'],
    ['ui.token.secret.name=t,ui.token.scope=none', 'remove the token'],
  ])('rejects %s', (values, advice) => {
    expect(() => objects(set(values))).toThrow(advice);
  });
});
