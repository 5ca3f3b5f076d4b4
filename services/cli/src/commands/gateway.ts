import { clusterPaths } from '../cluster/cluster-paths.ts';
import { defineCommand } from '../command.ts';
import { runInFolder } from '../hosts/run-in-folder.ts';

export const gateway = defineCommand({
  name: 'gateway',
  group: 'Programs',
  summary: 'run the gateway, which serves the web UI and the HTTP API',
  details:
    'Each setting is a flag or an environment variable; --help lists them. --dir takes them from a folder that join wrote.',
  forward: (args) => runInFolder('gateway', clusterPaths().gatewayProgram, args),
});
