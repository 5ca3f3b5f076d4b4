/** Runs the proposed commands with real Compose. The test follows the engine and probes the site in place of a node. */
import { expect, it } from 'vitest';
import { ContainerChanges } from '../../../services/monitor/src/past/changes/container-changes.ts';
import { MachineJournal } from '../../../services/monitor/src/past/changes/journal.ts';
import { enginePaths, parseContainers } from '../../../services/monitor/src/machine/engine-api.ts';
import { eventually } from '../../support/eventually.ts';
import { changesOfJournal, ProbeLog, waysBackOf } from '../../support/ways-back.ts';
import { Site } from '../stack/site.ts';
import { Engine } from './engine.ts';

const imageOf = (release: number): string => `registry.example/shop-team/storefront:${String(release).repeat(40)}`;

/** Only release 1 has the page. */
const cases = [
  { name: 'one', releases: [2] },
  { name: 'two', releases: [2, 3] },
  { name: 'rolled-back', releases: [2, 1, 3] },
  { name: 'rolled-back-wrongly', releases: [2, 3, 2] },
  { name: 'moving-tag', releases: [2, 3], tag: 'shop:stable' },
  { name: 'private-folder', releases: [2], folder: 'My Shop' },
];

it('each way back of Compose repairs the site, also when it runs twice', async () => {
  const engine = await Engine.start(await Site.open(1), 1);
  for (const release of [1, 2, 3])
    await engine.makeImage(imageOf(release), [], `echo ${release} >${release === 1 ? 'index.html' : 'version'}`);
  for (const [index, { name, releases, tag, folder = name }] of cases.entries()) {
    // A temporary folder has a random name, which would be masked.
    const path = `/run/projects/${folder}`;
    const port = 8_010 + index;
    const containers = new ContainerChanges();
    const journal = new MachineJournal();
    const probes = new ProbeLog();
    const works = async (): Promise<boolean> => {
      const list = await engine.run(`curl -sS --unix-socket /run/docker.sock 'http://docker${enginePaths.list}'`);
      const own = parseContainers(list).filter(({ project }) => project === name);
      for (const change of containers.update(own, Date.now())) journal.add(change);
      const startMs = Date.now();
      const page = await engine.run(`curl -sf -m 3 http://127.0.0.1:${port}/index.html || true`);
      probes.note(page.trim() === '1', startMs, Date.now());
      return page.trim() === '1';
    };
    const deploy = async (release: number): Promise<void> => {
      const command = ['httpd', '-f', '-p', '80', '-h', '/'];
      const web = { image: tag ?? imageOf(release), command, ports: ['${PORT:?}:80'], stop_signal: 'SIGKILL' };
      await engine.run(`
        mkdir -p '${path}'; cd '${path}'; echo PORT=${port} >shop.env; echo '${JSON.stringify({ services: { web } })}' >shop.yaml
        ${tag === undefined ? '' : `docker tag ${imageOf(release)} ${tag}`}
        docker compose -p ${name} --env-file shop.env -f shop.yaml up -d`);
      await works();
    };
    const offered = (): string[] => [
      ...new Set(waysBackOf(changesOfJournal(journal.changes), probes.good).flatMap((way) => way?.command ?? [])),
    ];
    for (const release of [1, ...releases]) {
      await deploy(release);
      const sinceMs = Date.now();
      // The engine dates the next container in whole seconds.
      const isProven = async (): Promise<boolean> =>
        (await works()) && probes.good.passedBetween(sinceMs, Date.now() - 2_000);
      if (release === 1) await eventually(`${name} has worked`, isProven, 60_000, 500);
      // The journal takes two containers of one second for one change, and no node reads the engine that often.
      else await eventually('the next second has begun', () => Date.now() - sinceMs >= 1_000, 60_000, 100);
    }
    expect(await works()).toBe(false);
    const command = offered().at(-1) ?? '';
    console.log(`${name}: ${command}`);
    expect(command, JSON.stringify(journal.changes)).toContain('docker compose');
    const containerIds: string[] = [];
    for (const run of ['first', 'second']) {
      await engine.run(command);
      await eventually(`${name} works after the ${run} run`, works, 30_000, 500);
      containerIds.push(await engine.run(`docker ps -q -f label=com.docker.compose.project=${name}`));
    }
    expect(containerIds[1]).toBe(containerIds[0]);
    expect(offered().join()).not.toContain('docker compose');
  }
});
