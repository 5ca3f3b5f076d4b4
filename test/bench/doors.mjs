/**
 * Times every door of the product, which is every route, command and page, in a small and a large played network, and
 * lists the slowest doors. The files in `doors/` derive the doors from the product's own tables.
 */
import { loadavg } from 'node:os';
import { applyDoor, commandDoors } from './doors/commands.mjs';
import { openPages } from './doors/pages.mjs';
import { routeDoors } from './doors/routes.mjs';
import { inSite } from './doors/site.mjs';
import { cpuMsOf } from './proc.mjs';

const smallNetwork = 10;
const listedCount = 10;
const goalsMs = { time: 1_000, stall: 250 };

/**
 * @typedef {object} Door
 * @property {string} name
 * @property {() => Promise<{ clientCpuMs?: number } | void>} open Rejects if the door does not give its expected answer.
 * @property {boolean} [awaitsMachines] Whether the door waits until its deadline, because played machines never answer.
 * @property {boolean} [awaitsWindow] Whether the door waits for the window of a rule, so that only its stall has a goal.
 */

export async function measure(options) {
  const figures = [];
  for (const machines of options.quick ? [smallNetwork] : [smallNetwork, options.machines])
    figures.push(...figuresOfTimings(await inSite({ ...options, quick: false, machines }, timeDoors), machines));
  return figures;
}

async function timeDoors(site) {
  // The other doors read the checks of the policy.
  const timings = [await timeDoor(applyDoor(site), site)];
  const pages = await openPages(site);
  try {
    for (const door of pages.doors) {
      timings.push(await timeDoor(door, site));
      await pages.closeTab();
    }
  } finally {
    await pages.close();
  }
  for (const door of [...(await routeDoors(site)), ...commandDoors(site)]) timings.push(await timeDoor(door, site));
  return timings;
}

/**
 * The CPU times of the node and of the gateway include their other work, such as gossip.
 * @param {Door} door
 * @param {{ node: import('./scale/real-node.mjs').RealNode, gateway?: { pid: number } }} site
 */
export async function timeDoor({ open, ...door }, { node, gateway }) {
  const servers = Object.entries({ node, ...(gateway && { gateway }) });
  await node.takeLongestTurnMs();
  const beforeMs = servers.map(([, { pid }]) => cpuMsOf(pid));
  const startMs = performance.now();
  const { clientCpuMs = 0, error } = (await open().catch((cause) => ({ error: cause.message }))) ?? {};
  const wallMs = performance.now() - startMs;
  const serversMs = Object.fromEntries(servers.map(([name, { pid }], i) => [name, cpuMsOf(pid) - beforeMs[i]]));
  const cpuMs = { ...serversMs, client: clientCpuMs };
  return { ...door, error, wallMs, cpuMs, stallMs: await node.takeLongestTurnMs(), load: loadavg()[0] };
}

/**
 * @param {object[]} timings The results of `timeDoor`.
 * @param {number | string} size The number of machines, or another size with its unit.
 * @returns {import('./verdict.mjs').Figure[]}
 */
export function figuresOfTimings(timings, size) {
  const timeOf = ({ name, error, wallMs, cpuMs, load }, atMost) => {
    const parts = Object.entries(cpuMs).map(([part, ms]) => `${part} ${Math.round(ms)}`);
    const from = error ?? `ms of CPU: ${parts.join(', ')}; load ${load.toFixed(1)}`;
    return { name: `${name} among ${size}`, value: error ? Infinity : wallMs, unit: 'ms', atMost, from };
  };
  const waiting = timings.filter(({ awaitsMachines }) => awaitsMachines);
  const others = timings.filter(({ awaitsMachines }) => !awaitsMachines);
  const stalls = timings.map(({ name, stallMs }) => ({
    name: `longest stall from ${name} among ${size}`,
    value: stallMs,
    unit: 'ms',
    atMost: goalsMs.stall,
  }));
  return [
    ...slowestFirst(others.map((timing) => timeOf(timing, timing.awaitsWindow ? Infinity : goalsMs.time))),
    ...waiting.map((timing) => timeOf({ ...timing, name: `${timing.name}, without answers,` }, Infinity)),
    ...slowestFirst(stalls),
  ];
}

/** Lists the slowest figures, and every figure beyond its goal. */
function slowestFirst(figures) {
  return figures
    .toSorted((a, b) => b.value - a.value)
    .map((figure, rank) => ({ ...figure, isUnlisted: rank >= listedCount && figure.value <= figure.atMost }));
}
