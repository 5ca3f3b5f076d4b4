import { beforeAll, expect, it } from 'vitest';
import { modulesLoadedBy } from '../../../../test/support/loaded-modules.ts';

let files: string[] = [];
beforeAll(() => {
  files = modulesLoadedBy(
    "import './services/network/src/library/index.ts'; import './services/network/src/library/pod.ts';",
  );
});

it('the library loads only the packages of the network layer, and nothing of the contract', () => {
  const packages = new Set(files.flatMap((file) => /^services\/([^/]+)\//.exec(file)?.[1] ?? []));
  expect([...packages].sort()).toEqual(['gossip', 'network', 'runtime']);
});

it('the library, also in a pod, loads neither the test network nor a package for certificates or Kubernetes', () => {
  expect(files.filter((file) => /test-network|@peculiar|reflect-metadata|@kubernetes/.test(file))).toEqual([]);
});
