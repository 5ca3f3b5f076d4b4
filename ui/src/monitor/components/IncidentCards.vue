<script setup lang="ts">
/** What needs attention: a card for each incident, or for a cause that many machines share. */
import { computed, defineAsyncComponent, ref } from 'vue';
import { groupBy, printable } from '@starling/contract';
import {
  type Finding,
  firstCommandOf,
  isOwnCheck,
  isPartOfCause,
  namesOfAffected,
  victimsBeyondTitle,
} from '@starling/monitor/api';
import { type AttentionItem, ownCheckNotesOf, victimRowsOf } from '../domain/attention.ts';
import type { Graph } from '@starling/monitor/ui';
import { formatCount, formatSince } from '../../domain/format.ts';
import { incidentIdOfFinding } from '../domain/logged-incidents.ts';
import { nameOf } from '../../domain/network-view.ts';
import { plainRowsOf } from '../domain/plain-words.ts';
import { useMonitorNetwork } from '../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { useMonitorPage } from '../stores/page.ts';
import AcknowledgeButton from './AcknowledgeButton.vue';
import IncidentLink from './incident/IncidentLink.vue';
import RowLines from './incident/RowLines.vue';
import MuteButton from './policy/MuteButton.vue';
import SeverityIcon from '../../components/SeverityIcon.vue';
import SilenceNote from './SilenceNote.vue';

/** The texts of all reasons are loaded only for a finding that sends no message. */
const QuietNote = defineAsyncComponent(() => import('./QuietNote.vue'));

const props = defineProps<{ graph: Graph }>();
const network = useMonitorNetwork();
const page = usePage();
const monitorPage = useMonitorPage();
const opened = ref<string | null>(null);
/** Thousands of names help nobody; the table has them all. */
const maxNames = 200;
/** The page of the incident has all victims. */
const maxVictims = 5;
/** Each acknowledgement takes room in the network's list of silences. */
const maxAcknowledged = 10;
/** More cards would push the services off the screen. */
const firstCards = 3;
const showsAll = ref(false);
const severities: readonly string[] = ['critical', 'warning', 'info'];
const worstFirst = computed(() =>
  [...network.attention.value].sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity)),
);
const folded = computed(() =>
  showsAll.value || worstFirst.value.length <= firstCards + 1 ? [] : worstFirst.value.slice(firstCards),
);
const foldedCritical = computed(
  () => folded.value.flatMap(({ severity, findings = [] }) => (severity === 'critical' ? findings : [])).length,
);

/** Victims that fail in the same way share one row, so that the card says each thing once. */
function groupByLabel(victims: readonly { name: string; label: string }[]): { names: string[]; text: string }[] {
  return [...groupBy(victims, ({ label }) => label)].map(([text, alike]) => ({
    names: alike.map(({ name }) => name),
    text,
  }));
}

const cards = computed(() =>
  worstFirst.value.slice(0, worstFirst.value.length - folded.value.length).map((item) => {
    const { value: view } = network.view;
    const [first, ...others] = item.findings ?? [];
    const isSingle = view !== null && first !== undefined && others.length === 0;
    const hasCommand = isSingle && item.severity !== 'info';
    const ownChecks = (item.affected ?? []).filter((victim) => isOwnCheck(victim, first));
    const affected = (first === undefined ? [] : victimsBeyondTitle(item.affected ?? [], first)).filter(
      (victim) => !ownChecks.includes(victim) && !isPartOfCause(victim, first),
    );
    const rows = plainRowsOf(item.findings ?? [], {
      title: item.title,
      affectedNames: namesOfAffected(affected),
      firstCommand: hasCommand ? firstCommandOf(first, props.graph, (node) => nameOf(view, node)) : null,
    });
    const victims = victimRowsOf(affected, first, network.memberNoun.value);
    return {
      ...item,
      notes: [item.text, item.traits.join(', '), ...ownCheckNotesOf(ownChecks, victims, first)].filter(Boolean),
      incident: first && incidentIdOfFinding(first, view),
      victims: groupByLabel(victims.slice(0, maxVictims)),
      moreVictims: victims.length - maxVictims,
      isProbable: affected.every(({ certainty = 'certain' }) => certainty !== 'certain'),
      // The notes and the victims of a card already show what visitors get.
      reasons: rows.filter(({ type }) => type === 'why' || type === 'changed'),
      // A way back comes before a command that only examines. The report has both commands.
      commands: rows.filter(({ type }) => type === 'run').slice(0, 1),
    };
  }),
);

/** Returns the finding of a card about a service, whose chart is on the page of its incident. */
function serviceOf({ findings: [first, ...others] = [], nodes }: AttentionItem): Finding | undefined {
  return first?.node === '' && others.length === 0 && nodes.length <= 1 ? first : undefined;
}

const isClickable = (item: AttentionItem): boolean => item.nodes.length > 0 || serviceOf(item) !== undefined;

/** A note, a silenced incident and an incident that is over need no acknowledgement. */
function isAcknowledgeable({ severity, findings = [] }: AttentionItem): boolean {
  const isWanted = findings.some(({ acknowledged, silence }) => acknowledged ?? (severity !== 'info' && !silence));
  return (
    isWanted &&
    findings.length <= maxAcknowledged &&
    findings.every(({ key }) => network.presentFindings.value.some((finding) => finding.key === key))
  );
}

