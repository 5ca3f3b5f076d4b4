/**
 * The record in which a machine reports on the services that it examines (PROTOCOL 4.25). The feature `examination`
 * publishes the record, and the feature `dependencies` reads which edges wait.
 */
import { codecOf, field, firstItems, isEmptyList, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { portField } from '../../records/served-ports.ts';

/** Stands for the Unix sockets of a service wherever a port is expected. */
export const unixPort = 0;

/** Requests to one port that have had no answer for much longer than is usual. */
export interface Wait {
  /** The server's port, or `unixPort`. */
  readonly port: number;
  /** The longest wait that the examination has seen. */
  readonly longestMs: number;
  /** The Unix time at which the first of these requests was sent. */
  readonly sinceMs: number;
  /** True if the client keeps giving up and trying again, and gets no answer at all. */
  readonly isStuck: boolean;
}

export interface ErrorLine {
  /** The words of a record that have passed the allow-list (foreign-text.ts). */
  readonly text: string;
  /** How often lines of this pattern appear; 0 for a last line of a service that has ended. */
  readonly perMinute: number;
}

/** The state is `frozen` if a signal or the freezer has stopped all processes, and `ended` if there are none. */
const processStates = ['running', 'frozen', 'ended'] as const;

/** A part's index is its number on the wire. */
const examinedParts = ['waits', 'state', 'log'] as const;

/** A part of the evidence about a service that could not be read. That part is unknown, and never counts as healthy. */
export interface Gap {
  readonly part: (typeof examinedParts)[number];
  /** Such as `ss gave no answer within 8 s`. Every member can read the reason, so it must have no address. */
  readonly reason: string;
}

/**
 * Whether a service has as many lasting connections at its Unix sockets as usual, or more. A service is `crowded` if it has
 * so many more that it may have reached its limit.
 */
export type UnixClients = 'usual' | 'unusual' | 'crowded';

export function areUnusual(clients: UnixClients | undefined): boolean {
  return clients === 'unusual' || clients === 'crowded';
}

export interface ServiceReport {
  /**
   * The systemd unit. The empty name stands for all programs of the machine whose unit is unknown, and `workload
   * NAMESPACE/NAME` for the machine's pods of that workload.
   */
  readonly unit: string;
  readonly state: (typeof processStates)[number];
  /** The Unix time since which the service is frozen or crowded, or logs new errors; otherwise 0. */
  readonly sinceMs: number;
  /** True if the service has been frozen for a minute, and has no port, or has clients queued at a Unix socket. */
  readonly isAbandoned: boolean;
  /** The service's own requests that wait. */
  readonly waits: readonly Wait[];
  /** The requests of clients that wait at the ports of the service. */
  readonly holds: readonly Wait[];
  /** True if the node has compared the log of the service with the time before the symptom. */
  readonly hasLog: boolean;
  /** The list must be empty unless the node's operator has allowed error lines. */
  readonly errors: readonly ErrorLine[];
  /** Where the first error line was read: the path of a file, or `POD/CONTAINER`. Absent for the unit's own log. */
  readonly logSource?: string;
  /** The ports of the service's edges that the error lines name, by their number or by their program. */
  readonly namedPorts: readonly number[];
  readonly gaps?: readonly Gap[];
  /**
   * The ports to which the service has open connections whose waits only the server can see, as in a container. Only the
   * reports of these servers can show whether the service waits.
   */
  readonly calledPorts?: readonly number[];
  /** The ports to which the service used to keep connections open, and now has none. */
  readonly lostPorts?: readonly number[];
  /** Present if a Unix socket of the service has lasting connections, at which any service of the machine may be waiting. */
  readonly unixClients?: UnixClients;
}

export const reportLimits = {
  services: 24,
  unitBytes: 48,
  ports: 4,
  calledPorts: 16,
  lines: 3,
  lineBytes: 200,
  reasonBytes: 72,
  sourceBytes: 127,
} as const;

export function hasSignOfFault({ state, waits, holds, errors, unixClients }: ServiceReport): boolean {
  return state !== 'running' || unixClients === 'crowded' || waits.length + holds.length + errors.length > 0;
}

/** Returns true if a service may wait for any other service, because its connections could not be judged. */
export function hasUnknownWaits({ gaps = [] }: ServiceReport): boolean {
  return gaps.some(({ part }) => part === 'waits');
}

export const healthyReport: ServiceReport = {
  unit: '',
  state: 'running',
  sinceMs: 0,
  isAbandoned: false,
  waits: [],
  holds: [],
  hasLog: false,
  errors: [],
  namedPorts: [],
};

const waitsField = field.list(
  field.object<Wait>({
    port: portField,
    longestMs: field.integer(2 ** 32),
    sinceMs: field.time,
    isStuck: field.boolean,
  }),
  reportLimits.ports,
);

/** A dishonest member may send any text, so the reader too removes quotation marks, mentions and URLs. */
const quotationField = field.mapped<string, string>(
  field.text(reportLimits.lineBytes),
  (text) => text,
  (text) => text.replaceAll('"', "'").replaceAll('@', ' ').replaceAll('://', ': /'),
);

const errorsField = field.list(
  field.object<ErrorLine>({ text: quotationField, perMinute: field.integer(2 ** 24) }),
  reportLimits.lines,
);

const sourceField = field.text(reportLimits.sourceBytes);

const gapsField = field.list(
  field.object<Gap>({ part: field.oneOf(examinedParts), reason: field.text(reportLimits.reasonBytes) }),
  examinedParts.length,
);

/**
 * The holds of a service whose own waits are not all visible travel among the additions. Release 0.10.0 and stored bundles
 * have this layout.
 */
type WireReport = ServiceReport & { readonly guardedHolds?: readonly Wait[] };
type AddedField = 'gaps' | 'calledPorts' | 'unixClients' | 'logSource' | 'guardedHolds' | 'lostPorts';

function toWire(report: ServiceReport): WireReport {
  const isGuarded = report.calledPorts !== undefined || hasUnknownWaits(report);
  return isGuarded ? { ...report, holds: [], guardedHolds: report.holds } : report;
}

function fromWire({ guardedHolds, ...report }: WireReport): ServiceReport {
  return { ...report, holds: guardedHolds ?? report.holds };
}

const reportField = field.object<Omit<ServiceReport, AddedField>>({
  unit: field.text(reportLimits.unitBytes),
  state: field.oneOf(processStates),
  sinceMs: field.time,
  isAbandoned: field.boolean,
  waits: waitsField,
  holds: waitsField,
  hasLog: field.boolean,
  errors: errorsField,
  namedPorts: field.list(portField, reportLimits.ports),
});

const exampleWait: Wait = { port: 5_432, longestMs: 77_000, sinceMs: 1_800_000_000_000, isStuck: false };

/**
 * @clause 4.25
 * The port 0 stands for Unix sockets. If a report has `calledPorts` or a gap in its waits, `holds` is empty on the
 * wire, and `guardedHolds` takes its place.
 * @see ServiceReport, processStates, Wait, ErrorLine, Gap, UnixClients
 */
export const serviceReportsKind: RecordKind<readonly ServiceReport[]> = {
  name: 'service-reports',
  number: kindNumbers['service-reports'],
  priority: 'essential',
  shrinks: firstItems('some examined services'),
  isEmpty: isEmptyList,
  summary: 'What the examination of the services below a symptom has found: waits, frozen processes and new errors.',
  showsFault: (reports) => reports.some(hasSignOfFault),
  examples: [
    [],
    [
      { ...healthyReport, unit: 'pgbouncer.service', waits: [exampleWait], holds: [{ ...exampleWait, port: 6_432 }] },
      {
        ...healthyReport,
        unit: 'shop.service',
        sinceMs: 1_800_000_000_000,
        hasLog: true,
        errors: [{ text: 'ERROR request to ADDRESS:6379 failed', perMinute: 214 }],
        namedPorts: [6_379],
      },
    ],
    [
      healthyReport,
      { ...healthyReport, unit: 'shop.service', gaps: [{ part: 'waits', reason: 'ss has failed' }] },
      {
        ...healthyReport,
        unit: 'container shop/web',
        calledPorts: [5_432],
        holds: [{ ...exampleWait, port: 8_000 }],
        unixClients: 'usual',
      },
    ],
    [{ ...healthyReport, unit: 'pgbouncer.service', holds: [{ ...exampleWait, port: 6_432 }], lostPorts: [5_432] }],
  ],
  ...codecOf(
    field.mapped<readonly ServiceReport[], readonly WireReport[]>(
      field.extendedList<WireReport, AddedField>(reportField, reportLimits.services, {
        gaps: [gapsField, []],
        calledPorts: [field.list(portField, reportLimits.calledPorts), []],
        unixClients: [field.oneOf<UnixClients | ''>(['', 'usual', 'unusual', 'crowded'], ''), ''],
        logSource: [sourceField, ''],
        guardedHolds: [waitsField, []],
        lostPorts: [field.list(portField, reportLimits.ports), []],
      }),
      (reports) => reports.map(toWire),
      (reports) => reports.map(fromWire),
    ),
  ),
  // The largest reports of all services together would not fit in a bundle.
  maxBytes: 14_000,
};

/** The error lines of a Kubernetes workload on one machine. */
export interface PodReport extends Pick<ServiceReport, 'sinceMs' | 'errors' | 'logSource'> {
  readonly workload: string;
}

const maxPodReports = 12;
const podReportField = field.object({ workload: field.text(253), sinceMs: field.time, errors: errorsField });

/**
 * @clause 4.17
 * The fields mean the same as in kind 126 (4.25). `logSource` is the source of the first line, as `POD/CONTAINER`.
 */
export const podReportsKind: RecordKind<readonly PodReport[]> = {
  name: 'pod-reports',
  number: kindNumbers['pod-reports'],
  priority: 'essential',
  shrinks: firstItems('the logs of some workloads'),
  isEmpty: isEmptyList,
  summary: 'With logs switched on: the new or last error lines of the Kubernetes workloads below a symptom.',
  showsFault: (reports) => reports.length > 0,
  examples: [
    [],
    [{ workload: 'shop/cart', sinceMs: 1_800_000_000_000, errors: [{ text: 'ERROR OOM', perMinute: 30 }] }],
  ],
  ...codecOf(
    field.extendedList<PodReport, 'logSource'>(podReportField, maxPodReports, { logSource: [sourceField, ''] }),
  ),
  // Release 0.10.0 accepts no larger record.
  maxBytes: field.list(podReportField, maxPodReports).maxBytes,
};
