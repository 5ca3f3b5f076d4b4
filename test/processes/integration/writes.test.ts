/** What people write, on a real node whose data directory is a small disk that becomes read-only or full. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ChangesResponse, PolicyResponse, SilencesResponse } from '@starling/monitor/api';
import { expect, it, onTestFinished } from 'vitest';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { caps, openNetwork, run, startCapped, urlOf } from './capped-node.ts';
import { cluster, type NodeProcess } from './node-process.ts';
import { get, poll } from './notifying-hosts.ts';

const canMount = spawnSync('unshare', ['--mount', 'true']).status === 0;
const policyText = (above: number): string =>
  `rules:\n  queue: { metric: queue_length, text: The queue is long, above: ${above} }\n`;
const deepYaml = `rules:\n  a:\n    ${'- '.repeat(5_000)}x\nchecks: {}\n`;

/** Mounts a tmpfs in a new mount namespace. Returns the command that enters the namespace. */
async function mountDisk(folder: string): Promise<string[]> {
  mkdirSync(folder);
  const script = 'mount -t tmpfs -o size=16m,mode=700 tmpfs "$0"; echo; exec cat';
  const holder = spawn('unshare', ['--mount', 'sh', '-ec', script, folder]);
  onTestFinished(() => void holder.kill());
  await new Promise((resolve) => holder.stdout.once('data', resolve));
  return ['nsenter', '--target', String(holder.pid), '--mount'];
}

async function post(node: NodeProcess, path: string): Promise<unknown> {
  const answer = await fetch(`${urlOf(node)}${path}`, { method: 'POST' });
  const body: unknown = await answer.json();
  expect(answer.status, JSON.stringify(body)).toBe(200);
  return body;
}

it.runIf(canMount)(
  'a write on a read-only or full disk is kept, or its command fails and can be repeated',
  async () => {
    const { network, write } = await openNetwork();
    const operator = new OperatorFolder(join(network.folder, 'operator'));
    await operator.create(cluster, ['127.0.0.1:9740']);
    const disk = join(network.folder, 'disk');
    const enter = await mountDisk(disk);
    const onDisk = (script: string): unknown => execFileSync('nsenter', [...enter.slice(1), 'sh', '-ec', script, disk]);
    mkdirSync(join(network.folder, 'metrics'));
    write('metrics/queue.prom', 'queue_length 5\n');
    const settings = {
      STARLING_DATA_DIR: disk,
      STARLING_OPERATOR_KEYS: operator.signer().id,
      STARLING_TEXTFILES: join(network.folder, 'metrics'),
    };
    let node = await startCapped(network, settings, enter);
    const peer = await network.start('web-2', [node.address], { STARLING_SAMPLE_INTERVAL: '200ms' });
    const peerId = await peer.id();
    await expect.poll(() => get(node, '/v1/self'), poll).toMatchObject({ counts: { alive: 2 } });
    await peer.kill('SIGTERM');
    const command = (...args: string[]): ReturnType<typeof run> => run(...args, '--url', urlOf(node));
    const apply = (above: number): string[] => [
      'apply',
      write(`${above}.yaml`, policyText(above)),
      '--dir',
      operator.path,
    ];
    const crash = async (): Promise<void> => {
      await node.kill();
      node = await startCapped(network, settings, enter);
    };
    expect(await command(...apply(1))).toMatchObject({ code: 0 });
    const incidentOf = async (): Promise<string | undefined> =>
      /(\S+) .*The queue is long/.exec((await command('incidents')).output)?.[1];
    await expect.poll(incidentOf, poll).toBeDefined();
    const incident = (await incidentOf()) ?? '';
    for (const args of [
      ['ack', incident],
      ['ack', incident, '--withdraw'],
    ])
      expect(await command(...args), args.join(' ')).toMatchObject({ code: 0 });
    const silence = (reason: string): string[] => [
      'silence',
      '--rule',
      'missing',
      '--for',
      '2h',
      '--reason',
      reason,
      '--request-id',
      reason,
    ];
    const mark = (text: string): string[] => ['mark', text, '--request-id', `mark-${text}`];
    const note = ['incidents', incident, '--note', 'rolled back', '--request-id', 'note'];
    const written = async (): Promise<object> => ({
      silences: (await get<SilencesResponse>(node, '/v1/silences'))?.silences.map(({ reason }) => reason).sort(),
      marks: (await get<ChangesResponse>(node, '/v1/changes'))?.changes.flatMap(({ type, subject }) =>
        type === 'mark' ? subject : [],
      ),
      policy: (await get<PolicyResponse>(node, '/v1/policy'))?.text,
    });
    const notSaved = {
      code: 1,
      output: expect.stringContaining('The change applies, but is not saved: web-1 cannot write') as unknown,
    };

    onDisk('mount --bind "$0" "$0"; mount -o remount,bind,ro "$0"');
    const repeatable = [silence('first'), mark('first'), note];
    for (const args of [...repeatable, ['ack', incident], apply(2), apply(2), ['forget', 'web-2']])
      expect(await command(...args), args.join(' ')).toEqual(notSaved);
    expect((await command(...mark('first'))).output).toContain('add --request-id mark-first');
    onDisk('umount --lazy "$0"');
    expect(await command(...apply(3))).toMatchObject({ code: 0 });
    for (const args of repeatable) expect(await command(...args), args.join(' ')).toMatchObject({ code: 0 });
    await expect.poll(() => get(node, `/v1/nodes/${peerId}`), poll).toMatchObject({ status: 404 });
    await crash();
    for (const args of repeatable) expect(await command(...args), args.join(' ')).toMatchObject({ code: 0 });
    expect(await written()).toEqual({ silences: ['first'], marks: ['first'], policy: policyText(3) });
    expect((await command('incidents', incident)).output.match(/rolled back/g)).toHaveLength(1);

    // Silences and the policy have room set aside, and the journal of changes has none.
    const fillDisk = (): unknown => onDisk('cat /dev/zero >>"$0/filler" 2>/dev/null || true');
    fillDisk();
    expect(await command(...silence('second'))).toMatchObject({ code: 0 });
    expect(await command(...apply(4))).toMatchObject({ code: 0 });
    fillDisk();
    expect(await command(...mark('second'))).toEqual(notSaved);
    await crash();
    expect(await written()).toMatchObject({ silences: ['first', 'second'], policy: policyText(4) });
  },
);

