import { expect, it } from 'vitest';
import { readJobCall } from '../../services/cli/src/monitor/jobs/job-options.ts';
import { formatJobState, withEnd, withStart } from '../../services/cli/src/monitor/jobs/job-state.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import { textFileFolder } from './rig/node.ts';

it('a job that a power cut has killed is one message, although it becomes overdue and its node restarts', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), settings: { STARLING_TEXTFILES: textFileFolder } });
  const machine = fleet.machine('host-3');
  const path = `${textFileFolder}/starling-job-backup.prom`;
  const options = readJobCall(['backup', '--every', '2m'], []);
  const started = withStart({ runs: [] }, options, `7/500/4026531836/${machine.bootId}`, machine.wallMs());
  machine.files.write(path, formatJobState('backup', started));
  await fleet.run('30s');
  expect(fleet.sentences()).toEqual([]);

  machine.cutPower();
  machine.boot();
  await fleet.run('4m');
  machine.reboot();
  await fleet.run('3m');
  const textsAboutJob = () => fleet.takeTexts().filter((text) => text.includes('backup'));
  expect(textsAboutJob()).toEqual([expect.stringMatching(/the job backup on \S+ did not finish/)]);

  const ended = withEnd(started, options, { process: '8', exitCode: 0, nowMs: machine.wallMs() }, () => 'dead');
  machine.files.write(path, formatJobState('backup', ended));
  await fleet.run('3m');
  expect(textsAboutJob()).toEqual([expect.stringMatching(/^Resolved: .*did not finish/)]);
  const { services } = await fleet.api('listServices', { query: { name: 'backup' } });
  expect(services).toMatchObject([{ name: 'backup', place: 'host-3 (job)', strip: expect.stringMatching(/[23]/) }]);
});
