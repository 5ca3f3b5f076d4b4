/**
 * A real Prometheus scrapes /metrics/network through a balancer that picks a random node each time. Real nodes play the
 * text files and the one restart of a story of the oracle, in real time. Beside them, real programs and an exporter play
 * the rollout, the short job and the text file of a story of services.
 */
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { counterDelayMs } from '../../../services/telemetry/src/past/copies/delayed-counters.ts';
import { startNetwork } from '../../../services/network/src/library/index.ts';
import { registryOf } from '../../fleet/numbers/service-registry.ts';
import { type ServiceStory, serviceStoryOf, type Source, textAt, totalsAt } from '../../fleet/numbers/service-story.ts';
import { isMachineOff, pageAt, type Story, storyOf, type TrueSeries } from '../../fleet/numbers/story.ts';
import { Dice } from '../../fleet/search/dice.ts';
import { eventually } from '../../support/eventually.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { cluster, type NodeProcess, ProcessNetwork, type Program } from './node-process.ts';

interface Line {
  readonly metric: Readonly<Record<string, string>>;
  readonly values: readonly (readonly [unixSeconds: number, value: string])[];
}

const skipReason = spawnSync('prometheus', ['--version']).status === 0 ? '' : ' (skipped: no prometheus on the PATH)';
const scrapeSeconds = 15;
const windowSeconds = 300;

/**
 * The totals at the two ends of a window may differ in age by one interval, and the window has one interval less than its
 * length between its scrapes. Totals are whole events, which adds a little.
 */
const rateTolerance = scrapeSeconds / (windowSeconds - scrapeSeconds) + 0.005;

const countersOf = ({ series }: Story): TrueSeries[] => series.filter(({ metric }) => metric === 'jobs_total');

/** Returns the first story with one short, early restart of a node, whose machine has a counter, and only steady counters. */
function chooseStory(): Story {
  for (let seed = 1; ; seed++) {
    const story = storyOf(seed);
    const [outage, ...others] = story.outages;
    if (outage === undefined || others.length > 0 || isMachineOff(outage)) continue;
    const counters = countersOf(story);
    const areSteady = counters.every(({ pieces }) => pieces[0]?.from === 0 && pieces[0].to === Infinity);
    const isEarly = outage.from > 150 && outage.to < Math.min(300, outage.from + 30);
    if (isEarly && areSteady && counters.some(({ machine }) => machine === outage.machine)) return story;
  }
}

/** Returns the first story of services in which all programs but the last stop, and the text file is removed. */
function chooseServices(): ServiceStory {
  for (let seed = 1; ; seed++) {
    const story = serviceStoryOf(seed);
    const ends = story.sources.filter(({ to }) => to < Infinity).map(({ end }) => end);
    if (ends.join() === 'stop,stop,removal' && story.sources.every(({ requests }) => requests.length === 2))
      return story;
  }
}

