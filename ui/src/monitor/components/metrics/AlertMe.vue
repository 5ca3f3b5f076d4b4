<script setup lang="ts">
/**
 * Makes a rule for the series of a chart, and says when that rule would have fired in the range of the chart. The chart
 * mounts this form again for each question and each range.
 */
import { computed, onMounted, onUnmounted, reactive, ref, shallowRef, useTemplateRef, watch, watchEffect } from 'vue';
import { formatRoundSpan, percentileName, printable, type SeriesResponse } from '@starling/contract';
import type { RuleSetting } from '@starling/monitor/api';
import { minOffendingEvents } from '@starling/monitor/ui';
import { request, urlOf } from '../../../api/rest.ts';
import {
  type AlertPreview,
  askSingleSeries,
  combinesSeries,
  firingSpans,
  isPartial,
  seriesCountOf,
  type SingleSeries,
} from '../../domain/alert-preview.ts';
import { formatDateTime } from '../../../domain/format.ts';
import {
  type AlertDraft,
  type AlertQuestion,
  describeImpossible,
  describeThresholds,
  proposeThreshold,
  ruleFieldsOf,
  serviceMeasureOf,
  serviceRuleFieldsOf,
  thresholdOf,
  whereOf,
} from '../../domain/rule-form.ts';
import { askWholeServices } from '../../domain/service-preview.ts';
import { freeNameOf } from '../../domain/setup-steps.ts';
import type { Period } from '../../../domain/view-history.ts';
import { useAction } from '../../../stores/action.ts';
import { pageTimeMs } from '../../../stores/clock.ts';
import { useNetwork } from '../../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import { usePolicyEditing } from '../../stores/policy.ts';
import FieldProblem from '../FieldProblem.vue';
import RuleRemovalDialog from '../policy/RuleRemovalDialog.vue';
import CommandSteps from '../../../components/CommandSteps.vue';

/** `isLive`: the chart ends at the present, so the preview does too, however old the chart's last answer is. */
const props = defineProps<{ question: AlertQuestion; response: SeriesResponse; period: Period; isLive: boolean }>();
const draft = defineModel<AlertDraft | null>('draft', { default: null });
/** The name of the rule that this form has added. It outlasts a change of the range. */
const addedName = defineModel<string>('addedName', { required: true });
const emit = defineEmits<{ preview: [preview: AlertPreview | null]; close: [] }>();
const page = usePage();
const network = useNetwork();
const editing = usePolicyEditing();
const thresholdField = useTemplateRef('thresholdField');
const single = shallowRef<SingleSeries | null>(null);
const measure = serviceMeasureOf(props.question, props.response);
const quantiles = measure?.kind === 'quantile' ? measure.quantiles : [];
const subject = JSON.stringify([props.question.metric, props.question.quantile, props.question.share, measure?.kind]);
const form = reactive<{ -readonly [Field in keyof AlertDraft]: AlertDraft[Field] }>({
  direction: 'above',
  typed: '',
  scale: { factor: 1, label: '' },
  overMinutes: 5,
  isCritical: false,
  quantile: quantiles.at(-1),
  ...(draft.value?.subject === subject && draft.value),
  subject,
});
const saving = useAction();
const sentName = ref('');
const removed = shallowRef<RuleSetting | null>(null);
const error = ref('');

const problem = computed(() =>
  form.typed === ''
    ? ''
    : describeImpossible(
        { metric: props.response.metric.name, share: props.question.share },
        form.direction,
        form.typed,
        form.scale,
      ),
);
const choice = computed(() =>
  form.typed === '' || problem.value !== '' || single.value === null
    ? null
    : { ...form, threshold: thresholdOf(form.typed, form.scale) },
);
const spans = computed(() => (choice.value === null ? [] : firingSpans(single.value?.lines ?? [], choice.value)));
const machines = computed(() =>
  (props.question.node ?? '')
    .split(',')
    .filter((one) => one !== '')
    .map((one) => network.newest.value?.nodes.get(one)?.node.name ?? one),
);
const edit = computed(() => {
  if (choice.value === null) return null;
  const { metric } = props.response;
  const where = whereOf(props.question);
  const metricWord = (measure === null ? metric.name : props.question.metric).replace(/^(?:starling|system)\./, '');
  // The measure comes first, because a long name loses its end.
  const measureWord = form.quantile === undefined ? (measure?.kind ?? []) : percentileName(form.quantile);
  const words = [measureWord, metricWord, ...Object.values(where), machines.value].flat();
  const taken = editing.takenAmong(editing.rules.value);
  const selection = { where, machines: machines.value, labels: single.value?.labels ?? [] };
  const name = freeNameOf(words.join(' ').replaceAll('.', ' '), taken);
  const fields =
    measure === null
      ? ruleFieldsOf(metric, selection, choice.value)
      : serviceRuleFieldsOf(props.question, measure, machines.value, choice.value);
  return { action: 'set-rule', name, fields, seen: null } as const;
});
const addedRule = computed(() => editing.rules.value?.find(({ name }) => name === addedName.value));
/** Returns true for a rule whose thresholds have the unit of this chart. */
const isOfChart = (rule: RuleSetting): boolean =>
  rule.metric === (measure === null ? props.response.metric.name : props.question.metric) &&
  (rule.quantile !== undefined) === (measure?.kind === 'quantile') &&
  (rule.share !== undefined) === (measure?.kind === 'share');
