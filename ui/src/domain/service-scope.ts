/** Finds the subjects of the graph that make up one service, and the services above and below it. */
import { type Finding, partsOfServices } from '@starling/contract';
import { parseSubject } from '@starling/features';
import { questionOfAlert, valuesInFilter } from './series-question.js';
import { type Graph, serviceNameOf } from './service-graph.js';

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

/** A question has room for a few names. */
const maxUsageNames = 8;

/** Returns the names under which these subjects have series of CPU and memory, and their machine if they share one. */
export function usageOf(ids: readonly string[]): { readonly services: string[]; readonly node: string } {
  const running = ids.map(parseSubject).filter(({ type, name }) => ['unit', 'workload'].includes(type) && name !== '');
  const [node = '', ...otherNodes] = new Set(running.map((subject) => subject.node));
  const services = [...new Set(running.map(({ name }) => serviceNameOf(name)))].slice(0, maxUsageNames);
  return { services, node: otherNodes.length === 0 ? node : '' };
}

/** Returns true if a rule has fired for a series whose label names one of these services. */
export function isAlertOfService(finding: Finding, { services, node }: ReturnType<typeof usageOf>): boolean {
  const [service = ''] = valuesInFilter(questionOfAlert(finding)?.filter ?? '', 'service');
  return services.includes(service) && (node === '' || node === finding.node);
}
