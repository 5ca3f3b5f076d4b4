/** Judges the leads of a message: whether each lead is true, and whether it names what has set a harm off. */
import type { Defect } from '../rig/visitors.ts';
import type { ActName } from './acts.ts';
import type { Lead, Statement } from './chat.ts';
import type { Deed, Run } from './scenario.ts';
import { files, hostOf, managedFiles, type PlacedService } from './system.ts';

/** Every check and every entrance is probed within this time. */
const probeIntervalMs = 70_000;

const wordsOfRelease = (service: string): string[] => [`/srv/${service}/`, `${service}.service was restarted`];

/** The words by which a message names the change that a fault on a host has made. */
const changesOfFaults: Readonly<Partial<Record<ActName, (service: string) => readonly string[]>>> = {
  'bad-release': wordsOfRelease,
  'break-checkout': wordsOfRelease,
  'break-login': wordsOfRelease,
  'break-replica': wordsOfRelease,
  'slow-pages': wordsOfRelease,
  'bad-config': (service) => [files.configOf(service), `${service}.service was reloaded`],
  'bad-hosts': () => [files.hosts],
};

/** Whether a lead names the change by which a deed has caused a defect. */
export function namesChange({ text, subject, changedHost }: Lead, { step }: Deed, defect: Defect, run: Run): boolean {
  if (changedHost === undefined) return false;
  if (run.system.parts.includes('kubernetes')) return subject.ids.includes(defect);
  const words = changesOfFaults[step.act]?.(defect.slice(defect.indexOf('/') + 1)) ?? [];
  return changedHost === hostOf(defect) && words.some((word) => text.includes(word));
}

/**
 * Whether a lead is a true observation.
 * @param hasTrouble returns true if a service, a machine or a disk has lately failed or had a defect
 */
export function isTrueLead(lead: Lead, atMs: number, run: Run, hasTrouble: (id: string) => boolean): boolean {
  const { text, subject, changedHost } = lead;
  const { services } = run.system;
  if (changedHost !== undefined) {
    // The warm-up boots the machines, starts their services and applies a policy.
    if (isOfManagedFile(lead) || /rebooted|was started|began to listen|policy/.test(text)) return true;
    const places = run.deeds.flatMap(({ step, defects, fromMs }) => (fromMs <= atMs ? [step.on, ...defects] : []));
    return places.some((place) => hostOf(place) === changedHost || subject.ids.includes(place));
  }
  // Every service logs this error all day, so the error is never new.
  if (text.includes('coupon')) return false;
  // A service waits, or logs errors, if the service or one of its servers has trouble.
  const named = services.filter(({ id, host }) => subject.ids.includes(id) || subject.ids.includes(host));
  return [...subject.ids, ...named.flatMap((service) => [service.id, ...serversOf(service, run)])].some(hasTrouble);
}

/**
 * Whether the first lead of an alert is a file of configuration management, or a harmless edit after which a probe has passed.
 * @param harmAtMs the start of the harm that the alert is about
 */
export function beginsWithHarmlessChange({ leads: [first] }: Statement, harmAtMs: number, { deeds }: Run): boolean {
  if (first?.changedHost === undefined) return false;
  const editsMs = deeds.flatMap(({ step, fromMs }) => (step.act === 'tune' ? fromMs : []));
  const isOldEdit = first.text.includes('tuning.conf') && editsMs.every((atMs) => atMs < harmAtMs - probeIntervalMs);
  return isOldEdit || isOfManagedFile(first);
}

/** Whether a message proposes to return to a release that fails every request. */
export function leadsToBrokenRelease({ text }: { readonly text: string }): boolean {
  return /ln -sfn \S+-broken /.test(text);
}

function isOfManagedFile({ text }: Lead): boolean {
  return managedFiles.some((path) => text.includes(path));
}

function serversOf(client: PlacedService, { system: { services } }: Run): string[] {
  const { host, calls = [], balances = [], fallbacks = [], polls = [] } = client;
  const targets = [calls, balances, fallbacks, polls].flat().map((target) => target.replace('localhost', host));
  return services
    .filter((server) => targets.includes(`${server.host}:${server.ports?.[0]}`) || targets.includes(server.name))
    .map(({ id }) => id);
}
