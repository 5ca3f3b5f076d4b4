/** Declares values that follow from the view of the network alone, so that a node need not compute them again. */

/** Returns the result of `compute` for one view. */
export type Evaluator = <Value>(compute: (view: never) => Value) => Value;

const evaluators = new WeakMap<object, Evaluator>();

/**
 * Returns a function that runs `compute` at most once for each view. Between the views of a `ViewTracker`, `compute`
 * runs again only after something that it has read has changed.
 *
 * `compute` must have no effect, and must read nothing that can change except the view. Its result must not read the
 * view later, and nobody may modify the result.
 */
export function derived<View extends object, Value>(compute: (view: View) => Value): (view: View) => Value {
  const values = new WeakMap<View, Value>();
  return (view) => {
    const evaluate = evaluators.get(view);
    if (evaluate !== undefined) return evaluate(compute);
    if (!values.has(view)) values.set(view, compute(view));
    return values.get(view) as Value;
  };
}

/** Lets `evaluator` provide the derived values of a view. Null makes the view an ordinary view again. */
export function setEvaluator(view: object, evaluator: Evaluator | null): void {
  if (evaluator === null) evaluators.delete(view);
  else evaluators.set(view, evaluator);
}
