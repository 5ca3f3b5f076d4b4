/**
 * The outages of the benchmark. `start` serves the healthy sites, and returns the settings of each prober and the function
 * that begins the outage.
 */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { startApiServer } from './api-server.mjs';

export const cases = {
  services: { title: 'ten dead services', probers: 6, mustNotify: true, start: startServices },
  controller: { title: 'a dead controller of 500 entrances', probers: 10, mustNotify: true, start: startController },
  timeouts: { title: '5 % timeouts at 120 entrances', probers: 4, mustNotify: false, start: startLossyController },
};

/** All nodes see the same sockets, so only the node that plays the host of the services watches and examines them. */
function startServices(folder, probers) {
  const host = `node-${probers - 1}`;
  const ports = Array.from({ length: 10 }, (_, i) => 8_000 + i);
  const servers = ports.map((port) => serve(port));
  const checks = ports.map((port) => [`site-${port}`, { url: `http://192.0.2.1:${port}/`, machine: host }]);
  writeFileSync(join(folder, 'policy.json'), JSON.stringify({ checks: Object.fromEntries(checks) }));
  return {
    sharedSettings: { STARLING_POLICY: join(folder, 'policy.json'), STARLING_ENTRANCES: 'off' },
    settingsOf: (name) => (name === host ? { STARLING_EXPECTATIONS: 'true', STARLING_DEPENDENCIES: 'true' } : {}),
    fail: () => servers.forEach(close),
  };
}

function startController(folder, probers) {
  const controller = serve(80);
  return { settingsOf: startCluster(folder, probers, 500), fail: () => close(controller) };
}

function startLossyController(folder, probers) {
  let lostShare = 0;
  serve(80, () => Math.random() >= lostShare);
  return { settingsOf: startCluster(folder, probers, 120), fail: () => (lostShare = 0.05) };
}

function startCluster(folder, probers, entrances) {
  const settings = startApiServer(folder, probers, entrances);
  return (name) => ({ ...settings, STARLING_MACHINE: name, STARLING_ENTRANCES: 'notify' });
}

function serve(port, answers = () => true) {
  return createServer((_, response) => answers() && response.end('well')).listen(port, '0.0.0.0');
}

function close(server) {
  server.close();
  server.closeAllConnections();
}
