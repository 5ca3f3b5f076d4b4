<script setup lang="ts">
/** The texts of a report: the evidence with its gaps, what to do, and the notes. */
import { computed } from 'vue';
import { groupBy } from '@starling/contract';
import type { IncidentReport, IncidentRow } from '@starling/monitor/api';
import { withdrawIncidentNote } from '../../api/rest.ts';
import { formatDateTime } from '../../../domain/format.ts';
import { useAction } from '../../../stores/action.ts';
import { usePage } from '../../../stores/page.ts';
import CodeText from './CodeText.vue';
import RowLines from './RowLines.vue';

const props = defineProps<{
  report: IncidentReport;
  commands: readonly IncidentRow[];
  pageMsOf: (time: string) => number;
}>();
const emit = defineEmits<{ changed: [] }>();
const page = usePage();
const { run, error } = useAction();
const notes = computed(() =>
  props.report.events
    .filter(({ type }) => type === 'note')
    .map(({ time, text, noteId }) => ({
      text,
      noteId,
      time: formatDateTime(new Date(props.pageMsOf(time)).toISOString()),
    })),
);

async function withdraw(noteId: string): Promise<void> {
  if (!confirm('Erase this note everywhere? The report will say that you have withdrawn it.')) return;
  if (await run(() => withdrawIncidentNote(props.report.id, noteId, page.from))) emit('changed');
}
</script>

<template>
  <div class="columns">
    <section class="panel padded" data-testid="advice">
      <h2>What to do</h2>
      <p v-if="commands.length > 0"><RowLines :rows="commands" /></p>
      <component :is="commands.length > 0 ? 'details' : 'div'">
        <summary v-if="commands.length > 0" class="secondary">More advice</summary>
        <ul>
          <li v-for="text in report.advice" :key="text"><CodeText :text="text" /></li>
        </ul>
      </component>
    </section>
    <section class="panel padded" data-testid="evidence">
      <h2>Evidence</h2>
      <ul v-if="report.evidence.length > 0">
        <li v-for="({ text, lines }, i) in report.evidence" :key="i">
          {{ text }}
          <code v-for="line in lines" :key="line" class="command">{{ line }}</code>
        </li>
      </ul>
      <template v-if="report.notExamined.length > 0">
        <h3>Not examined</h3>
        <ul class="secondary">
          <li v-for="text in report.notExamined" :key="text">{{ text }}</li>
        </ul>
      </template>
      <template v-if="report.otherFaults.length > 0">
        <h3>Other faults, and why they were not blamed</h3>
        <ul data-testid="not-blamed">
          <li v-for="[reason, faults] in groupBy(report.otherFaults, (fault) => fault.reason)" :key="reason">
            <p v-for="({ text }, i) in faults" :key="i">{{ text }}</p>
            <p class="secondary">{{ faults.length > 1 ? 'For each of these: ' : '' }}{{ reason }}</p>
          </li>
        </ul>
      </template>
      <details :open="report.evidence.length + report.otherFaults.length === 0">
        <summary class="secondary">When Starling reports this problem</summary>
        <code>{{ report.cause.cause }}</code>: <CodeText :text="report.meaning" />
      </details>
    </section>
  </div>
  <section v-if="notes.length > 0" class="panel padded" data-testid="notes">
    <h2>Notes</h2>
    <ol>
      <li v-for="({ time, text, noteId }, i) in notes" :key="i">
        <span class="muted">{{ time }}</span> {{ text }}
        <button v-if="noteId" type="button" class="button plain" @click="withdraw(noteId)">Withdraw note</button>
      </li>
    </ol>
    <p v-if="error !== ''" role="alert" class="failed">{{ error }}</p>
  </section>
</template>

<style scoped>
.columns {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 440px), 1fr));
  gap: 12px;
}
li,
details {
  margin-top: 6px;
}
h3 {
  margin-top: 12px;
}
.command {
  margin-top: 2px;
}
summary {
  padding: 2px 0;
  cursor: pointer;
}
</style>
