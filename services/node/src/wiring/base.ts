/** What exists before all other parts of a node. */
import type { Platform } from './platform.js';
import type { NodeResources } from './resources.js';

export interface NodeBase extends NodeResources {
  readonly platform: Platform;
}