it('cancelled silences take no room and do not return, and a full journal counts the marks that it drops', async () => {
  const { network } = await openNetwork();
  let node = await startCapped(network, { STARLING_CHANGES: 'false' });
  const add = async (): Promise<string | undefined> =>
    ((await post(node, '/v1/silences?node=web-1&for=2h')) as SilencesResponse).silences[0]?.id;
  const startPeer = (): Promise<NodeProcess> =>
    network.start('web-2', [node.address], { STARLING_SAMPLE_INTERVAL: '200ms' });
  let peer = await startPeer();
  const missed = await add();
  await expect.poll(() => peer.get('/v1/silences'), poll).toMatchObject({ silences: [{ id: missed }] });
  await peer.kill('SIGTERM');
  await post(node, `/v1/silences/${missed}/cancel`);
  for (let count = 0; count < 200; count++) await post(node, `/v1/silences/${await add()}/cancel`);
  for (let count = 0; count < 30; count++) await post(node, `/v1/changes?text=${String(count).padEnd(100, 'x')}`);
  await node.kill();
  node = await startCapped(network, { STARLING_CHANGES: 'false' });
  expect(await get(node, '/v1/silences')).toMatchObject({ silences: [] });
  const countMarks = async (): Promise<number> => {
    const { changes = [], omitted = 0 } = (await get<ChangesResponse>(node, '/v1/changes')) ?? {};
    return changes.length + omitted;
  };
  await expect.poll(countMarks, poll).toBe(30);
  peer = await startPeer();
  await expect.poll(() => peer.get('/v1/silences'), poll).toMatchObject({ silences: [] });
  expect(await get(node, '/v1/silences')).toMatchObject({ silences: [] });
});

it('a deeply nested file and a file with thousands of errors get a short refusal, and the last good policy stays', async () => {
  const { network, write } = await openNetwork();
  expect(await run('apply', write('deep.yaml', deepYaml), '--dry-run')).toEqual({
    code: 1,
    output: expect.stringMatching(
      /deep.yaml: invalid YAML: it is nested too deeply\nNothing was changed.\n$/,
    ) as unknown,
  });
  const settings = { STARLING_POLICY: write('policy.yaml', policyText(1)) };
  await (await startCapped(network, settings)).kill('SIGTERM');
  const names = Array.from({ length: 20_000 }, (_, index) => `r${index}`);
  const manyErrors = `rules:\n${names
    .slice(0, 4_000)
    .map((name) => ` ${name}: false\n`)
    .join('')}`;
  for (const [text, error] of [
    [deepYaml, 'nested too deeply'],
    [manyErrors, 'the first 10 of 4000 errors'],
  ] as const) {
    write('policy.yaml', text);
    const node = await startCapped(network, settings);
    expect(await get(node, '/v1/policy')).toMatchObject({
      text: policyText(1),
      error: expect.stringContaining(error) as unknown,
    });
    await node.kill();
  }

  const rules = write('rules.json', JSON.stringify(Object.fromEntries(names.map((name) => [name, false]))));
  const program = await network.prepare('web-2', [], { STARLING_RULES: rules });
  const { code, output } = await network.run({ ...program, prefix: caps }).ended;
  expect(code).toBe(78);
  expect(output).toContain('the first 10 of 20000 errors');
  expect(output.length).toBeLessThan(15_000);
});
