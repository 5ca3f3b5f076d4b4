import { describe, expect, it } from 'vitest';
import { MadeUpMachine } from './machine.fixture.ts';

const hour = 3_600;
const session = '/user.slice/user-1000.slice/session-3.scope';
const closed443 = 'port 443 (nginx) has stopped listening';

/** Starts a fake machine on which nginx.service listens at port 443, and a program without a unit at port 5432. */
async function startServer(prepare?: (machine: MadeUpMachine) => void): Promise<MadeUpMachine> {
  const machine = new MadeUpMachine();
  machine.startUnit('nginx.service', [443]);
  machine.listen(5432, { program: 'postgres', isLoopback: true });
  prepare?.(machine);
  machine.startNode();
  await machine.run(300);
  return machine;
}

describe('a port that was there at the first start', () => {
  it('is reported within 150 s when it closes, and resolved when it returns', async () => {
    const machine = await startServer();
    machine.ports.delete(5432);
    expect(await machine.run(150)).toEqual(['port 5432 (postgres) has stopped listening']);
    machine.listen(5432, { program: 'postgres' });
    expect(await machine.run(90)).toEqual(['Resolved: port-closed:5432']);
  });

  it('is reported when its unit runs but no longer listens', async () => {
    const machine = await startServer();
    machine.ports.delete(443);
    expect(await machine.run(150)).toEqual([closed443]);
  });

  it('is named by its user if nothing else is known, and not at all if names are hidden', async () => {
    const shown = await startServer((machine) => machine.listen(80));
    const hidden = await startServer((machine) => (machine.showsOwners = false));
    shown.ports.delete(80);
    hidden.ports.delete(443);
    expect(await shown.run(150)).toEqual(['port 80 (user root) has stopped listening']);
    expect(await hidden.run(150)).toEqual(['port 443 has stopped listening']);
    expect(JSON.stringify(hidden.monitor.list())).not.toMatch(/nginx|postgres/);
  });

  it('is reported when it does not return after a reboot, and stays reported over a restart of the node', async () => {
    const machine = await startServer();
    machine.reboot();
    machine.listen(5432);
    expect(await machine.run(150)).toEqual([closed443]);
    machine.startNode();
    expect(await machine.run(600)).toEqual([]);
  });

  it('is not taken as stopped on purpose during a shutdown', async () => {
    const machine = await startServer();
    machine.systemState = 'stopping';
    machine.endUnit('nginx.service');
    await machine.run(40);
    machine.systemState = 'running';
    machine.reboot();
    machine.listen(5432);
    expect(await machine.run(150)).toEqual([closed443]);
  });

  it('is reported without a grace period if its unit has failed', async () => {
    const machine = await startServer();
    machine.endUnit('nginx.service', { ActiveState: 'failed' });
    expect(await machine.run(50)).toEqual([
      'Failed systemd unit: nginx.service',
      'port 443 (nginx) has stopped listening',
    ]);
    expect(machine.monitor.portUnits()).toContainEqual({ port: '443', unit: 'nginx.service' });
    expect(machine.monitor.suspicions(false)).toMatchObject([
      { cause: 'port-closed', name: '443' },
      { cause: 'unit-failed', name: 'nginx.service' },
    ]);
  });

  it('is no longer reported once it is retired, whether it is closed or still open', async () => {
    const machine = await startServer();
    machine.ports.delete(5432);
    await machine.run(150);
    machine.monitor.retire('port:5432');
    machine.monitor.retire('port:443');
    expect(await machine.run(2 * hour)).toEqual(['Resolved: port-closed:5432']);
    machine.ports.delete(443);
    expect(await machine.run(600)).toEqual([]);
    expect(machine.monitor.list().filter(({ kind }) => kind === 'port')).toEqual([]);
  });
});

