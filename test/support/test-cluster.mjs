/**
 * The disposable Kubernetes cluster of a stage. STARLING_TEST_KUBECONFIG names any running cluster with cert-manager.
 * Otherwise STARLING_TEST_CLUSTER names a tool that makes a cluster, with the verbs of test/hosts/kubernetes/README.md.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const buildScript = join(import.meta.dirname, '..', 'hosts', 'kubernetes', 'build-images.sh');
const { STARLING_TEST_KUBECONFIG: kubeconfig = '', STARLING_TEST_CLUSTER: tool = '' } = process.env;

export const isClusterGiven = kubeconfig !== '';
export const canHaveCluster = isClusterGiven || tool !== '';

/**
 * Provides a cluster that has the images of this checkout. Returns the words that run a command in reach of that cluster.
 * @param {readonly string[]} options the options with which the tool brings its cluster up
 * @param {string} [earlierCommit] a commit whose images the cluster gets too
 * @returns {string[]}
 * @throws if the cluster or the images cannot be had
 */
export function openCluster(options, earlierCommit) {
  if (isClusterGiven) {
    process.env['KUBECONFIG'] = kubeconfig;
    delete process.env['STARLING_TEST_CLUSTER'];
  } else {
    process.once('exit', closeCluster);
    runQuietly('Starting the cluster', tool, ['up', ...options]);
  }
  runQuietly('Looking for cert-manager', ...inCluster(['kubectl', 'get', 'crd', 'certificates.cert-manager.io']));
  runQuietly('Building and loading the images', buildScript, []);
  if (earlierCommit !== undefined) runQuietly('Building and loading the earlier images', buildScript, [earlierCommit]);
  return inCluster([]).flat();
}

/** Ends the cluster if the tool has started it. */
export function closeCluster() {
  process.off('exit', closeCluster);
  if (!isClusterGiven) spawnSync(tool, ['down'], { stdio: 'inherit' });
}

/**
 * @param {readonly string[]} command
 * @returns {[string, string[]]}
 */
function inCluster(command) {
  return isClusterGiven ? ['env', [...command]] : [tool, ['run', '--', ...command]];
}

/**
 * Prints the duration of a command. Throws an error with the end of the command's output if the command fails.
 * @param {string} title
 * @param {string} command
 * @param {readonly string[]} args
 */
function runQuietly(title, command, args) {
  const startMs = Date.now();
  const { status, stdout, stderr, error } = spawnSync(command, args, { encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 });
  if (status !== 0) throw new Error(`${title} failed: ${error?.message ?? (stdout + stderr).slice(-3_000)}`);
  process.stdout.write(`${title}: done in ${Math.round((Date.now() - startMs) / 1_000)} s\n`);
}
