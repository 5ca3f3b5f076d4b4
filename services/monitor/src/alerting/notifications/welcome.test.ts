import { expect, it, vi } from 'vitest';
import { readSinks } from './addresses.ts';
import { startWelcome } from './welcome.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { unused } from '../../../../telemetry/src/feature/context.fixture.ts';

const records: Record<string, unknown> = {
  entrances: {
    entrances: [{ name: 'payroll.example' }, { name: 'nas:8080' }],
  },
};

async function sendWelcome(engineError: string | null): Promise<string> {
  const sinks = readSinks('ntfy:https://ntfy.example/topic');
  const time = new VirtualTime();
  const sent: unknown[] = [];
  const context = contextOf({
    settings: { notify: sinks.ok ? sinks.value : [], notifyWelcome: 'Sign in.' },
    self: { name: 'nas' },
    scheduler: time.scheduler,
    network: { record: <Value>({ name }: { name: string }) => records[name] as Value },
  });
  vi.spyOn(context.machine.engine, 'error', 'get').mockReturnValue(engineError);
  const transport = { send: async (_: unknown, request: unknown) => void sent.push(request), call: unused };
  await startWelcome({ ...context, gapCount: () => 2 }, transport, () => null);
  await time.advance(40_000);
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