describe('ordinary administration causes no message', () => {
  it.each<[string, (machine: MadeUpMachine) => Promise<unknown>]>([
    [
      'a deployment that takes 80 s',
      async (machine) => {
        machine.ports.delete(5432);
        await machine.run(80);
        machine.listen(5432);
      },
    ],
    [
      'a unit that needs five minutes to start',
      async (machine) => {
        machine.endUnit('nginx.service', { ActiveState: 'activating' });
        await machine.run(300);
        machine.startUnit('nginx.service', []);
        await machine.run(120);
        machine.listen(443);
      },
    ],
    [
      'a unit that is stopped on purpose, also over a reboot',
      async (machine) => {
        machine.endUnit('nginx.service');
        await machine.run(40);
        machine.reboot();
        machine.listen(5432);
      },
    ],
    [
      'a stopped unit whose port the kernel does not attribute',
      async (machine) => {
        machine.startUnit('postgresql.service', []);
        await machine.run(300);
        machine.endUnit('postgresql.service');
        machine.ports.delete(5432);
      },
    ],
    [
      'a boot that takes five minutes',
      async (machine) => {
        machine.systemState = 'starting';
        machine.reboot();
        await machine.run(300);
        machine.startUnit('nginx.service', [443]);
        machine.listen(5432);
      },
    ],
    [
      'a service that moves to another port',
      async (machine) => {
        machine.listen(8443, { cgroup: '/system.slice/nginx.service' });
        await machine.run(120);
        machine.ports.delete(443);
      },
    ],
    [
      'a server of a developer that runs for a working day',
      async (machine) => {
        machine.listen(3000, { program: 'node', cgroup: session });
        await machine.run(9 * hour);
        machine.ports.delete(3000);
      },
    ],
    [
      'a server of a developer on a kernel that does not tell the control group of a socket',
      async (machine) => {
        machine.listen(3000, { uid: 1_000 });
        await machine.run(2 * hour);
        machine.ports.delete(3000);
      },
    ],
    [
      'a new server that runs for 50 minutes',
      async (machine) => {
        machine.listen(8000, { program: 'python3' });
        await machine.run(3_000);
        machine.ports.delete(8000);
      },
    ],
  ])('%s', async (_, administer) => {
    const machine = await startServer();
    await administer(machine);
    await machine.run(2 * hour);
    expect(machine.messages).toEqual([]);
  });

  it('random ports, tunnels and the ports of the node are not expected even at the first start', async () => {
    const machine = await startServer((first) => {
      first.listen(41_781, { program: 'rpc.statd' });
      first.listen(6010, { cgroup: session, isLoopback: true });
      first.listen(9740);
      first.links.set('/proc/self/fd/20', `socket:[${first.ports.get(9740)?.inode}]`);
    });
    for (const port of [41_781, 6010, 9740]) machine.ports.delete(port);
    expect(await machine.run(600)).toEqual([]);
  });
});

describe('a read that fails', () => {
  it('does not replace the owner of a port, so a later stop of its unit causes no message', async () => {
    const machine = await startServer((first) => first.startUnit('shop.service', [8080]));
    machine.failing.add('ss');
    machine.endUnit('nginx.service');
    machine.startUnit('nginx.service', [443]);
    await machine.run(60);
    machine.endUnit('nginx.service');
    machine.endUnit('shop.service');
    expect(await machine.run(hour)).toEqual([]);
  });

  it('is repeated until the owner of a port is known', async () => {
    const machine = await startServer((first) => first.failing.add('ss'));
    expect(machine.monitor.list()).toContainEqual(expect.objectContaining({ name: '443', owner: 'user root' }));
    machine.failing.clear();
    await machine.run(330);
    expect(machine.monitor.list()).toContainEqual(expect.objectContaining({ name: '443', owner: 'nginx' }));
  });

  it('does not turn a stop into a crash while systemd gives no answer', async () => {
    const machine = await startServer();
    machine.failing.add('systemctl');
    machine.endUnit('nginx.service');
    await machine.run(300);
    machine.failing.clear();
    await machine.run(300);
    expect(machine.messages).toEqual([]);
  });

  it.each(['/proc/net/tcp', '/proc/self/mountinfo', '/proc/net/route'])(
    'of %s neither raises nor resolves a fault',
    async (path) => {
      const machine = await startServer();
      machine.ports.delete(443);
      await machine.run(150);
      machine.failing.add(path);
      await machine.run(hour);
      expect(machine.messages).toEqual([closed443]);
    },
  );
});

