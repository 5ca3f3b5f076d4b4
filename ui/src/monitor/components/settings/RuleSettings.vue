<script setup lang="ts">
/** The rules of the policy and the default thresholds, each with the buttons that change it. */
import { computed, reactive, ref, shallowRef, watch } from 'vue';
import { type ListedSeriesMetric, printable, type SeriesListResponse } from '@starling/contract';
import type { RuleSetting } from '@starling/monitor/api';
import { request, urlOf } from '../../../api/rest.ts';
import { describeThresholds, unitOfRule } from '../../domain/rule-form.ts';
import { usePage } from '../../../stores/page.ts';
import type { PolicyEditing } from '../../stores/policy.ts';
import RuleRemovalDialog from '../policy/RuleRemovalDialog.vue';
import ThresholdDialog from '../policy/ThresholdDialog.vue';

/** The other default rules are behind a button. */
const commonRules = ['filesystem-full', 'memory-used', 'cpu-busy', 'temperature'];
/** Each metric takes one question, and a node may ask 32 questions at once. */
const maxListedMetrics = 24;

const props = defineProps<{ editing: PolicyEditing }>();
const page = usePage();
const showsAll = ref(false);
const changed = shallowRef<RuleSetting | null>(null);
const removed = shallowRef<RuleSetting | null>(null);
/** The metrics of added rules, which have the units. A metric is undefined until a machine has listed it. */
const units = reactive(new Map<string, ListedSeriesMetric | undefined>());

const all = computed(() => props.editing.rules.value ?? []);
const shown = computed(() =>
  all.value.filter(({ name, state }) => showsAll.value || state !== 'default' || commonRules.includes(name)),
);
const unitOf = (rule: RuleSetting): string =>
  unitOfRule(rule, rule.isBuiltIn ? undefined : units.get(rule.metric ?? ''));

async function askUnit(metric: string): Promise<void> {
  units.set(metric, undefined);
  // Without a unit, the thresholds are shown and typed as plain numbers.
  const list = await request<SeriesListResponse>(urlOf('/v1/series', page.from, { search: metric })).catch(() => null);
  units.set(
    metric,
    list?.metrics.find(({ name }) => name === metric),
  );
}

watch(
  all,
  (rules) => {
    for (const { metric, isBuiltIn } of rules)
      if (metric !== undefined && !isBuiltIn && !units.has(metric) && units.size < maxListedMetrics)
        void askUnit(metric);
  },
  { immediate: true },
);
</script>

<template>
  <section v-if="all.length > 0" class="panel setting" aria-labelledby="rules-title" data-testid="rule-settings">
    <h2 id="rules-title">Thresholds</h2>
    <p class="secondary">A rule fires when a value crosses its threshold. “Alert me” on a chart adds a rule.</p>
    <ul class="entries">
      <li v-for="rule in shown" :key="rule.name" :data-rule="rule.name">
        <span>
          <strong>{{ printable(rule.name) }}</strong>
          {{ printable(describeThresholds(rule, unitOf(rule))) }}
          <span class="secondary">{{ printable(rule.scope) }}</span>
        </span>
        <span class="buttons">
          <button
            v-if="rule.metric !== undefined"
            type="button"
            class="link"
            aria-haspopup="dialog"
            @click="changed = rule"
          >
            Change…<span class="visually-hidden"> {{ printable(rule.name) }}</span>
          </button>
          <button
            v-if="rule.state !== 'default'"
            type="button"
            class="link"
            aria-haspopup="dialog"
            @click="removed = rule"
          >
            {{ rule.isBuiltIn ? 'Reset…' : 'Remove…' }}<span class="visually-hidden"> {{ printable(rule.name) }}</span>
          </button>
        </span>
      </li>
    </ul>
    <p>
      <button type="button" class="link" :aria-expanded="showsAll" @click="showsAll = !showsAll">
        {{ showsAll ? 'Show fewer rules' : `Show ${all.length - shown.length} more default rules` }}
      </button>
    </p>
    <ThresholdDialog
      v-if="changed !== null"
      :rule="changed"
      :unit="unitOf(changed)"
      :editing="editing"
      @close="changed = null"
    />
    <RuleRemovalDialog
      v-if="removed !== null"
      :rule="removed"
      :unit="unitOf(removed)"
      :editing="editing"
      @close="removed = null"
    />
  </section>
</template>

<style scoped src="./settings.css"></style>
<style scoped>
.buttons {
  display: flex;
  flex: none;
  gap: 12px;
}
</style>
