/** Faults of WordPress behind a Unix socket, with the lines that the real programs have logged about them. */
import { expect, it } from 'vitest';
import { realLines } from '../../services/monitor/src/traffic/examination/real-lines.fixture.ts';
import { systemError } from './rig/file-tree.ts';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';

const errorLog = '/var/log/nginx/error.log';

it('a broken plugin leads to PHP, although only the log of nginx has its error', async () => {
  const php = { name: 'php8.2-fpm', uid: 33, socket: '/run/php/php8.2-fpm.sock' };
  const fleet = await Fleet.start({
    warmUp: '3m',
    settings: { STARLING_LOGS: 'true' },
    machines: [{ name: 'web-1', isSender: true, services: [{ ...nginx, callsLocally: [php.name] }, php] }],
    policy: { checks: { blog: 'http://web-1/' } },
  });
  const web = fleet.machine('web-1');
  web.service(php.name).failureShare = 1;
  // The journal indents the further lines of a message.
  fleet.every(2_000, () => web.service('nginx').writeLog(realLines.pluginInNginx.replaceAll('\n', '\n ')));
  await fleet.run('80s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: blog is down.*\n1\. php8.2-fpm on web-1 logs new errors.*undefined function/),
  ]);
});

it('a database at its limit of connections is the first lead, although it logs that only once', async () => {
  const mariadb = { name: 'mariadb', uid: 104, socket: '/run/mariadb/mariadb.sock' };
  const fleet = await Fleet.start({
    warmUp: '4m',
    settings: { STARLING_LOGS: 'true' },
    machines: [{ name: 'web-1', isSender: true, services: [{ ...nginx, callsLocally: [mariadb.name] }, mariadb] }],
    policy: { checks: { blog: 'http://web-1/' } },
  });
  const web = fleet.machine('web-1');
  const crowd = Array.from(
    { length: 151 },
    (_, i) => `0: 00000003 00000000 00000000 0001 03 ${9e6 + i} ${mariadb.socket}\n`,
  );
  web.files.write('/proc/net/unix', web.files.read('/proc/net/unix') + crowd.join(''));
  web.service('mariadb').failureShare = 1;
  await fleet.run('80s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: blog is down.*\n1\. mariadb on web-1 has far more connections than usual/),
  ]);
  web.service('mariadb').writeLog(realLines.tooManyConnections);
  await fleet.run('3m');
  expect(fleet.sentences()).toContainEqual(expect.stringMatching(/mariadb logs new errors.*Too many connections/));
  expect(fleet.takeTexts(), fleet.describe()).toEqual([]);
});

it('an error log that a restart of the node closes is one warning', async () => {
  const prepare = ({ files }: Machine): void => {
    files.write(errorLog, '');
    const stat = files.stat.bind(files);
    files.stat = (path) => ({ ...stat(path), uid: 0 });
  };
  const fleet = await Fleet.start({
    warmUp: '4m',
    settings: { STARLING_LOGS: 'true' },
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare }],
    policy: { checks: { blog: 'http://web-1/' } },
  });
  const { files, node } = fleet.machine('web-1');
  // The status of a closed file can still be read.
  const read = files.read.bind(files);
  files.read = (path) => {
    if (path === errorLog) throw systemError('EACCES');
    return read(path);
  };
  node.restart();
  await fleet.run('10m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: .*blind spot.*error.log is closed/s)]);
});

it('the errors of a site that has long been down are no lead for another site of its machine', async () => {
  const services = ['blog', 'wiki'].map((name, i) => ({ name, uid: 1_000 + i, ports: [8_001 + i] }));
  const fleet = await Fleet.start({
    warmUp: '3m',
    settings: { STARLING_LOGS: 'true' },
    machines: [{ name: 'web-1', isSender: true, services }],
    policy: { checks: { blog: 'http://web-1:8001/', wiki: 'http://web-1:8002/' } },
  });
  const web = fleet.machine('web-1');
  web.service('blog').failureShare = 1;
  fleet.every(2_000, () => web.service('blog').writeLog('ERROR: could not open the table'));
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringContaining('blog on web-1 logs new errors')]);
  web.service('wiki').failureShare = 1;
  await fleet.run('90s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: wiki is down(?!.*blog)/s)]);
});
