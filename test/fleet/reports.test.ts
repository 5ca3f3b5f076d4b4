/** The report of an incident: what it tells, that every node has it, and that it outlasts restarts. */
import { expect, it } from 'vitest';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { application, nginx, redis } from './rig/layouts.ts';

const person = { name: 'Kim', source: 'proxy' } as const;

it('a killed database has one report with its chain, changes, messages and notes, on every node and after restarts', async () => {
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'lb-1', isSender: true, services: [{ ...nginx, calls: ['app-1:8080'] }] },
      { name: 'app-1', services: [application] },
      { name: 'db-1', services: [redis] },
    ],
    policy: { checks: { website: { url: 'http://lb-1/' } } },
  });
  const database = fleet.machine('db-1');
  database.upgradePackage('redis-server', '7.0.14', '7.0.15');
  await fleet.run('1m');
  database.service('redis-server').kill();
  await fleet.run('2m');
  await fleet.api('acknowledge', { query: { name: 'website', comment: 'rolling back' }, from: 'lb-1', person });
  const id = fleet.findings().find(({ role }) => role === 'cause')?.incident ?? '';
  const markdownOn = async (name: string): Promise<string> =>
    (await runCommand(fleet.machine(name), ['incidents', id, '--markdown'])).output;
  expect(await markdownOn('lb-1')).toMatch(
    /^# website is down, probably because redis-server on db-1 was killed.*\n\n\*\*Open.*\n\n- HTTP status 5/,
  );
  database.service('redis-server').start();
  await fleet.run('2m');
  const noted = await runCommand(fleet.machine('app-1'), [
    'incidents',
    id,
    '--note',
    'It was **not**  the <b>upgrade</b>',
  ]);
  expect(noted.output).toBe('Added to the report: app-1: It was **not** the <b>upgrade</b>\n');
  const { note } = await fleet.api('addIncidentNote', {
    params: { id },
    query: { text: 'Call me' },
    from: 'app-1',
    person,
  });

  // Nobody has asked db-1 so far. After the crash, its node has only its files.
  await fleet.run('4m');
  database.node.kill();
  await fleet.run('30s');
  const [alert, update, end] = fleet.messages.map(({ atMs }) =>
    new Date(database.wallMs() - fleet.nowMs + atMs).toISOString().slice(11, 19),
  );
  for (const name of ['lb-1', 'db-1']) {
    const markdown = await markdownOn(name);
    expect(markdown).toMatch(
      /^# website is down, probably because redis-server on db-1 .*\n\n\*\*Resolved[^#]*- Harm lasted: \d+ min/,
    );
    expect(markdown).toMatch(
      /1\. \*\*website.*\n2\. \*\*nginx.*\n3\. \*\*shop.*\n4\. Cause: \*\*redis-server\*\* \(db-1, port 6379\)/,
    );
    expect(markdown.match(/\S+ Message: \w+/g)).toEqual([
      `${alert} Message: alert`,
      `${update} Message: update`,
      `${end} Message: end`,
    ]);
    expect(markdown).toMatch(/Change: redis-server was upgraded.*Change: redis-server.service was (re)?started/s);
    expect(markdown).toContain('acknowledged by Kim (signed in), signed by lb-1: rolling back');
    expect(markdown).toContain('Kim (signed in), signed by app-1: Call me');
    expect(markdown).toContain('It was \\*\\*not\\*\\* the \\<b\\>upgrade\\</b\\>\n');
    expect(markdown).toContain('Failed probes, website: 0 % before, up to 100 % during, 0 % after');
  }
  expect((await runCommand(database, ['incidents', id])).output).toMatch(/\nNote .* app-1: It was \*\*not/);
  const { report } = await fleet.api('getIncidentReport', { params: { id }, from: 'db-1' });
  // Only the website was probed, so no other service is shown as working.
  expect(report.rows.map(({ spans }) => spans.map(({ state }) => state))).toEqual([
    ['failing', 'working', 'working'],
    [],
    [],
    ['failing'],
  ]);

  await runCommand(fleet.machine('lb-1'), ['incidents', id, '--withdraw-note', note.noteId ?? '']);
  await fleet.run('10s');
  database.node.kill();
  await fleet.run('20s');
  for (const name of ['lb-1', 'db-1']) {
    const markdown = await markdownOn(name);
    expect(markdown).not.toContain('Call me');
    expect(markdown).toMatch(/It was .*lb-1: \(has withdrawn a note\)/s);
  }
});

it('a repeated request adds no second note, although its note has replaced an entry of a full list', async () => {
  const fleet = await Fleet.start({ warmUp: '4m', machines: [{ name: 'db-1' }, { name: 'db-2' }] });
  fleet.machine('db-2').cutPower();
  await fleet.run('1m');
  const id = fleet.findings()[0]?.incident ?? '';
  const add = (text: string, writeId?: string) =>
    fleet.api('addIncidentNote', { params: { id }, query: { text: text.padEnd(1_000, '.') }, from: 'db-1', writeId });
  for (let count = 0; count < 16; count++) {
    await add(`note ${count}`);
    await fleet.run('40s');
  }
  const first = await add('last', '0000abcd');
  await fleet.run('5s');
  expect((await add('last', '0000abcd')).note).toEqual(first.note);
});
