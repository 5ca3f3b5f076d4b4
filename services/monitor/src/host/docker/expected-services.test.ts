import { expect, it } from 'vitest';
import { type ContainerRun, newRun, runAsListed } from '../../machine/container-runs.ts';
import { parseContainers } from '../../machine/engine-api.ts';
import { afterBoot, ExpectedServices } from './expected-services.ts';

/** Each word is the state of a service in the engine's list, and the way in which its run has ended. */
const states: Readonly<Record<string, readonly [state: string, status: string, end?: Partial<ContainerRun>]>> = {
  up: ['running', 'Up 2 hours'],
  new: ['running', 'Up 5 seconds'],
  starting: ['running', 'Up 5 seconds (health: starting)'],
  paused: ['paused', 'Up 2 hours (Paused)'],
  created: ['created', 'Created'],
  stopped: ['exited', 'Exited (0) 1 second ago', { wasAskedToStop: true }],
  done: ['exited', 'Exited (0) 1 second ago', {}],
  crashed: ['exited', 'Exited (1) 1 second ago', {}],
  dropped: ['exited', 'Exited (0) 1 second ago', { wasAskedToStop: true, endedWithEngine: true }],
  cold: ['exited', 'Exited (143) 5 minutes ago'],
};

/**
 * Plays steps such as `web=up db=paused 4`: the services of the project, and how many minutes they stay so. The step `boot`
 * restarts the machine. Names that begin with `solo` are no part of Compose, `sleeper` has Sablier's label, and `backup`
 * listens at none of its ports. Returns the absences at the end, where `?` marks an unconfirmed absence.
 */
function play(...steps: string[]): string[] {
  let expected = new ExpectedServices([], 300_000);
  let nowMs = 1_800_000_000_000;
  let absences: ReturnType<ExpectedServices['update']> = [];
  for (const step of steps) {
    if (step === 'boot') expected = new ExpectedServices(afterBoot(expected.saved, nowMs), 300_000);
    const services = Array.from(step.matchAll(/(\w+)=(\w+)/g), ([, name = '', word = '']) => ({ name, word }));
    const entries = services.map(({ name, word }) => ({
      Id: name,
      Names: [name],
      ImageID: '',
      State: states[word]?.[0],
      Status: states[word]?.[1],
      Ports: name === 'worker' ? [] : [{ PrivatePort: 1, Type: 'tcp' }],
      Labels: name.startsWith('solo')
        ? {}
        : {
            'sablier.enable': String(name === 'sleeper'),
            'com.docker.compose.project': 'shop',
            'com.docker.compose.service': name,
            'com.docker.compose.container-number': '1',
            'com.docker.compose.depends_on':
              name === 'web' ? 'db:service_healthy,migrate:service_completed_successfully' : '',
          },
    }));
    const listed = parseContainers(JSON.stringify(entries));
    const runs = listed.flatMap((container, index): ContainerRun[] => {
      const end = states[services[index]?.word ?? '']?.[2];
      const exit = { atMs: nowMs, code: container.exitCode ?? 0, isOutOfMemory: false };
      if (container.isRunning) return [runAsListed(newRun(container), container, nowMs)];
      return end === undefined ? [] : [{ ...newRun(container), exit, ...end }];
    });
    const engine = {
      listed: step.startsWith('away') ? null : listed,
      runOf: (unit: string) => runs.find((run) => run.unit === unit),
      faultyUnits: new Set(runs.flatMap(({ unit, exit }) => (exit?.code === 1 ? unit : []))),
      isListening: () => false,
      hasListener: (unit: string) => !unit.endsWith('backup'),
    };
    for (const endMs = nowMs + 60_000 * Number(/\d+$/.exec(step)?.[0] ?? -1); nowMs <= endMs; nowMs += 30_000)
      absences = expected.update(engine, nowMs);
  }
  return absences.map(({ unit, trouble, isConfirmed, blockedBy }) =>
    `${unit} ${trouble}${isConfirmed ? '' : '?'} ${blockedBy}`.replace(/container (?:shop\/)?/g, '').trim(),
  );
}

