/** Compares each new container with the container that it replaces: its image, and Compose's hash of its settings. */
import { posix } from 'node:path';
import { quoteFilePath, withoutAddresses } from '../../platform/foreign-text.ts';
import type { ListedContainer } from '../../machine/engine-api.ts';
import { isWithin } from './file-changes.ts';
import { type JournalEntry, makeChange, maxDetailBytes } from './record.ts';
import { type ComposeService, fitsTransition, transitionLimits } from './transition.ts';

/** A service is remembered for this long after its last container, as between `compose down` and `compose up`. */
const rememberedMs = 3_600_000;
/** The engine dates the creation of a container in whole seconds, and the node sees a new container within this time. */
const maxDelayMs = 90_000;

interface Service {
  readonly container: ListedContainer;
  seenAtMs: number;
  /** Since when the service has run with this image and these settings, as Unix time; null until the first start. */
  sinceMs: number | null;
  /** The change that has brought the container, until the container has been started. */
  pending: JournalEntry | null;
}

export class ContainerChanges {
  readonly #services = new Map<string, Service>();
  #ids: ReadonlySet<string> = new Set();

  /** Returns the changes since the previous list. A change is returned again, with its end, when its container starts. */
  update(containers: readonly ListedContainer[], nowMs: number): JournalEntry[] {
    const changes: JournalEntry[] = [];
    // Compose lists the old and the new container of a service side by side for a moment.
    for (const container of [...containers].sort((a, b) => (a.createdMs ?? 0) - (b.createdMs ?? 0))) {
      let service = this.#services.get(container.unit);
      if (service === undefined || !this.#ids.has(container.id)) {
        const before = this.#ids.size === 0 && service?.seenAtMs === nowMs ? undefined : service;
        service = successorOf(before, container, containers, nowMs);
        this.#services.set(container.unit, service);
        if (service.pending !== null && container.state === 'created') changes.push(service.pending);
      }
      service.seenAtMs = nowMs;
      if (service.container.id !== container.id || container.state === 'created') continue;
      service.sinceMs ??= Math.round(nowMs);
      if (service.pending === null) continue;
      changes.push({ ...service.pending, endMs: Math.round(nowMs) });
      service.pending = null;
    }
    this.#ids = new Set(containers.map(({ id }) => id));
    for (const [unit, { seenAtMs }] of this.#services) if (nowMs - seenAtMs > rememberedMs) this.#services.delete(unit);
    return changes;
  }
}

function successorOf(
  before: Service | undefined,
  container: ListedContainer,
  all: readonly ListedContainer[],
  nowMs: number,
): Service {
  const pending = before === undefined ? null : compare(before, container, all, nowMs);
  const firstMs = container.state === 'created' ? null : (container.createdMs ?? null);
  const keptMs = before === undefined ? firstMs : before.sinceMs;
  return { container, seenAtMs: nowMs, sinceMs: pending === null ? keptMs : null, pending };
}

function compare(
  { container: before, sinceMs }: Service,
  after: ListedContainer,
  all: readonly ListedContainer[],
  nowMs: number,
): JournalEntry | null {
  const { createdMs = 0, unit } = after;
  const atMs = createdMs <= nowMs && nowMs - createdMs <= maxDelayMs ? createdMs : nowMs - 1_000;
  if (before.imageId === after.imageId)
    return before.settingsHash === after.settingsHash ? null : makeChange('reconfigured', atMs, unit);
  // A tag such as `latest` can move to another image, and only the ids then differ.
  const hasMoved = wholeNameOf(before) === wholeNameOf(after);
  const to = wholeNameOf(after);
  const change = makeChange('rollout', atMs, unit, hasMoved || to.length > maxDetailBytes ? after.imageId : to);
  return {
    ...change,
    former: hasMoved ? before.imageId : wholeNameOf(before),
    transition: {
      sinceMs: sinceMs ?? change.atMs,
      to,
      fromId: before.imageId,
      toId: after.imageId,
      restarts: [],
      compose: composeServiceOf(after, all),
    },
  };
}

/** Returns the id in place of a name that would be cut or masked. A version such as 1.2.3.4 looks like an address. */
function wholeNameOf({ imageReference: name = '', imageId }: ListedContainer): string {
  const isWhole = /^\w[\w./:@-]*$/.test(name) && fitsTransition(name) && withoutAddresses(name) === name;
  return isWhole && !name.startsWith('sha256:') ? name : imageId;
}

/** Returns nothing unless every word of the command can be published. Only the folder can be looked up on the machine instead. */
function composeServiceOf(
  { project, composeOrigin, isOfCompose }: ListedContainer,
  all: readonly ListedContainer[],
): ComposeService[] {
  if (composeOrigin === undefined || !isOfCompose) return [];
  const { service, folder } = composeOrigin;
  const shorten = (path: string): string => (isWithin(path, folder) ? posix.relative(folder, path) : path);
  const isPublic = (text: string): boolean => fitsTransition(text) && quoteFilePath(text) === text;
  const files = composeOrigin.files.map(shorten);
  const envFiles = composeOrigin.envFiles.map(shorten);
  const isNameWhole = (name: string): boolean => fitsTransition(name) && withoutAddresses(name) === name;
  if (![project, service].every(isNameWhole) || ![...files, ...envFiles].every(isPublic)) return [];
  if (Math.max(files.length, envFiles.length) > transitionLimits.files) return [];
  const units = all.flatMap((other) =>
    other.isOfCompose && other.project === project && other.composeOrigin?.service === service ? other.unit : [],
  );
  return [{ project, service, folder: isPublic(folder) ? folder : '', files, envFiles, replicas: new Set(units).size }];
}
