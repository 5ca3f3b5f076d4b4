/** The edits of the policy that the web UI can ask for, and the messages between the gateway and the policy editor. */
import { object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';

export const muteSchema = object(
  {
    name: { type: 'string' },
    rule: { type: 'array', items: { type: 'string' }, description: 'Causes, or findings such as `check-slow:shop`' },
    machine: { type: 'string', description: 'Name of the only node whose findings are muted' },
    on: {
      type: 'object',
      additionalProperties: { type: 'array', items: { type: 'string' } },
      description: 'Patterns for the labels of the nodes',
    },
    severity: { type: 'string', enum: ['warning'], description: 'Present if critical findings are not muted' },
    reason: { type: 'string' },
  },
  ['machine', 'on', 'severity', 'reason'],
);

export type Mute = FromSchema<typeof muteSchema>;

export const ruleSettingSchema = object(
  {
    name: { type: 'string' },
    isBuiltIn: { type: 'boolean' },
    state: {
      type: 'string',
      enum: ['default', 'set', 'off', 'varied'],
      description: 'What the policy does to the rule. A `varied` rule has several entries, and lists no thresholds',
    },
    metric: { type: 'string' },
    quantile: { type: 'number' },
    share: { type: 'string', description: 'The labels of the events whose share is evaluated, such as `status=5*`' },
    sum: { type: 'boolean', description: 'Present if the rule evaluates the sum of each service' },
    measure: { type: 'string' },
    above: { type: 'number' },
    below: { type: 'number' },
    critical: { type: 'number' },
    overSeconds: { type: 'number' },
    scope: { type: 'string', description: 'For people, such as `service=shop/db on role=db`; empty for all series' },
  },
  ['metric', 'quantile', 'share', 'sum', 'measure', 'above', 'below', 'critical', 'overSeconds'],
);

export type RuleSetting = FromSchema<typeof ruleSettingSchema>;

const threshold = { type: ['number', 'string'] } as const;
const patterns = { type: 'object', additionalProperties: { type: 'array', items: { type: 'string' } } } as const;

/** The fields of a rule that the web UI and `starling rules set` can write. */
export const ruleFieldsSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    metric: { type: 'string' },
    quantile: { type: 'number' },
    share: patterns,
    sum: { type: 'boolean' },
    where: patterns,
    on: patterns,
    above: threshold,
    below: threshold,
    critical: { type: ['number', 'string', 'boolean'], description: 'false if the rule is never critical' },
    over: { type: 'string' },
    optional: { type: 'boolean' },
    text: { type: 'string' },
  },
} as const;

export type RuleFields = Readonly<FromSchema<typeof ruleFieldsSchema>>;

/**
 * `seen` is the entry as the author of the edit saw it. The policy editor refuses the edit if somebody else has since changed
 * what the edit would replace. An edit without `seen` applies to any entry of its name.
 */
export type PolicyEdit =
  | { readonly action: 'mute'; readonly mute: Mute }
  /** `seen` is the text of `describeMute`. */
  | { readonly action: 'unmute'; readonly name: string; readonly seen?: string }
  /** `fields` has all fields of the check for printed instructions. The policy editor takes only the URL. */
  | { readonly action: 'add-check'; readonly name: string; readonly url: string; readonly fields?: object }
  /** `seen` is the URL of the check. */
  | { readonly action: 'remove-check'; readonly name: string; readonly seen?: string }
  /** Adds an entry to the section `rules`, or replaces these fields of its entry. `seen` is null for a new rule. */
  | {
      readonly action: 'set-rule';
      readonly name: string;
      readonly fields: RuleFields;
      readonly seen?: RuleSetting | null;
    }
  | { readonly action: 'remove-rule'; readonly name: string; readonly seen?: RuleSetting };

export interface EditorRequest {
  /** A `PolicyEdit` as JSON, which the editor validates. */
  readonly edit: string;
  /** The fields of the node's answer to `GET /v1/policy`. */
  readonly source: string;
  readonly entry: string | null;
  readonly received: string | null;
}

/** `entry` is the signed policy, or null if the editor has changed the file that the nodes read. */
export type EditorResponse =
  | { readonly ok: true; readonly entry: string | null }
  | { readonly ok: false; readonly reason: string; readonly isConflict?: boolean };
