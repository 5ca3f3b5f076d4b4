/** Who can reach the web UI, and what else a new installation does for its safety. */
import { describe, expect, it } from 'vitest';
import { readGatewaySettings } from '../../../services/gateway/src/settings.js';
import { promisedPorts } from '../../support/security-tables.js';
import { environmentOf, findObject, helmSkipReason, notes, objects, podSpecs, valueAt } from './helm.js';

const set = (values: string): string[] => ['--set', values];
/** These tests render without a cluster. test/hosts/kubernetes/readme.test.ts shows that `helm install` chooses this value. */
const closed = set('ui.access=port-forward');
const environmentWith = (pod: string, args: string[] = closed) => environmentOf(podSpecs(objects(args)).get(pod));
const listenWith = (args: string[]) => environmentWith('Deployment starling-ui', args)['STARLING_GATEWAY_LISTEN'];
const accessWith = (args: string[]) =>
  findObject(objects(args), 'Deployment', 'starling-ui').metadata.annotations?.['starling/ui-access'];

describe.skipIf(helmSkipReason !== '')(`a new installation${helmSkipReason}`, () => {
  it.each([
    ['Node', 'DaemonSet starling'],
    ['Web UI', 'Deployment starling-ui'],
  ])('listens where SECURITY.md says: %s', (program, pod) => {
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
    const policy = findObject(objects([...closed, ...set('networkPolicy.enabled=true')]), 'NetworkPolicy', 'starling');
    expect(valueAt(policy, 'spec.ingress.1')).toMatchObject({
      from: ['ui', 'test'].map((name) => ({ podSelector: { matchLabels: { 'app.kubernetes.io/component': name } } })),
      ports: [{ port: 'api' }],
    });
  });

  it.each([
    ['ui.access=cluster', true],
    ['ui.access=cluster,networkPolicy.enabled=true,networkPolicy.uiFrom[0].ipBlock.cidr=0.0.0.0/0', true],
    ['ui.access=cluster,networkPolicy.enabled=true', false],
    ['ui.token.secret.name=t', false],
    ['ui.access=port-forward', false],
  ])('with %s, says on its first screen and in doctor that every pod can use the web UI: %s', (values, isOpen) => {
    expect([
      'STARLING_GATEWAY_WARNING' in environmentWith('Deployment starling-ui', set(values)),
      'STARLING_CHART_OPEN_UI' in environmentWith('DaemonSet starling', set(values)),
    ]).toEqual([isOpen, isOpen]);
  });

  it.each([
    'ui.access=cluster',
    'ui.token.secret.name=t',
    'ui.service.type=NodePort',
    'ui.allowedHosts={own-ingress.example}',
    'ui.ingress.enabled=true,ui.ingress.hosts={b.example}',
    'ui.env.STARLING_GATEWAY_ALLOWED_HOSTS=own-ingress.example',
    'node.notify.pageUrl=https://own-ingress.example',
    'ui.readinessProbe.httpGet.port=http',
    'extraObjects[0].kind=Service,extraObjects[0].metadata.name=own,extraObjects[0].spec.selector.app\\.kubernetes\\.io/component=ui',
  ])('opens the web UI with %s', (values) => {
    expect(accessWith(set(values))).toBe('cluster');
    expect(listenWith(set(values))).toBe('0.0.0.0:8080');
  });

  it('keeps the web UI open without a cluster, because Argo CD renders an upgrade like that, and says how to close it', () => {
    expect(listenWith([])).toBe('0.0.0.0:8080');
    expect(notes([])).toContain('--set ui.access=port-forward');
  });

  it('leads an Ingress with the given class, host and certificate to the Service of the web UI', () => {
    const all = objects([
      ...set('ui.ingress.enabled=true,ui.ingress.className=nginx,ui.ingress.hosts={b.example}'),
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

  it('takes links to a port-forward for no way in, and rejects an Ingress to a private web UI', () => {
    expect(accessWith(set('node.notify.pageUrl=http://127.0.0.1:8080'))).toBe('kept');
    expect(() => objects(set('ui.access=port-forward,ui.service.type=NodePort'))).toThrow('set ui.access=cluster');
  });

  it('takes an additional object that leads no client to the web UI for no way in', () => {
    const autoscaler = 'extraObjects[0].kind=HorizontalPodAutoscaler,extraObjects[0].metadata.name=starling-ui';
    expect(accessWith(set(autoscaler))).toBe('kept');
  });

  it.each([
    ['ui.livenessProbe.httpGet.port=8080', 'use the port "metrics"'],
    ['ui.env.STARLING_GATEWAY_LISTEN=0.0.0.0:8080', 'remove that variable'],
  ])('rejects a private web UI with %s', (values, advice) => {
    expect(() => objects(set(`ui.access=port-forward,${values}`))).toThrow(advice);
  });

  it('accepts the example topic of 0.5.0 without a cluster, because Argo CD renders an upgrade like that', () => {
    expect(notes(set('node.notify.addresses={ntfy:https://ntfy.sh/my-secret-topic}'))).toContain(
      'Choose a random topic',
    );
  });

  it('announces wide silences and new mutes, and refuses the example topic', () => {
    expect(environmentWith('DaemonSet starling')['STARLING_ANNOUNCE_SILENCES']).toBe('true');
    expect(() => objects(set('node.notify.addresses={ntfy:https://ntfy.sh/YOUR-TOPIC}'))).toThrow(
      /such as ntfy:https:\/\/ntfy\.sh\/starling-[a-z\d]{24}/,
    );
  });

  it('differs from an upgrade, which keeps the web UI open and its topic, and says how to change both', () => {
    const upgrade = ['--is-upgrade', ...set('node.notify.addresses={ntfy:https://ntfy.sh/my-secret-topic}')];
    expect(listenWith(upgrade)).toBe('0.0.0.0:8080');
    expect(environmentWith('DaemonSet starling', upgrade)).not.toHaveProperty('STARLING_ANNOUNCE_SILENCES');
    expect(notes(upgrade)).toMatch(/Choose a random topic[^]*--set ui\.access=port-forward/);
    expect(listenWith(['--is-upgrade', ...set('ui.access=port-forward')])).toBe('127.0.0.1:8080');
  });
});
