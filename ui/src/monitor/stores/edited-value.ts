/** A field of a form whose stored value somebody else may change while the form is open. */
import { reactive, watch } from 'vue';

export interface EditedValue<Value> {
  /** Follows the stored value until the user types. */
  typed: Value;
  readonly present: Value;
  readonly isChanged: boolean;
  /** True if the user and somebody else have chosen different values. The user must then `choose` one of the two. */
  readonly hasConflict: boolean;
  readonly choose: (value: Value) => void;
}

export function useEditedValue<Value extends string | number>(readPresent: () => Value): EditedValue<Value> {
  const state = reactive({ seen: readPresent() }) as { seen: Value };
  const field: EditedValue<Value> = reactive({
    typed: state.seen,
    get present() {
      return readPresent();
    },
    get isChanged() {
      return field.typed !== field.present;
    },
    get hasConflict() {
      return field.isChanged && field.present !== state.seen;
    },
    choose: (value: Value) => {
      field.typed = value;
      state.seen = field.present;
    },
  }) as EditedValue<Value>;
  watch(readPresent, (present) => (field.typed === state.seen || field.typed === present) && field.choose(present), {
    flush: 'sync',
  });
  return field;
}
