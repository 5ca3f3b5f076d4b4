<script setup lang="ts">
/** The verdict on the chosen member. It opens into what a signature covers and what not, and then into each check. */
import { computed, ref } from 'vue';
import { printable } from '@starling/contract';
import { formatCount, formatDateTime, formatSpan, inGroups } from '../../domain/format.ts';
import { describeText, describeValue } from '../../domain/proof-text.ts';
import { useNounOf } from '../../stores/member-noun.ts';
import { useNetwork } from '../../stores/network.ts';
import type { Proof } from '../../stores/proof.ts';

/** `isInGraph`: the badge stands beside the graph, and not on the member's page. */
const props = defineProps<{ proof: Proof; isInGraph?: boolean }>();
const network = useNetwork();
const noun = useNounOf(props.proof.nodeId);
const { verdict, evidence, obstacle, signed, checkedMs, alteredCharts } = props.proof;
/** The texts change with each record, so they are drawn only while somebody reads them. */
const isOpen = ref(false);
const showsChecks = ref(false);
const isOpenAfter = ({ target }: Event): boolean => (target as HTMLDetailsElement).open;

const titles = {
  verified: 'Verified',
  expired: 'Certificate expired',
  refused: 'Verification failed',
  checking: 'Verifying',
  unavailable: 'Not verified',
};
const marks = { passed: '✓', expired: '!', failed: '✕', skipped: '–' };
const maxProblems = 10;

const problems = computed(() => {
  const { checks = [], alteredTexts, alteredValues } = evidence.value ?? {};
  return [
    ...checks.flatMap(({ outcome, title, text }) => (outcome === 'failed' ? `${title}: ${text}` : [])),
    ...[...(alteredTexts?.values() ?? [])].map(describeText),
    ...[...(alteredValues?.values() ?? [])].map(describeValue),
    ...[...alteredCharts.values()].map((title) => `The chart “${title}” contradicts the signed history.`),
  ];
});
const summary = computed(() => {
  const [first, ...more] = verdict.value === 'refused' ? problems.value : [];
  if (first !== undefined) return more.length === 0 ? first : `${first} And ${formatCount(more.length)} more.`;
  if (verdict.value === 'unavailable') return obstacle.value;
  if (verdict.value === 'expired') return 'The signature was made while the certificate was valid.';
  if (verdict.value === 'checking') return 'signature, certificate and values';
  return props.isInGraph ? 'name, labels and value' : 'name, labels and values; in charts, only what has a ✓';
});
const name = computed(() => printable(signed.value?.node.name ?? `this ${noun.value}`));
</script>

<template>
  <details class="verification" :class="verdict" @toggle.self="isOpen = isOpenAfter($event)">
    <summary data-testid="verified-badge" :data-verdict="verdict">
      <strong>{{ titles[verdict] }}</strong> <span class="secondary">{{ summary }}</span>
    </summary>
    <div v-if="isOpen" class="stack text" data-testid="proof-text">
      <template v-if="verdict === 'refused'">
        <ul v-if="problems.length > 1" class="failed">
          <li v-for="text in problems.slice(0, maxProblems)" :key="text">{{ text }}</li>
        </ul>
        <p>
          Something between this {{ noun }} and your browser may have changed the data. Check the gateway and each
          proxy.
        </p>
      </template>
      <template v-if="signed !== null && evidence?.certificate">
        <p>
          This browser checks the signature of each record that it gets from {{ name }}. The certificate of {{ name }}
          {{ verdict === 'expired' ? 'was' : 'is' }} valid until {{ formatDateTime(evidence.certificate.notAfter) }}.
        </p>
        <p v-if="isInGraph">
          The graph shows the signed value of {{ name }}. No signature covers its state, the ages, the lines and the
          arrows. The other {{ network.memberNoun.value }}s are checked when you choose them.
        </p>
        <template v-else>
          <p>The line below the name, each number with a ✓, and “All values” show signed values.</p>
          <p>
            A curve with a ✓ agrees with the means that {{ name }} has signed for that period. No signature covers its
            newest minutes, a brief peak, or the other curves.
          </p>
          <p>
            {{ network.fromName.value }} works out the state, the problems, the services and the connection. This
            browser does not check them.
          </p>
        </template>
        <p>The root certificate comes from the gateway, which could also withhold a newer record.</p>
      </template>
      <details :open="showsChecks" @toggle="showsChecks = isOpenAfter($event)">
        <summary>Checks, record numbers and fingerprints</summary>
        <template v-if="showsChecks">
          <dl class="small">
            <template v-for="check in evidence?.checks" :key="check.title">
              <dt :class="check.outcome">
                <span aria-hidden="true">{{ marks[check.outcome] }}</span> {{ check.title
                }}<span class="visually-hidden">: {{ check.outcome }}</span>
              </dt>
              <dd class="secondary">{{ check.text }}</dd>
            </template>
            <template v-if="evidence?.certificate">
              <dt>Root certificate, as provided by the gateway</dt>
              <dd class="secondary">
                Compare this fingerprint with that of your own copy:
                <span class="mono">{{ inGroups(evidence.certificate.rootFingerprint) }}</span>
              </dd>
            </template>
          </dl>
          <slot />
        </template>
      </details>
      <p v-if="checkedMs !== null" class="small secondary">
        <button type="button" class="button" @click="proof.checkAgain">Verify again</button>
        checked {{ formatSpan(Math.max(0, network.nowMs.value - checkedMs) / 1_000) }} ago in this browser
      </p>
    </div>
  </details>
</template>

<style scoped>
.verification {
  padding: 6px 12px;
  border: 1px solid var(--border);
  border-radius: var(--radius);
  overflow-wrap: anywhere;
}
summary {
  cursor: pointer;
}
.text {
  gap: 6px;
  max-width: 80ch;
  margin-top: 6px;
}
dt {
  margin-top: 8px;
  font-weight: 600;
}
.verified strong {
  color: var(--alive);
}
.expired strong {
  color: var(--suspect);
}
.refused {
  border-color: var(--failed);
}
.refused strong {
  color: var(--failed);
}
</style>
