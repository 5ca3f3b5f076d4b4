<script setup lang="ts">
/** What needs what. A box is a service, and a frame is its machine. An incident marks its cause and the way to its victims. */
import { computed, useTemplateRef } from 'vue';
import { groupBy } from '@starling/contract';
import { withoutDetails } from '@starling/monitor/api';
import { useElementSize } from '@vueuse/core';
import { isNarrow, layoutPicture } from '../../domain/dependency-layout.ts';
import { type Box, type DependencyMap, partOfMap } from '../../domain/dependency-map.ts';
import { formatCount } from '../../../domain/format.ts';
import type { Area } from '../../../domain/graph-layout.ts';
import { hasWords } from '../../../domain/search-words.ts';
import { pageOfRow, type ServiceRow } from '../../domain/service-rows.ts';
import { usePage } from '../../../stores/page.ts';
import { useMonitorPage } from '../../stores/page.ts';
import ServiceLink from './ServiceLink.vue';

const props = defineProps<{ map: DependencyMap; rows: readonly ServiceRow[] }>();
const page = usePage();
const monitorPage = useMonitorPage();
const { width } = useElementSize(useTemplateRef<HTMLElement>('drawing'));
/** A larger picture would push the list of services off the screen. */
const maxBoxes = { narrow: 7, wide: 14, ofNamespace: 40, sample: 8 } as const;
/** The estimated width of a letter of a caption. */
const letterWidth = 7.4;

const shown = computed(() => {
  // If a system is far too large for the picture, a sample is enough until somebody searches.
  const isSample = page.search === '' && props.map.boxes.length > maxBoxes.ofNamespace;
  const wideSize = monitorPage.namespace !== null ? 'ofNamespace' : isSample ? 'sample' : 'wide';
  const size = isNarrow(width.value) ? 'narrow' : wideSize;
  return partOfMap(props.map, maxBoxes[size], ({ name, frame }) =>
    hasWords(`${frame?.name ?? ''}/${name}`, page.search),
  );
});
const layout = computed(() => layoutPicture(shown.value, width.value));
const styleOf = ({ left, top, width: across, height }: Area): Record<string, string> => ({
  left: `${left}px`,
  top: `${top}px`,
  width: `${across}px`,
  height: `${height}px`,
});

/** Returns the captions of a box, the most telling first. The rows come with their worst row first. */
function captionsOf({ mark, isLead, sign, services }: Box, [row]: readonly ServiceRow[]): string[] {
  const isWell = row === undefined || row.tone === 'good';
  const signs = sign === undefined ? [] : [sign, withoutDetails(sign, ' (')];
  const details = [...signs, ...(isWell ? [] : [row.now, withoutDetails(row.now, ': '), row.state])];
  if (mark === 'cause' && isLead === true)
    return [...signs.map((text) => `Look here: ${text}`), 'Look here first', 'Look here'];
  if (mark === 'cause') return [...details.map((text) => `Cause: ${text}`), 'Cause'];
  if (mark === 'affected' || details.length > 0) return [...details, 'affected'];
  return services.size > 1 ? [`${formatCount(services.size)} machines`] : [row?.state ?? '', ''];
}

const boxes = computed(() => {
  const rowsByService = groupBy(props.rows, ({ service }) => service);
  return shown.value.boxes.map((box) => {
    const area = layout.value.boxes.get(box.key) as Area;
    const rows = [...box.services].flatMap((service) => rowsByService.get(service) ?? []);
    const worstFirst = rows.sort((a, b) => Number(a.tone === 'good') - Number(b.tone === 'good'));
    const captions = captionsOf(box, worstFirst);
    const own = rows.find(({ id, service }) => id === service) ?? rows[0];
    return {
      ...box,
      label: own?.check?.isSite === true ? own.name : box.name,
      style: styleOf(area),
      tone: worstFirst[0]?.tone,
      caption: captions.find((text) => text.length * letterWidth <= area.width - 20) ?? captions.at(-1),
      title: captions[0],
      page: own && pageOfRow(own),
    };
  });
});

/** The marked arrows come last, so that no other arrow covers them. */
const arrows = computed(() => {
  const labels = new Map(
    shown.value.boxes.map(({ key, name, frame }) => [
      key,
      frame?.kind === 'machine' ? `${name} on ${frame.name}` : name,
    ]),
  );
  return shown.value.arrows
    .map((arrow, index) => ({
      ...arrow,
      ...layout.value.routes[index],
      text: `${labels.get(arrow.from)} needs ${labels.get(arrow.to)}`,
    }))
    .sort((a, b) => Number(a.mark !== null) - Number(b.mark !== null));
});

const frameNoun = computed(() => {
  const kind = props.map.boxes.find(({ frame }) => frame !== null)?.frame?.kind ?? 'machine';
  return kind === 'group' ? 'group of machines' : kind;
});
const omitted = computed(() => (page.search === '' ? props.map.boxes.length - shown.value.boxes.length : 0));
</script>

