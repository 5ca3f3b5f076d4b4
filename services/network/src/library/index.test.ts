import { expect, it } from 'vitest';
import { modulesLoadedBy } from '../../../../test/support/loaded-modules.js';

it('the library loads only the packages of the network layer, and nothing of the contract', () => {
  const files = modulesLoadedBy("import './services/network/dist/library/index.js';");
  const packages = new Set(files.flatMap((file) => /^services\/([^/]+)\//.exec(file)?.[1] ?? []));
  expect([...packages].sort()).toEqual(['gossip', 'network', 'runtime']);
});
