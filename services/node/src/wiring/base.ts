/** What exists before all other parts of a node. */
import type { Platform } from './platform.ts';
import type { NodeResources } from './resources.ts';

export interface NodeBase extends NodeResources {
  readonly platform: Platform;
}
