/** What exists before all other parts of a node. */
import type { ExceptionSwitch } from '@starling/monitor/core/findings/exceptions';
import type { FeatureList } from '@starling/telemetry/feature/feature-list';
import type { Findings } from '@starling/monitor/core/findings/findings';
import type { NodeServices } from '@starling/monitor/core/feature/needs';
import type { Platform } from './platform.js';
import type { NodeResources } from './resources.js';

export interface NodeBase extends NodeResources {
  readonly platform: Platform;
  /** Only the search for wrong answers sets this switch. Without it, all exceptions of the logic of causes apply. */
  readonly exceptions?: ExceptionSwitch;
  /** Replaces the list of features. The search wraps each feature, to record the inputs of the logic of causes. */
  readonly features?: FeatureList<Findings, NodeServices>;
}
