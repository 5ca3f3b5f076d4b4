/** Runs the commands of docs/start/docker.md on two real Docker engines. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { InstallPage } from '../../support/install-page.ts';
import { ntfyOrigin } from '../../support/ntfy.ts';
import { hostAddress, Site } from '../stack/site.ts';
import { startNtfy } from './chat.ts';
import { Engine } from './engine.ts';
import { buildImages } from './images.ts';

const poll = { timeout: 180_000, interval: 2_000 };

it('the page about Compose leads to a message, a policy, a second host and a clean removal', async () => {
  const page = new InstallPage(['start/docker.md', 'monitor/notifications.md#With Docker Compose'], {
    'https://ntfy.sh': ntfyOrigin(hostAddress(1)),
    'sudo ': '',
  });
  const site = await Site.open(2);
  const [first, second] = [await Engine.start(site, 1), await Engine.start(site, 2)];
  for (const engine of [first, second]) await buildImages(engine);
  const readMessages = startNtfy(site, 1);

  await first.run(page.take(/^docker compose up/));
  await first.run(page.take(/^STARLING_NOTIFY/));
  await expect.poll(readMessages, poll).toContain(':9743/');
  expect(await first.run(page.take(/sign-in/))).toContain('#sign-in=');
  const doctor = `${page.take(/starling doctor/)} || true`;
  await expect.poll(() => first.run(doctor), poll).toMatch(/^Watched: .*\nMessages: 1 machine sends to ntfy/);

  writeFileSync(join(first.folder, 'policy.yaml'), 'rules:\n  cpu-busy: false\n');
  const edited = await first.run(page.take(/admin (?:rules|check|apply)/));
  expect(edited.match(/applied by 1 of 1/g)).toHaveLength(3);

  await first.run(`${page.take(/admin invite/)}; cp pi.invitation ${second.folder}`);
  await second.run(page.take(/^STARLING_INVITATION/));
  const status = `${page.take(/starling status/)} || true`;
  await expect.poll(() => first.run(status), poll).toMatch(/\bpi\b/);

  await first.run(page.take(/compose down|^rm /));
  expect(await first.run('docker ps -aq; docker volume ls -q')).toBe('');
  // These hosts have no SSH server.
  expect(page.remaining).toEqual([expect.stringMatching(/^ssh -L/)]);
});
