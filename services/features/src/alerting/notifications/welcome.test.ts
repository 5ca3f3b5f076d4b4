import { expect, it } from 'vitest';
import { readSinks } from './addresses.js';
import { startWelcome } from './welcome.js';

const records = {
  entrances: {
    entrances: [{ name: 'payroll.example' }, { name: 'nas:8080' }],
  },
};

async function sendWelcome(engineError: string | null): Promise<string> {
  const sinks = readSinks('ntfy:https://ntfy.example/topic');
  const attempts: (() => Promise<void>)[] = [];
  const sent: unknown[] = [];
  const context = {
    settings: { notify: sinks.ok ? sinks.value : [], notifyWelcome: 'Sign in.' },
    self: { id: 'aa', name: 'nas', cluster: 'starling' },
    clock: { now: () => ({ wallMs: 0 }) },
    scheduler: { after: (_: number, attempt: () => Promise<void>) => attempts.push(attempt) },
    state: async () => ({ loaded: null, track: () => undefined, save: async () => undefined }),
    machine: { engine: { containers: [], error: engineError } },
    gapCount: () => 2,
    network: { record: ({ name }: { name: keyof typeof records }) => records[name] },
  };
  const transport = { send: async (_: unknown, request: unknown) => void sent.push(request) };
  await startWelcome(context as never, transport as never, () => null);
  await attempts[0]?.();
  return JSON.stringify(sent);
}

it('the first message counts the sites, and names none of them', async () => {
  const sent = await sendWelcome(null);
  expect(sent).toContain('watching the machine and 2 sites');
  expect(sent).toContain('lists 2 gaps');
  expect(sent).not.toMatch(/payroll|8080|engine/);
});

it('the first message names the variable for the socket if the engine does not answer', async () => {
  expect(await sendWelcome('HTTP 502')).toContain('set STARLING_DOCKER_SOCKET');
});