it('the random ports of NFS are not expected on a machine with a widened port range, but its fixed port is', async () => {
  const machine = await startServer((first) => {
    first.files.set('/proc/sys/net/ipv4/ip_local_port_range', '1024\t65535\n');
    first.listen(17_211, { cgroup: '/system.slice/rpc-statd.service' });
    first.ports.set(9_313, { inode: 0 });
    first.ports.set(2_049, { inode: 0 });
  });
  for (const port of [17_211, 9_313, 2_049]) machine.ports.delete(port);
  expect(await machine.run(600)).toEqual(['port 2049 (user root) has stopped listening']);
});

it('a forwarded display is not expected, even if the kernel does not tell its login session', async () => {
  const machine = await startServer((first) => first.listen(6010, { isLoopback: true, uid: 1_000 }));
  machine.ports.delete(6010);
  expect(await machine.run(600)).toEqual([]);
});

it('a unit that starts on demand need not return after a reboot, but Docker must', async () => {
  const machine = await startServer((first) => {
    first.startUnit('cups.service', [631]);
    first.startUnit('docker.service', [8080]);
  });
  machine.reboot();
  machine.startUnit('nginx.service', [443]);
  machine.listen(5432);
  machine.endUnit('cups.service', { ActiveState: 'inactive', TriggeredBy: 'cups.socket cups.path' });
  machine.endUnit('docker.service', { ActiveState: 'inactive', TriggeredBy: 'docker.socket' });
  expect(await machine.run(600)).toEqual(['port 8080 (docker) has stopped listening']);
});

it('a newcomer is expected after an hour, and a restart of the node does not lose that time', async () => {
  const machine = await startServer();
  machine.listen(6379, { program: 'redis-server' });
  await machine.run(2_000);
  machine.startNode();
  await machine.run(2_000);
  machine.ports.delete(6379);
  expect(await machine.run(150)).toEqual(['port 6379 (redis-server) has stopped listening']);
});

it('an idle machine starts no program, and has no series', async () => {
  const machine = await startServer();
  machine.programRuns = 0;
  await machine.run(hour);
  expect([machine.programRuns, machine.monitor.readings(machine.nowMs)]).toEqual([0, []]);
});

describe('the accept queue', () => {
  const queue = (machine: MadeUpMachine, waiting: number[]): void => machine.listen(443, { waiting });

  it('shows a frozen service, also over a restart of the node', async () => {
    const machine = await startServer();
    queue(machine, [40_001, 40_002]);
    expect(await machine.run(120)).toEqual(['port 443 (nginx) listens, but does not accept connections (waiting: 2)']);
    machine.startNode();
    expect(await machine.run(300)).toEqual([]);
    queue(machine, []);
    expect(await machine.run(90)).toEqual(['Resolved: port-stalled:443']);
  });

  it('of a stalled service that drops its waiting connections now and then is not resolved', async () => {
    const machine = await startServer();
    queue(machine, [40_001, 40_002]);
    expect(await machine.run(120)).toHaveLength(1);
    const peersAt = (step: number): number[] => (step % 2 === 0 ? [] : [41_000 + step, 42_000 + step]);
    expect(await machine.run(300, (step) => queue(machine, peersAt(step)))).toEqual([]);
  });

  it('of a saturated service is always full, and causes no message', async () => {
    const machine = await startServer();
    const peersAt = (step: number): number[] => Array.from({ length: 128 }, (_, place) => 20_000 + 20 * step + place);
    expect(await machine.run(600, (step) => queue(machine, peersAt(step)))).toEqual([]);
  });

  it('shows a frozen service whose queue is still growing', async () => {
    const machine = await startServer();
    const peersAt = (step: number): number[] => Array.from({ length: 1 + 10 * step }, (_, place) => 20_000 + place);
    expect(await machine.run(120, (step) => queue(machine, peersAt(step)))).toHaveLength(1);
  });

  it('of a busy service is never empty, and causes no message', async () => {
    const machine = await startServer();
    expect(await machine.run(hour, (step) => queue(machine, [40_000 + 2 * step, 40_001 + 2 * step]))).toEqual([]);
  });
});

