import { describe, expect, it } from 'vitest';
import { gatewayLimits } from './gateway-limits.ts';
import { SettingsError, readGatewaySettings } from './settings.ts';

const needed = {
  STARLING_GATEWAY_TARGETS: 'a=https://127.0.0.1:9741',
  STARLING_CERTIFICATE_DIR: '/certificate',
  STARLING_TRUST_DIR: '/trust',
};
const withToken = { ...needed, STARLING_GATEWAY_TOKEN_FILE: '/token' };

function errorsOf(environment: Record<string, string>, args: string[] = []): string {
  try {
    readGatewaySettings(environment, args);
  } catch (error) {
    if (error instanceof SettingsError) return error.message;
    throw error;
  }
  return '';
}

describe('the settings', () => {
  it('require the targets and the two directories only', () => {
    const settings = readGatewaySettings(needed, []);
    expect(settings).toMatchObject({
      cluster: 'starling',
      listen: { host: '127.0.0.1', port: 8080 },
      metricsListen: { host: '127.0.0.1', port: 8081 },
      targetsFile: null,
      addressFile: null,
      allowedHosts: [],
      log: { level: 'info', format: 'json' },
    });
    expect(settings.targets.map(({ name, url }) => [name, url.host])).toEqual([['a', '127.0.0.1:9741']]);
  });

  it('prefer flags to variables', () => {
    const settings = readGatewaySettings({ ...withToken, STARLING_LOG_LEVEL: 'warn' }, [
      '--listen',
      '[::1]:80',
      '--targets=x=https://[::1]:1,y=https://node.example:2',
      '--log-level=debug',
      '--targets-file',
      '/targets',
      '--allowed-hosts',
      'Page.example,[::1]',
    ]);
    expect(settings).toMatchObject({
      listen: { host: '::1', port: 80 },
      targetsFile: '/targets',
      allowedHosts: ['page.example', '::1'],
      log: { level: 'debug' },
    });
    expect(settings.targets.map(({ name }) => name)).toEqual(['x', 'y']);
  });

  it('accept a wildcard only for all names below a domain', () => {
    expect(
      readGatewaySettings({ ...withToken, STARLING_GATEWAY_ALLOWED_HOSTS: '*.Example.com' }, []).allowedHosts,
    ).toEqual(['*.example.com']);
    for (const host of ['*', '*.', 'a.*', '*example.com', '*.*.example.com', '*.10.0.0.1'])
      expect(errorsOf({ ...needed, STARLING_GATEWAY_ALLOWED_HOSTS: host }), host).toContain(
        `"${host}" is not a host name`,
      );
  });

  it('treat an empty variable as unset', () => {
    expect(readGatewaySettings({ ...needed, STARLING_CLUSTER: '' }, []).cluster).toBe('starling');
  });

  it('report all errors together', () => {
    const message = errorsOf(
      {
        STARLING_CLUSTER: '-x',
        STARLING_GATEWAY_LISTEN: 'localhost:80',
        STARLING_GATEWAY_TARGETS: 'a=http://h:1,a b=https://h:1,c=https://h:1/x',
        STARLING_GATEWAY_ALLOWED_HOSTS: 'a/b',
        STARLING_LOG_LEVEL: 'loud',
        STARLING_GATEWAY_TARGET: 'x',
        STARLING_LOG_LEVL: 'debug',
        STARLING_METRIC_LISTEN: '0.0.0.0:9',
        STARLING_LISTEN: '0.0.0.0:80',
      },
      ['--nonsense', '--log-format'],
    );
    for (const part of [
      'STARLING_CLUSTER: "-x"',
      '"localhost:80"',
      'address of "a"',
      '"a b=https://h:1"',
      'address of "c"',
      '"a/b"',
      '"loud"',
      'STARLING_GATEWAY_TARGET is not a setting',
      'STARLING_LOG_LEVL is not a setting; did you mean STARLING_LOG_LEVEL?',
      'STARLING_METRIC_LISTEN is not a setting',
      'STARLING_LISTEN is not a setting\n',
      '--nonsense is not a flag',
      '--log-format needs a value',
      'STARLING_CERTIFICATE_DIR must be set',
      'STARLING_TRUST_DIR must be set',
    ])
      expect(message).toContain(part);
  });

  it.each([
    ['no target', { STARLING_GATEWAY_TARGETS: ',' }],
    ['a name twice', { STARLING_GATEWAY_TARGETS: 'a=https://h:1,a=https://h:2' }],
    ['a password', { STARLING_GATEWAY_TARGETS: 'a=https://u:p@h:1' }],
    [
      'too many',
      {
        STARLING_GATEWAY_TARGETS: Array.from(
          { length: gatewayLimits.maxTargets + 1 },
          (_, i) => `n${i}=https://h:1`,
        ).join(),
      },
    ],
  ])('are rejected with %s', (_what, changes) =>
    expect(errorsOf({ ...needed, ...changes })).toContain('STARLING_GATEWAY_TARGETS'),
  );
});

describe('the token', () => {
  it('guards reading by default, and on a host that has stored the scope remote', () => {
    expect(readGatewaySettings(withToken, []).tokenScope).toBe('all');
    expect(readGatewaySettings({ ...withToken, STARLING_GATEWAY_TOKEN_SCOPE: 'remote' }, []).tokenScope).toBe('all');
    expect(readGatewaySettings(withToken, ['--token-scope=write']).tokenScope).toBe('write');
  });

  it.each([
    '--listen=0.0.0.0:8080',
    '--listen=[::]:8080',
    '--listen=192.0.2.1:8080',
    '--allowed-hosts=localhost,page.example',
    '--allowed-hosts=*.example.com',
  ])('is required with %s, unless the scope is none', (flag) => {
    const bothWays = /STARLING_GATEWAY_TOKEN_FILE.*STARLING_GATEWAY_TOKEN_SCOPE=none/;
    expect(errorsOf(needed, [flag])).toMatch(bothWays);
    expect(errorsOf(needed, [flag, '--token-scope=write'])).toMatch(bothWays);
    expect(errorsOf(needed, [flag, '--token-scope=none'])).toBe('');
    expect(errorsOf(withToken, [flag])).toBe('');
  });

  it('is required at the loopback address only if the owner has set the scope all', () => {
    expect(errorsOf(needed, ['--listen=[::1]:8080', '--allowed-hosts=localhost'])).toBe('');
    expect(errorsOf(needed, ['--token-scope=all'])).toContain('needs STARLING_GATEWAY_TOKEN_FILE');
  });
});
