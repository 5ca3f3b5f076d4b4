<script setup lang="ts">
/** The menus that choose what a chart shows: the metric, what gets a line, the machines, and the labels. */
import { computed } from 'vue';
import { compareNames, eachSeries, type ListedSeriesMetric, printable } from '@starling/contract';
import { printedUnit } from '../../domain/format.ts';
import { groupMetrics } from '../../domain/metric-groups.ts';
import { measureChoicesOf } from '../../domain/measure-choices.ts';
import { nameOf, selectorOfNode } from '../../domain/network-view.ts';
import {
  consistentQuestion,
  firstQuestionOf,
  groupingOfLabel,
  isBuiltIn,
  questionOf,
  type SeriesQuestion,
  usualGroupingOf,
  valuesInFilter,
  withLabel,
} from '../../domain/series-question.ts';
import { useNetwork } from '../../stores/network.ts';
import { steadyComputed } from '../../stores/steady.ts';
import ChoiceMenu from '../ChoiceMenu.vue';

const props = defineProps<{ question: SeriesQuestion; title: string; metrics: readonly ListedSeriesMetric[] }>();
const emit = defineEmits<{ choose: [question: SeriesQuestion] }>();
const network = useNetwork();
const { memberNoun: noun } = network;
const maxLabelMenus = 3;
/** The value of the choice "all". Other values are JSON, and so differ from it. */
const all = '*';

const change = (fields: Partial<SeriesQuestion>): void =>
  emit('choose', consistentQuestion({ ...props.question, ...fields }));
const shortNameOf = (label: string): string => printable(label.replace(/^.*\./, ''));

/** Services and sites come first, then the user's own metrics, and then the metrics of the machines. */
const metricChoices = computed(() => {
  const ofServices = props.metrics.filter(({ name }) => usualGroupingOf(name) !== 'machine');
  // A built-in metric without a title only feeds a default rule. The search still finds such a metric.
  const titled = props.metrics.filter(({ name, title }) => title !== name || !isBuiltIn(name));
  const others = groupMetrics(titled.filter((metric) => !ofServices.includes(metric)));
  return [...ofServices, ...others.flatMap(({ metrics }) => metrics)].map(({ name, title, unit }) => ({
    value: name,
    text: printable(title),
    note: printable(printedUnit(unit, name)),
  }));
});
const listed = computed(() => props.metrics.find(({ name }) => name === props.question.metric));
const labels = computed(() => listed.value?.labels ?? []);
const combination = computed(() => props.question.combine || (listed.value?.combine ?? ''));
const measures = computed(() => measureChoicesOf(listed.value, props.question));
const measure = computed(() =>
  measures.value.find(
    ({ fields }) => fields.quantile === props.question.quantile && fields.share === props.question.share,
  ),
);
const isDerived = computed(() => props.question.quantile + props.question.share !== '');
/** Starling knows how its own metrics and the events of a histogram combine, and a line of one series combines nothing. */
const offersCombination = computed(() => {
  const isKnown = isBuiltIn(props.question.metric) || isDerived.value || listed.value?.isHistogram === true;
  return !isKnown && props.question.by !== eachSeries && (listed.value?.series ?? 0) > 1;
});
const groupings = computed(() => [
  { value: 'machine', text: noun.value },
  ...labels.value.map(({ name }) => ({ value: groupingOfLabel(name), text: shortNameOf(name) })),
  ...(labels.value.length > 1 || props.question.by === 'labels' ? [{ value: 'labels', text: 'all labels' }] : []),
  { value: eachSeries, text: 'series' },
  { value: 'none', text: 'nothing' },
]);
const labelMenus = computed(() =>
  labels.value
    .map((label) => ({ ...label, chosen: valuesInFilter(props.question.filter, label.name) }))
    .filter(({ values, chosen }, i) => chosen.length > 0 || (values.length > 1 && i < maxLabelMenus))
    .map(({ name, values, chosen, hasMore }) => ({
      name,
      title: hasMore ? 'Show only (the search finds more)' : 'Show only',
      text: printable(chosen.join(', ')) || 'all',
      selected: chosen.length === 0 ? all : JSON.stringify(chosen.join()),
      choices: [
        { value: all, text: 'all' },
        ...values.map((value) => ({ value: JSON.stringify(value), text: printable(value) })),
      ],
    })),
);
const machines = steadyComputed(() => {
  const { value: view } = network.newest;
  if (view === null) return [];
  return [...view.nodes.keys()]
    .map((id) => ({ id, name: nameOf(view, id), value: selectorOfNode(view, id) }))
    .sort(compareNames)
    .map(({ id, name, value }) => ({ id, value, text: name }));
});
const machine = computed(() => machines.value.find(({ id, value }) => [id, value].includes(props.question.node)));