describe('a unit that systemd restarts', () => {
  const crash = (machine: MadeUpMachine, count: number): void =>
    machine.endUnit('nginx.service', {
      ActiveState: 'activating',
      SubState: 'auto-restart',
      Result: 'exit-code',
      NRestarts: String(count),
    });

  it('again and again is found within three minutes, and resolves when the unit stays up', async () => {
    const machine = await startServer();
    expect(await machine.run(180, (step) => crash(machine, step))).toEqual([
      expect.stringMatching(/^nginx.service keeps restarting \(\d+ restarts, last result: exit-code\)/),
    ]);
    expect(await machine.run(hour, (step) => crash(machine, 18 + step))).toEqual([
      'port 443 (nginx) has stopped listening',
    ]);
    machine.startUnit('nginx.service', [443], { NRestarts: '400' });
    expect(await machine.run(300)).toEqual(['Resolved: port-closed:443', 'Resolved: unit-restarting:nginx.service']);
  });

  it('is found although every scan sees it running', async () => {
    const machine = await startServer();
    const restart = (step: number): void => machine.startUnit('nginx.service', [443], { NRestarts: String(step + 1) });
    expect(await machine.run(180, restart)).toEqual([expect.stringMatching(/^nginx.service keeps restarting/)]);
  });

  it.each([
    ['always', 6, /^Shown: worker.service restarts often, perhaps by design$/],
    ['always', 1, /^worker.service keeps restarting/],
    ['on-failure', 6, /^worker.service keeps restarting/],
  ])('with Restart=%s after every %i steps of 10 s gives %s', async (Restart, steps, text) => {
    const machine = await startServer();
    const restart = (step: number): void => {
      if (step % steps === 0) machine.startUnit('worker.service', [], { Restart, NRestarts: String(1 + step / steps) });
    };
    expect(await machine.run(900, restart)).toEqual([expect.stringMatching(text)]);
  });

  it.each([
    ['success', 1, []],
    ['exit-code', 6, [expect.stringMatching(/^worker.service keeps restarting .*last result: exit-code/)]],
  ])(
    'is asked for its result (%s, every %i steps), although no scan falls between two runs',
    async (Result, steps, messages) => {
      const machine = await startServer();
      const restart = (step: number): void => {
        if (step % steps !== 0) return;
        machine.endUnit('worker.service', { ActiveState: 'activating', SubState: 'auto-restart', Result });
        machine.startUnit('worker.service', [], { Restart: 'always', NRestarts: String(1 + step / steps) });
      };
      expect(await machine.run(900, restart)).toEqual(messages);
    },
  );

  it('does not alert after a scan has seen a clean exit, until a scan sees a failure', async () => {
    const machine = await startServer();
    machine.endUnit('nginx.service', { ActiveState: 'activating', SubState: 'auto-restart', Result: 'success' });
    await machine.run(30);
    const restart = (step: number): void => machine.startUnit('nginx.service', [443], { NRestarts: String(step + 1) });
    expect(await machine.run(300, restart)).toEqual([expect.stringMatching(/^Shown: /)]);
    expect(await machine.run(60, (step) => crash(machine, 40 + step))).toContainEqual(
      expect.stringMatching(/^nginx.service keeps restarting/),
    );
  });

  it('causes no message for a few retries, for restarts by a person, or for a worker that ends without an error', async () => {
    const machine = await startServer();
    await machine.run(40, (step) => crash(machine, 2 * step));
    machine.startUnit('nginx.service', [443], { NRestarts: '8' });
    await machine.run(900);
    await machine.run(600, () => machine.startUnit('nginx.service', [443], { NRestarts: '0' }));
    const properties = { ActiveState: 'activating', SubState: 'auto-restart', Result: 'success' };
    await machine.run(600, (step) => machine.endUnit('worker.service', { ...properties, NRestarts: String(step) }));
    expect(machine.messages).toEqual([]);
  });
});