const running = 'web=up db=up worker=up 15';

it.each([
  ['a long pause', ['web=up db=paused 3'], ['db paused']],
  ['a pause for a backup', ['web=up db=paused 2'], ['db paused?']],
  ['a long stop', ['web=up db=stopped 5'], ['db stopped']],
  ['a stop for a backup', ['web=up db=stopped 4'], []],
  ['a stop of the whole project', ['web=stopped db=stopped 60'], []],
  ['a start of the project after a long stop', ['web=stopped db=stopped 60', 'web=stopped db=up 1'], []],
  ['a stop of the rest after the finding', ['web=up db=stopped 5', 'web=stopped db=stopped 5'], ['db stopped']],
  ['the removal of a stopped service', ['web=up db=stopped 5', 'web=up 0'], []],
  ['a recovery', ['web=up db=paused 5', 'web=up db=up 0'], []],
  ['a clean exit of a server', ['web=up db=done 3'], ['db exited']],
  [
    'a clean exit of an old server that the node has just met',
    ['web=up old=up 0', 'web=up old=done 3'],
    ['old exited'],
  ],
  ['a clean exit without a port', ['web=up worker=done 30'], []],
  ['a clean exit that turns out to be a stop', ['web=up worker=done 0', 'web=up worker=stopped 5'], ['worker stopped']],
  ['a short job with the ports of its image', ['web=up job=new 1', 'web=up job=done 30'], []],
  ['a long job that never listens at the ports of its image', ['web=up backup=up 30', 'web=up backup=done 30'], []],
  ['a service that sleeps until its next visit', ['web=up sleeper=up 1', 'web=up sleeper=stopped 30'], []],
  ['a reboot with a sleeping service', ['sleeper=up 1', 'boot', 'sleeper=cold 30'], []],
  ['a restart of the engine', ['web=dropped worker=dropped 1'], ['web ended-with-engine', 'worker ended-with-engine']],
  ['a slow start after a restart of the engine', ['web=dropped db=starting 2'], ['web ended-with-engine?']],
  ['a stop outside Compose', ['solo=up solo2=up 1', 'solo=stopped solo2=up 30'], []],
  ['a reboot outside Compose', ['solo=up solo2=new 0', 'boot', 'solo=cold solo2=cold 3'], ['solo not-returned']],
  ['a long migration', ['web=created db=up migrate=up 30', 'web=up db=up migrate=done 30'], []],
  ['a slow database', ['web=created db=starting 10'], []],
  ['a failed migration', ['web=created db=up migrate=crashed 0'], ['web unstarted? migrate']],
  ['a new container that cannot start', ['db=up 1', 'web=created db=up 3'], ['web unstarted']],
  ['a service that has never run', ['web=up debug=created 30'], []],
  ['an engine that leaves in the middle of a stop', ['web=up db=stopped 0', 'away 30'], []],
  ['a power cut', ['boot', 'web=up db=cold 3'], ['db not-returned']],
  ['a reboot', ['web=stopped db=stopped 1', 'boot', 'web=cold db=cold 3'], ['web not-returned', 'db not-returned']],
  ['a slow boot', ['boot', 'away 10', 'web=cold db=cold 2', 'web=up db=up 5'], []],
  ['a reboot long after a stop of the project', ['web=stopped db=stopped 5', 'boot', 'web=cold db=cold 30'], []],
  ['a reboot just after a job', ['web=up worker=done 0', 'boot', 'web=up worker=done 30'], []],
  ['a reboot during a finding', ['web=up db=stopped 5', 'boot', 'away 0'], ['db stopped']],
])('%s has the right absences', (_title, steps, absences) => {
  expect(play(running, ...steps)).toEqual(absences);
});
