import { settingsOfList, telemetryFeatures } from '@starling/telemetry/feature';
import { describe, expect, it } from 'vitest';
import {
  asksForTelemetryOnly,
  type Environment,
  readSettingsWith,
  type Settings,
  withoutSecrets,
} from './own-settings.ts';
import { readTelemetryOnlySettings } from './telemetry-only.ts';

/** Reads the settings of a node whose plug-in has two settings. */
function readSettings(environment: Environment, args: readonly string[]): Settings {
  return asksForTelemetryOnly(environment, args)
    ? readTelemetryOnlySettings(environment, args, ['NOTIFY', 'PROBES'])
    : readSettingsWith(settingsOfList(telemetryFeatures), environment, args);
}

const required = { STARLING_CERTIFICATE_DIR: '/c', STARLING_TRUST_DIR: '/t' };

function errorsOf(environment: Record<string, string>, args: string[] = []): string {
  try {
    readSettings(environment, args);
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('the settings were accepted');
}

describe('readSettings', () => {
  it('requires only the directories of certificates and roots', () => {
    const settings = readSettings(required, []);
    expect(settings.listen).toEqual({ host: '0.0.0.0', port: 9740 });
    expect(settings.advertise).toBeNull();
    expect(settings.connections).toEqual({ type: 'logarithmic' });
    expect(settings.sampleIntervalMs).toBe(1_000);
  });

  it('serves the API on loopback only, and lets no other member act or read connections, unless set', () => {
    expect(readSettings(required, []).api).toEqual({
      listen: { host: '127.0.0.1', port: 9741 },
      plaintext: false,
      connectionsForMembers: false,
      actionsForMembers: false,
    });
  });

  it('prefers flags to the environment, and accepts both `--name value` and `--name=value`', () => {
    const settings = readSettings({ ...required, STARLING_NAME: 'a', STARLING_LISTEN: '127.0.0.1:1' }, [
      '--name',
      'b',
      '--listen=[::1]:2',
    ]);
    expect(settings.name).toBe('b');
    expect(settings.advertise).toBe('[::1]:2');
  });

  it.each([
    ['STARLING_ADVERTISE', '0.0.0.0:9740'],
    ['STARLING_ADVERTISE', '[0:0::0]:9740'],
    ['STARLING_ADVERTISE', '10.0.0.5:0'],
    ['STARLING_ADVERTISE_IPS', '0.0.0.0'],
  ])('reports and ignores %s=%s, which nobody can dial', (name, value) => {
    const { advertise, warnings } = readSettings({ ...required, [name]: value }, []);
    expect(advertise).toBeNull();
    expect(warnings).toEqual([expect.stringMatching(`^${name}.* is ignored`)]);
  });

  it.each([
    ['zone=a rack=7', 1],
    ['zone=a;rack=7', 1],
    ['zone=a, room=Hall 2,query=a=b', 0],
  ])('the labels %s cause %i warnings about a missing comma', (labels, count) => {
    const { warnings } = readSettings({ ...required, STARLING_LABELS: labels }, []);
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining('Separate labels with commas')));
  });

  it('follows its own address only if no setting names the address', () => {
    const follows = (more: Record<string, string>) =>
      readSettings({ ...required, STARLING_LISTEN: '[::]:9740', STARLING_ADVERTISE_IPS: 'auto', ...more }, [])
        .followsOwnAddress;
    const settings = [{}, { STARLING_ADVERTISE: '192.0.2.1:1' }, { STARLING_LISTEN: '10.0.0.5:9740' }];
    expect(settings.map(follows)).toEqual([true, false, false]);
  });

  it('advertises an address of the family on which it listens', () => {
    const advertised = (listen: string, ips: string, more = {}) =>
      readSettings({ ...required, STARLING_LISTEN: listen, STARLING_ADVERTISE_IPS: ips, ...more }, []).advertise;
    expect(advertised('0.0.0.0:9740', 'fd00::5,10.0.0.5')).toBe('10.0.0.5:9740');
    expect(advertised('[::]:9740', '10.0.0.5,fd00::5')).toBe('[fd00::5]:9740');
    expect(advertised('0.0.0.0:9740', '10.0.0.5', { STARLING_ADVERTISE: '192.0.2.1:1' })).toBe('192.0.2.1:1');
    expect(advertised('[::]:9740', '10.0.0.5')).toBe('10.0.0.5:9740');
    expect(errorsOf({ ...required, STARLING_LISTEN: '[fd00::5]:9740', STARLING_ADVERTISE_IPS: '10.0.0.5' })).toContain(
      'STARLING_ADVERTISE_IPS: no address in 10.0.0.5 is of the same family as STARLING_LISTEN, [fd00::5]:9740',
    );
    expect(errorsOf({ ...required, STARLING_ADVERTISE_IPS: '10.0.0.5,here' })).toContain(
      'STARLING_ADVERTISE_IPS: "here"',
    );
  });

  it('reports all errors together, each with the name of the setting and the expected form', () => {
    const message = errorsOf(
      {
        STARLING_LISTEN: 'here',
        STARLING_CONNECTION_RATIO: '3',
        STARLING_SAMPLE_INTERVAL: '1 hour',
        STARLING_LOG_LEVEL: 'loud',
        STARLING_SEDS: 'x',
      },
      ['--lables', 'a=b'],
    );
    for (const part of [
      'STARLING_LISTEN: "here"',
      'STARLING_CONNECTION_RATIO: "3"',
      'STARLING_SAMPLE_INTERVAL: 1 hour is not between 200ms and 1m',
      'STARLING_LOG_LEVEL: "loud"',
      'STARLING_SEDS is not a setting; did you mean STARLING_SEEDS?',
      '--lables is not a flag; did you mean --labels?',
      'STARLING_TRUST_DIR must be set',
      'STARLING_CERTIFICATE_DIR must be set',
    ]) {
      expect(message).toContain(part);
    }
  });

  it('refuses an API without TLS unless it listens on a loopback address', () => {
    expect(errorsOf({ ...required, STARLING_API_PLAINTEXT: 'true', STARLING_API_LISTEN: '0.0.0.0:9741' })).toContain(
      'loopback',
    );
    expect(readSettings({ ...required, STARLING_API_PLAINTEXT: 'true' }, []).api.plaintext).toBe(true);
  });

  it('uses the Kubernetes API only if the settings name EndpointSlices, on which the other Kubernetes settings depend', () => {
    expect(readSettings(required, []).kubernetes).toBeNull();
    expect(readSettings({ ...required, STARLING_ENDPOINT_SLICES: 'demo/starling-gossip' }, []).kubernetes).toEqual({
      namespace: 'demo',
      service: 'starling-gossip',
      absences: null,
    });
    expect(
      readSettings(
        {
          ...required,
          STARLING_ENDPOINT_SLICES: 'demo/s',
          STARLING_ABSENCE_PODS: 'a.example/b=c,d=e',
          STARLING_ABSENCE_STATEFUL_SET: 'set',
        },
        [],
      ).kubernetes?.absences,
    ).toEqual({ podSelector: 'a.example/b=c,d=e', statefulSet: 'set' });
    expect(errorsOf({ ...required, STARLING_ABSENCE_PODS: 'a=b' })).toContain(
      'STARLING_ABSENCE_PODS needs STARLING_ENDPOINT_SLICES',
    );
    expect(
      errorsOf({ ...required, STARLING_ENDPOINT_SLICES: 'demo/s', STARLING_ABSENCE_STATEFUL_SET: 'set' }),
    ).toContain('STARLING_ABSENCE_STATEFUL_SET needs STARLING_ABSENCE_PODS');
    for (const text of ['demo', '../x', 'demo/s/x', 'demo/'])
      expect(errorsOf({ ...required, STARLING_ENDPOINT_SLICES: text })).toContain('of the form namespace/service');
  });

  it('takes metrics from exporters on this machine, by name', () => {
    const exporter = { ...required, STARLING_SCRAPE: 'http://127.0.0.1:9100/metrics' };
    expect(readSettings({ ...exporter, STARLING_SCRAPE_SELECT: 'a,b' }, []).telemetry.userMetrics).toEqual({
      directory: null,
      exporters: ['http://127.0.0.1:9100/metrics'],
      selected: ['a', 'b'],
    });
    expect(errorsOf(exporter)).toContain('STARLING_SCRAPE_SELECT must name the metrics');
    const remote = {
      ...exporter,
      STARLING_SCRAPE_SELECT: 'a',
      STARLING_SCRAPE: 'http://[::1]:1/,http://10.0.0.1:9100/',
    };
    expect(errorsOf(remote)).toContain('10.0.0.1:9100 is another machine');
    expect(
      readSettings({ ...remote, STARLING_SCRAPE_REMOTE: 'true' }, []).telemetry.userMetrics.exporters,
    ).toHaveLength(2);
    const withQuery = readSettings(
      { ...exporter, STARLING_SCRAPE: 'http://[::1]/?token=hidden', STARLING_SCRAPE_SELECT: 'a' },
      [],
    );
    expect(JSON.stringify(withoutSecrets(withQuery))).not.toContain('hidden');
    const withPassword = errorsOf({ ...exporter, STARLING_SCRAPE: 'http://user:hidden@127.0.0.1/' });
    expect(withPassword).toContain('item 1 is not an http:// or https:// URL');
    expect(withPassword).not.toContain('hidden');
  });

  it('requests a certificate for 30 days, as the chart does', () => {
    const { certificates } = readSettings(
      {
        STARLING_TRUST_DIR: '/t',
        STARLING_CERTIFICATES: 'request',
        STARLING_REQUEST_POD: 'starling-0',
        STARLING_REQUEST_POD_UID: '00000000-0000-0000-0000-000000000000',
        STARLING_REQUEST_NAMESPACE: 'starling',
        STARLING_REQUEST_ISSUER: 'cert-manager.io/Issuer/starling-ca',
      },
      [],
    );
    expect(certificates).toMatchObject({ durationMs: 30 * 86_400_000 });
  });

  it('names every missing setting of a certificate request', () => {
    const message = errorsOf({
      STARLING_TRUST_DIR: '/t',
      STARLING_CERTIFICATES: 'request',
      STARLING_REQUEST_POD: 'starling-0',
    });
    for (const name of ['REQUEST_POD_UID', 'REQUEST_NAMESPACE', 'REQUEST_ISSUER'])
      expect(message).toContain(`STARLING_${name} must be set`);
  });
});

