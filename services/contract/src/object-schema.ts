/**
 * An object with these properties and no others. All are required, except the properties listed in `optional`. The tag lets
 * the bundler drop the schemas that a program does not use.
 * @__NO_SIDE_EFFECTS__
 */
export function object<
  const Properties extends Readonly<Record<string, object>>,
  Optional extends keyof Properties = never,
>(properties: Properties, optional: readonly Optional[] = []) {
  const required = Object.keys(properties).filter((name) => !optional.includes(name as Optional));
  return {
    type: 'object',
    required: required as Exclude<keyof Properties & string, Optional>[],
    additionalProperties: false,
    properties,
  } as const;
}
