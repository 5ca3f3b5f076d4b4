/**
 * Sends each new receiver one message that says what this node watches, so that a new user sees the whole path work:
 *
 *     Starling has started: nas: watching the machine, 3 containers (blog) and 1 site. Web UI: http://nas:9743/
 */
import { createHash } from 'node:crypto';
import { listOf } from '@starling/contract';
import { describeGapCount } from '@starling/monitor/api';
import { readText, setting } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { completeFinding } from '../../core/findings/finder.ts';
import { entrancesKind } from '../../records/entrances/record.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import type { Sink } from './addresses.ts';
import type { Notification } from './message.ts';
import type { ReceiverTransport } from '../../core/feature/receiver-transport.ts';

export const welcomeSettings = {
  notifyWelcome: {
    ...setting(
      settingNames.notifyWelcome,
      null,
      readText(/^.{1,120}$/, 'one line of at most 120 characters'),
      'Sends each new receiver one message that says what this node watches, and that ends with this text.',
    ),
    isText: true,
  },
} as const;

/** The file has a hash of each address that has got the message. A corrected address then gets the message too. */
export const welcomedFile: StateDeclaration<readonly string[]> = {
  name: 'welcomed.json',
  maxBytes: 65_536,
  content: 'receivers of the first message',
  schema: stored.list(stored.text),
};

/** The node knows its containers and entrances before the first attempt. The later attempts follow a failed delivery. */
const attemptsAtMs = [40, 100, 300, 900, 3_600].map((seconds) => 1_000 * seconds);

interface Settings {
  readonly notify: readonly Sink[];
  readonly notifyWelcome: string | null;
}

export interface Gaps {
  readonly gapCount: () => number;
}

export async function startWelcome(
  context: FeatureContext<Settings> & Gaps,
  transport: ReceiverTransport,
  currentPageUrl: () => string | null,
): Promise<void> {
  const { settings, self, clock, scheduler, log } = context;
  if (settings.notifyWelcome === null) return;
  const state = await context.state(welcomedFile);
  const welcomed = new Set(state.loaded ?? []);
  state.track(() => [...welcomed]);
  const welcome = async (sink: Sink): Promise<void> => {
    const hash = createHash('sha256').update(sink.url().href).digest('hex').slice(0, 8);
    if (welcomed.has(hash)) return;
    const now = new Date(clock.now().wallMs);
    const pageUrl = currentPageUrl();
    const origin = { cluster: self.cluster, sender: self.name, pageUrl };
    try {
      await transport.send(
        sink,
        sink.receiver.request(welcomeMessage(context, pageUrl), { ...origin, now }, sink.url()),
      );
      welcomed.add(hash);
      await state.save();
    } catch (error) {
      log.warn(`The first message did not reach ${sink.name}: ${(error as Error).message}`);
    }
  };
  for (const delayMs of attemptsAtMs)
    scheduler.after(delayMs, async () => void (await Promise.all(settings.notify.map(welcome))));
}

/** The message is sent like a resolved message, so that it opens no alert and wakes nobody. */
function welcomeMessage(context: FeatureContext<Settings> & Gaps, pageUrl: string | null): Notification {
  const { self, settings } = context;
  const page = pageUrl === null ? [] : [`Web UI: ${pageUrl}`];
  const draft = {
    subject: self.id,
    cause: 'test',
    id: 'welcome',
    severity: 'warning',
    text: `${describeWatched(context)}.${describeGaps(context)} ${[...page, settings.notifyWelcome].join(' - ')}`,
    phrases: ['is now watched', 'are now watched'],
  } as const;
  const finding = completeFinding(draft, { nameOf: () => self.name });
  return { items: [{ finding, status: 'ended', note: 'welcome' }] };
}

function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** What was never watched sends no message of its own, so the first message counts the gaps that can be closed. */
function describeGaps({ gapCount }: Gaps): string {
  const count = gapCount();
  return count === 0 ? '' : ` "starling doctor" lists ${describeGapCount(count)} in what is watched.`;
}

function describeWatched({ machine: { engine }, network, self }: FeatureContext): string {
  const containers = engine.containers.map(({ unit }) => serviceNameOf(unit));
  const projects = [...new Set(containers.map((name) => name.replace(/\/.*/, '')))].sort();
  // The message may go to a topic that strangers read, so the sites are counted and not named.
  const siteCount = network.record(entrancesKind, self.id)?.entrances.length ?? 0;
  const parts = [
    'the machine',
    ...(containers.length === 0 ? [] : [`${countOf(containers.length, 'container')} (${listOf(projects)})`]),
    ...(siteCount === 0 ? [] : [countOf(siteCount, 'site')]),
  ];
  const remedy = 'if its socket is not /var/run/docker.sock, set STARLING_DOCKER_SOCKET for Compose';
  const gap = engine.error === null ? '' : `, but no containers, because the engine does not answer (${remedy})`;
  return `watching ${listOf(parts)}${gap}`;
}
