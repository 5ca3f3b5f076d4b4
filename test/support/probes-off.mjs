import { spawnSync } from 'node:child_process';

/**
 * The settings that keep a node apart from the machine of the tests. The node must not probe the resolvers of the machine,
 * and its findings must not name the packages, ports, connections and mounts that change there while the tests run.
 */
export const apartFromMachine = {
  STARLING_PROBES: 'false',
  STARLING_CHANGES: 'false',
  STARLING_EXPECTATIONS: 'false',
  STARLING_DEPENDENCIES: 'false',
};

/** @type {Map<string, string>} */
const helpByScript = new Map();

/**
 * Returns the part of `apartFromMachine` that a program knows. A gateway rejects these settings,
 * so the program is asked which settings it has.
 * @param {string} script
 * @returns {Record<string, string>}
 */
export function probesOff(script) {
  if (!helpByScript.has(script)) {
    const { stdout, status } = spawnSync(process.execPath, [script, '--help'], { env: {}, encoding: 'utf8' });
    if (status === null) throw new Error(`${script} --help did not run to its end`);
    helpByScript.set(script, stdout);
  }
  return Object.fromEntries(
    Object.entries(apartFromMachine).filter(([name]) => helpByScript.get(script)?.includes(name)),
  );
}
