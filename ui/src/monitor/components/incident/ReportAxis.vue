<script setup lang="ts">
/** One time axis with the chain from the harm to the cause, the other affected services, the changes and the people. */
import { computed, type CSSProperties, ref, useTemplateRef } from 'vue';
import { useElementSize } from '@vueuse/core';
import type { IncidentReport, ReportRow } from '@starling/monitor/api';
import { formatCount } from '../../../domain/format.ts';
import { axisPeriodOf, clockOf, fitsText, placeLabels, shareOf, ticksOf } from '../../domain/report-axis.ts';
import ServiceLink from '../service/ServiceLink.vue';

const props = defineProps<{ report: IncidentReport; nowMs: number; pageMsOf: (time: string) => number }>();
const maxFoldedRows = 3;
/** The axis shows the start of a long note, and the list of notes has all of it. */
const maxLabelLength = 110;
const { width } = useElementSize(useTemplateRef<HTMLElement>('scale'));
const isUnfolded = ref(false);

const period = computed(() => {
  const { report, nowMs, pageMsOf } = props;
  const incident = { fromMs: pageMsOf(report.start), toMs: report.end === null ? nowMs : pageMsOf(report.end) };
  return axisPeriodOf(
    incident,
    report.events.map(({ time }) => pageMsOf(time)),
    nowMs,
  );
});
const ticks = computed(() => ticksOf(period.value, width.value));
const percent = (share: number): string => `${100 * share}%`;

/** A text that does not fit into its bar stands below the bar, and begins or ends with the bar if there is room. */
function captionStyleOf(text: string, left: number, right: number): CSSProperties {
  if (fitsText(text, (1 - left) * width.value)) return { marginLeft: percent(left) };
  return fitsText(text, right * width.value) ? { marginRight: percent(1 - right), textAlign: 'right' } : {};
}

function drawRow(row: ReportRow, depth: number) {
  const { pageMsOf, nowMs } = props;
  const bars = row.spans
    .map(({ start, end, state, text, isEndSeen }) => {
      const fromMs = pageMsOf(start);
      const toMs = end === null ? nowMs : pageMsOf(end);
      const left = shareOf(fromMs, period.value);
      const share = shareOf(toMs, period.value) - left;
      const label =
        row.role === 'cause' && depth > 0 && text !== '' ? `${props.report.leads ? 'Lead' : 'Cause'}: ${text}` : text;
      const until = end === null ? 'now' : `${isEndSeen ? '' : 'at least '}${clockOf(toMs, period.value)}`;
      return {
        state,
        label,
        left,
        right: left + share,
        isShown: share > 0 || state !== 'working',
        isInside: fitsText(label, share * width.value),
        isUnfinished: end !== null && !isEndSeen,
        times: `${state === 'working' ? 'Every probe passed from' : 'From'} ${clockOf(fromMs, period.value)} to ${until}`,
        style: { left: percent(left), width: percent(share) },
      };
    })
    .filter(({ isShown }) => isShown);
  const outside = bars.filter(({ label, isInside }) => label !== '' && !isInside);
  const caption = [...new Set(outside.map(({ label }) => label))].join('; then ');
  const { left = 0, right = 1 } = outside[0] ?? {};
  const [type, , ...rest] = row.about.split('/');
  const hasPage = ['port', 'unit', 'workload', 'service'].includes(type ?? '');
  return {
    ...row,
    depth,
    bars,
    caption,
    captionStyle: captionStyleOf(caption, left, right),
    service: type === 'check' ? rest.join('/') : hasPage ? row.about : null,
  };
}

const chain = computed(() => props.report.rows.filter(({ role }) => role !== 'affected').map(drawRow));
const affected = computed(() => props.report.rows.filter(({ role }) => role === 'affected'));
const foldedCount = computed(() =>
  affected.value.length > maxFoldedRows + 1 ? affected.value.length - maxFoldedRows : 0,
);
const groups = computed(() => {
  const shown = isUnfolded.value || foldedCount.value === 0 ? affected.value : affected.value.slice(0, maxFoldedRows);
  const others = { title: 'Also affected', id: 'affected', rows: shown.map((row) => drawRow(row, 0)) };
  return [{ title: '', id: 'chain', rows: chain.value }, ...(shown.length > 0 ? [others] : [])];
});

