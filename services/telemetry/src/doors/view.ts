/** The state of the whole network and its past, as this node knows them. */
export { countSteps, isFixedEnd, readQueryTime } from '../history/query-time.ts';
export type {
  ChangeListener,
  EventSelection,
  NetworkReader,
  NodeChange,
  TimeRange,
  WasDown,
} from '../view/network-reader.ts';
export { NetworkState } from '../view/network-state.ts';
export { type FormerNode, formerNodesFile } from '../view/past/former-nodes.ts';
export type { SharedPast } from '../view/past/network-past.ts';
export { lastHeardIn, recentCopy } from '../view/past/recent-copy.ts';
export { findId, historyDefinitionsOf, throwUnknownNode } from '../view/route-parts.ts';
export { viewHandlers } from '../view/view-handlers.ts';
