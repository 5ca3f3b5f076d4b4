/** The settings, identity, clock and files from which the parts of a node are built. */
import type { Files } from '@starling/telemetry/machine';
import type { NodeServices } from '@starling/telemetry/feature';
import type { Log, Workload } from '@starling/runtime';
import type { MemberResources } from '@starling/network';
import type { KubernetesApi } from '../kubernetes/kubernetes.ts';
import type { Settings } from '../own-settings.ts';

/** What the process provides to the node. */
export interface ProcessContext {
  readonly log: Log;
  /** Log lines dropped since the start because nobody read them. */
  readonly logLinesDropped: () => number;
  /** Called when the node cannot continue and must be stopped. */
  readonly onFatalError: (error: Error) => void;
  /** Called for each event of the engine, with the monotonic time, and the workload that the size of the network means. */
  readonly onWork?: (nowMs: number, expected: Workload) => void;
  /** Turns on V8's compilers until the returned function is called. */
  readonly beginLongLoop?: () => () => void;
  /** Stops the node as a signal does. A SIGTERM that follows is not a second signal, which would end the process at once. */
  readonly stopProcess: () => void;
  /** Cancels the request for the first certificate. */
  readonly stopping: AbortSignal;
}

type ProcessServices = Pick<NodeServices, 'storage' | 'blockStorage'>;
type MemberParts = Pick<MemberResources, 'identity' | 'clock' | 'scheduler' | 'random'>;

export interface NodeResources extends ProcessContext, ProcessServices, MemberParts {
  readonly settings: Settings;
  readonly version: string;
  readonly machine: Files;
  /** Returns the files outside both storages that cannot be written now. */
  readonly otherUnsavedFiles?: () => readonly string[];
  /** Null if no setting needs it. */
  readonly kubernetesApi: KubernetesApi | null;
}
