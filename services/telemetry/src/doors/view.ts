/** The state of the whole network and its past, as this node knows them. */
export { cutRange, readQueryTime } from '../past/query/query-time.ts';
export type {
  ChangeListener,
  EventSelection,
  NetworkReader,
  NodeChange,
  TimeRange,
  WasDown,
} from '../view/network-reader.ts';
export { NetworkState } from '../view/network-state.ts';
export { type FormerNode, formerNodesFile } from '../past/copies/former-nodes.ts';
export type { SharedPast } from '../past/copies/network-past.ts';
export { lastHeardIn, recentCopy } from '../past/copies/recent-copy.ts';
export { findId, historyDefinitionsOf, throwUnknownNode } from '../view/route-parts.ts';
export { viewHandlers } from '../view/view-handlers.ts';
