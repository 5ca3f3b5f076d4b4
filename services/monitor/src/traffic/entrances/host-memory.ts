/** What a host remembers about its entrances across a restart, beside the list that it has published (saved-entrances.ts). */
import type { Scheduler } from '@starling/runtime';
import { type State, type StateDeclaration, stored } from '@starling/telemetry/records';
import type { ContainerPorts } from '../../records/entrances/declaration.ts';
import { type Entrance, type EntranceList, isFailing, usualAnswers } from '../../records/entrances/record.ts';
import type { DeadEndOutage } from './dead-ends.ts';
import { type Inherited, isBroken, type OwnEntrance } from './own-entrance.ts';

type Past = Pick<Entrance, 'name' | 'usual' | 'hadValidCertificate' | 'usesTls'>;

export interface SavedPasts {
  /** True until the node has looked for the sites that were broken before its installation. */
  readonly isFirstLookDue: boolean;
  /** The entrances whose past was learned from the loopback address. */
  readonly fromLoopback: readonly string[];
  /** The entrances that have worked, and that the published list leaves out. */
  readonly unlisted: readonly Past[];
  readonly containerPorts?: readonly ContainerPorts[];
  readonly deadEnds?: readonly (DeadEndOutage & Pick<Entrance, 'name'>)[];
}

const tcpPort = stored.object({
  port: stored.integer,
  containerPort: stored.integer,
  address: stored.orNull(stored.text),
});

export const pastsFile: StateDeclaration<SavedPasts> = {
  name: 'entrance-pasts.json',
  maxBytes: 524_288,
  content: 'usual answers of unlisted entrances',
  schema: stored.object(
    {
      isFirstLookDue: stored.boolean,
      fromLoopback: stored.list(stored.text),
      unlisted: stored.list(
        stored.object({
          name: stored.text,
          usual: stored.text,
          hadValidCertificate: stored.boolean,
          usesTls: stored.boolean,
        }),
      ),
    },
    {
      deadEnds: stored.list(stored.object({ name: stored.text, usualStatus: stored.integer, sinceMs: stored.time })),
      containerPorts: stored.list(
        stored.object({ unit: stored.text, settingsId: stored.text, tcpPorts: stored.list(tcpPort) }),
      ),
    },
  ),
};

/** The node finds its sites within a minute. A site that still fails three minutes later is not merely starting. */
const firstLook = { foundMs: 60_000, failingMs: 180_000 } as const;

export class HostMemory {
  #isFirstLookDue: boolean;
  readonly #state: State<SavedPasts>;
  readonly #pasts: ReadonlyMap<string, Past>;
  readonly #fromLoopback: ReadonlySet<string>;
  readonly #barred: ReadonlySet<string>;
  #hasEntrances = false;

  /** @param list what the node had published when it last stopped */
  constructor(state: State<SavedPasts>, list: EntranceList | null) {
    const { entrances = [], notes } = list ?? {};
    // An `entrances.json` without this file is from release 0.6.0 or earlier. An outage that is open stays an outage.
    const { isFirstLookDue, fromLoopback, unlisted } = state.loaded ?? {
      isFirstLookDue: entrances.length === 0,
      fromLoopback: entrances.flatMap((entrance) =>
        entrance.usual === 'none' || isFailing(entrance) ? [] : entrance.name,
      ),
      unlisted: [],
    };
    this.#isFirstLookDue = isFirstLookDue;
    this.#state = state;
    this.#pasts = new Map(unlisted.flatMap((past) => (usualAnswers.includes(past.usual) ? [[past.name, past]] : [])));
    this.#fromLoopback = new Set(fromLoopback);
    this.#barred = new Set(notes?.unwatched.flatMap(({ name, reason }) => (reason === 'access-rule' ? name : [])));
  }

  /** A site that has never worked causes no outage, so a new installation names its broken sites once (host-findings.ts). */
  scheduleFirstLook(scheduler: Scheduler, entrances: () => readonly OwnEntrance[], onLooked: () => void): void {
    if (!this.#isFirstLookDue) return;
    scheduler.after(firstLook.foundMs, () => {
      const found = entrances();
      scheduler.after(firstLook.failingMs, () => {
        this.#isFirstLookDue = false;
        for (const entrance of found) entrance.isBrokenFromStart = isBroken(entrance);
        if (entrances().length > 0) onLooked();
      });
    });
  }

  get containerPorts(): readonly ContainerPorts[] {
    return this.#state.loaded?.containerPorts ?? [];
  }

  deadEndOf(name: string): DeadEndOutage | undefined {
    return this.#state.loaded?.deadEnds?.find((outage) => outage.name === name);
  }

  pastOf(name: string): Inherited | undefined {
    const past = this.#pasts.get(name);
    return past && { ...past, state: 'well', controller: '' };
  }

  vantageOf(name: string): Pick<OwnEntrance, 'isBarred' | 'isFromLoopback'> {
    return { isBarred: this.#barred.has(name), isFromLoopback: this.#fromLoopback.has(name) };
  }

  /** A host that has never had an entrance writes no file. */
  save(
    entrances: readonly OwnEntrance[],
    listedNames: ReadonlySet<string>,
    containerPorts: readonly ContainerPorts[] = [],
  ): void {
    this.#hasEntrances ||= entrances.length > 0;
    if (!this.#hasEntrances) return;
    this.#state.track(() => ({
      isFirstLookDue: this.#isFirstLookDue,
      fromLoopback: entrances.flatMap(({ declaration, isFromLoopback }) => (isFromLoopback ? declaration.name : [])),
      unlisted: entrances.flatMap(({ declaration, past: { usual, hadValidCertificate }, request }) => {
        const { name } = declaration;
        const { usesTls } = request.routeOf(declaration);
        return usual === 'none' || listedNames.has(name) ? [] : { name, usual, hadValidCertificate, usesTls };
      }),
      containerPorts,
      deadEnds: entrances.flatMap(({ declaration: { name }, deadEnds: { outage } }) =>
        outage === undefined ? [] : { ...outage, name },
      ),
    }));
    void this.#state.save();
  }
}
