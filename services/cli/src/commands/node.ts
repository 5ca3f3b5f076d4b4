import { clusterPaths } from '../cluster/cluster-paths.ts';
import { defineCommand } from '../command.ts';
import { runInFolder } from '../hosts/run-in-folder.ts';

export const nodeCommand = defineCommand({
  name: 'node',
  group: 'Programs',
  summary: 'run the node of this machine',
  details:
    'Each setting is a flag or an environment variable; --help lists them. --dir takes them from a folder that join wrote.',
  forward: (args) => runInFolder('node', clusterPaths().nodeProgram, args),
});
