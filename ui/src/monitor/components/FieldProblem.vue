<script setup lang="ts">
/** Says why the value of a field is refused, and keeps the browser from sending the field's form. */
import { useId, watchEffect } from 'vue';

const props = defineProps<{ field: HTMLInputElement | HTMLTextAreaElement | null; text: string }>();
const id = useId();

watchEffect(() => {
  props.field?.setCustomValidity(props.text);
  props.field?.setAttribute('aria-invalid', String(props.text !== ''));
  if (props.text === '') props.field?.removeAttribute('aria-describedby');
  else props.field?.setAttribute('aria-describedby', id);
});
</script>

<template>
  <p v-if="text !== ''" :id="id" class="failed">{{ text }}</p>
</template>