<template>
  <section v-show="shown.boxes.length > 0" class="panel" aria-labelledby="picture-title" data-testid="picture">
    <header class="panel-head">
      <h2 id="picture-title">What needs what</h2>
      <span class="secondary">A box is a service, and a frame is a {{ frameNoun }}.</span>
    </header>
    <div ref="drawing" class="drawing" :style="{ height: `${layout.height}px` }">
      <template v-if="width > 0">
        <div
          v-for="area in layout.frames"
          :key="area.frame.key"
          class="frame"
          :style="styleOf(area)"
          :data-frame="area.frame.name"
          :data-mark="area.frame.isCause ? 'cause' : undefined"
        >
          <span class="frame-name truncate" :title="area.frame.name"
            >{{ area.frame.isCause ? 'Cause: ' : '' }}{{ area.frame.name }}</span
          >
        </div>
        <svg role="img" :aria-label="arrows.map(({ text }) => text).join('. ')">
          <marker
            v-for="tone in ['plain', 'marked']"
            :id="`arrow-${tone}`"
            :key="tone"
            :class="tone"
            viewBox="0 0 10 10"
            refX="9"
            refY="5"
            markerWidth="10"
            markerHeight="10"
            markerUnits="userSpaceOnUse"
            orient="auto"
          >
            <path d="M0 1l10 4-10 4z" />
          </marker>
          <path
            v-for="{ from, to, text, path, mark, isIdle } in arrows"
            :key="`${from} ${to}`"
            :d="path"
            class="arrow"
            :class="{ marked: mark !== null, dashed: isIdle || mark === 'cause' }"
            :marker-end="`url(#arrow-${mark === null ? 'plain' : 'marked'})`"
            :data-arrow="text"
            :data-mark="mark"
          />
        </svg>
        <component
          :is="box.page === undefined ? 'div' : ServiceLink"
          v-for="box in boxes"
          :key="box.key"
          class="box"
          :service="box.page"
          :style="box.style"
          :title="box.title"
          :data-box="box.name"
          :data-mark="box.mark"
          :data-tone="box.tone"
        >
          <strong>{{ box.label }}</strong> <span class="caption">{{ box.caption }}</span>
        </component>
        <template v-for="{ from, to, mark, x, y } in arrows" :key="`${from} ${to}`">
          <strong v-if="mark === 'cause'" class="blocked small" :style="{ left: `${x}px`, top: `${y}px` }"
            >blocked</strong
          >
        </template>
      </template>
    </div>
    <p v-if="omitted > 0" class="panel-text secondary">
      {{ formatCount(omitted) }} more services are not drawn. Search for a name to see what it needs.
    </p>
  </section>
</template>

<style scoped>
.drawing {
  position: relative;
  margin: 4px 16px 12px;
}
.drawing > * {
  position: absolute;
}
.frame {
  border: 1px solid transparent;
  border-radius: 8px;
  background: var(--background);
}
.frame-name {
  display: block;
  padding: 2px 10px;
  color: var(--text-secondary);
  font-size: 12px;
}
.frame[data-mark] {
  border-color: var(--failed);
}
.frame[data-mark] .frame-name {
  color: var(--failed);
  font-weight: 600;
}
svg {
  width: 100%;
  height: 100%;
  overflow: visible;
  pointer-events: none;
}
.arrow {
  fill: none;
  stroke: var(--edge);
  stroke-width: 1.4;
  stroke-linejoin: round;
}
.arrow.marked {
  stroke: var(--failed);
  stroke-width: 2;
}
.dashed {
  stroke-dasharray: 5 4;
}
marker {
  fill: var(--edge);
}
marker.marked {
  fill: var(--failed);
}
.box {
  display: grid;
  align-content: center;
  padding: 0 10px;
  border: 1px solid var(--border-strong);
  border-radius: 8px;
  background: var(--surface);
  color: inherit;
  line-height: 18px;
  text-decoration: none;
  word-break: break-all;
}
a.box:hover {
  border-color: var(--accent);
}
.caption {
  color: var(--text-secondary);
  font-size: 12px;
  white-space: nowrap;
}
.box[data-tone='warning'] {
  border-color: var(--suspect);
}
.box[data-tone='info'] {
  border-style: dashed;
}
.box:is([data-mark='affected'], [data-tone='critical']) {
  border-color: var(--failed);
  color: var(--failed);
}
.box[data-mark='cause'],
.blocked {
  border-color: var(--failed);
  background: var(--failed);
  color: var(--surface);
}
[data-mark='cause'] .caption {
  color: inherit;
}
.blocked {
  padding: 0 3px;
  border-radius: var(--radius);
  transform: translate(-50%, -50%);
}
</style>
