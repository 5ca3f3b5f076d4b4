<script setup lang="ts">
/** What needs attention: one row for an incident or for a cause that many machines share, and each machine's findings. */
import { ref } from 'vue';
import type { Finding } from '@starling/contract';
import type { AttentionItem } from '../domain/attention.js';
import { formatCount, formatSince } from '../domain/format.js';
import { incidentIdOfFinding } from '../domain/logged-incidents.js';
import { useNetwork } from '../stores/network.js';
import { usePage } from '../stores/page.js';
import AcknowledgeButton from './AcknowledgeButton.vue';
import ChangesBefore from './ChangesBefore.vue';
import FindingLink from './incident/FindingLink.vue';
import SeverityIcon from './SeverityIcon.vue';
import SilenceNote from './SilenceNote.vue';

const network = useNetwork();
const page = usePage();
const opened = ref<string | null>(null);
/** Thousands of names help nobody; the table has them all. */
const maxNames = 200;
/** Each acknowledgement takes room in the network's list of silences. */
const maxAcknowledged = 10;

/** Returns the finding of a row about a service, whose chart is on the page of its incident. */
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

function open(item: AttentionItem) {
  const {
    key,
    nodes: [first, ...others],
  } = item;
  const service = serviceOf(item);
  if (service !== undefined) page.showIncident(incidentIdOfFinding(service, network.view.value));
  else if (first !== undefined && others.length === 0) page.node = first.id;
  else opened.value = opened.value === key ? null : key;
}
</script>

<template>
  <section v-if="network.attention.value.length > 0" aria-label="Needs attention" class="attention band">
    <ul>
      <li
        v-for="item in network.attention.value"
        :key="item.key"
        :data-cause="item.findings?.[0]?.cause ?? item.key"
        :class="{ continued: item.isContinued }"
      >
        <component
          :is="isClickable(item) ? 'button' : 'div'"
          class="item"
          :type="isClickable(item) ? 'button' : undefined"
          :aria-expanded="item.nodes.length > 1 ? opened === item.key : undefined"
          @click="open(item)"
        >
          <SeverityIcon :severity="item.severity" />
          <span class="what">
            <span class="visually-hidden">{{ item.severity }}: </span><strong class="title">{{ item.title }}</strong
            ><span :class="{ secondary: item.nodes.length > 1 || item.findings === undefined }">{{ item.text }}</span>
            <span v-if="item.affected !== undefined" class="affected" data-testid="affected">{{ item.affected }}</span>
            <SilenceNote :findings="item.findings ?? []" />
            <ChangesBefore :findings="item.findings ?? []" />
          </span>
          <span class="traits secondary truncate">{{ item.traits.join(', ') }}</span>
          <span class="since secondary"
            ><template v-if="item.since !== null"
              >since {{ formatSince(Date.parse(item.since), network.shownMs.value) }}</template
            ></span
          >
        </component>
        <FindingLink
          v-for="finding in item.findings?.slice(0, 1)"
          :key="finding.key"
          :finding="finding"
          class="advice"
        />
        <AcknowledgeButton v-if="isAcknowledgeable(item)" :causes="item.findings ?? []" class="on-call" />
        <ul v-if="opened === item.key" class="nodes">
          <li v-for="{ id, name } in item.nodes.slice(0, maxNames)" :key="id">
            <button type="button" class="link" @click="page.node = id">{{ name }}</button>
          </li>
          <li v-if="item.nodes.length > maxNames" class="secondary">
            and {{ formatCount(item.nodes.length - maxNames) }} more
          </li>
        </ul>
      </li>
    </ul>
  </section>
</template>

<style scoped>
[data-cause] {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto auto;
  align-items: baseline;
}
.on-call {
  max-width: 320px;
  padding-right: 16px;
}
.advice {
  padding: 6px 16px 6px 0;
}
.item {
  display: grid;
  grid-template-columns: 12px minmax(0, 1fr) auto auto;
  align-items: baseline;
  gap: 8px;
  width: 100%;
  min-height: 32px;
  padding: 6px 16px;
  text-align: left;
}
button.item:hover {
  background: var(--hover);
}
.what {
  overflow-wrap: anywhere;
}

.affected {
  display: block;
}
.title {
  margin-right: 8px;
}
.continued .item {
  min-height: 24px;
  padding-top: 0;
}
.continued .advice {
  padding-top: 0;
}
/* The name keeps its room, so that the faults of a machine stand in one column, and screen readers still read it. */
.continued .title {
  opacity: 0;
}
.traits {
  max-width: 320px;
}
.since {
  min-width: 104px;
  text-align: right;
}
.nodes {
  grid-column: 1 / -1;
  display: flex;
  flex-wrap: wrap;
  gap: 4px 16px;
  max-height: 140px;
  overflow: auto;
  padding: 4px 16px 12px 36px;
}
@media (max-width: 760px) {
  .nodes {
    max-height: none;
  }
  /* The text gets the whole width. The start and the link share a line below the text. */
  [data-cause] {
    position: relative;
    display: block;
  }
  .item {
    grid-template-columns: 12px auto minmax(0, 1fr);
    gap: 0 8px;
  }
  .what {
    grid-column: 2 / -1;
  }
  .since {
    grid-area: 2 / 2;
    min-width: 0;
    min-height: 20px;
  }
  .traits {
    grid-area: 2 / 3;
    margin-right: 56px;
  }
  .on-call {
    padding: 0 16px 6px 36px;
  }
  .advice {
    position: absolute;
    right: 0;
    bottom: 0;
    padding: 6px 16px 6px 8px;
  }
  .continued .title {
    position: absolute;
  }
}
</style>
