import { expect, it } from 'vitest';
import { newRun } from '../../machine/container-runs.ts';
import { parseContainers } from '../../machine/engine-api.ts';
import { serviceRows } from './services.ts';

it('the list has containers and services with their usage, the failed ones first, and no pods or housekeeping', () => {
  const entry = (name: string, State: string, Status: string) => ({
    Id: name,
    Names: [`/${name}`],
    Image: `${name}:1`,
    ImageID: '',
    State,
    Status,
  });
  const containers = parseContainers(
    JSON.stringify([
      entry('web', 'running', 'Up 1 hour'),
      entry('db', 'exited', 'Exited (137) 1 minute ago'),
      entry('old', 'exited', 'Exited (143) 2 weeks ago'),
    ]),
  );
  const runs = [
    { ...newRun(containers[0]!), restarts: 2 },
    { ...newRun(containers[1]!), exit: { atMs: 1, code: 137, isOutOfMemory: false } },
  ];
  const used = { cpu: 0.5, memoryBytes: 1_024 };
  const names = ['container web', 'container db', 'nginx.service', 'apt-daily.service', 'shop/postgres-0'];
  const rows = serviceRows({
    usage: new Map(names.map((name) => [name, used])),
    containers,
    runOf: (unit) => runs.find((run) => run.unit === unit),
    units: new Map([
      ['nginx.service', { ActiveState: 'active', NRestarts: '1' }],
      ['backup.service', { ActiveState: 'failed', NRestarts: '0' }],
    ]),
  });
  const unmeasured = { cpu: null, memoryBytes: null };
  expect(rows).toEqual([
    { unit: 'container db', state: 'failed', image: 'db:1', restarts: 0, ...unmeasured },
    { unit: 'backup.service', state: 'failed', image: '', restarts: 0, ...unmeasured },
    { unit: 'container web', state: 'running', image: 'web:1', restarts: 2, ...used },
    { unit: 'nginx.service', state: 'running', image: '', restarts: 1, ...used },
    { unit: 'container old', state: 'stopped', image: 'old:1', restarts: null, ...unmeasured },
  ]);
});
