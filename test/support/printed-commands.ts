/**
 * Gives tests the commands that the web UI prints. test/documents/printed-commands.test.ts fails for a command of the table
 * that no test of its kind of installation takes from here.
 */
import { execFileSync } from 'node:child_process';
import type { CommandInput, EditInstructions, Installation } from '@starling/contract';
import {
  exampleReceiver,
  instructionsFor,
  monitorStepsFor,
  type MonitorTask,
  type PolicyEdit,
} from '@starling/monitor/api';
import { readPolicy, ruleSettingsOf } from '@starling/monitor/policy';
import { expect } from 'vitest';

/** Returns the steps of a task, one in each line. `receiver` replaces the example of a receiver. */
export function printed(
  installation: Installation,
  task: MonitorTask,
  input: CommandInput & { receiver?: string } = {},
): string {
  // The command for a checkout differs only by `npx`, which must not run outside a checkout.
  const texts = monitorStepsFor(task, installation, input).flatMap(({ text }) => (text.startsWith('npx ') ? [] : text));
  return texts.join('\n').replaceAll(exampleReceiver, input.receiver ?? 'ntfy:http://127.0.0.1:9099/topic');
}

const fields = {
  metric: 'starling.service.memory.usage',
  where: { service: ['shop/*', 'it\'s "a", $(id)'] },
  on: { name: ['db-1'] },
  above: 1_073_741_824,
  over: '5m',
  optional: true,
  text: 'Memory: {service} is at {value}',
};

/** The type needs an example of each action. The removals undo the additions. */
const edits: { readonly [Action in PolicyEdit['action']]: Extract<PolicyEdit, { action: Action }> } = {
  'add-check': { action: 'add-check', name: 'My-photos', url: 'http://127.0.0.1:9099/?a=1&b=2' },
  mute: { action: 'mute', mute: { name: 'overloaded', rule: ['overloaded'], reason: "it's slow" } },
  'set-rule': { action: 'set-rule', name: 'db-memory', fields },
  'remove-check': { action: 'remove-check', name: 'My-photos' },
  unmute: { action: 'unmute', name: 'overloaded' },
  'remove-rule': { action: 'remove-rule', name: 'db-memory' },
};

const origins = { host: 'operator', compose: 'operator', kubernetes: 'helm', demo: 'file' } as const;

export function printedEdits(installation: Installation): Record<'additions' | 'removals', EditInstructions[]> {
  const place = { installation, origin: origins[installation], helmRelease: 'demo/starling' };
  const all = Object.values(edits).map((edit) => instructionsFor(edit, place, 'mutes'));
  return { additions: all.slice(0, 3), removals: all.slice(3) };
}

/** Reads a policy with the parser of the nodes, and expects the additions of `printedEdits`. */
export async function expectAdditionsIn(text: string): Promise<void> {
  const read = await readPolicy(text);
  if (!read.ok) throw new Error(read.reason);
  const { errors, checks, mutes, rules } = read.value;
  expect(errors).toEqual([]);
  expect(checks).toContainEqual(expect.objectContaining({ name: 'My-photos', url: edits['add-check'].url }));
  expect(mutes).toContainEqual(expect.objectContaining(edits.mute.mute));
  const scope = `service=${fields.where.service.join('|')} on name=db-1`;
  expect(ruleSettingsOf(rules)).toContainEqual(
    expect.objectContaining({ name: 'db-memory', above: fields.above, overSeconds: 300, scope }),
  );
  expect(text).toContain(fields.text);
}

/** Returns the arguments that a shell gives to `starling` for this line. */
export function argumentsOf(line: string): string[] {
  const script = `starling() { printf '%s\\n' "$@"; }; ${line}`;
  return execFileSync('sh', ['-ec', script], { encoding: 'utf8' }).trimEnd().split('\n');
}

/** Returns the commands and the lines to paste in the output of `starling doctor`. */
export function stepsIn(output: string): string[] {
  return output.match(/(?<=^ {6}).+/gm) ?? [];
}
