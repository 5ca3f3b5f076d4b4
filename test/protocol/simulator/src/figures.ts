/** `npm run sim -- --figures`: runs the commands of the manual's table of simulations, and writes their results into it. */
import { parseCommand } from './command-line.ts';
import { simulate } from './simulate.ts';

/** Returns a figure of a run as a text, multiplied by the factor. */
type Figure = (name: string, digits: number, factor?: number) => string;

/** The wording of the result of each published plan. */
const results: Readonly<Record<string, (figure: Figure) => string>> = {
  cost: (figure) => `each sends ${figure('bytes per node and second', 0, 0.001)} kB/s`,
  detection: (figure) => `all know it after ${figure('crash detected after, largest, ms', 1, 0.001)} s`,
  'short-stalls': (figure) => `all know it after ${figure('crash detected after, largest, ms', 0, 0.001)} s`,
  lossy: (figure) => `${figure('samples delivered, share', 1, 100)} % of the samples reach each node`,
  'partition-heals': (figure) => `all agree within ${figure('agreement after the partition, s', 0)} s`,
  zones: (figure) => `zone labels leave ${figure('share that is left', 0, 100)} % of the traffic between the zones`,
  'collector-in-zones': (figure) => `it learns ${figure('addresses with those of relayed joins', 0)}`,
  'churn-observer': (figure) =>
    `a member sees ${figure('addresses learned by the observer, with discovery', 0)} of ${figure('addresses in all', 0)} addresses`,
};

/**
 * Returns the page with a new result in each row of the form `| Situation | Result | Command |`.
 * @throws Error if a command fails the checks of its plan
 */
export function withNewFigures(page: string): string {
  return page.replace(/[^|\n]+(?=\| `(--nodes [^`]+)` +\|$)/gm, (cell, command: string) =>
    ` ${resultOf(command)} `.padEnd(cell.length),
  );
}

function resultOf(text: string): string {
  const command = parseCommand(text.split(' '));
  if (command.type !== 'run') throw new Error(`"${text}" runs no plan.`);
  const describe = results[command.plan.name];
  if (describe === undefined) throw new Error(`figures.ts has no wording for the plan ${command.plan.name}.`);
  const { figures, failures } = simulate(command);
  if (failures[0] !== undefined) throw new Error(`"${text}" fails its check: ${failures[0].what}`);
  return describe((name, digits, factor = 1) => {
    const value = figures[name];
    if (typeof value !== 'number') throw new Error(`"${text}" has no figure "${name}".`);
    return (factor * value).toFixed(digits);
  });
}
