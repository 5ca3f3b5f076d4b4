/**
 * Joins the subjects of the graph into services, as people know them. A port belongs to its unit, and a Kubernetes Service
 * to its only workload. The id of one subject stands for each service.
 */
import { groupBy, printable } from '@starling/contract';
import { decodeContainer, decodeUnit, describeSubject, type GraphResponse } from '@starling/monitor/api';
import { parseSubject, subjectId } from './subject.ts';

export type Graph = Pick<GraphResponse, 'subjects' | 'edges'>;
export type Edge = Graph['edges'][number];

/** Returns the name by which people know a systemd unit or a container. */
export function serviceNameOf(unit: string): string {
  const container = decodeContainer(unit);
  return container !== undefined && container.id === undefined ? decodeUnit(unit).name : unit.replace(/\.service$/, '');
}

export class ServiceGraph {
  readonly edges: readonly Edge[];
  readonly #needs: ReadonlyMap<string, readonly Edge[]>;
  readonly #dependents: ReadonlyMap<string, readonly Edge[]>;
  readonly #sites: ReadonlySet<string>;
  readonly #services = new Map<string, string | null>();

  /** @param sites the names of the checks that are entrances */
  constructor({ edges }: Graph, sites: readonly string[] = []) {
    this.edges = edges;
    this.#needs = groupBy(edges, ({ from }) => from);
    this.#dependents = groupBy(edges, ({ to }) => to);
    this.#sites = new Set(sites);
  }

  needsOf(id: string): readonly Edge[] {
    return this.#needs.get(id) ?? [];
  }

  dependentsOf(id: string): readonly Edge[] {
    return this.#dependents.get(id) ?? [];
  }

  /** Returns the id of the service to which a subject belongs, or null for a subject such as a disk. */
  serviceOf(id: string): string | null {
    if (!this.#services.has(id)) {
      // The edges come from other machines, and may form a cycle.
      this.#services.set(id, null);
      this.#services.set(id, this.#findService(id));
    }
    return this.#services.get(id) ?? null;
  }

  /** A port whose program is unknown has the name of its check. */
  nameOf(service: string): string {
    const { type, name } = parseSubject(service);
    const check = this.dependentsOf(service).find(
      ({ from }) => from.startsWith('check//') && this.serviceOf(from) === service,
    );
    if (type === 'port' && check !== undefined) return printable(parseSubject(check.from).name);
    if (type === 'unit') return printable(serviceNameOf(name)) || 'other programs';
    if (type === 'endpoint') return printable(`outside, port ${name}`);
    return printable(type === 'job' || type === 'service' ? name : describeSubject(type, name));
  }

  #findService(id: string): string | null {
    const { type, node, name } = parseSubject(id);
    switch (type) {
      case 'unit':
        return name === '' ? this.#serviceOfUnnamed(id) : id;
      case 'port': {
        const unit = this.needsOf(id).find(({ to, origin }) => origin === 'built-in' && /^unit\/\w+\/./.test(to));
        return node === '' ? null : (unit?.to ?? id);
      }
      case 'service': {
        const [only, ...others] = this.needsOf(id).filter(({ to }) => to.startsWith('workload/'));
        return only !== undefined && others.length === 0 ? only.to : id;
      }
      case 'check':
        return node === '' ? this.#serviceOfCheck(id, name) : this.serviceOf(subjectId('check', '', name));
      case 'endpoint':
        return subjectId('endpoint', '', name);
      case 'cluster':
        return node === '' ? id : null;
      default:
        return type === 'workload' || type === 'job' ? id : null;
    }
  }

  /** On a machine with one service, the connections without a known program are taken for that service's connections. */
  #serviceOfUnnamed(id: string): string | null {
    const [only, ...others] = this.dependentsOf(id).filter(({ from }) => from.startsWith('port/'));
    return only !== undefined && others.length === 0 ? this.serviceOf(only.from) : id;
  }

  /** A check is a service of its own if it stands for visitors. The check of a database is a part of that database. */
  #serviceOfCheck(id: string, name: string): string {
    const edge = this.needsOf(id).find(
      ({ to, origin }) => origin === 'built-in' && /^(port\/\w|service|workload)/.test(to),
    );
    const target = edge === undefined || this.#sites.has(name) ? null : this.serviceOf(edge.to);
    if (edge === undefined || target === null) return id;
    const hasClients = this.dependentsOf(edge.to).some(({ from }) => /^(unit|workload)\//.test(from));
    return hasClients || target.startsWith('port/') ? target : id;
  }
}
