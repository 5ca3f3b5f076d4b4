/** The problems that the web UI knows without a plug-in: members that are late or missing. */
import { computed } from 'vue';
import { problemsOfStates } from '../domain/node-rows.ts';
import { timelineEntries } from '../domain/timeline-entries.ts';
import type { Problems, ProblemSources } from '../plug-in.ts';

export function useStateProblems({ view, newest, memberNoun, events }: ProblemSources): Problems {
  const problemsByNode = computed(() => problemsOfStates(view.value));
  const alarmCount = computed(() => problemsOfStates(newest.value).size);
  return {
    problemsByNode,
    faultyNodes: computed(() => new Set(problemsByNode.value.keys())),
    hasProblems: computed(() => alarmCount.value > 0),
    alarmCount,
    isCertificateExpired: computed(() => false),
    entries: computed(() => timelineEntries(events.value, memberNoun.value)),
  };
}
