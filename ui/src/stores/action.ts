/** Runs what a button does: once at a time, once for a double click, and with the failure kept for the form to show. */
import { computed, type ComputedRef, type Ref, ref, shallowRef } from 'vue';
import type { GatewayApiError } from '../api/rest.ts';

export interface Action {
  readonly isRunning: Readonly<Ref<boolean>>;
  /** Why the last run has failed; empty if it has not. */
  readonly error: ComputedRef<string>;
  /** True if the last run would have overwritten the edit of somebody else. */
  readonly isConflict: ComputedRef<boolean>;
  /** Resolves to true if the work was done. */
  readonly run: (work: () => Promise<unknown>) => Promise<boolean>;
  readonly clear: () => void;
}

/** A request can end between the two clicks of a double click. The second click would then hit a new button, or repeat the request. */
function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail <= 1) return removeEventListener('click', ignoreRepeatedClick, true);
  event.preventDefault();
  event.stopPropagation();
}

export function useAction(): Action {
  const isRunning = ref(false);
  const failure = shallowRef<GatewayApiError | null>(null);
  return {
    isRunning,
    error: computed(() => failure.value?.message ?? ''),
    isConflict: computed(() => failure.value?.problemType === 'urn:starling:problem:edit-conflict'),
    clear: () => (failure.value = null),
    run: async (work) => {
      addEventListener('click', ignoreRepeatedClick, true);
      if (isRunning.value) return false;
      isRunning.value = true;
      failure.value = null;
      try {
        await work();
        return true;
      } catch (cause) {
        failure.value = cause as GatewayApiError;
        return false;
      } finally {
        isRunning.value = false;
      }
    },
  };
}
