/** What a node cannot watch is listed, and what it has watched and no longer can is one warning. */
import type {
  ProbeRequest,
  ProbeResult as ServiceProbeResult,
} from '../../services/monitor/src/platform/probes/probes.ts';
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import type { Duration } from './rig/time.ts';

it('a collector that is off and a table of ports that cannot be read are not called watched', async () => {
  const settings = { STARLING_COLLECTORS_OFF: 'cpu', STARLING_ENTRANCES: 'notify' };
  const fleet = await Fleet.start({ warmUp: '1m', settings, machines: [{ name: 'web-1' }] });
  const scope = async (): Promise<string> => (await fleet.api('getScope')).text;
  expect(await scope()).toMatch(/^Watched: memory, disks.* Not watched: CPU \(it is switched off\), what services/);

  const { failures } = fleet.machine('web-1').files;
  failures.set('/proc/net/tcp', 'EMFILE');
  await fleet.run('40s');
  expect(await scope()).toContain('ports (/proc/net/tcp: ');
  failures.clear();
  await fleet.run('70s');
  expect(await scope()).not.toContain('/proc/net/tcp');
});

async function textsAfter(fleet: Fleet, duration: Duration): Promise<string[]> {
  await fleet.run(duration);
  return fleet.takeTexts();
}

it('a source that two machines lose is one warning, which outlasts a reboot, and doctor has its remedy', async () => {
  const fleet = await Fleet.start({ warmUp: '2m', machines: [{ name: 'web-1', isSender: true }, { name: 'db-1' }] });
  const doctor = (...args: string[]) => runCommand(fleet.machine('web-1'), ['doctor', ...args]);
  expect(await doctor()).toMatchObject({
    code: 0,
    output: expect.stringMatching(
      /^Watched: 2 machines, CPU.*\nMessages: 1 machine sends to slack and webhook; no delivery is failing\n/,
    ),
  });
  for (const { files } of fleet.machines) files.failures.set('/proc/net/tcp', 'EMFILE');
  expect(await textsAfter(fleet, '4m')).toEqual([]);
  expect(await textsAfter(fleet, '3m'), fleet.describe()).toEqual([
    expect.stringMatching(/^Warning: Starling has a new blind spot.*ports on db-1 and web-1/s),
  ]);
  const { code, output } = await doctor();
  expect(output).toMatch(/; the last message reached slack [^\n]+ ago and webhook [^\n]+ ago\n/);
  expect(output).toMatch(/Needs attention\n {2}.*ports on db-1 and web-1, since .*\[unreadable\] Remove the error/s);
  expect([code, (await doctor('--ignore', 'unreadable')).code]).toEqual([3, 0]);
  fleet.machine('web-1').files.failures.clear();
  fleet.machine('db-1').reboot();
  expect(await textsAfter(fleet, '3m'), fleet.describe()).toEqual([]);
  fleet.machine('db-1').files.failures.clear();
  expect(await textsAfter(fleet, '3m'), fleet.describe()).toEqual([expect.stringMatching(/^Resolved: Starling/)]);
});

it('a right that a cluster loses is one warning', async () => {
  const cluster = await MadeUpCluster.start({ warmUp: '3m' });
  cluster.mayListWorkloads = false;
  expect(await textsAfter(cluster.fleet, '7m'), cluster.fleet.describe()).toEqual([
    expect.stringMatching(/^Warning: .*Kubernetes workloads.*no right to list them/s),
  ]);
});

it('a node that hides names tells that a unit has failed, and doctor says what the setting costs', async () => {
  const machines = [{ name: 'web-1', isSender: true, services: [{ name: 'payroll' }] }];
  const fleet = await Fleet.start({ warmUp: '1m', settings: { STARLING_CONSUMERS: 'false' }, machines });
  fleet.machine('web-1').service('payroll').exit(1);
  expect(await textsAfter(fleet, '2m')).toEqual([expect.stringMatching(/web-1 has a failed systemd unit/)]);
  expect(JSON.stringify([fleet.messages, fleet.findings(), await fleet.api('listChanges')])).not.toContain('payroll');
  expect((await fleet.api('getCoverage')).gaps).toContainEqual(
    expect.objectContaining({ reason: 'names-hidden', state: 'accepted', machines: ['web-1'] }),
  );
});

const serverOf = (name: string): string => `server { server_name ${name}; }`;

/** Starts a host whose nginx has the given sites. The sites in `failing` answer with status 500. */
async function startSites(names: readonly string[]) {
  const failing = new Set<string>();
  const answerOf = ({ headers }: ProbeRequest): ServiceProbeResult => {
    const status = failing.has(headers?.['host'] ?? '') ? 500 : 200;
    return { outcome: status === 200 ? 'passed' : 'wrong-status', status, durationMs: 1, certificate: null };
  };
  const configure = ({ files }: Machine, text: string): void =>
    files.write('/etc/nginx/nginx.conf', `http { ${text} }`);
  const prepare = (machine: Machine): void => {
    configure(machine, names.map(serverOf).join('\n'));
    machine.node.adapt = (base) => ({ ...base, probes: { ...base.probes, probe: async (probe) => answerOf(probe) } });
  };
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare }],
    settings: { STARLING_ENTRANCES: 'notify' },
    warmUp: '3m',
  });
  return { fleet, failing, edit: (text: string) => configure(fleet.machine('web-1'), text) };
}

const lostBrace = `server { server_name blog.example; ${serverOf('shop.example')}`;

it('a deleted site sends nothing, and a site that a failed reload hides is still watched', async () => {
  const { fleet, failing, edit } = await startSites(['blog.example', 'old.example', 'shop.example']);
  edit(serverOf('blog.example') + serverOf('shop.example'));
  failing.add('old.example');
  expect(await textsAfter(fleet, '7m'), fleet.describe()).toEqual([]);
  edit(lostBrace);
  await fleet.run('1m');
  failing.add('shop.example');
  expect(await textsAfter(fleet, '3m')).toEqual([expect.stringMatching(/^Critical: the site shop\.example/)]);
});

it('a site that a restarted node cannot find in a broken file is one warning until the file is repaired', async () => {
  const { fleet, edit } = await startSites(['blog.example', 'shop.example']);
  edit(lostBrace);
  await fleet.run('1m');
  fleet.machine('web-1').node.restart();
  expect(await textsAfter(fleet, '7m'), fleet.describe()).toEqual([
    expect.stringMatching(/^Warning: Starling has a new blind spot.*shop\.example on web-1/s),
  ]);
  fleet.machine('web-1').node.restart();
  expect(await textsAfter(fleet, '7m'), fleet.describe()).toEqual([]);
  edit(serverOf('blog.example') + serverOf('shop.example'));
  expect(await textsAfter(fleet, '3m')).toEqual([expect.stringMatching(/^Resolved: Starling/)]);
});

it('an outage stays open when more sites fail than the list of their machine holds', async () => {
  const others = Array.from({ length: 110 }, (_, index) => `a${index}.example`);
  const { fleet, failing } = await startSites([...others, 'shop.example']);
  failing.add('shop.example');
  expect(await textsAfter(fleet, '3m')).toEqual([expect.stringMatching(/^Critical: the site shop\.example/)]);
  for (const name of others) failing.add(name);
  expect((await textsAfter(fleet, '3m')).join('\n')).not.toMatch(/No longer watched|Resolved/);
  expect(fleet.sentences().join('\n')).toContain('shop.example');
  expect((await fleet.api('getCoverage')).gaps).toContainEqual(
    expect.objectContaining({ subject: 'further failing sites', reason: 'site-limit' }),
  );
});