/** Resolves to the URL of an exporter that answers only while its source exists, and for some readings afterwards. */
async function startExporter(source: Source, second: () => number): Promise<string> {
  const server = createServer((_request, response) => {
    if (second() < source.from || second() > source.to + 4 * scrapeSeconds) response.writeHead(503).end();
    else response.end(textAt(source, second()));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
}

/** Resolves to the address of a balancer that tries the nodes in random order, as a Service tries its ready pods. */
async function startBalancer(programs: readonly Program[]): Promise<string> {
  const dice = new Dice(1);
  const answer = async (candidates: readonly Program[]): Promise<string> => {
    const chosen = dice.pick(candidates);
    const response = await fetch(`http://127.0.0.1:${chosen.metricsPort}/metrics/network`).catch(() => null);
    const others = candidates.filter((program) => program !== chosen);
    return response?.text() ?? (others.length > 0 ? answer(others) : '');
  };
  const server = createServer((_request, response) => {
    response.setHeader('content-type', 'text/plain; version=0.0.4');
    answer(programs).then(
      (page) => response.end(page),
      () => response.destroy(),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Resolves to the URL of a Prometheus that scrapes the target. */
async function startPrometheus(folder: string, target: string): Promise<string> {
  const [port = 0] = await freePorts(1);
  const configuration = join(folder, 'prometheus.yaml');
  const job = { job_name: 'network', scrape_interval: `${scrapeSeconds}s`, static_configs: [{ targets: [target] }] };
  writeFileSync(configuration, stringify({ scrape_configs: [job] }));
  const flags = [`--storage.tsdb.path=${join(folder, 'tsdb')}`, `--web.listen-address=127.0.0.1:${port}`];
  const prometheus = spawn('prometheus', [`--config.file=${configuration}`, ...flags], { stdio: 'ignore' });
  runOnExit(() => prometheus.kill('SIGKILL'));
  onTestFinished(() => void prometheus.kill('SIGKILL'));
  return `http://127.0.0.1:${port}`;
}

function writeTextFiles(story: Story, { name, folder }: Program, second: number): void {
  const own = countersOf(story).filter(({ machine }) => machine === name);
  for (const series of own) {
    writeFileSync(join(folder, 'unfinished'), pageAt([series], second));
    renameSync(join(folder, 'unfinished'), join(folder, 'metrics', `${series.owner}.prom`));
  }
}

it.skipIf(skipReason !== '')(
  `Prometheus behind a random balancer counts one reset at a restart, no wrong rate, and every last total${skipReason}`,
  async () => {
    const story = chooseStory();
    const outage = story.outages[0]!;
    const network = await ProcessNetwork.open();
    onTestFinished(() => network.close());
    let startSeconds = Infinity;
    const second = (): number => Date.now() / 1_000 - startSeconds;
    const { sources } = chooseServices();
    const exported = sources.find(({ place }) => 'machine' in place)!;
    const scraping = {
      STARLING_SCRAPE: await startExporter(exported, second),
      STARLING_SCRAPE_SELECT: 'request_seconds',
    };
    const programs: Program[] = [];
    for (const name of [...story.machines, 'bystander']) {
      const folder = join(network.folder, name, 'metrics');
      mkdirSync(folder, { recursive: true });
      const seeds = programs.map(({ address }) => address);
      programs.push(
        await network.prepare(name, seeds, { STARLING_TEXTFILES: folder, ...(name === 'bystander' && scraping) }),
      );
    }
    const url = await startPrometheus(network.folder, await startBalancer(programs));
    startSeconds = Date.now() / 1_000;
    const reach = (wanted: number): Promise<boolean> =>
      eventually(`second ${wanted} of the story`, () => second() >= wanted, 1_000 * (wanted + 60));
    const writer = setInterval(() => programs.forEach((program) => writeTextFiles(story, program, second())), 250);
    onTestFinished(() => clearInterval(writer));
    const nodes = programs.map((program) => network.run(program));
    const restarted = nodes.find(({ program }) => program.name === outage.machine) as NodeProcess;
    const runProgram = async (source: Source): Promise<void> => {
      const { name, from, to } = source;
      const { certificateDir, trustDir, dataDir, address: listen } = await network.prepare(name);
      const seeds = programs.map(({ address }) => address);
      await reach(from);
      const member = await startNetwork({
        name,
        cluster,
        certificateDir,
        trustDir,
        dataDir,
        listen,
        seeds,
        ephemeral: true,
      });
      onTestFinished(() => member.stop());
      member.metricsFrom(registryOf(source, second));
      if (to < Infinity) await reach(to).then(() => member.stop());
    };
    // Each program takes the next free address, so the programs are prepared one after the other.
    const replicas = sources.filter((source) => source !== exported);
    for (const { name } of replicas) await network.prepare(name);
    const programsPlayed = Promise.all(replicas.map(runProgram));

    await reach(outage.from);
    await restarted.kill(outage.kind === 'crash' ? 'SIGKILL' : 'SIGTERM');
    await reach(outage.to);
    network.run(restarted.program);
    // The first whole window begins when every node can serve the counters of the restarted node again.
    const wholeFrom = outage.to + counterDelayMs / 1_000 + 2 * scrapeSeconds + windowSeconds;
    const seconds = wholeFrom + 7 * scrapeSeconds;
    await Promise.all([reach(seconds), programsPlayed]);

    const ask = async (query: string, from: number): Promise<Line[]> => {
      const range = { start: `${startSeconds + from}`, end: `${startSeconds + seconds}`, step: `${scrapeSeconds}` };
      const response = await fetch(`${url}/api/v1/query_range?${new URLSearchParams({ query, ...range }).toString()}`);
      return ((await response.json()) as { readonly data: { readonly result: Line[] } }).data.result;
    };
    const listed = await fetch(`${url}/api/v1/label/__name__/values`);
    const names = ((await listed.json()) as { readonly data: string[] }).data.filter((name) => name.endsWith('_total'));
    expect(names).toEqual(expect.arrayContaining(['jobs_total', 'system_cpu_time_seconds_total']));
    for (const name of names)
      for (const { metric, values } of await ask(`resets(${name}[1h])`, seconds)) {
        const mayReset = metric['node'] === outage.machine && name !== 'jobs_total';
        expect(Number(values[0]?.[1]), `${name} ${JSON.stringify(metric)}`).toBeLessThanOrEqual(mayReset ? 1 : 0);
      }

    expect(await ask('resets(request_seconds_count[1h]) > 0', seconds)).toEqual([]);
    for (const source of sources.filter(({ to }) => to < Infinity))
      for (const requests of source.requests)
        for (const [part, total] of Object.entries(totalsAt(source, requests, source.to))) {
          const [suffix, bound = '}'] = part.split('{');
          const owner = `${source === exported ? 'file' : 'service'}="${source.name}"`;
          // Prometheus 3 writes the bound 1 as 1.0.
          const labels = `{${owner},status="${requests.status}",${bound.replace(/="(\d+)"/, '=~"$1|$1.0"')}`;
          const lines = await ask(`last_over_time(request_seconds_${suffix}${labels}[1h])`, seconds);
          expect(
            lines.map(({ values }) => Number(values[0]?.[1])),
            `${suffix}${labels}`,
          ).toEqual([total]);
        }

    const truths = [
      ...programs.map(({ name }) => [`system_cpu_time_seconds_total{node="${name}"}`, cpus().length] as const),
      ...countersOf(story).map(({ owner, pieces }) => [`jobs_total{file="${owner}"}`, pieces[0]!.value] as const),
    ];
    for (const [selector, truth] of truths) {
      const sharesFrom = async (from: number): Promise<number[]> => {
        const [line] = await ask(`sum(rate(${selector}[${windowSeconds}s])) / ${truth}`, from);
        return (line?.values ?? []).map(([, share]) => Number(share));
      };
      const whole = await sharesFrom(wholeFrom);
      expect(whole.length, selector).toBeGreaterThan(5);
      expect(Math.min(...whole), selector).toBeGreaterThan(1 - rateTolerance);
      expect(Math.max(...(await sharesFrom(windowSeconds + counterDelayMs / 1_000))), selector).toBeLessThan(
        1 + rateTolerance,
      );
    }
  },
  1_000_000,
);