describe('STARLING_TELEMETRY_ONLY', () => {
  const telemetryOnly = { ...required, STARLING_TELEMETRY_ONLY: 'true' };

  it("names the plug-in's settings in one warning, and keeps none of their values", () => {
    const settings = readSettings(
      { ...telemetryOnly, STARLING_NOTIFY: 'slack:https://chat.example/secret\nhttps://hook.example/secret' },
      ['--probes', 'true', '--docker=tcp://127.0.0.1:2375'],
    );
    expect(settings.warnings).toEqual([
      'These settings have no effect, because STARLING_TELEMETRY_ONLY is true: STARLING_NOTIFY, STARLING_PROBES, STARLING_DOCKER',
    ]);
    expect(JSON.stringify(settings)).not.toMatch(/secret|2375/);
    expect(readSettings(required, ['--probes', 'true', '--telemetry-only', 'true']).isTelemetryOnly).toBe(true);
    expect(readSettings(telemetryOnly, []).warnings).toEqual([]);
  });

  it('still rejects a misspelt setting and an invalid value', () => {
    expect(errorsOf({ ...telemetryOnly, STARLING_NOTIFI: 'x' })).toContain('did you mean STARLING_NOTIFY?');
    expect(errorsOf({ ...required, STARLING_TELEMETRY_ONLY: 'perhaps' })).toContain('STARLING_TELEMETRY_ONLY: ');
  });

  it('is the only way to set the label starling.mode', () => {
    const labels = { STARLING_LABELS: 'zone=a,starling.mode=library' };
    const full = readSettings({ ...required, ...labels }, []);
    expect(full.labels).toEqual({ zone: 'a' });
    expect(full.warnings).toEqual(['STARLING_LABELS: starling.mode is ignored, because Starling sets that label']);
    expect(readSettings({ ...telemetryOnly, ...labels }, []).labels).toEqual({
      zone: 'a',
      'starling.mode': 'telemetry',
    });
  });
});
