/** The checks of the whole network in the Prometheus text format, under the names that each prober uses on `/metrics`. */
import { clusterLabelOf } from './network-exposition.ts';
import { formatLabels, header, type Labels } from './prometheus-names.ts';

/** A check of a plug-in, with the fields that `/v1/checks` has for it. */
export interface ExportedCheck {
  readonly name: string;
  readonly state: string;
  readonly verdict?: string;
  readonly cause?: string;
  readonly kubernetesCluster?: string;
  readonly certificate: { readonly notAfter: string } | null;
  readonly history?: Readonly<
    Record<'day' | 'month' | 'year', Record<'availability' | 'durationSeconds', number | null>>
  >;
  readonly places: readonly { node: string; name: string; state: string; durationSeconds: number | null }[];
}

type Series = readonly [labels: Labels, value: number | null | undefined];
type CheckFamily = readonly [name: string, help: string, seriesOf: (check: ExportedCheck) => readonly Series[]];

function verdictFamily(name: string, help: string, test: (check: ExportedCheck) => boolean): CheckFamily {
  return [name, help, (check) => (check.state === 'unknown' ? [] : [[{}, Number(test(check))]])];
}

function placeFamily(
  name: string,
  help: string,
  valueOf: (place: ExportedCheck['places'][number]) => Series[1],
): CheckFamily {
  const seriesOf = ({ places }: ExportedCheck): Series[] =>
    places.flatMap((place) =>
      place.state === 'unknown' ? [] : [[{ node: place.name, id: place.node }, valueOf(place)]],
    );
  return [name, help, seriesOf];
}

const families: readonly CheckFamily[] = [
  verdictFamily('up', '0 if a check is down, otherwise 1; absent while it is unknown', ({ state }) => state !== 'down'),
  verdictFamily('slow', '1 if a check is slow, otherwise 0', ({ verdict }) => verdict === 'slow'),
  verdictFamily('unreliable', '1 if a check is unreliable, otherwise 0', ({ verdict }) => verdict === 'unreliable'),
  ...(['day', 'month', 'year'] as const).flatMap((span): CheckFamily[] => [
    [
      `${span}_availability_ratio`,
      `Share of the last ${span} in which a check was up`,
      ({ history }) => [[{}, history?.[span].availability]],
    ],
    [
      `${span}_duration_seconds`,
      `Mean duration of the passing probes of a check in the last ${span}`,
      ({ history }) => [[{}, history?.[span].durationSeconds]],
    ],
  ]),
  placeFamily('probe_success', "A prober's vote on a check: 1 if it passes", ({ state }) => Number(state === 'up')),
  placeFamily('probe_duration_seconds', "Duration of a prober's recent probe", (place) => place.durationSeconds),
  [
    'certificate_not_after_timestamp_seconds',
    'Expiry of the TLS certificate of a check, Unix time in seconds',
    ({ certificate }) => [[{}, certificate && Date.parse(certificate.notAfter) / 1_000]],
  ],
];

/** Leaves out the built-in checks, which have a `cause`, as `/metrics` does. */
export function* checkExposition(checks: readonly ExportedCheck[]): Generator<string> {
  for (const [suffix, help, seriesOf] of families) {
    const name = `starling_check_${suffix}`;
    yield header(name, 'gauge', help);
    for (const check of checks.filter(({ cause }) => cause === undefined))
      for (const [labels, value] of seriesOf(check))
        if (typeof value === 'number')
          yield `${name}{${formatLabels({ check: check.name, ...clusterLabelOf(check.kubernetesCluster), ...labels })}} ${value}\n`;
  }
}
