/** compose.yaml repeats some facts of the code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { composeOwners } from '../../services/cli/src/compose/permissions.ts';
import { editorFolders } from '../../services/cli/src/monitor/compose/editor-files.ts';
import { enginePaths } from '../../services/monitor/src/machine/engine-api.ts';

const compose = readFileSync(join(import.meta.dirname, '..', '..', 'compose.yaml'), 'utf8');

interface Service {
  readonly image: string;
  readonly user?: string;
  readonly cap_drop?: readonly string[];
  readonly cap_add?: readonly string[];
  readonly volumes: readonly string[];
}

const { services } = parse(compose, { merge: true }) as { services: Record<string, Service> };

it('the proxy passes on the events that the node asks for', () => {
  const filters = new URL(enginePaths.events(0), 'http://docker').searchParams.get('filters');
  expect(compose).toContain(`&filters=${filters}'`);
});

it('each container runs as the user that the setup has given its files to', () => {
  const { setup, node, page, editor } = composeOwners;
  expect(['setup', 'node', 'ui', 'policy-editor'].map((name) => services[name]?.user)).toEqual([
    `${setup}:${setup}`,
    `${node}:${node}`,
    `${page}:${page}`,
    `${editor}:${page}`,
  ]);
});

it('the policy editor has no capability, and mounts only its own volumes', () => {
  expect(services['policy-editor']).not.toHaveProperty('cap_add');
  expect(services['policy-editor']).toMatchObject({
    cap_drop: ['ALL'],
    volumes: [`editor-key:${editorFolders.key}:ro`, `editor-socket:${editorFolders.socket}`],
  });
});

it("the container with Docker's socket is pinned, and has only the two capabilities that it needs", () => {
  expect(services['read-only-docker']).toMatchObject({
    image: expect.stringMatching(/@sha256:[\da-f]{64}$/),
    cap_drop: ['ALL'],
    cap_add: ['CHOWN', 'SETGID'],
  });
});

it('`up` builds each image only once', () => {
  const builders = Object.entries(services).filter(([, service]) => 'build' in service && !('profiles' in service));
  expect(builders.map(([name]) => name)).toEqual(['setup', 'ui']);
});
