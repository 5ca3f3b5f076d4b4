/** What several routes share. */
import { ProblemError } from '@starling/contract';
import type { NetworkReader } from '@starling/telemetry/view/network-reader';

export function findId(view: NetworkReader, idOrName: string): string {
  return view.findId(idOrName) ?? throwUnknownNode(idOrName);
}

export function throwUnknownNode(id: string): never {
  throw new ProblemError(
    'unknown-node',
    `This node does not know ${id}. It has never received a record of it, or has forgotten it after it left or was dismissed.`,
  );
}
