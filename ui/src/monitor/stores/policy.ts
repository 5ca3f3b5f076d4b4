/** The policy of the node whose view is shown, and the edits that the buttons make to it. */
import { computed, type ComputedRef, type Ref, ref } from 'vue';
import type { EditInstructions, Session } from '@starling/contract';
import {
  instructionsFor,
  monitorPaths,
  muteSectionOf,
  type PolicyEdit,
  type PolicyPlace,
  type PolicyResponse,
} from '@starling/monitor/api';
import { fetchSession, type GatewayApiError, isNotFound, request, urlOf } from '../../api/rest.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

/** A node reads a changed policy file within seconds, so the first requests after an edit come sooner. */
const firstIntervalMs = 2_000;
const laterIntervalMs = 30_000;
const earlyRequests = 8;

export interface PolicyEditing {
  /** Undefined for a node with telemetry only, and until the node has answered. */
  readonly mutes: ComputedRef<PolicyResponse['mutes'] | undefined>;
  /** Undefined for a node with telemetry only, and until the node has answered. */
  readonly rules: ComputedRef<PolicyResponse['rules'] | undefined>;
  readonly references: ComputedRef<NonNullable<PolicyResponse['references']>>;
  readonly isLoaded: ComputedRef<boolean>;
  /** True if the gateway has a policy editor. Otherwise a person must follow `instructionsOf`. */
  readonly canEdit: ComputedRef<boolean>;
  /** `host`, `compose`, `kubernetes` or `demo`; null until the node has answered. */
  readonly installation: ComputedRef<string | null>;
  readonly place: ComputedRef<PolicyPlace>;
  readonly release: ComputedRef<Session['release']>;
  readonly muteSection: ComputedRef<string>;
  readonly error: Readonly<Ref<string | null>>;
  readonly instructionsOf: (edit: PolicyEdit) => EditInstructions;
  /** Returns the names that a new entry must avoid. The retry of an unconfirmed addition keeps its name, so it adds no twin. */
  readonly takenAmong: (entries: readonly { readonly name: string }[] | undefined) => string[];
  readonly refresh: () => void;
  /** @throws GatewayApiError */
  readonly send: (edit: PolicyEdit) => Promise<void>;
}

const editCount = ref(0);

export function usePolicyEditing(): PolicyEditing {
  const page = usePage();
  const fetchPolicy = (): Promise<Partial<PolicyResponse>> =>
    request<PolicyResponse>(urlOf(monitorPaths.policy, page.from)).catch((cause: unknown) =>
      isNotFound(cause) ? {} : Promise.reject(cause as Error),
    );
  const { answer, error } = usePoll({
    wanted: () => String(editCount.value),
    intervalMs: (count) => (editCount.value > 0 && count < earlyRequests ? firstIntervalMs : laterIntervalMs),
    request: async () => ({ policy: await fetchPolicy(), session: await fetchSession() }),
  });
  const muteSection = computed(() => muteSectionOf(answer.value?.policy.text ?? null));
  // A node with telemetry only refuses the route, so its answer has no field.
  const place = computed((): PolicyPlace => ({ origin: 'operator', installation: 'host', ...answer.value?.policy }));
  const unconfirmedName = ref<string | null>(null);
  const refresh = (): void => void (editCount.value += 1);
  return {
    installation: computed(() => answer.value && (place.value.installation ?? null)),
    place,
    release: computed(() => answer.value?.session.release),
    mutes: computed(() => answer.value?.policy.mutes),
    rules: computed(() => answer.value?.policy.rules),
    references: computed(() => answer.value?.policy.references ?? []),
    isLoaded: computed(() => answer.value !== null),
    canEdit: computed(() => answer.value?.session.canEditPolicy === true),
    muteSection,
    error,
    instructionsOf: (edit) => instructionsFor(edit, place.value, muteSection.value),
    takenAmong: (entries = []) => entries.map(({ name }) => name).filter((name) => name !== unconfirmedName.value),
    refresh,
    send: async (edit) => {
      try {
        await request(urlOf(monitorPaths.policyEdits, page.from, { edit: JSON.stringify(edit) }), 'POST');
        unconfirmedName.value = null;
      } catch (cause) {
        const { name } = edit.action === 'mute' ? edit.mute : edit;
        unconfirmedName.value = (cause as GatewayApiError).isUnconfirmed ? name : null;
        throw cause;
      } finally {
        refresh();
      }
    },
  };
}
