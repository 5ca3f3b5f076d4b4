import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { containerUrl, openHostFolder } from './container.ts';
import { HostFolder } from './host-folder.ts';

it.each([
  [{}, null],
  [{ STARLING_IMAGE: 'ui', STARLING_GATEWAY_LISTEN: '0.0.0.0:8080' }, 'http://127.0.0.1:8080'],
  [{ STARLING_IMAGE: 'ui', STARLING_GATEWAY_LISTEN: '[::]:80' }, 'http://[::1]:80'],
])('the environment %j gives the gateway %s', (environment, url) => {
  expect(containerUrl(environment)).toBe(url);
});

it('in the node image, the commands use the settings and the requested certificate of the node', () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-container-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const environment = {
    STARLING_IMAGE: 'node',
    STARLING_API_LISTEN: '0.0.0.0:9741',
    STARLING_CERTIFICATES: 'request',
    STARLING_DATA_DIR: folder,
    STARLING_TRUST_DIR: folder,
  };
  const node = openHostFolder(containerUrl(environment) ?? '', environment);
  expect(node.apiUrl()).toBe('https://127.0.0.1:9741');
  expect(() => node.clientCertificate()).toThrow('This node has no certificate yet');
  writeFileSync(join(folder, 'certificate.json'), JSON.stringify({ chainPem: 'chain', keyPem: 'key' }));
  writeFileSync(join(folder, 'ca.crt'), 'root');
  expect(node.clientCertificate()).toEqual({ cert: 'chain', key: 'key', ca: 'root' });
});

it('on a Compose host without a web UI, the container of the web UI names the command that works', () => {
  const environment = { STARLING_IMAGE: 'ui', STARLING_GATEWAY_INSTALLATION: 'compose' };
  expect(() => containerUrl(environment, new HostFolder(import.meta.dirname))).toThrow('exec node starling status');
});
