/** Real programs, in network namespaces, open only the ports that docs/operate/privacy.md names. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readChoices } from '../../../services/cli/src/monitor/compose/choices.ts';
import { openPortsIfInvited } from '../../../services/cli/src/compose/closed-ports.ts';
import { setUpHost } from '../../../services/cli/src/monitor/compose/setup.ts';
import { HostFolder } from '../../../services/cli/src/hosts/host-folder.ts';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { canMakeNamespaces, Namespace, nextEvent } from '../../hosts/incidents/fleet/namespace.ts';
import { runInProcess } from '../../support/command-in-process.ts';
import { openedPorts, promisedPorts, socketsScript } from '../../support/security-tables.ts';

const command = join(import.meta.dirname, '..', '..', '..', 'services', 'cli', 'bin', 'starling.mjs');
const poll = { timeout: 90_000, interval: 500 };

async function openMachine() {
  const folder = mkdtempSync(join(tmpdir(), 'starling-ports-'));
  const namespace = await Namespace.open();
  onTestFinished(async () => {
    await namespace.close();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });
  mkdirSync(join(folder, 'host'));
  return {
    folder,
    host: new HostFolder(join(folder, 'host')),
    operator: new OperatorFolder(join(folder, 'operator')),
    start: (args: readonly string[], env: Record<string, string> = {}) =>
      namespace.spawn([process.execPath, command, ...args], env, 'ignore'),
    ports: async () => openedPorts(await namespace.run(`"${process.execPath}" --print '${socketsScript}'`)),
  };
}

describe.runIf(canMakeNamespaces)('a new installation listens where the manual says', () => {
  it('with Compose on a public address, before and after the first invitation', async () => {
    const { host, operator, start, ports } = await openMachine();
    await setUpHost(host, operator, readChoices({ STARLING_ADDRESS: '203.0.113.5' }), () => undefined, ['203.0.113.5']);
    const startNode = () => start(['node', '--dir', host.path], { STARLING_IMAGE: 'node' });
    const node = startNode();
    start(['gateway', '--dir', host.path]);
    await expect.poll(ports, poll).toEqual(promisedPorts('Docker Compose', { condition: 'public address' }));

    expect(openPortsIfInvited(host, operator)).toBe(false);
    await runInProcess(['invite', 'pi', '--dir', operator.path]);
    openPortsIfInvited(host, operator);
    // Docker restarts a node that has ended.
    await nextEvent(node, 'exit');
    expect(node.exitCode).toBe(0);
    startNode();
    const ofNode = promisedPorts('Docker Compose', { program: 'Node', condition: 'invitation' });
    const ofUi = promisedPorts('Docker Compose', { program: 'Web UI', condition: 'public address' });
    await expect.poll(ports, poll).toEqual([...ofNode, ...ofUi].sort());
  });

  it('on a host that has joined with the web UI', async () => {
    const { folder, host, operator, start, ports } = await openMachine();
    await runInProcess(['init', '--seeds', '127.0.0.1', '--dir', operator.path]);
    const { stdout } = await runInProcess(['invite', 'web-1', '--page', '--dir', operator.path]);
    writeFileSync(join(folder, 'invitation'), stdout);
    await runInProcess(['join', join(folder, 'invitation'), '--dir', host.path]);
    for (const program of ['node', 'gateway']) start([program, '--dir', host.path]);
    await expect.poll(ports, poll).toEqual(promisedPorts('Hosts with systemd'));
  });

  it('in the demo', async () => {
    const { folder, start, ports } = await openMachine();
    const demo = start(['demo', '--nodes', '2'], { STARLING_TEST_FOLDER: folder, XDG_CONFIG_HOME: folder });
    try {
      const gossipPorts = async () => (await ports()).filter((port) => port.startsWith('UDP')).length;
      await expect.poll(gossipPorts, poll).toBeGreaterThanOrEqual(2);
      await expect.poll(ports, poll).toEqual(expect.arrayContaining(promisedPorts('The demo')));
      await expect.poll(async () => (await ports()).filter((port) => !port.endsWith('loopback')), poll).toEqual([]);
    } finally {
      // The demo stops its own processes.
      if (demo.kill('SIGINT')) await nextEvent(demo, 'exit');
    }
  });
});