function open(item: AttentionItem): void {
  const [first, ...others] = item.nodes;
  const service = serviceOf(item);
  if (service !== undefined) monitorPage.showIncident(incidentIdOfFinding(service, network.view.value));
  else if (first !== undefined && others.length === 0) page.node = first.id;
  else opened.value = opened.value === item.key ? null : item.key;
}
</script>

<template>
  <ul v-if="cards.length > 0" aria-label="Needs attention" class="stack attention">
    <li
      v-for="(card, index) in cards"
      :key="card.key"
      class="panel controls card"
      :class="{ major: index === 0 && card.severity !== 'info' }"
      :data-cause="card.findings?.[0]?.cause ?? card.key"
      :data-severity="card.severity"
    >
      <div class="words">
        <component
          :is="isClickable(card) ? 'button' : 'div'"
          class="item"
          :type="isClickable(card) ? 'button' : undefined"
          :aria-expanded="card.nodes.length > 1 ? opened === card.key : undefined"
          @click="open(card)"
        >
          <strong class="title"
            ><SeverityIcon :severity="card.severity" /><span class="visually-hidden">{{ card.severity }}: </span
            >{{ card.title }}</strong
          >
          <span class="controls facts">
            <span v-for="note in card.notes" :key="note" class="secondary">{{ note }}</span>
            <span v-if="card.victims.length > 0" data-testid="affected">
              <span class="secondary">{{ card.isProbable ? 'Probably also affected' : 'Also affected' }}: </span>
              <span v-for="({ names, text }, place) in card.victims" :key="text" class="victim"
                >{{ place > 0 ? '; ' : ''
                }}<template v-for="(name, position) in names" :key="position"
                  >{{ position > 0 ? ', ' : '' }}<strong>{{ printable(name) }}</strong></template
                ><span v-if="text !== ''" class="secondary"> ({{ printable(text) }})</span></span
              >
              <span v-if="card.moreVictims > 0" class="secondary"> and {{ formatCount(card.moreVictims) }} more</span>
            </span>
            <span v-if="card.since !== null" class="secondary"
              >since {{ formatSince(Date.parse(card.since), network.shownMs.value) }}</span
            >
            <QuietNote v-if="card.findings?.some(({ isQuiet }) => isQuiet)" :findings="card.findings" />
            <RowLines :rows="card.reasons" />
          </span>
        </component>
        <ul v-if="opened === card.key" class="controls nodes">
          <li v-for="{ id, name } in card.nodes.slice(0, maxNames)" :key="id">
            <button type="button" class="link" @click="page.node = id">{{ name }}</button>
          </li>
          <li v-if="card.nodes.length > maxNames" class="secondary">
            and {{ formatCount(card.nodes.length - maxNames) }} more
          </li>
        </ul>
        <div :class="{ long: card.commands[0]?.note !== undefined }">
          <RowLines :rows="card.commands" />
        </div>
      </div>
      <div v-if="card.incident !== undefined" class="controls actions">
        <SilenceNote :findings="card.findings ?? []" />
        <AcknowledgeButton v-if="isAcknowledgeable(card)" :causes="card.findings ?? []" />
        <IncidentLink class="button" :incident="card.incident">Report</IncidentLink>
        <MuteButton
          v-if="card.findings?.[0] !== undefined && card.findings.length === 1 && card.severity !== 'info'"
          :cause="card.findings[0]"
          :victims="card.affected ?? []"
        />
      </div>
    </li>
    <li v-if="folded.length > 0">
      <button type="button" class="link more" @click="showsAll = true">
        <strong v-if="foldedCritical > 0" class="failed"
          >{{ formatCount(foldedCritical) }} more {{ foldedCritical === 1 ? 'is' : 'are' }} critical.</strong
        >
        Show {{ foldedCritical > 0 ? 'all' : `${formatCount(folded.length)} more` }}:
        <span class="secondary"
          >{{
            folded
              .slice(0, 2)
              .map(({ title }) => title)
              .join(' · ')
          }}{{ folded.length > 2 ? ' · …' : '' }}</span
        >
      </button>
    </li>
  </ul>
</template>

<style scoped>
.attention {
  gap: 6px;
}
.card {
  position: relative;
  gap: 6px 24px;
  padding: 6px 16px;
  border-left: 3px solid var(--border-strong);
  overflow-wrap: anywhere;
}
[data-severity='critical'] {
  border-left-color: var(--failed);
}
[data-severity='warning'] {
  border-left-color: var(--suspect);
}
.words {
  flex: 1 1 520px;
  min-width: 0;
}
.item {
  display: grid;
  min-height: 24px;
  text-align: left;
}
button.item:hover .title {
  color: var(--accent);
}
.title {
  font-size: 14px;
  line-height: 22px;
}
.title svg {
  margin-right: 8px;
}
.major {
  padding-block: 10px;
}
.major .title {
  font-size: var(--font-size-large);
  line-height: 26px;
}
.facts,
.actions,
.nodes {
  gap: 0 20px;
}
.actions {
  gap: 6px 8px;
  max-width: 520px;
}
.nodes {
  max-height: 140px;
  overflow: auto;
}
.nodes .link,
.more {
  min-height: 24px;
}
.more {
  padding-left: 19px;
  overflow-wrap: anywhere;
}
/* A card takes at most half of a phone's screen. */
@media (max-width: 600px) {
  .major .title {
    font-size: 16px;
    line-height: 22px;
  }
  .long :deep(.line) {
    display: none;
  }
  .long::after {
    content: 'The report says what to run.';
  }
}
</style>
