/** Finds the subjects of the graph that make up one service, and the services above and below it. */
import { partsOfServices } from '@starling/monitor/api';
import type { Graph } from '@starling/monitor/ui';

type Subject = Graph['subjects'][number];

export interface ServiceScope {
  /** The service itself, its ports or its unit, and the checks that probe it. */
  readonly members: readonly Subject[];
  readonly needs: readonly (Subject & { readonly isFailing: boolean })[];
  readonly neededBy: ServiceScope['needs'];
}

const serviceTypes: readonly string[] = ['port', 'unit', 'service', 'workload', 'job', 'check', 'endpoint'];

/** Returns true for a subject that has a page. */
export function isService({ type, name, node }: Subject): boolean {
  return serviceTypes.includes(type) && name !== '' && (type !== 'port' || node !== '');
}

/** Returns the value of `service` in the address of a subject's page. */
export function pageNameOf({ id, type, name }: Subject): string {
  return type === 'check' ? name : id;
}

export function scopeOf({ subjects, edges }: Graph, id: string): ServiceScope {
  const byId = new Map(subjects.map((subject) => [subject.id, subject]));
  const ids = partsOfServices([id], edges);
  const neighbours = (own: 'from' | 'to', other: 'from' | 'to'): ServiceScope['needs'] => {
    const found = edges.flatMap((edge) => {
      const subject = ids.has(edge[own]) && !ids.has(edge[other]) ? byId.get(edge[other]) : undefined;
      const isShown = subject !== undefined && (isService(subject) || (other === 'from' && subject.type === 'unit'));
      return isShown ? { ...subject, isFailing: edge.state === 'failing' } : [];
    });
    return [...new Map(found.map((subject) => [subject.id, subject])).values()];
  };
  return {
    members: [...ids].flatMap((member) => byId.get(member) ?? []),
    needs: neighbours('from', 'to'),
    neededBy: neighbours('to', 'from'),
  };
}
