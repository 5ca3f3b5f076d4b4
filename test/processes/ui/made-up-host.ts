/** One made-up host on which Docker Compose runs a web shop and a few other applications. */
import type { HostServicesResponse } from '@starling/monitor/api';
import { portUnitsKind, suspicionsKind } from '../../../services/monitor/src/host/expectations/evidence.ts';
import { servedPortsKind, tagOf } from '../../../services/monitor/src/records/served-ports.ts';
import { dependenciesKind } from '../../../services/monitor/src/records/used-ports.ts';
import type { Assignment } from '../../../services/monitor/src/traffic/checks/assignment.ts';
import { votesKind } from '../../../services/monitor/src/traffic/checks/record.ts';
import type { MadeUpNode } from './made-up-node.ts';
import { checksOf, type MadeUpSystem, voteOf, workingUse } from './made-up-shop.ts';

/** The name, the image, the port and the megabytes of memory of each container. */
const containers = [
  ['shop/web', 'nginx:1.27', 8080, 14],
  ['shop/app', 'shop/app:42', 8000, 212],
  ['shop/db', 'postgres:16', 5432, 486],
  ['shop/cache', 'redis:7', 6379, 9],
  ['photos/server', 'immich-server:1.118', 2283, 730],
  ['photos/db', 'postgres:14', 5433, 155],
  ['pihole', 'pihole/pihole:2024.07', 53, 61],
  ['starling/node', 'starling:0.6.0', 9741, 88],
] as const;
/** The client and the port of its server. */
const uses = [
  ['shop/web', 8000],
  ['shop/app', 5432],
  ['shop/app', 6379],
  ['photos/server', 5433],
] as const;
const checks = checksOf([
  { name: 'shop.example', url: 'http://nas:8080/', machine: null },
  { name: 'photos.example', url: 'http://nas:2283/', machine: null },
]);
const outageMinutes = 4;

export class MadeUpHost implements MadeUpSystem {
  readonly assignment: Assignment;
  readonly pastIncidents = [];
  readonly workloads = [];
  readonly edges = [];
  readonly #node: MadeUpNode;
  /** When the shop's database was stopped; null if it runs. */
  readonly #stoppedAtMs: number | null;

  constructor(node: MadeUpNode, isDatabaseStopped: boolean, nowMs: number) {
    const sinceMs = nowMs - outageMinutes * 60_000;
    this.#node = node;
    this.#stoppedAtMs = isDatabaseStopped ? sinceMs : null;
    this.assignment = new Map(checks.map((check) => [check, { regular: [node.id] }]));
    const failure = { outcome: 'wrong-status', status: 502, sinceMs: sinceMs + 9_000 } as const;
    const votes = checks.map((check) =>
      voteOf(check, nowMs, isDatabaseStopped && check.id === 0 ? failure : undefined),
    );
    const ports = containers.map(([name, , port]) => {
      return { port, owner: `container ${name}`, state: this.#isStopped(name) ? 'closed' : 'open' } as const;
    });
    node.addRecord(votesKind, (atMs) => ({ atMs, votes }));
    node.addRecord(portUnitsKind, () => ports.map(({ port, owner }) => ({ port: String(port), unit: owner })));
    node.addRecord(servedPortsKind, () => ({
      ports,
      shortClients: [],
      matches: [],
      stalls: [],
      untested: [],
      recoveries: [],
    }));
    node.addRecord(dependenciesKind, () => ({
      uses: uses.map(([client, port]) => workingUse(tagOf(node.id), port, `container ${client}`)),
      hints: [],
    }));
    const reason = '(container shop/db) has stopped listening';
    if (isDatabaseStopped)
      node.addRecord(suspicionsKind, () => [{ cause: 'port-closed' as const, name: '5432', reason, sinceMs }]);
  }

  hostServices(): HostServicesResponse['machines'] {
    const services = containers.map(([name, image, port, megabytes]) => {
      const known = { unit: `container ${name}`, image, restarts: 0 };
      if (!this.#isStopped(name)) {
        const usage = { cpuCores: (port % 37) / 500, memoryBytes: megabytes * 1e6 };
        return { ...known, ...usage, state: 'running', stoppedSince: null, strip: '1'.repeat(30) };
      }
      const stoppedSince = new Date(this.#stoppedAtMs ?? 0).toISOString();
      const strip = '2'.repeat(outageMinutes).padStart(30, '1');
      return { ...known, cpuCores: null, memoryBytes: null, state: 'stopped', stoppedSince, strip };
    });
    return [{ node: this.#node.id, measured: new Date().toISOString(), services, omitted: 0 }];
  }

  #isStopped(name: string): boolean {
    return this.#stoppedAtMs !== null && name === 'shop/db';
  }
}
