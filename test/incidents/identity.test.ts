import { expect } from 'vitest';
import { Fleet, incident } from './fleet/fleet.js';

incident(
  'two machines of one name are reported and neither retires the other; a rebuilt host says why it is rejected',
  async () => {
    const fleet = await Fleet.start({
      hosts: 4,
      senders: [1],
      rules: { 'name-shared': { over: '5s' } },
      prepare: ({ name, settings }) => void (name > 'host-2' && (settings['STARLING_NAME'] = 'db-1')),
    });
    const sharedName = /db-1: another machine that runs has the same name/;
    await fleet.untilFindings([sharedName, sharedName]);

    const survivor = fleet.host(3);
    await fleet.host(4).powerOff();
    await fleet.untilFindings([/db-1: missing/]);
    await survivor.stop();
    await survivor.start();
    // A node looks for the nodes that it replaces at least every 30 s.
    expect((await fleet.finalTexts(40_000)).join()).not.toContain('forgotten');
    await fleet.untilFindings([/db-1: missing/]);

    // The machine is rebuilt from its user data, so it has the same certificate and a new key.
    await survivor.stop();
    await survivor.namespace.run('rm -r /srv/starling');
    await survivor.start();
    const reason = /^db-1: cut off: its peers reject it, because its certificate belongs to another node/;
    await fleet.untilFindings([reason], survivor);
  },
);
