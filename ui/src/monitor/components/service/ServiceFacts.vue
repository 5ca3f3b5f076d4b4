<script setup lang="ts">
/** The present state of one service, with what it runs and what it uses. A fact that is unknown has no tile. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { decodeUnit } from '@starling/monitor/api';
import { parseSubject } from '@starling/monitor/ui';
import { formatCount } from '../../../domain/format.ts';
import { cpuText, memoryText, type ServiceRow } from '../../domain/service-rows.ts';
import SeverityIcon from '../../../components/SeverityIcon.vue';
import MinuteStrip from './MinuteStrip.vue';

const props = defineProps<{ row: ServiceRow }>();
const facts = computed(() => {
  const { id, image = '', restarts, cpuCores, memoryBytes } = props.row;
  const { type, name } = parseSubject(id);
  return Object.entries({
    Image: printable(image),
    Unit: type === 'unit' && decodeUnit(name).type !== 'container' ? printable(name) : '',
    'Automatic restarts': typeof restarts === 'number' ? formatCount(restarts) : '',
    CPU: cpuText(cpuCores),
    Memory: memoryText(memoryBytes),
  }).filter(([, value]) => value !== '');
});
</script>

<template>
  <dl class="panel padded" data-testid="service-facts">
    <div>
      <dt class="secondary">State</dt>
      <dd><SeverityIcon :severity="row.tone" /> {{ row.now }}</dd>
    </div>
    <div class="strip">
      <dt class="secondary">Last 30 minutes</dt>
      <dd><MinuteStrip :strip="row.strip" /></dd>
    </div>
    <div v-for="[title, value] in facts" :key="title">
      <dt class="secondary">{{ title }}</dt>
      <dd>{{ value }}</dd>
    </div>
  </dl>
</template>

<style scoped>
dl {
  display: flex;
  flex-wrap: wrap;
  gap: 12px 40px;
  margin-bottom: 12px;
}
dd {
  font-size: 15px;
  font-weight: 600;
}
.strip {
  width: 210px;
}
</style>
