/** Parses the command line of the simulator. */
import { parseArgs } from 'node:util';
import type { Plan } from './plan.ts';
import { plans } from './plans/index.ts';

export type SimulatorCommand =
  | { readonly type: 'help' }
  | { readonly type: 'list' }
  | { readonly type: 'nightly' }
  | { readonly type: 'figures' }
  | { readonly type: 'usage-error'; readonly what: string }
  | { readonly type: 'compare'; readonly before: string; readonly after: string }
  | {
      readonly type: 'run';
      readonly plan: Plan;
      readonly seed: number;
      readonly nodes: number;
      readonly seconds: number;
      readonly json: string | undefined;
      readonly isIdle?: boolean;
      /** The module with the core of another commit, and the share of the nodes that run this core. */
      readonly beside?: { readonly file: string; readonly share: number };
    };

export const simulatorUsage = `usage: npm run sim -- --plan NAME [--nodes N] [--seed N] [--seconds N] [--idle] [--json FILE]
                        [--beside GOSSIP/src/index.ts [--percent N]]
       npm run sim -- --plan list
       npm run sim -- --compare A.json B.json
       npm run sim -- --nightly
       npm run sim -- --figures`;

const maxValues = { nodes: 20_000, seconds: 86_400, seed: 0xffffffff } as const;

export function parseCommand(args: readonly string[]): SimulatorCommand {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        plan: { type: 'string' },
        nodes: { type: 'string' },
        seed: { type: 'string' },
        seconds: { type: 'string' },
        json: { type: 'string' },
        beside: { type: 'string' },
        percent: { type: 'string' },
        compare: { type: 'string' },
        idle: { type: 'boolean' },
        nightly: { type: 'boolean' },
        figures: { type: 'boolean' },
        help: { type: 'boolean' },
      },
    });
    if (values.help === true) return { type: 'help' };
    if (values.compare !== undefined) {
      const [after] = positionals;
      if (after === undefined || positionals.length > 1)
        return usageError('--compare takes two reports: --compare A.json B.json');
      return { type: 'compare', before: values.compare, after };
    }
    if (positionals.length > 0) return usageError(`unexpected argument "${positionals[0] ?? ''}"`);
    if (values.nightly === true) return { type: 'nightly' };
    if (values.figures === true) return { type: 'figures' };
    if (values.plan === 'list') return { type: 'list' };
    const command = parseRun(values);
    return command.type === 'run' && values.idle === true ? { ...command, isIdle: true } : command;
  } catch (error) {
    return usageError(error instanceof Error ? error.message : String(error));
  }
}

function parseRun(values: {
  readonly plan?: string | undefined;
  readonly nodes?: string | undefined;
  readonly seed?: string | undefined;
  readonly seconds?: string | undefined;
  readonly json?: string | undefined;
  readonly beside?: string | undefined;
  readonly percent?: string | undefined;
}): SimulatorCommand {
  if (values.plan === undefined) return usageError('--plan is missing; --plan list shows all plans');
  const plan = plans.find(({ name }) => name === values.plan);
  if (plan === undefined)
    return usageError(`there is no plan "${values.plan}"; choose one of ${plans.map(({ name }) => name).join(', ')}`);
  const nodes = wholeNumber(values.nodes ?? String(plan.nodes), 2, maxValues.nodes);
  const seconds = wholeNumber(values.seconds ?? String(plan.seconds), 10, maxValues.seconds);
  const seed = wholeNumber(values.seed ?? '1', 0, maxValues.seed);
  if (nodes === null)
    return usageError(`--nodes must be a whole number from 2 to ${maxValues.nodes}, not "${values.nodes ?? ''}"`);
  if (seconds === null)
    return usageError(
      `--seconds must be a whole number from 10 to ${maxValues.seconds}, not "${values.seconds ?? ''}"`,
    );
  if (seed === null)
    return usageError(`--seed must be a whole number from 0 to ${maxValues.seed}, not "${values.seed ?? ''}"`);
  const percent = wholeNumber(values.percent ?? '50', 0, 100);
  if (percent === null)
    return usageError(`--percent must be a whole number from 0 to 100, not "${values.percent ?? ''}"`);
  if (values.percent !== undefined && values.beside === undefined) return usageError('--percent needs --beside');
  const beside = values.beside === undefined ? undefined : { file: values.beside, share: percent / 100 };
  return { type: 'run', plan, seed, nodes, seconds, json: values.json, ...(beside && { beside }) };
}

function wholeNumber(text: string, min: number, max: number): number | null {
  const value = Number(text);
  return /^\d+$/.test(text) && value >= min && value <= max ? value : null;
}

function usageError(what: string): SimulatorCommand {
  return { type: 'usage-error', what };
}