const laneTitles: Readonly<Partial<Record<string, string>>> = { change: 'Changes', lead: 'Leads' };
/** The leads get no lane, because the rows below the title have them. */
const lanes = computed(() =>
  ['Changes', 'People'].flatMap((title) => {
    const events = props.report.events
      .filter(({ type }) => (laneTitles[type] ?? 'People') === title)
      .map((event) => ({ ...event, atMs: props.pageMsOf(event.time) }))
      .filter(({ type, atMs }) => type !== 'note' || atMs <= period.value.toMs)
      .map(({ atMs, text, type }) => ({
        clock: clockOf(atMs, period.value),
        text: type === 'note' && text.length > maxLabelLength ? `${text.slice(0, maxLabelLength)}…` : text,
        share: shareOf(atMs, period.value),
        isOutside: atMs < period.value.fromMs || atMs > period.value.toMs,
      }));
    const places = placeLabels(
      events.map(({ share, clock, text }) => ({ share, text: `${clock} ${text}` })),
      width.value,
    );
    const placed = events.map((event, i) => {
      const { line = 0, side = 'right' } = places[i] ?? {};
      const margin =
        side === 'right' ? { marginLeft: percent(event.share) } : { marginRight: percent(1 - event.share) };
      return { ...event, side, style: { gridRow: line + 1, ...margin } };
    });
    return placed.length === 0 ? [] : { title, events: placed };
  }),
);
</script>

<template>
  <section class="panel padded" data-testid="axis">
    <h2>What happened</h2>
    <div class="row" aria-hidden="true">
      <span />
      <div ref="scale" class="scale small muted">
        <span v-for="{ share, text } in ticks" :key="text" :style="{ left: percent(share) }">{{ text }}</span>
      </div>
    </div>
    <div class="plot">
      <div class="row rules" aria-hidden="true">
        <span />
        <div><span v-for="{ share, text } in ticks" :key="text" :style="{ left: percent(share) }" /></div>
      </div>
      <template v-for="{ title, id, rows } in groups" :key="id">
        <h3 v-if="title !== ''" class="small muted">{{ title }}</h3>
        <ol :data-testid="id">
          <li v-for="(row, i) in rows" :key="i" class="row" :data-role="row.role">
            <div class="name" :class="{ needed: row.depth > 0 }" :style="{ '--depth': row.depth }">
              <ServiceLink v-if="row.service !== null" :service="row.service">{{ row.name }}</ServiceLink>
              <strong v-else>{{ row.name }}</strong>
              <span class="small muted">{{ row.place }}</span>
            </div>
            <div>
              <div class="track">
                <span
                  v-for="(bar, j) in row.bars"
                  :key="j"
                  class="bar"
                  :class="[bar.state, { unfinished: bar.isUnfinished }]"
                  :style="bar.style"
                  :title="bar.times"
                  ><span v-if="bar.isInside">{{ bar.label }}</span>
                  <span class="visually-hidden">{{ bar.times }}</span></span
                >
                <span v-if="row.remark !== ''" class="remark secondary">{{ row.remark }}</span>
              </div>
              <p v-if="row.caption !== ''" class="caption" :style="row.captionStyle">{{ row.caption }}</p>
            </div>
          </li>
        </ol>
      </template>
      <p v-if="foldedCount > 0" class="more">
        <button type="button" class="link" :aria-expanded="isUnfolded" @click="isUnfolded = !isUnfolded">
          {{ isUnfolded ? 'Show fewer' : `Show ${formatCount(foldedCount)} more` }}
        </button>
        <span v-if="report.omittedRows > 0" class="muted"
          >{{ formatCount(report.omittedRows) }} further ones are not listed.</span
        >
      </p>
      <div v-for="{ title, events } in lanes" :key="title" class="row lane">
        <h3>{{ title }}</h3>
        <ol class="stack events" :data-testid="title.toLowerCase() + '-lane'">
          <li
            v-for="(event, i) in events"
            :key="i"
            :class="[event.side, { outside: event.isOutside }]"
            :style="event.style"
          >
            <span
              ><span class="muted">{{ event.clock }}</span> {{ event.text }}</span
            >
          </li>
        </ol>
      </div>
    </div>
  </section>