/** True if each line of the chart is a value that the rule compares with its threshold. */
const drawsComparedValues = computed(() => {
  const { by, lines } = props.response;
  if (measure === null) return !combinesSeries(props.response);
  const drawn = by === 'none' ? 1 : lines.length;
  return ['none', 'service', 'machine'].includes(by) && (single.value?.lines.length ?? drawn) === drawn;
});
const scopeRemark = computed(() => {
  const noun = network.memberNoun.value;
  if (drawsComparedValues.value) return '';
  return measure === null
    ? `The chart combines ${seriesCountOf(props.response)} series. The rule and this preview compare each series on each ${noun} with the threshold.`
    : 'The rule and this preview add up the selected series of each service: all replicas of a program together, and other series on each machine.';
});
const failure = computed(() => {
  const other = editing.rules.value?.find(({ name }) => name === sentName.value);
  if (!saving.isConflict.value) return saving.error.value || error.value || editing.error.value;
  // The editor words the other rule in the units of the policy, so the form waits for that rule itself.
  if (other === undefined) return `Somebody else has just added the rule ${sentName.value}. Your rule is not saved.`;
  const theirs = describeThresholds(other, isOfChart(other) ? props.response.metric.unit : '1');
  const advice = edit.value === null ? '' : ` To keep both rules, add yours as ${edit.value.name}.`;
  return printable(`Somebody else has just added the rule ${other.name}: ${theirs}. Your rule is not saved.${advice}`);
});
const outcome = computed(() => {
  const last = spans.value.at(-1);
  if (choice.value === null || single.value === null) return '';
  if (single.value.lines.length === 0) return 'This range has no values with which to try the rule.';
  const mayMiss = isPartial(single.value, form.overMinutes);
  if (last === undefined && mayMiss)
    return 'No value of the preview crosses the threshold, but the preview is incomplete. The rule may still have fired.';
  if (last === undefined) return 'In this range, the rule would not have fired.';
  const count = spans.value.length;
  const total = formatRoundSpan(spans.value.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0) / 1_000);
  const start = formatDateTime(new Date(last.fromMs).toISOString());
  return `${mayMiss ? 'As far as the preview sees' : 'In this range'}, the rule would have fired ${count === 1 ? `once, at ${start}` : `${count} times, last at ${start}`}, for ${total} in all.`;
});
const remarks = computed(() => {
  const { lines = [], omitted = 0, missing = [] } = single.value ?? {};
  const stepMs = Math.max(0, ...lines.map((line) => line.stepMs));
  const { unit } = props.response.metric;
  const existing = (editing.rules.value ?? []).filter((rule) => isOfChart(rule) && rule.state !== 'off');
  return [
    ...existing.map((rule) =>
      printable(`The rule ${rule.name} already watches this metric: ${describeThresholds(rule, unit)}.`),
    ),
    ...(scopeRemark.value === '' ? [] : [scopeRemark.value]),
    ...(measure === null || measure.kind === 'sum'
      ? []
      : [`The rule fires only if at least ${minOffendingEvents} events in that time count against it.`]),
    ...(stepMs > 60_000 * form.overMinutes
      ? [`This range has one value for each ${formatRoundSpan(stepMs / 1_000)}, so the preview misses shorter peaks.`]
      : []),
    ...(props.response.statistic === 'max' ? ['The chart shows maxima, but the rule evaluates means.'] : []),
    ...(form.direction === 'below' && edit.value?.fields.optional === true
      ? ['The rule does not fire for a series that has ended, such as the memory of a stopped service.']
      : []),
    ...(omitted > 0 ? [`The preview lacks ${omitted} series with smaller values, which the rule also covers.`] : []),
    ...missing.map(printable),
  ];
});

