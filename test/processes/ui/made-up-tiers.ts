/** Gives the pools of a large made-up fleet their learned dependencies. The port of one database machine is closed. */
import { dependenciesKind, type Use } from '../../../services/monitor/src/records/used-ports.ts';
import { portUnitsKind, suspicionsKind } from '../../../services/monitor/src/host/expectations/evidence.ts';
import { servedPortsKind, tagOf } from '../../../services/monitor/src/records/served-ports.ts';
import type { MadeUpNode } from './made-up-node.ts';

const tiers: Readonly<Record<string, { readonly port: number; readonly needs: readonly string[] }>> = {
  edge: { port: 443, needs: ['api', 'checkout'] },
  api: { port: 8080, needs: ['search', 'postgres', 'redis'] },
  checkout: { port: 8081, needs: ['postgres'] },
  ingest: { port: 4317, needs: ['search'] },
  worker: { port: 9100, needs: ['redis'] },
  search: { port: 9200, needs: [] },
  postgres: { port: 5432, needs: [] },
  redis: { port: 6379, needs: [] },
};

export function plantTiers(nodes: readonly MadeUpNode[], nowMs: number): void {
  const sinceMs = nowMs - 240_000;
  const poolOf = (node: MadeUpNode): string => node.labels['pool'] ?? '';
  const members = new Map(Object.keys(tiers).map((pool) => [pool, nodes.filter((node) => poolOf(node) === pool)]));
  const dead = members.get('postgres')?.[1];
  for (const [pool, { port, needs }] of Object.entries(tiers))
    for (const [index, node] of (members.get(pool) ?? []).entries()) {
      const uses = needs.flatMap((need): Use | [] => {
        const servers = members.get(need) ?? [];
        const server = servers[index % servers.length];
        if (server === undefined) return [];
        const isRefused = server === dead;
        return {
          server: tagOf(server.id),
          port: tiers[need]?.port ?? 0,
          units: [`${pool}.service`],
          state: isRefused ? 'failing' : 'working',
          sinceMs: isRefused ? sinceMs : 0,
          isRefused,
          isPartial: false,
          awaitsServer: false,
        };
      });
      const served = { port, owner: pool, state: node === dead ? 'closed' : 'open' } as const;
      node.addRecord(dependenciesKind, () => ({ uses, hints: [] }));
      node.addRecord(servedPortsKind, () => ({
        ports: [served],
        shortClients: [],
        matches: [],
        stalls: [],
        untested: [],
        recoveries: [],
      }));
      node.addRecord(portUnitsKind, () => [{ port: String(port), unit: `${pool}.service` }]);
    }
  const closed = { cause: 'port-closed', name: '5432', reason: '(postgres) has stopped listening', sinceMs } as const;
  dead?.addRecord(suspicionsKind, () => [closed]);
}
