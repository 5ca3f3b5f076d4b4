/** The door `@starling/monitor/gateway`: the monitor as the plug-in of a gateway. */
import type { GatewayPlugIn } from '@starling/http';
import { apiDescription, type Finding, isLossOfAllSenders, monitorSchemas } from '@starling/monitor/api';
import { hasEditor } from './editor-client.ts';
import { addPolicyEdits } from './policy-edits.ts';

export const gatewayPlugIn: GatewayPlugIn = { api: apiDescription, addRoutes: addPolicyEdits, hasEditor, describeSide };

/**
 * Returns the findings of one side of a partition about the nodes that do not report on all sides. The findings also say if
 * the side has no sender of notifications. The worst findings of a view come first, and a node with telemetry only has none.
 */
export function describeSide(
  { findings = [] }: { readonly asOf: object; readonly findings?: readonly Finding[] },
  isAliveEverywhere: (id: string) => boolean,
): { findings: Finding[] } {
  const { maxItems } = monitorSchemas.disagreement.properties.sides.items.properties.findings;
  const isOfSide = ({ subject: { nodes } }: Finding): boolean => nodes.length > 0 && !nodes.some(isAliveEverywhere);
  return { findings: [...findings.filter(isLossOfAllSenders), ...findings.filter(isOfSide)].slice(0, maxItems) };
}
