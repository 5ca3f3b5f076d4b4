/** The npm package, installed from a git URL. */
import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { expectLiveCluster, install, root, run, scratch } from './installed-package.ts';
import { expectWorkingExample } from './library-example.ts';

describe('A git URL', () => {
  const repository = join(scratch, 'repository');
  const url = `git+file://${repository}`;
  // A copy, so that the test also covers changes that are not committed.
  beforeAll(async () => {
    const { stdout } = await run(root, 'git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard']);
    for (const file of stdout.split('\0').filter((name) => name !== '' && existsSync(join(root, name)))) {
      mkdirSync(dirname(join(repository, file)), { recursive: true });
      cpSync(join(root, file), join(repository, file));
    }
    await run(repository, 'git', ['init', '--quiet']);
    await run(repository, 'git', ['add', '--all']);
    await run(repository, 'git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '-qm', 'Copy']);
  });

  it('has no dependency, and so bundles none, that needs a newer Node.js', async () => {
    const { stderr } = await run(repository, 'npm', ['ci', '--dry-run', '--ignore-scripts']);
    expect(stderr).not.toContain('EBADENGINE');
  });

  it('installs globally with --install-links, and runs a cluster with the page', async () => {
    await expectLiveCluster(await install(url, ['--global', '--install-links']));
  });

  it('installs into a project, which can then run the example of the library', async () => {
    await expectWorkingExample(join(await install(url), '..', '..', '..'));
  });

  it('asks for --install-links instead of leaving a broken global command', async () => {
    await expect(install(url, ['--global'])).rejects.toThrow('Add --install-links');
  });
});
