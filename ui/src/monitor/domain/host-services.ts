/** Turns the record `services` of a host into the rows of its table. */
import { printable } from '@starling/contract';
import { decodeUnit, type Finding, toneOfHostService } from '@starling/monitor/api';
import { cpuText, memoryText } from './service-rows.ts';
import type { Severity } from '../../domain/timeline.ts';

interface HostService {
  readonly unit: string;
  readonly state: string;
  readonly image: string;
  readonly restarts: number | null;
  readonly cpu: number | null;
  readonly memoryBytes: number | null;
}

export interface HostServices {
  readonly measured: string;
  readonly omitted: number;
  readonly services: readonly HostService[];
}

export interface HostServiceRow extends Pick<HostService, 'unit' | 'state' | 'image'> {
  readonly name: string;
  /** The subject whose page the name links to. */
  readonly service: string;
  readonly severity: Severity;
  readonly restarts: string;
  readonly cpu: string;
  readonly memory: string;
}

/** A service with a finding comes first, and has the severity of that finding whatever its state is. */
export function hostServiceRows(
  services: readonly HostService[],
  nodeId: string,
  findings: readonly Pick<Finding, 'about' | 'severity'>[],
): HostServiceRow[] {
  const subjectOf = ({ unit }: HostService): string => `unit/${nodeId}/${unit}`;
  const findingOf = (service: HostService): (typeof findings)[number] | undefined =>
    findings.find(({ about }) => about === subjectOf(service));
  const sorted = [...services].sort((a, b) => Number(findingOf(a) === undefined) - Number(findingOf(b) === undefined));
  return sorted.map((service) => {
    const { unit, state, image, restarts, cpu, memoryBytes } = service;
    return {
      unit,
      name: printable(decodeUnit(unit).name),
      service: subjectOf(service),
      state,
      severity: findingOf(service)?.severity ?? toneOfHostService(state),
      image: printable(image),
      restarts: restarts === null ? '' : String(restarts),
      cpu: cpuText(cpu),
      memory: memoryText(memoryBytes),
    };
  });
}