/** Times travel as ages, because the clock of the node may differ from the clock of the page. */
async function ask(changes: Readonly<Record<string, string>>): Promise<SeriesResponse> {
  const { metric, filter, node } = props.question;
  const ago = (atMs: number): string => `${Math.max(0, Math.round((pageTimeMs() - atMs) / 1_000))}s`;
  const range = { from: ago(props.period.fromMs), to: props.isLive ? '0s' : ago(props.period.toMs) };
  const fields = { metric, ...(filter && { filter }), ...(node && { node }), ...range, ...changes };
  const answer = await request<SeriesResponse>(urlOf('/v1/series/values', page.from, fields));
  const offsetMinutes = Math.round((pageTimeMs() - Date.parse(answer.asOf.time)) / 60_000);
  return { ...answer, from: new Date(Date.parse(answer.from) + 60_000 * offsetMinutes).toISOString() };
}

onMounted(async () => {
  // The form lies below the chart, and so may be off the screen.
  if (form.typed === '') thresholdField.value?.focus();
  try {
    single.value = await (measure === null
      ? askSingleSeries(ask, seriesCountOf(props.response))
      : askWholeServices(ask, props.question, measure));
  } catch (cause) {
    error.value = (cause as Error).message;
    return;
  }
  const values = single.value.lines.flatMap((line) => line.values);
  const peak = values.reduce<number>((max, value) => Math.max(max, value ?? 0), 0);
  if (form.typed === '') Object.assign(form, proposeThreshold(props.response.metric, peak));
});

// The form returns when its rule is removed.
watch(addedRule, (now, before) => now === undefined && before !== undefined && (addedName.value = ''));
watch(form, () => (draft.value = { ...form }));
watchEffect(() => {
  const threshold = drawsComparedValues.value ? (choice.value?.threshold ?? null) : null;
  emit('preview', choice.value === null ? null : { threshold, spans: spans.value });
});
onUnmounted(() => emit('preview', null));

async function save(): Promise<void> {
  const { value: added } = edit;
  if (added === null || !editing.canEdit.value) return;
  sentName.value = added.name;
  if (await saving.run(() => editing.send(added))) addedName.value = added.name;
}
</script>

<template>
  <form class="panel setting" aria-label="Alert me" data-testid="alert-me" @submit.prevent="save">
    <div v-if="addedName === ''" class="fields">
      <label v-if="quantiles.length > 1">
        Percentile
        <select v-model="form.quantile" class="field">
          <option v-for="quantile in quantiles" :key="quantile" :value="quantile">
            {{ percentileName(quantile) }}
          </option>
        </select>
      </label>
      <label>
        Alert me when the value is
        <select v-model="form.direction" class="field">
          <option value="above">above</option>
          <option value="below">below</option>
        </select>
      </label>
      <label>
        Threshold{{ form.scale.label === '' ? '' : ` (${printable(form.scale.label)})` }}
        <input
          ref="thresholdField"
          v-model.number="form.typed"
          class="field"
          type="number"
          :readonly="single === null"
          step="any"
          required
        />
      </label>
      <label>
        {{ measure === null || measure.kind === 'sum' ? 'On average over' : 'Over the events of' }}
        <select v-model="form.overMinutes" class="field">
          <option v-if="measure === null" :value="0">one measurement</option>
          <option v-for="minutes in [1, 5, 15, 60]" :key="minutes" :value="minutes">{{ minutes }} min</option>
        </select>
      </label>
      <label>
        Severity
        <select v-model="form.isCritical" class="field">
          <option :value="false">warning</option>
          <option :value="true">critical</option>
        </select>
      </label>
    </div>
    <FieldProblem :field="thresholdField" :text="problem" />
    <p role="status" :class="{ good: addedName !== '' }" data-testid="alert-outcome">
      {{ addedName === '' ? outcome : `The rule ${addedName} is added. To change it, open “Settings”.` }}
    </p>
    <template v-if="addedName === ''">
      <p v-for="remark in remarks" :key="remark" class="secondary">{{ remark }}</p>
      <CommandSteps
        v-if="edit !== null && editing.isLoaded.value && !editing.canEdit.value"
        :steps="[editing.instructionsOf(edit)]"
      />
    </template>
    <p v-if="failure" role="alert" class="failed">{{ failure }}</p>
    <p class="fields">
      <button
        v-if="addedName === '' && editing.canEdit.value"
        type="submit"
        class="button primary"
        :aria-disabled="edit === null || saving.isRunning.value"
      >
        Add the rule
      </button>
      <button v-if="addedRule" type="button" class="button" aria-haspopup="dialog" @click="removed = addedRule">
        Remove the rule…
      </button>
      <button type="button" class="button" @click="emit('close')">Close</button>
    </p>
    <RuleRemovalDialog
      v-if="removed !== null"
      :rule="removed"
      :unit="response.metric.unit"
      :editing="editing"
      @close="removed = null"
    />
  </form>
</template>

<style scoped src="../settings/settings.css"></style>
