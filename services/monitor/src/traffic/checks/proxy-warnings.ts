/** Docker's proxy accepts every connection, even if the program in the container no longer listens. */
import type { CheckInfo } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { parseSubject, subjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { isContainerUnit } from '../../machine/unit-names.ts';
import { hostingNodeOf } from './findings.ts';
import type { CheckVerdict } from './verdicts.ts';

const proxyWarning =
  "no proof that the service works: Docker's proxy accepts connections for a container that does not listen";

/** Adds a warning to the summary of each passing TCP check that may reach only Docker's proxy. */
export function withProxyWarnings(
  checks: readonly CheckInfo[],
  verdicts: readonly CheckVerdict[],
  view: FinderView,
  graph: Graph,
): CheckInfo[] {
  const isProxied = (verdict: CheckVerdict): boolean =>
    verdict.check.url.startsWith('tcp:') && probedPortsOf(verdict, view).some((port) => isOfContainer(port, graph));
  const names = new Set(verdicts.filter(isProxied).map(({ check }) => check.name));
  return checks.map((check) =>
    check.state === 'up' && names.has(check.name) ? { ...check, summary: `${check.summary} (${proxyWarning})` } : check,
  );
}

function isOfContainer(port: string, graph: Graph): boolean {
  return graph.needsOf(port).some((need) => isContainerUnit(parseSubject(need.subject).name));
}

function probedPortsOf({ check, places }: CheckVerdict, view: FinderView): string[] {
  const host = hostingNodeOf(check, view);
  const nodes = host === undefined && check.isOnEachNode ? places.map(({ node }) => node) : [host];
  return nodes.flatMap((node) =>
    node === undefined
      ? []
      : subjectId('port', node.id, String(check.entrance?.probers.get(node.id)?.port ?? check.target.port)),
  );
}
