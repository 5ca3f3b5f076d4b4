import { spawnSync } from 'node:child_process';

/** @type {Map<string, boolean>} */
const hasProbesByScript = new Map();

/**
 * Returns the settings that keep a program from probing the resolvers of this machine. Gateways and the nodes of releases
 * without probes reject the setting, so the program is asked whether it has the setting.
 * @param {string} script
 * @returns {Record<string, string>}
 */
export function probesOff(script) {
  if (!hasProbesByScript.has(script)) {
    const { stdout, status } = spawnSync(process.execPath, [script, '--help'], { env: {}, encoding: 'utf8' });
    if (status === null) throw new Error(`${script} --help did not run to its end`);
    hasProbesByScript.set(script, stdout.includes('STARLING_PROBES'));
  }
  return hasProbesByScript.get(script) === true ? { STARLING_PROBES: 'false' } : {};
}