describe('a port of a container', () => {
  const docker = '/system.slice/docker.service';
  const gone8080 = 'Shown: port 8080 (docker) has stopped listening, perhaps on purpose';
  const startDocker = (): Promise<MadeUpMachine> => startServer((first) => first.startUnit('docker.service', [8080]));
  const rebootWithoutContainer = (machine: MadeUpMachine): void => {
    machine.reboot();
    machine.startUnit('nginx.service', [443]);
    machine.startUnit('docker.service', []);
    machine.listen(5432);
  };

  it.each([40, 600])('is shown for a day without an alert, also with a reboot %i s after its stop', async (seconds) => {
    const machine = await startDocker();
    machine.ports.delete(8080);
    await machine.run(seconds);
    rebootWithoutContainer(machine);
    await machine.run(23 * hour);
    expect(machine.messages).toEqual([gone8080]);
    expect(await machine.run(2 * hour)).toEqual(['Resolved: port-gone:8080']);
  });

  it('alerts if the container does not return after a reboot', async () => {
    const machine = await startDocker();
    rebootWithoutContainer(machine);
    expect(await machine.run(600)).toEqual(['port 8080 (docker) has stopped listening']);
  });

  const scope = `docker-${'5d'.repeat(32)}.scope`;
  const runOnce = (machine: MadeUpMachine): void => {
    machine.startUnit(scope, []);
    machine.endUnit(scope);
  };

  it('alerts within three minutes if the container keeps crashing, and resolves when the port returns', async () => {
    const machine = await startDocker();
    machine.ports.delete(8080);
    for (let run = 0; run < 6; run++) runOnce(machine);
    const runEachMinute = (step: number): void => (step % 6 === 5 ? runOnce(machine) : undefined);
    expect(await machine.run(180, runEachMinute)).toEqual([
      'port 8080 (docker) has stopped listening; a container keeps restarting',
    ]);
    expect(await machine.run(hour, runEachMinute)).toEqual([]);
    machine.listen(8080, { cgroup: docker });
    expect(await machine.run(600)).toEqual(['Resolved: port-closed:8080']);
  });

  it('does not alert for a stop while another container restarts by design', async () => {
    const machine = await startDocker();
    await machine.run(600, () => runOnce(machine));
    machine.ports.delete(8080);
    expect(await machine.run(600, () => runOnce(machine))).toEqual([gone8080]);
  });

  it('does not count as stalled, although a connection that NAT has missed waits for ever', async () => {
    const machine = await startDocker();
    machine.listen(8080, { cgroup: docker, waiting: [40_001] });
    expect(await machine.run(600)).toEqual([]);
  });

  it('is not replaced by the port of another container', async () => {
    const machine = await startDocker();
    machine.listen(9090, { cgroup: docker });
    await machine.run(120);
    machine.ports.delete(8080);
    expect(await machine.run(600)).toEqual([gone8080]);
  });
});

it.each([
  [1, 'Shown: port 3000 (node) has stopped listening, perhaps on purpose'],
  [25, 'port 3000 (node) has stopped listening'],
])('a port of a login session that closes %i h after the first start gives "%s"', async (hours, text) => {
  const machine = await startServer((first) => first.listen(3000, { program: 'node', cgroup: session }));
  await machine.run(hours * hour);
  machine.ports.delete(3000);
  expect(await machine.run(180)).toEqual([text]);
});

it.each([session, '/docker/abc'])('a killed server alerts if the node runs in its control group %s', async (cgroup) => {
  const machine = await startServer((first) => {
    first.files.set('/proc/self/cgroup', `0::${cgroup}\n`);
    first.listen(80, { program: 'nginx', cgroup });
  });
  machine.ports.delete(80);
  expect(await machine.run(150)).toEqual(['port 80 (nginx) has stopped listening']);
});

it('the default port of gRPC is expected, although it lies within the range of random ports', async () => {
  const machine = await startServer((first) => first.listen(50_051, { program: 'orders' }));
  machine.ports.delete(50_051);
  expect(await machine.run(150)).toEqual(['port 50051 (orders) has stopped listening']);
});
