/** The door `@starling/monitor/ui`: what the web UI needs beside `./api`. These files must not import Node.js. */
export { type Edge, type Graph, ServiceGraph, serviceNameOf } from '../core/causes/service-graph.ts';
export { parseSubject, subjectId } from '../core/causes/subject.ts';
export { isAbsence, kindOf } from '../core/findings/finding-kinds.ts';
export type { Rule } from '../core/rules/rule.ts';
export { isShare, rangeOf } from '../core/rules/rule-doubts.ts';
export { measureQuantile, measureShare, minOffendingEvents } from '../core/rules/services/event-measures.ts';
export { timeLeftIdOf } from '../host/forecasts/share-kinds.ts';
export { withOtherSides } from '../members/links/other-sides.ts';
export { rejectionAdvice } from '../members/presence/rejections.ts';
export { ruleSeriesOf, serviceOfRule } from '../past/common/selected-series.ts';
export { outcomeLabels } from '../past/reports/markdown.ts';
export { findingsOf } from '../status-findings.ts';
