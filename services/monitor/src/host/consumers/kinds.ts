/** The default rules about a machine's workloads: OOM kills at a memory limit, and failed or throttled systemd units. */
import { happened, inState } from '@starling/monitor/api';
import type { FindingKinds } from '../../core/findings/finding-kind.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { statementOfFailedUnit } from './unit-statement.ts';
import { quietIf } from '../../core/findings/quiet.ts';

export const consumerKinds: FindingKinds = {
  'memory-limit': {
    class: 'machine',
    about: ['unit', 'consumer'],
    effect: 'impairs',
    covers: ['unit-restarting'],
    isFaultMetric: true,
    phrases: ['runs a workload that exceeds its memory limit', 'run workloads that exceed their memory limits'],
    meaning:
      'The kernel killed processes of a container or service that reached its own memory limit. If the kill makes a systemd unit fail, `unit-failed` reports the kill instead.',
    advice: 'Raise the memory limit of the workload, or find out why the workload grows.',
    rule: {
      metric: 'starling.memory.limit_kills',
      above: 0,
      text: '{consumer} {reason} (kills: {value})',
    },
    says: ({ machine, consumer = '', reason = '', value }) => ({
      subject: `${serviceNameOf(consumer)} on ${machine}`,
      ...happened(reason),
      figures: value === '1' ? '' : `${value} kills`,
      end: 'stays within its memory limit again',
    }),
  },
  'unit-failed': {
    class: 'machine',
    about: ['unit', 'unit'],
    effect: 'stops',
    isSymptom: true,
    isSeenAtOnce: true,
    serviceState: 'is down',
    ended: 'by-itself',
    isFaultMetric: true,
    phrases: ['has a failed systemd unit', 'have failed systemd units'],
    meaning:
      'A systemd unit has failed. A stop that somebody asked for does not count, whatever the exit status, and neither does an unnamed command under `systemd-run`. Only with `Type=notify` or `Type=dbus`, and without `ExecStop`, does an error during a stop count.',
    advice:
      'Read `systemctl status <unit>`. Restart the unit, or clear the failure with `systemctl reset-failed <unit>`.',
    rule: {
      metric: 'starling.systemd.unit_failed',
      above: 0,
      text: 'Failed systemd unit: {unit}',
    },
    says: statementOfFailedUnit,
  },
  'unit-throttled': {
    class: 'machine',
    about: ['unit', 'unit'],
    effect: 'impairs',
    isFaultMetric: true,
    phrases: ['has a throttled systemd unit', 'have throttled systemd units'],
    meaning:
      'A service has used up its `CPUQuota` nearly all the time. That is the purpose of a quota on a batch job, so the finding only explains other findings, such as a slow check.',
    advice: 'Raise or remove `CPUQuota`, unless the unit is meant to run slowly.',
    ...quietIf({ 'often-harmless': true }),
    rule: {
      metric: 'starling.systemd.unit_throttled_ratio',
      above: 0.8,
      overSeconds: 120,
      text: '{unit} was throttled by its CPU quota {value} of the time in the last {over}',
    },
    says: ({ machine, unit = '', value, over }) => ({
      subject: `${serviceNameOf(unit)} on ${machine}`,
      ...inState('throttled by its CPU quota'),
      figures: `${value} of the time within ${over}`,
      end: 'is no longer throttled',
    }),
  },
  'unit-failed-minor': {
    class: 'machine',
    about: ['unit', 'unit'],
    isFaultMetric: true,
    phrases: ['has a failed minor unit', 'have failed minor units'],
    meaning:
      'A systemd unit has failed that also fails on healthy machines: a refresh of package lists, a wait for the network, or the handler of one connection.',
    advice: 'If the unit matters, read `journalctl -u <unit>`. `systemctl reset-failed` clears the finding.',
    ...quietIf({ 'often-harmless': true }),
    rule: {
      metric: 'starling.systemd.unit_failed_minor',
      above: 0,
      text: '{unit} has failed, which is usually harmless',
    },
    says: ({ machine, unit = '' }) => ({
      subject: `${serviceNameOf(unit)} on ${machine}`,
      present: 'has failed',
      past: 'failed',
      remark: 'that is usually harmless',
      end: 'is no longer marked as failed',
    }),
  },
};
