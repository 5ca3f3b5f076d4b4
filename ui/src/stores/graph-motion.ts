/** The two motions of the graph: a trace is played, and machines glide to a new layout. Both obey "reduced motion". */
import { computed, type ComputedRef, type Ref, ref, shallowRef, watch } from 'vue';
import { useIntervalFn, useMediaQuery } from '@vueuse/core';
import { blendLayouts, type GraphLayout } from '../domain/graph-layout.ts';
import { slowdownOf, totalSeconds, type Trace } from '../domain/spread.ts';

/** A browser without a graphics card pays for each frame. */
const frameMs = 100;
const glideMs = 500;

/** Returns the time since the start of a motion, which is infinite while nothing moves, and a function that starts it. */
function useMotion(): { readonly elapsedMs: Readonly<Ref<number>>; readonly start: (durationMs: number) => void } {
  const isReduced = useMediaQuery('(prefers-reduced-motion: reduce)');
  const elapsedMs = ref(Number.POSITIVE_INFINITY);
  let startedAtMs = 0;
  let endMs = 0;
  const step = (): void => {
    const ms = performance.now() - startedAtMs;
    elapsedMs.value = ms > endMs ? Number.POSITIVE_INFINITY : ms;
    if (ms > endMs) timer.pause();
  };
  const timer = useIntervalFn(step, frameMs, { immediate: false });
  const start = (durationMs: number): void => {
    if (isReduced.value || document.hidden) return;
    startedAtMs = performance.now();
    endMs = durationMs;
    elapsedMs.value = 0;
    timer.resume();
  };
  return { elapsedMs, start };
}

/** Returns the real time since the signature up to which the trace has been played. */
export function usePlayedSeconds(trace: () => Trace | null): ComputedRef<number> {
  const { elapsedMs, start } = useMotion();
  const slowdown = computed(() => {
    const played = trace();
    return played === null ? 1 : slowdownOf(played);
  });
  watch(trace, (next) => next !== null && start(1_000 * slowdown.value * totalSeconds(next)), { immediate: true });
  return computed(() => elapsedMs.value / 1_000 / slowdown.value);
}

/** Follows a layout. The machines glide unless the width has changed. */
export function useGlidingLayout(target: ComputedRef<GraphLayout>, width: Ref<number>): ComputedRef<GraphLayout> {
  const { elapsedMs, start } = useMotion();
  const origin = shallowRef(target.value);
  watch([target, width], ([next, newWidth], [previous, oldWidth]) => {
    origin.value = newWidth === oldWidth ? previous : next;
    if (newWidth === oldWidth) start(glideMs);
  });
  return computed(() => blendLayouts(origin.value, target.value, 1 - Math.max(0, 1 - elapsedMs.value / glideMs) ** 2));
}
