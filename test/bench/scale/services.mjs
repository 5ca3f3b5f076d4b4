/** Runs real web services on the library in one process. The only argument is a JSON list of options of `startNetwork`. */
import { startNetwork } from '../../../services/network/dist/bundle.js';
import { openServiceRegistry } from './programs.mjs';

const requestsPerSecond = 50;

for (const [index, options] of JSON.parse(process.argv[2]).entries()) {
  const { registry, observe } = openServiceRegistry(index + 1);
  setInterval(() => observe(requestsPerSecond), 1_000);
  const network = await startNetwork(options);
  network.metricsFrom(registry);
}
