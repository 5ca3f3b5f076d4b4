/**
 * The longest stall and the CPU time of one node on a host with 20,000 connections, 5,000 processes and 5,000 control groups,
 * beside node_exporter if that program is on the PATH. Needs root, cgroups v2 and python3 (big-host/host.mjs).
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { skipPart } from './skip.mjs';

/** The last release, and the bundle of `--program`, measure the same host at the same time. */
export const statesOwnBaseline = true;

export async function measure({ quick, minutes, program, releasedProgram }) {
  if (process.getuid() !== 0) return skipPart('the control groups of the host need root');
  const otherPrograms = [releasedProgram, program].filter((bundle) => bundle !== undefined);
  const host = {
    size: quick ? 1 : 100,
    restSeconds: quick ? 1 : Math.max(300, 60 * minutes),
    faultSeconds: 0,
    otherPrograms,
  };
  const script = fileURLToPath(new URL('big-host/host.mjs', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [script, JSON.stringify(host)]);
  const { rest, sockets } = JSON.parse(stdout);
  const figuresOf = ({ stallMs, percentOfCore }) => {
    const stall = { name: 'longest stall on a big host', value: stallMs, unit: 'ms', atMost: 250, from: sockets };
    if (rest.exporter === undefined || quick) return [stall];
    const value = percentOfCore / rest.exporter.percentOfCore;
    const from = `${percentOfCore} % and ${rest.exporter.percentOfCore} % of a core`;
    return [stall, { name: 'CPU on a big host', value, unit: 'times that of node_exporter', atMost: 1, from }];
  };
  const baselines = releasedProgram === undefined ? [] : figuresOf(rest.others[0]);
  const ofProgram = program === undefined ? [] : figuresOf(rest.others.at(-1));
  return [
    ...figuresOf(rest).map((figure, index) => ({ ...figure, baseline: baselines[index]?.value })),
    ...ofProgram.map((figure) => ({ ...figure, name: `the other program: ${figure.name}` })),
  ];
}
