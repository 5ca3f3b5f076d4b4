/** Describes each kind of service by its own source. service-list.ts joins the drafts, and adds the findings. */
import { minuteMs, printable } from '@starling/contract';
import {
  type CheckInfo,
  durationText,
  type HostServicesResponse,
  type ListedWorkload,
  type ServiceStatus,
  toneOfHostService,
} from '@starling/monitor/api';
import { type ServiceGraph, serviceNameOf } from './core/causes/service-graph.ts';
import { parseSubject, subjectId } from './core/causes/subject.ts';
import { stripMinutes, stripSince, withSpans } from './service-strips.ts';

/** Nodes measure their services every 30 s, so an older list no longer says what runs now. */
const freshMs = 150_000;

export type Draft = Omit<ServiceStatus, 'service' | 'now' | 'findings'> & { readonly now?: string };

export interface Job {
  readonly node: string;
  readonly name: string;
  /** A Unix time; null if the job has never succeeded. */
  readonly succeededAtMs: number | null;
}

/** A site's timeline decides whether the site works, and gives the digits of the minutes that the timeline covers. */
export function checkDraft(
  check: CheckInfo,
  graph: ServiceGraph,
  machineName: (node: string) => string,
  observed: string,
  nowMs: number,
): Draft {
  const draft = probeDraft(check, graph, machineName, observed, nowMs);
  const { timeline = [] } = check;
  if (timeline.length === 0 || draft.works === null) return draft;
  return { ...draft, strip: withSpans(draft.strip, timeline, nowMs), works: timeline.at(-1)?.state === 'good' };
}

function probeDraft(
  check: CheckInfo,
  graph: ServiceGraph,
  machineName: (node: string) => string,
  observed: string,
  nowMs: number,
): Draft {
  const { name, reason, summary, durationSeconds, entrance, history } = check;
  const id = subjectId('check', '', name);
  const verdict = check.verdict ?? check.state;
  const targets = graph.needsOf(id).filter(({ to, origin }) => origin === 'built-in' && /^(port|check)\/\w/.test(to));
  const hosts = [...new Set(targets.map(({ to }) => machineName(parseSubject(to).node)))];
  const place = placeOfCheck(check, hosts);
  const strip = history === undefined ? observed : stripSince(1_000 * history.day.observedSeconds);
  const availability = history && { availability: history.month.availability };
  const row = {
    id,
    name: printable(name),
    place,
    check: { name, state: check.state, isSite: entrance !== undefined, ...availability },
    strip,
  };
  if (verdict === 'up') {
    const state = durationSeconds === null ? 'up' : durationText(durationSeconds);
    const now = printable(entrance?.note ?? freshRequestsOf(check, nowMs) ?? state);
    return { ...row, tone: 'good', state, now, works: true };
  }
  if (verdict === 'starting' || entrance?.hasWorked === false)
    return {
      ...row,
      tone: 'info',
      state: 'no result yet',
      now: printable(reason ?? summary),
      works: null,
      strip: stripSince(0),
    };
  const isDown = verdict === 'down';
  const now = printable(verdict === 'partial' || reason === null ? summary : reason);
  const failing = { ...row, state: verdict, now, works: !isDown && verdict !== 'unknown' };
  return isDown ? { ...failing, tone: 'critical', strip: `${strip.slice(0, -1)}2` } : { ...failing, tone: 'warning' };
}

/** Names the kind of the check too, because a check and its service may have the same name. */
function placeOfCheck({ cause, entrance }: CheckInfo, hosts: readonly string[]): string {
  const kind = cause !== undefined ? 'cluster' : entrance === undefined ? 'health check' : 'site';
  const host = hosts.length > 1 ? `${hosts.length} machines` : (hosts[0] ?? '');
  return host === '' ? kind : `${host} (${kind})`;
}

/** While nobody looks, a node publishes its counts only every ten minutes. Such counts do not say what happens now. */
function freshRequestsOf({ requests }: CheckInfo, nowMs: number): string | undefined {
  return requests !== undefined && nowMs - Date.parse(requests.time) <= 90_000 ? requests.text : undefined;
}

export function hostDrafts(hosts: HostServicesResponse, machineName: (node: string) => string): Draft[] {
  const answeredMs = Date.parse(hosts.asOf.time);
  return hosts.machines.flatMap(({ node, measured, services }) => {
    const measuredMs = Date.parse(measured);
    const isFresh = answeredMs - measuredMs < freshMs;
    const passed = Math.min(
      stripMinutes,
      Math.max(0, Math.floor(answeredMs / minuteMs) - Math.floor(measuredMs / minuteMs)),
    );
    return services.map(({ unit, state, stoppedSince, strip, ...usage }): Draft => {
      const newest = isFresh ? (state === 'running' ? '1' : (strip.at(-1) ?? '0')) : '0';
      const isOver = state === 'finished' || ((state === 'stopped' || state === 'created') && stoppedSince === null);
      const row = {
        ...usage,
        id: subjectId('unit', node, unit),
        name: printable(serviceNameOf(unit)),
        place: machineName(node),
        strip: strip.slice(passed).padEnd(stripMinutes, newest),
      };
      if (isFresh)
        return {
          ...row,
          tone: toneOfHostService(state),
          state,
          ...(stoppedSince !== null && { now: `${state} at`, time: stoppedSince }),
          works: isOver ? null : state === 'running',
        };
      return {
        ...row,
        tone: 'info',
        state: 'unknown',
        now: `${state}, as of`,
        time: measured,
        works: null,
      };
    });
  });
}

export function workloadDraft(workload: ListedWorkload, strip: string): Draft {
  const { namespace, kind, ready, desired, isRollingOut, image = '' } = workload;
  const { cpuCores = null, memoryBytes = null, restarts = null } = workload;
  const name = `${namespace}/${workload.name}`;
  const row = {
    id: subjectId('workload', '', name),
    name: printable(name),
    place: printable(kind),
    strip,
    cpuCores,
    memoryBytes,
    restarts,
    image,
  };
  if (desired === 0) return { ...row, tone: 'info', state: 'scaled to zero', works: null, strip: stripSince(0) };
  const state = `${ready} of ${desired} ready`;
  const tone = ready >= desired ? 'good' : ready === 0 ? 'critical' : 'warning';
  const shown = ready === 0 ? `${strip.slice(0, -1)}2` : strip;
  return { ...row, tone, state, now: isRollingOut ? `${state}, rolling out` : state, works: ready > 0, strip: shown };
}

export function jobDraft({ node, name, succeededAtMs }: Job, machine: string, strip: string): Draft {
  const row = { id: subjectId('job', node, name), name: printable(name), place: `${machine} (job)`, strip };
  if (succeededAtMs === null) return { ...row, tone: 'info', state: 'no success yet', works: null };
  return {
    ...row,
    tone: 'good',
    state: 'succeeded',
    now: 'succeeded at',
    time: new Date(succeededAtMs).toISOString(),
    works: true,
  };
}
