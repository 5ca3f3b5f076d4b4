/** The findings, edges and graphs that the tests of the rules share. */
import type { Finding } from '@starling/monitor/api';
import { kindOf } from '../findings/finding-kinds.ts';
import type { FindingDraft } from '../findings/finder.ts';
import { type Fault, faultsOf, noHistory } from './fault.ts';
import type { Graph } from './graph.ts';
import { findingAbout, graphOf, startMs } from './graph.fixture.ts';
import { groupFindings, type GroupingOptions } from './grouping.ts';
import type { Need } from './subject.ts';

export const database = 'port/db/5432';
export const recovering = { ...noHistory, wasExpected: (): boolean => true };

export const minutes = (count: number): number => startMs + count * 60_000;
export const learned = (subject: string, more: Partial<Need> = {}): Need => ({ subject, origin: 'learned', ...more });
export const failing = (minute: number): Partial<Need> => ({ state: 'failing', failingSinceMs: minutes(minute) });

export const down = (minute = 0): Finding => findingAbout('check//shop', 'check-down', minute);
export const closed = (about: string, minute = 0, more: Partial<FindingDraft> = {}): Finding =>
  findingAbout(about, 'port-closed', minute, more);
export const quiet = (finding: Finding): Finding => ({ ...finding, isQuiet: true });
export const undated = (finding: Finding): Finding => ({ ...finding, since: null });
export const withoutSubject = ({ about: _, ...finding }: Finding): Finding => finding;
export const faultOf = (finding: Finding): Fault => faultsOf([finding], kindOf)[0] as Fault;

export const group = (findings: Finding[], graph: Graph, nowMinute = 100): readonly Finding[] =>
  groupFindings(findings, graph, { kindOf, nowMs: minutes(nowMinute) }).findings;
export const groupWith = (findings: Finding[], graph: Graph, options: Partial<GroupingOptions>): readonly Finding[] =>
  groupFindings(findings, graph, { kindOf, ...options }).findings;
export const causeOfFirst = (findings: Finding[], graph: Graph): string | undefined =>
  group(findings, graph)[0]?.causeKey;

/** The check of the shop needs an application, which calls the database over the given edge. */
export const shopWith = (need: Partial<Need>, workedAtMinute?: number): Graph =>
  graphOf(
    { 'check//shop': ['port/app/80'], 'port/app/80': [learned(database, need)] },
    workedAtMinute === undefined ? {} : { 'check//shop': workedAtMinute },
  );

/** The check of the shop needs a balancer, which has the servers `a` and `b`. */
export const balanced = (more: Partial<Need> = {}, workedAtMinute?: number): Graph =>
  graphOf(
    {
      'check//shop': ['unit/lb/haproxy'],
      'unit/lb/haproxy': ['a', 'b'].map((node) =>
        learned(`port/${node}/80`, { pool: 'app', state: 'working', ...more }),
      ),
      'port/a/80': ['unit/a/app'],
    },
    workedAtMinute === undefined ? {} : { 'check//shop': workedAtMinute },
  );
