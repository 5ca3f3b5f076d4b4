/** The units of the Debian package, and its scripts in a scratch folder and with imitations of systemd's commands. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { HostFolder, systemFolder } from './host-folder.ts';

/** Only the node's unit is enabled. */
const imitations = `
  systemctl() { echo "$*" >>log; case "$*" in *is-enabled*node*) echo enabled ;; *is-enabled*) return 1 ;; esac; }
  invoke() { echo "invoke $*" >>log; }`;

function setUp() {
  const root = mkdtempSync(join(tmpdir(), 'starling-package-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const folder of ['run', 'etc']) mkdirSync(join(root, folder, 'systemd', 'system'), { recursive: true });
  const run = (name: string, ...args: string[]): void => {
    const script = readFileSync(join(import.meta.dirname, '../../packaging', name), 'utf8')
      .replaceAll(/\/(?=(?:run|etc)\/)/g, `${root}/`)
      .replaceAll('deb-systemd-invoke', 'invoke');
    execFileSync('sh', ['-c', `${imitations}\n${script}`, name, ...args], { cwd: root });
  };
  const actions = (): string[] => readFileSync(join(root, 'log'), 'utf8').match(/(?:invoke|reenable) .*/g) ?? [];
  return { run, actions, unit: (name: string) => join(root, 'etc/systemd/system', `starling-${name}.service`) };
}

it('an upgrade restarts only the units that run', () => {
  const { run, actions } = setUp();
  run('preinst', 'upgrade', '0.1.0');
  run('postinst', 'configure', '0.1.0');
  expect(actions()).toEqual([
    'invoke try-restart starling-node.service',
    'invoke try-restart starling-gateway.service',
  ]);
});

it('an installation after a removal starts the enabled units', () => {
  const { run, actions } = setUp();
  run('preinst', 'install', '0.1.0');
  run('postinst', 'configure', '0.1.0');
  expect(actions()).toEqual(['invoke restart starling-node.service', 'invoke try-restart starling-gateway.service']);
});

it('an installation removes the unit that join wrote for another installation, but no unit of a user', () => {
  const { run, actions, unit } = setUp();
  writeFileSync(unit('node'), '# Written by "starling join". Change it with "systemctl edit".\n');
  writeFileSync(unit('gateway'), '[Unit]\n');
  run('postinst', 'configure');
  expect([existsSync(unit('node')), existsSync(unit('gateway'))]).toEqual([false, true]);
  expect(actions()[0]).toBe('reenable starling-node.service');
});

it.each(['node', 'gateway'] as const)('the unit of the %s starts it with the folder that join writes', (program) => {
  const unit = readFileSync(join(import.meta.dirname, '../../packaging', `starling-${program}.service`), 'utf8');
  expect(unit.split('\n')).toEqual(
    expect.arrayContaining([
      `EnvironmentFile=${new HostFolder().settingsFile(program)}`,
      `ExecStart=/usr/bin/starling ${program} --dir ${systemFolder}`,
    ]),
  );
});
