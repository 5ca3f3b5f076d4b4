/**
 * The record in which a node lists the entrances that it requests (PROTOCOL 4.22). The record has no address, and no node
 * sends a request because of another node's record.
 */
import { codecOf, field, type Field, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { maxCounterTag, maxCounterTags } from './counter-tags.ts';
import { scopeField } from '../kubernetes/reports.ts';

/** The scope of the sites that one host declares. Any other scope names a Kubernetes cluster. */
export const hostScope = '';

/**
 * What an entrance has steadily answered: nothing yet, status 404, another status below 500, a page, a redirect to another site,
 * or status 401. An `entrances.json` up to 0.5.0 has the last three answers as `served`.
 */
export const usualAnswers = ['none', 'not-found', 'served', 'page', 'redirect', 'login'] as const;
/**
 * The last probe has failed in a way that the owner may have meant, or perhaps only for lack of access (`unseen`). Releases
 * that do not know a state read `needs-attention`.
 */
const excuses = ['changed', 'maintenance', 'removed', 'unseen'] as const;
/** `failing` and `unreached` describe the last probe. An entrance `needs-attention` after a failure, or for its certificate. */
const entranceStates = ['well', 'needs-attention', 'failing', 'unreached', ...excuses] as const;
/** Why a declared site is not watched. The position of a reason is its code on the wire, so add new reasons at the end. */
const unwatchedReasons = [
  'other',
  'never-worked',
  'limit',
  'switched-off',
  'bad-choice',
  'other-choice',
  'pattern',
  'conditions',
  'shadowed',
  'bad-name',
  'not-accepted',
  'sleeping',
  'scaled-to-zero',
  'outside',
  'foreign-service',
  'no-router',
  'not-listening',
  'default-site',
  'unreadable',
  'router-unknown',
  'router-shared',
  'unread-kind',
  'access-rule',
  'local-site',
  'local-path',
  'endpoint',
  'behind-router',
  'left-out',
  'unknown-choice',
  'expired',
  'error-from-start',
  'expired-from-start',
  'further-path',
] as const;

export type UnwatchedReason = (typeof unwatchedReasons)[number];

export interface Entrance {
  /** The name of the entrance's check, such as `shop.example/api` or `web-1:80`. */
  readonly name: string;
  /** Such as `Ingress shop/front`, `container shop/web`, `nginx` or `port 80`. */
  readonly declaredBy: string;
  readonly usesTls: boolean;
  /** The requested port of the machine or of the Service. */
  readonly port: number;
  /** The Service, as `namespace/name`, or the container that answers. Empty for a program of the machine. */
  readonly backend: string;
  /** The Service of the ingress controller. Empty if the request goes straight to the backend, or stays on a machine. */
  readonly controller: string;
  /** What is wrong with the declaration, such as `leads to no port of shop/front`; otherwise empty. */
  readonly defect: string;
  readonly usual: (typeof usualAnswers)[number];
  readonly hadValidCertificate: boolean;
  readonly state: (typeof entranceStates)[number];
  /** The counters of a cluster's reverse proxy that have the entrance's requests (counter-tags.ts). */
  readonly counterTags?: readonly number[];
}

export interface UnwatchedSite extends Pick<Entrance, 'name' | 'declaredBy'> {
  readonly reason: UnwatchedReason;
  /** A Unix time by the node's clock. An `entrances.json` up to 0.6.0 has neither this field nor `loss`. */
  readonly sinceMs?: number;
  /** Present if the site was watched before. Only a loss that has lasted is `confirmed`, and sends a warning. */
  readonly loss?: 'pending' | 'confirmed';
}

/** What a node knows beside its entrances. */
export interface EntranceNotes {
  /** The Services and workloads of the cluster's ingress controllers, as `namespace/name`. */
  readonly controllers: readonly string[];
  readonly unwatched: readonly UnwatchedSite[];
  /** The number of further sites that are not watched. */
  readonly omitted: number;
}

export interface EntranceList {
  /** Identifies the Kubernetes cluster of the entrances. Empty for the entrances of the node's own machine. */
  readonly scope: string;
  readonly isNotifying: boolean;
  /** The number of further entrances that the node knows. Other nodes of a cluster may list these entrances. */
  readonly omitted: number;
  readonly entrances: readonly Entrance[];
  /** Absent if there is nothing to note. */
  readonly notes?: EntranceNotes;
}

export const maxClusterEntrances = 5_000;
export const maxListedEntrances = 100;
export const maxEntranceNameBytes = 100;
export const maxListedUnwatched = 50;
export const maxListedControllers = 32;

const entranceField = field.object<Omit<Entrance, 'counterTags'>>({
  name: field.text(maxEntranceNameBytes),
  declaredBy: field.text(140),
  usesTls: field.boolean,
  port: field.integer(65_535),
  backend: field.text(140),
  controller: field.text(140),
  defect: field.text(180),
  usual: field.oneOf(usualAnswers, 'served'),
  hadValidCertificate: field.boolean,
  state: field.oneOf(entranceStates, 'needs-attention'),
});

const listField = field.object<Omit<EntranceList, 'notes'>>({
  scope: scopeField,
  isNotifying: field.boolean,
  omitted: field.integer(1_000_000),
  entrances: field.list(entranceField, maxListedEntrances),
});

const notesField = field.object<EntranceNotes>({
  controllers: field.list(field.text(140), maxListedControllers),
  unwatched: field.list(
    field.object<Omit<UnwatchedSite, 'sinceMs' | 'loss'>>({
      name: field.text(maxEntranceNameBytes),
      declaredBy: field.text(140),
      reason: field.oneOf(unwatchedReasons, 'other'),
    }),
    maxListedUnwatched,
  ),
  omitted: field.integer(1_000_000),
});

/** One item for each site that is not watched. The list follows the notes. */
const pastsField = field.list(
  field.object<{ sinceMs: number; loss: NonNullable<UnwatchedSite['loss']> | 'none' }>({
    sinceMs: field.time,
    loss: field.oneOf(['none', 'pending', 'confirmed'] as const, 'none'),
  }),
  maxListedUnwatched,
);

/** One item for each entrance. */
const counterTagsField = field.list(field.list(field.integer(maxCounterTag), maxCounterTags), maxListedEntrances);

/** The byte that announces each optional part of the record. The pasts can only follow the notes. */
const markers = { notes: 1, pasts: 1, counterTags: 2 } as const;

type Past = NonNullable<ReturnType<typeof pastsField.read>>[number];

function withPasts(notes: EntranceNotes, pasts: readonly Past[]): EntranceNotes {
  const unwatched = notes.unwatched.map((site, index): UnwatchedSite => {
    const { sinceMs = 0, loss = 'none' } = pasts[index] ?? {};
    return { ...site, ...(sinceMs > 0 && { sinceMs }), ...(loss !== 'none' && { loss }) };
  });
  return { ...notes, unwatched };
}

function withCounterTags(list: EntranceList, tags: readonly (readonly number[])[]): EntranceList {
  const entrances = list.entrances.map((entrance, index) => {
    const counterTags = tags[index] ?? [];
    return counterTags.length === 0 ? entrance : { ...entrance, counterTags };
  });
  return { ...list, entrances };
}

/** The optional parts follow the list, so that an `entrances.json` without them still opens. */
const listWithNotesField: Field<EntranceList> = {
  maxBytes: listField.maxBytes + notesField.maxBytes + pastsField.maxBytes + counterTagsField.maxBytes + 3,
  layout: () => ({
    type: '',
    parts: [
      ['declared', listField.layout()],
      [`optional, after the byte ${markers.notes}: notes`, notesField.layout()],
      [`optional, after the notes and the byte ${markers.pasts}: pasts`, pastsField.layout()],
      [`optional, after the byte ${markers.counterTags}: counterTags`, counterTagsField.layout()],
    ],
  }),
  write: (writer, list) => {
    listField.write(writer, list);
    if (list.notes !== undefined) notesField.write(writer.u8(markers.notes), list.notes);
    const pasts = (list.notes?.unwatched ?? []).map(({ sinceMs = 0, loss }): Past => ({
      sinceMs,
      loss: loss ?? 'none',
    }));
    if (pasts.some(({ sinceMs }) => sinceMs > 0)) pastsField.write(writer.u8(markers.pasts), pasts);
    const tags = list.entrances.map(({ counterTags = [] }) => counterTags);
    if (tags.some(({ length }) => length > 0)) counterTagsField.write(writer.u8(markers.counterTags), tags);
  },
  read: (reader) => {
    const nextMarker = (): number => (reader.remaining > 0 ? reader.u8() : 0);
    let list: EntranceList | undefined = listField.read(reader);
    let marker = nextMarker();
    if (marker === markers.notes) {
      let notes = notesField.read(reader);
      marker = nextMarker();
      if (marker === markers.pasts) {
        const pasts = pastsField.read(reader) ?? [];
        notes &&= withPasts(notes, pasts);
        marker = nextMarker();
      }
      if (notes !== undefined) list &&= { ...list, notes };
    }
    return list && marker === markers.counterTags ? withCounterTags(list, counterTagsField.read(reader) ?? []) : list;
  },
};

function countListed({ entrances, notes }: EntranceList): number {
  return entrances.length + (notes?.unwatched.length ?? 0);
}

/**
 * Keeps the first entrances, and then as many of the sites that are not watched as `count` allows. The rest is counted.
 * One lost site always stays, so that a full record cannot end the warning about the losses.
 * The record lists its entrances by name, so that a change of their importance alone changes no byte.
 */
function keepListed(list: EntranceList, count: number): EntranceList {
  const entrances = list.entrances.slice(0, count).sort((a, b) => (a.name < b.name ? -1 : 1));
  const kept = { ...list, entrances, omitted: entranceCountOf(list) - entrances.length };
  const { notes } = list;
  if (notes === undefined) return kept;
  const unwatched = notes.unwatched.slice(
    0,
    Math.max(count - entrances.length, Number(count > 0 && notes.unwatched[0]?.loss !== undefined)),
  );
  const omitted = notes.omitted + notes.unwatched.length - unwatched.length;
  return { ...kept, notes: { ...notes, unwatched, omitted } };
}

/**
 * @clause 4.22
 * The probers of an entrance are the nodes that list it. A cluster needs at least two probers, and the three with the
 * lowest ids vote. Their votes travel in kind 1056. A node never requests an entrance because another node lists it. A
 * failing entrance is only a warning if most of its failing probers give it the `state` `changed`, `maintenance`,
 * `removed` or `unseen`.
 *
 * In every list of a cluster, the listed entrances and `omitted` add up to the number N of all its entrances. The 3 N /
 * 100 nodes with the lowest ids, rounded up, read the declarations. The score of candidates gives each entrance to three
 * of these nodes.
 *
 * `pasts` has the start and the `loss` of each site of `unwatched`. In a cluster, a note or a loss counts if two
 * probers have it.
 *
 * `counterTags` has a list of hashes for each entrance. Each is the 32-bit FNV-1a hash of a name under which a
 * reverse proxy counts the entrance's requests, with one hyphen for each run of punctuation. A hash counts if most of
 * the probers that list hashes have it.
 * @see EntranceList, Entrance, usualAnswers, excuses, entranceStates, EntranceNotes, UnwatchedSite
 */
export const entrancesKind: RecordKind<EntranceList> = {
  name: 'entrances',
  number: kindNumbers.entrances,
  role: 'steady',
  priority: 'essential',
  shrinks: { what: 'the details of some entrances', count: countListed, keep: keepListed },
  isEmpty: (list) => entranceCountOf(list) === 0 && list.notes === undefined,
  summary:
    'The entrances that the node requests unasked, with what each has usually answered, and the sites that it leaves out.',
  examples: [
    { scope: '', isNotifying: false, omitted: 0, entrances: [] },
    {
      scope: '5f1c0a9e3b7d2c48',
      isNotifying: true,
      omitted: 12,
      entrances: [
        {
          name: 'shop.example/api',
          declaredBy: 'Ingress shop/api',
          usesTls: true,
          port: 443,
          backend: 'shop/api',
          controller: 'ingress/traefik',
          defect: '',
          usual: 'served',
          hadValidCertificate: true,
          state: 'failing',
        },
      ],
    },
    {
      scope: '5f1c0a9e3b7d2c48',
      isNotifying: true,
      omitted: 0,
      entrances: [],
      notes: {
        controllers: ['ingress/traefik'],
        unwatched: [{ name: 'pdf.example', declaredBy: 'Ingress tools/pdf', reason: 'sleeping' }],
        omitted: 3,
      },
    },
    {
      scope: '',
      isNotifying: true,
      omitted: 0,
      entrances: [],
      notes: {
        controllers: [],
        unwatched: [
          {
            name: 'shop.example',
            declaredBy: 'nginx',
            reason: 'unreadable',
            sinceMs: 1_800_000_000_000,
            loss: 'confirmed',
          },
        ],
        omitted: 0,
      },
    },
    {
      scope: '5f1c0a9e3b7d2c48',
      isNotifying: true,
      omitted: 0,
      entrances: [
        {
          name: 'shop.example',
          declaredBy: 'IngressRoute shop/storefront',
          usesTls: false,
          port: 80,
          backend: 'shop/web',
          controller: 'ingress/traefik',
          defect: '',
          usual: 'page',
          hadValidCertificate: false,
          state: 'well',
          counterTags: [0xfedcba98, 0x01234567],
        },
      ],
      notes: { controllers: ['ingress/traefik'], unwatched: [], omitted: 0 },
    },
  ],
  ...codecOf(listWithNotesField),
  maxBytes: 14_000,
};

/** Returns the number of entrances that the origin of a list knows. */
export function entranceCountOf({ entrances, omitted }: EntranceList): number {
  return entrances.length + omitted;
}

/** Returns how many nodes should request the entrances of a cluster, so that each has about 100 entrances. */
export function proberCountFor(entranceCount: number): number {
  return Math.ceil((3 * Math.min(entranceCount, maxClusterEntrances)) / 100);
}

export function isFailing({ state }: Pick<Entrance, 'state'>): boolean {
  return state === 'failing' || state === 'unreached' || isExcused({ state });
}

export function isExcused({ state }: Pick<Entrance, 'state'>): boolean {
  return excuses.some((excuse) => excuse === state);
}
