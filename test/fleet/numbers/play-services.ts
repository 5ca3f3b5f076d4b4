/**
 * Plays a service story on the virtual fleet, and writes down what Prometheus would hold. It scrapes as the chart sets it
 * up: each node, and the network through a balancer that picks a random node. At the end, it asks a node for
 * the charts of the services. This file judges nothing.
 */
import { readFileSync } from 'node:fs';
import { Fleet } from '../rig/fleet.ts';
import type { Machine } from '../rig/machine.ts';
import { textFileFolder } from '../rig/node.ts';
import { Dice } from '../search/dice.ts';
import { askServiceCharts, type ServiceChart } from './service-charts.ts';
import { registryOf } from './service-registry.ts';
import { type ServiceStory, type Source, textAt } from './service-story.ts';
import { collectorsOff, withOnlyFeatures } from './stage.ts';

export interface HeldSample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** The samples of a story's series from one round of scrapes. */
export interface Round {
  readonly second: number;
  /** The machine whose node has served the network. */
  readonly server: string;
  readonly samples: readonly HeldSample[];
}

export interface ServiceTranscript {
  readonly rounds: readonly Round[];
  readonly charts: readonly ServiceChart[];
}

const endpoint = readFileSync(
  new URL('../../../charts/starling/templates/monitoring/_endpoint.tpl', import.meta.url),
  'utf8',
);
/** The chart's rule for the scrape of a pod, and the parameter of that scrape. */
const keptOfPod = new RegExp(
  `^(?:${/"keep" "sourceLabels" \(list "id" "__name__"\) "regex" "(.+?)"/.exec(endpoint)?.[1]})$`,
);
const queryOfPod = /"params" \(dict "(\w+)" \(list "(\w+)"\)/.exec(endpoint)?.slice(1).join('=');

export function samplesOfPage(page: string): HeldSample[] {
  return Array.from(
    page.matchAll(/^(request_seconds_\w+|queue_length)\{(.*)\} (\S+)$/gm),
    ([, name = '', labels = '', value]) => ({
      name,
      labels: Object.fromEntries(
        Array.from(labels.matchAll(/(\w+)="(.*?)"/g), ([, key = '', text = '']) => [key, text]),
      ),
      value: Number(value),
    }),
  );
}

export async function playServices(story: ServiceStory): Promise<ServiceTranscript> {
  const dice = new Dice(story.seed + 3e6);
  const fleet = await Fleet.start({
    machines: story.machines.map((name) => ({ name })),
    seed: story.seed,
    warmUp: 0,
    settings: { STARLING_COLLECTORS_OFF: collectorsOff },
    adapt: withOnlyFeatures(['appMetrics', 'conditions', 'series']),
  });
  await fleet.run(20_000 + dice.between(0, 60_000));
  // Prometheus has been scraping before the story, so every node knows its pace.
  for (let round = 0; round < 2; round++) {
    for (const name of story.machines) networkPageOf(fleet.machine(name));
    await fleet.run(1_000 * story.scrapeSeconds);
  }
  const startMs = fleet.nowMs;
  const second = (): number => (fleet.nowMs - startMs) / 1_000;
  const at = (wanted: number, act: () => unknown): void => void (wanted < Infinity && fleet.after(1_000 * wanted, act));
  for (const source of story.sources) {
    const { begin, end } = actsOf(fleet, source, second);
    at(source.from, begin);
    at(source.to, end);
  }
  for (const { machine, kind, from, to } of story.disturbances) {
    const { node } = fleet.machine(machine);
    let heal = (): void => node.start();
    at(from, () => (kind === 'stop' ? node.stop() : (heal = fleet.network.isolate([machine]))));
    at(to, () => heal());
  }

  const rounds: Round[] = [];
  for (let due = dice.between(0, 999) / 1_000; due < story.seconds; due += story.scrapeSeconds) {
    await fleet.run(1_000 * (due - second()));
    const ready = story.machines.map((name) => fleet.machine(name)).filter(({ node }) => node.api !== undefined);
    const server = dice.pick(ready);
    const samples = samplesOfPage(networkPageOf(server));
    for (const { node } of ready) {
      const page = (await node.metricsPort?.registry.metrics(new URLSearchParams(queryOfPod))) ?? '';
      samples.push(
        ...samplesOfPage(page).filter(({ name, labels }) => keptOfPod.test(`${labels['id'] ?? ''};${name}`)),
      );
    }
    rounds.push({ second: second(), server: server.name, samples });
  }
  return { rounds, charts: await askServiceCharts(fleet, startMs, story.machines[0] ?? '') };
}

function networkPageOf({ node }: Machine): string {
  return [...(node.metricsPort?.streamedExposition?.pieces('prometheus') ?? [])].join('');
}

function actsOf(fleet: Fleet, source: Source, second: () => number): Record<'begin' | 'end', () => unknown> {
  const { name, place, end } = source;
  if ('machine' in place) {
    const { files } = fleet.machine(place.machine);
    const path = `${textFileFolder}/${name}.prom`;
    return {
      begin: () => files.write(path, () => textAt(source, second())),
      end: () => end === 'removal' && files.remove(path),
    };
  }
  const machine = fleet.add({
    name,
    settings: { STARLING_EPHEMERAL: 'true', STARLING_LABELS: `service=${place.service}` },
  });
  machine.cutPower();
  machine.node.isProgram = true;
  machine.node.main = (network) => network.metricsFrom(registryOf(source, second));
  return { begin: () => machine.boot(0), end: () => (end === 'crash' ? machine.node.crash() : machine.node.stop()) };
}
