<script setup lang="ts">
/** Copies a report. A page without TLS has no clipboard API, so the text is then selected and copied by the older command. */
import { nextTick, ref, useTemplateRef } from 'vue';
import { refAutoReset } from '@vueuse/core';

const props = defineProps<{ markdown: string; isPrimary: boolean }>();
const dialog = useTemplateRef('dialog');
const field = useTemplateRef('field');
const isCopied = refAutoReset(false, 3_000);
/** The text stays as it was at the click, so that a newer report does not end the selection. */
const text = ref('');

async function copy(): Promise<void> {
  try {
    await navigator.clipboard.writeText(props.markdown);
    isCopied.value = true;
  } catch {
    text.value = props.markdown;
    await nextTick();
    dialog.value?.showModal();
    field.value?.select();
    // If the browser refuses this command too, the dialog stays open with the selected text.
    isCopied.value = document.execCommand('copy');
    if (isCopied.value) dialog.value?.close();
  }
}
</script>

<template>
  <button type="button" class="button copy" :class="{ primary: isPrimary }" @click="copy">
    <span aria-live="polite">{{ isCopied ? 'Copied' : 'Copy as Markdown' }}</span>
  </button>
  <Teleport to="body">
    <dialog ref="dialog" class="dialog" aria-labelledby="markdown-title">
      <form method="dialog">
        <h2 id="markdown-title">Copy as Markdown</h2>
        <label
          >The browser did not copy the report. Copy it from here.
          <textarea ref="field" :value="text" rows="12" readonly />
        </label>
        <p class="actions"><button type="submit" class="button">Close</button></p>
      </form>
    </dialog>
  </Teleport>
</template>

<style scoped>
.copy {
  justify-content: center;
  min-width: 156px;
}
</style>
