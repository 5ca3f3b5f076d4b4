/** Runs one node until a signal or a fatal error stops it. */
import { setTimeout } from 'node:timers/promises';
import { exitCodes, StartError } from '@starling/network';
import { createLog, ignoreSignals, LogOutput, settingsHelp, skippedSignals, V8Tuning } from '@starling/runtime';
import closeWithGrace from 'close-with-grace';
import { composeNode } from './compose.ts';
import { loadFullNode } from './modes.ts';
import { asksForTelemetryOnly, ownSettings, readSettingsWith, withoutSecrets } from './own-settings.ts';
import { readTelemetryOnlySettings } from './telemetry-only.ts';

/**
 * The process exits after this time even if the node has not stopped. A stop usually takes less than 2 s, but a machine
 * that shuts down can be very slow. The packaged unit and the chart allow 30 s.
 */
const stopTimeoutMs = 25_000;

/** A request for a file that takes longer at the exit is taken to hang, milliseconds. */
const fileTimeoutMs = 1_000;

/** Aborted by the first signal, which may arrive while the node still waits for its certificate. */
const stopping = new AbortController();
const output = new LogOutput(process.stdout);

async function main(): Promise<void> {
  const args = process.argv.slice(2);
  // The plug-in loads before V8's flags change, because V8 rejects the code cache of other flags.
  const full = args.includes('--help') || !asksForTelemetryOnly(process.env, args) ? await loadFullNode() : null;
  const help = full && settingsHelp({ ...ownSettings, ...full.featureSettings }, args);
  if (help !== null) return void process.stdout.write(help);
  const v8Tuning = new V8Tuning();
  const settings = full
    ? readSettingsWith(full.featureSettings, process.env, args)
    : readTelemetryOnlySettings(process.env, args);
  const log = createLog(settings.log, output);
  log.info(withoutSecrets(settings), 'Settings');
  for (const warning of settings.warnings) log.warn(warning);
  ignoreSignals(log);
  const stopProcess = (): void => {
    grace.close();
    // A service manager may stop the unit meanwhile. The farewell must still be sent, and the data directory released.
    process.removeAllListeners('SIGTERM').on('SIGTERM', () => undefined);
  };
  const starting = composeNode(settings, {
    log,
    logLinesDropped: () => output.dropped,
    onFatalError: (error) => {
      log.error({ err: error }, 'Fatal error; the node stops');
      process.exitCode = exitCodes.software;
      stopProcess();
    },
    onWork: (nowMs, expected) => {
      if (v8Tuning.switchIfBusy(nowMs, expected))
        log.info('This node is busy, and now uses more memory to save CPU time');
    },
    beginLongLoop: () => v8Tuning.beginLongLoop(),
    stopProcess,
    stopping: stopping.signal,
  });
  const grace = closeWithGrace(
    {
      delay: stopTimeoutMs,
      onTimeout: () => log.error('The node did not stop in time, and exits now'),
      logger: false,
      skip: [...skippedSignals],
    },
    async ({ err, signal }) => {
      if (err) {
        log.error({ err }, 'Unexpected error; the node stops');
        process.exitCode = exitCodes.software;
      } else log.info({ signal }, 'Stopping');
      stopping.abort();
      const node = await starting.catch(() => null);
      await node?.stop();
      log.info('Stopped');
      await output.flush();
      await endIfFilesHang();
      // close-with-grace would exit with 0, even after an error.
      process.exit();
    },
  );
  await starting;
}

/** Node.js waits for its threads at the exit, and a request to a mount that hangs never ends. A signal needs no thread. */
async function endIfFilesHang(): Promise<void> {
  const isWaiting = () => process.getActiveResourcesInfo().some((resource) => resource.startsWith('FSReq'));
  for (let waitedMs = 0; isWaiting(); waitedMs += 10) {
    if (waitedMs >= fileTimeoutMs) return void process.removeAllListeners('SIGTERM').kill(process.pid, 'SIGTERM');
    await setTimeout(10);
  }
}

main().catch(async (error: unknown) => {
  // The start was cancelled by a signal.
  if (stopping.signal.aborted) return;
  const known = error instanceof StartError ? error : null;
  process.stderr.write(`${known?.message ?? (error as Error).stack ?? String(error)}\n`);
  await output.flush();
  process.exit(known?.exitCode ?? exitCodes.software);
});