function chooseMetric(name: string): void {
  const metric = props.metrics.find((other) => other.name === name);
  const { node } = props.question;
  emit('choose', metric === undefined ? questionOf(name, { node }) : firstQuestionOf(metric, { node }));
}

function chooseValue(label: string, choice: string): void {
  change({ filter: withLabel(props.question.filter, label, choice === all ? null : (JSON.parse(choice) as string)) });
}
</script>

<template>
  <ChoiceMenu
    label="Choose a metric"
    title="Metric"
    :choices="metricChoices"
    :selected="question.metric"
    @choose="chooseMetric"
  >
    <strong class="truncate">{{ title }}</strong>
  </ChoiceMenu>
  <ChoiceMenu
    v-if="measures.length > 1"
    label="Choose what is drawn"
    title="Show"
    :choices="measures"
    :selected="measure?.value ?? ''"
    @choose="(chosen) => change(measures.find(({ value }) => value === chosen)?.fields ?? {})"
  >
    <span class="secondary">as</span> <strong class="truncate">{{ measure?.text }}</strong>
  </ChoiceMenu>
  <ChoiceMenu
    label="Choose what gets a line"
    title="One line for each"
    :choices="groupings"
    :selected="question.by"
    @choose="(by) => change({ by })"
  >
    <span class="secondary">by</span>
    <strong class="truncate">{{ groupings.find(({ value }) => value === question.by)?.text ?? question.by }}</strong>
  </ChoiceMenu>
  <ChoiceMenu
    v-if="machines.length > 1 || question.node !== ''"
    :label="`Choose a ${noun}`"
    title="Show only"
    :choices="[{ value: all, text: `all ${noun}s` }, ...machines]"
    :selected="machine?.value ?? (question.node || all)"
    @choose="(node) => change({ node: node === all ? '' : node })"
  >
    <span class="secondary">on</span>
    <strong class="truncate">{{ machine?.text ?? (question.node || `all ${noun}s`) }}</strong>
  </ChoiceMenu>
  <ChoiceMenu
    v-for="menu in labelMenus"
    :key="menu.name"
    :label="`Choose a value of ${shortNameOf(menu.name)}`"
    :title="menu.title"
    :choices="menu.choices"
    :selected="menu.selected"
    @choose="(choice) => chooseValue(menu.name, choice)"
  >
    <span class="secondary">{{ shortNameOf(menu.name) }}</span> <strong class="truncate">{{ menu.text }}</strong>
  </ChoiceMenu>
  <div v-if="offersCombination" class="segments" role="group" aria-label="How the series of a line combine">
    <button
      v-for="(text, combine) in { sum: 'Sum', mean: 'Average' }"
      :key="combine"
      type="button"
      :aria-pressed="combination === combine"
      @click="change({ combine })"
    >
      {{ text }}
    </button>
  </div>
  <div v-if="!isDerived" class="segments" role="group" aria-label="Value of each step">
    <button
      v-for="(text, statistic) in { mean: 'Mean', max: 'Peak' }"
      :key="statistic"
      type="button"
      :aria-pressed="question.statistic === statistic"
      @click="change({ statistic })"
    >
      {{ text }}
    </button>
  </div>
</template>