</template>

<style scoped>
.plot,
.row {
  position: relative;
}
.row {
  display: grid;
  grid-template-columns: 240px minmax(0, 1fr);
  gap: 2px 16px;
  align-items: center;
}
li.row {
  min-height: 48px;
  padding: 4px 0;
}
.scale {
  position: relative;
  height: 20px;
}
.scale span {
  position: absolute;
  transform: translateX(-50%);
  white-space: nowrap;
}
.rules {
  position: absolute;
  inset: 0;
  align-items: stretch;
}
.rules div {
  position: relative;
}
.rules div span {
  position: absolute;
  height: 100%;
  border-left: 1px solid var(--hover);
}
.name {
  position: relative;
  display: grid;
  justify-items: start;
  margin-left: calc(var(--depth) * 14px);
}
.needed {
  padding-left: 4px;
}
.needed::before {
  position: absolute;
  top: 3px;
  left: -10px;
  width: 9px;
  height: 8px;
  border: solid var(--edge);
  border-width: 0 0 1.5px 1.5px;
  content: '' / 'needs';
}
.name a {
  color: inherit;
  font-weight: 600;
}
.name a:not(:hover) {
  text-decoration: none;
}
.name a,
.name strong {
  min-height: 24px;
  margin-bottom: -4px;
}
[data-role='cause'] .needed {
  color: var(--failed);
}
.track {
  position: relative;
  display: flex;
  align-items: center;
  min-height: 30px;
  border: 1px dashed var(--border);
  border-radius: var(--radius);
}
.bar {
  position: absolute;
  inset-block: -1px;
  display: flex;
  align-items: center;
  min-width: 4px;
  overflow: hidden;
  border-radius: var(--radius);
  font-weight: 600;
  white-space: nowrap;
}
.bar > :first-child,
.remark {
  padding: 0 10px;
}
.working {
  background: color-mix(in srgb, var(--alive) 16%, var(--surface));
}
.failing,
.impaired {
  z-index: 1;
  background: color-mix(in srgb, var(--failed) 26%, var(--surface));
}
.impaired {
  background: color-mix(in srgb, var(--suspect) 24%, var(--surface));
}
[data-role='cause'] .failing {
  background: var(--failed);
  color: var(--surface);
}
.unfinished {
  border-right: 4px dotted var(--surface);
  border-radius: var(--radius) 0 0 var(--radius);
}
.caption {
  padding: 2px 0 4px;
}
.plot > h3,
.more {
  position: relative;
  margin-top: 8px;
}
.more .link {
  min-height: 24px;
  margin-right: 12px;
}
.lane {
  align-items: baseline;
  margin-top: 12px;
}
.events {
  gap: 4px;
}
.events li {
  display: flex;
  grid-column: 1;
  gap: 6px;
  justify-self: start;
}
.events li::before {
  flex: none;
  width: 10px;
  height: 10px;
  margin: 5px 0 0 -5px;
  border: 2px solid var(--accent);
  border-radius: 50%;
  background: var(--accent);
  content: '';
}
.events .left {
  flex-direction: row-reverse;
  justify-self: end;
  color: inherit;
  text-align: right;
}
.events .left::before {
  margin: 5px -5px 0 0;
}
.events .outside::before {
  background: none;
}
@media (max-width: 760px) {
  .row {
    grid-template-columns: minmax(0, 1fr);
  }
  .rules {
    display: none;
  }
  /* A narrow axis has no room beside a dot, so the events form a plain list. */
  .events {
    display: flex;
    flex-direction: column;
  }
  .events li[class] {
    flex-direction: row;
    margin: 0 !important;
    text-align: left;
  }
  .events li[class]::before {
    margin: 5px 0 0;
  }
  .name {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 8px;
  }
  .name a,
  .name strong {
    margin-bottom: 0;
  }
}
</style>
