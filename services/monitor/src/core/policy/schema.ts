/**
 * The JSON Schema of a policy file, for editors. Validation itself is done by policy.ts, and a test keeps the two in
 * line.
 */
import { policySections } from './policy.ts';
import { ruleDefinitions } from './sections/rules.ts';

export function policySchema(): object {
  const sections = Object.entries(policySections).map(([name, { schema }]) => [name, schema] as const);
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Starling policy',
    type: 'object',
    additionalProperties: false,
    properties: { $schema: { type: 'string' }, ...Object.fromEntries(sections) },
    patternProperties: { '^x-': { description: 'A place for YAML anchors, which Starling otherwise ignores.' } },
    definitions: ruleDefinitions,
  };
}
