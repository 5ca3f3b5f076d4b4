/** The examples of the default rules. The real monitor judges made-up readings, and the real finder words the result. */
import type { Finding } from '@starling/monitor/api';
import { runFinders } from '../../../services/monitor/src/core/findings/finder.ts';
import { findingKinds } from '../../../services/monitor/src/core/findings/finding-kinds.ts';
import { ConditionMonitor } from '../../../services/monitor/src/core/rules/condition-monitor.ts';
import { conditionFactsKind, factsOf } from '../../../services/monitor/src/core/rules/facts.ts';
import { conditionFindings } from '../../../services/monitor/src/core/rules/findings.ts';
import type { Rule } from '../../../services/monitor/src/core/rules/rule.ts';
import { endingsKind } from '../../../services/monitor/src/host/expectations/endings.ts';
import { portUnitsKind } from '../../../services/monitor/src/host/expectations/evidence.ts';
import { withServiceFacts } from '../../../services/monitor/src/host/expectations/service-facts.ts';
import { describeResult } from '../../../services/monitor/src/machine/unit-results.ts';
import { portFaults } from '../../../services/monitor/src/records/served-ports.ts';
import { type Names, published, type Published, type Scene, since, sinceMs, viewOf } from './scene.ts';

/** What a collector reads. The default is 1 for a rule with the threshold 0, and 97.1 % for other rules. */
interface Measured {
  readonly value?: number;
  readonly unit?: string;
  readonly attributes?: Readonly<Record<string, string>>;
  readonly reason?: string;
  readonly facts?: Readonly<Record<string, string>>;
  readonly explanation?: ReturnType<typeof describeResult>;
  readonly records?: readonly Published[];
}

function measurementsOf({ service, job }: Names): Readonly<Record<string, readonly Measured[]>> {
  const unit = `${service}.service`;
  const ofPort = { attributes: { port: '6379' }, reason: 'has stopped listening' };
  const stop = { type: 'port', name: '6379', owner: service, ended: 'on-request', sinceMs } as const;
  const failed = (Result: string, ExecMainCode = '', ExecMainStatus = '0', name = unit): Measured => ({
    attributes: { unit: name },
    explanation: describeResult({ Result, ExecMainCode, ExecMainStatus }),
  });
  const ofSrv = { unit: 's', value: 10_800, reason: 'about 3 hours', facts: { volume: '/srv' } };
  const ofJob = { unit: 's', value: Date.UTC(2027, 0, 4, 3) / 1_000 };
  return {
    'bond-degraded': [{ attributes: { bond: 'bond0' }, value: 1, reason: 'eth1; 1 of 2 links are up' }],
    'certificate-expiring': [{ value: 0.2 }],
    'disk-growing': [{ ...ofSrv, attributes: { resource: 'space on /srv', growth: 'may end' } }],
    'dns-failing': [{ reason: 'no answer' }],
    'filesystem-errors': [{ value: 3 }],
    'filesystem-full': [{ value: 0.93 }, { value: 1 }],
    'gateway-certificate-expiring': [{ value: 0.2 }],
    'job-failed': [{ value: 2 }],
    'job-hanging': [ofJob],
    'job-interrupted': [ofJob],
    'job-overdue': [ofJob],
    'kernel-refusals': [{ value: 66, unit: '' }],
    'link-slowed': [{ reason: 'runs at 100 Mbit/s instead of 1 Gbit/s' }],
    'memory-errors': [{ value: 2 }],
    'memory-limit': [{ reason: 'was killed at its memory limit of 32 MiB' }],
    'mount-failing': [{ reason: 'answers with input/output errors' }],
    'mount-unusable': [{ attributes: { kind: 'mount', source: '/srv/nfs' }, reason: 'no answer within 5 s' }],
    'name-shared': [{}],
    'network-errors': [{ value: 12, unit: '/s' }],
    'notifications-failing': [{ reason: 'HTTP status 503' }],
    'port-closed': [
      ofPort,
      { ...ofPort, records: [published(endingsKind, [stop])] },
      { ...ofPort, attributes: { port: '9000' } },
    ],
    'port-gone': [ofPort],
    'port-stalled': [{ ...ofPort, facts: { fault: portFaults.rebound ?? '' } }],
    'process-limit': [{ reason: '1,024 open files' }],
    'restart-blocked': [
      {
        reason:
          '/etc/starling/certificate/tls.key is not the key of the certificate /etc/starling/certificate/tls.crt. Install the certificate and the key that were issued together.',
      },
    ],
    'running-out': [
      { ...ofSrv, attributes: { resource: 'space on /srv' } },
      { ...ofSrv, attributes: { resource: 'memory' }, facts: {} },
    ],
    'source-failed': [{ attributes: { kind: 'exporter', source: 'localhost:9187' }, reason: 'no answer within 5 s' }],
    'state-unsaved': [{ reason: 'no space left on device' }],
    'swap-thrashing': [{ value: 1_200, unit: '/s' }],
    temperature: [{ value: 92, unit: 'Cel' }],
    'unit-failed': [
      failed('signal', '2', '9'),
      failed('exit-code', '1', '7'),
      failed('timeout', '', '0', `${job}.service`),
    ],
    'unit-failed-minor': [{ attributes: { unit: 'fwupd-refresh.service' } }],
    'unit-restarting': [{ reason: '5 restarts, last result: exit-code' }],
  };
}

/** Returns the attributes that the text of a rule mentions. */
function attributesOf({ text }: Rule, { service, job }: Names): Record<string, string> {
  const all = {
    'hw.name': 'nvme0',
    'network.io.direction': 'receive',
    'system.device': 'md0',
    'system.filesystem.mountpoint': '/srv',
    consumer: `${service}.service`,
    family: 'IPv4',
    interface: 'eth0',
    job_name: job,
    limit: 'conntrack entries',
    mountpoint: '/srv',
    option: '--every',
    pool: 'tank',
    process: service,
    sink: 'slack hooks.slack.com',
    unit: `${service}.service`,
  };
  return Object.fromEntries(Object.entries(all).filter(([name]) => text.includes(`{${name}}`)));
}

export function findingsOfRules(names: Names): Finding[] {
  const measurements = measurementsOf(names);
  const ofRules = [...findingKinds].flatMap(([cause, { rule, says }]) =>
    rule === undefined || says === undefined
      ? []
      : (measurements[cause] ?? [{}]).flatMap((measured) => judge(names, cause, rule, measured)),
  );
  return [...ofRules, ...findingsAboutRules(names)];
}

function judge(names: Names, cause: string, rule: Rule, measured: Measured): Finding[] {
  const isCount = rule.above === 0;
  const { value = isCount ? 1 : 0.971, unit = isCount ? '' : '1', explanation, records = [], ...rest } = measured;
  const { attributes = attributesOf(rule, names), ...texts } = rest;
  const monitor = new ConditionMonitor({ [cause]: rule }, { explain: () => (explanation ? [explanation] : []) });
  const metric = { name: rule.metric, attributes, unit, type: 'gauge', exponent: 0 } as const;
  const steps = 60;
  const valueAt = (step: number): number => {
    if (rule.measure === 'increase') return step < steps - 1 ? 0 : value;
    return rule.measure === 'forecast' ? 0.5 + (0.3 * step) / steps : value;
  };
  const stepMs = (1_200 * (rule.overSeconds ?? 60)) / steps;
  for (let step = 0; step <= steps; step++) {
    const atMs = sinceMs - (steps - step) * stepMs;
    monitor.update([{ metric, value: valueAt(step), ...texts }], true, { monotonicMs: atMs, wallMs: atMs });
  }
  const units = published(portUnitsKind, [{ port: '6379', unit: `${names.service}.service` }]);
  return findingsOfMonitor(names, monitor, [...records, units]);
}

/** A rule of a user fires, loses its values, or fires too often for one record. The rules file has mistakes. */
function findingsAboutRules(names: Names): Finding[] {
  const { job } = names;
  const rule = { metric: 'queue_length', above: 100, expectsValues: true, text: 'The queue holds {value} orders' };
  const monitorAfter = (...seriesCounts: number[]): ConditionMonitor => {
    const monitor = new ConditionMonitor({ [job]: rule });
    for (const [step, length] of seriesCounts.entries()) {
      const readings = Array.from({ length }, (_, queue) => ({
        metric: {
          name: rule.metric,
          attributes: { queue: String(queue) },
          unit: '',
          type: 'gauge',
          exponent: 0,
        } as const,
        value: step === 0 && seriesCounts.length > 1 ? 0 : 250,
      }));
      monitor.update(readings, true, { monotonicMs: step * 900_000, wallMs: sinceMs + step * 900_000 });
    }
    return monitor;
  };
  const withNotices = new ConditionMonitor({});
  withNotices.setNotices([
    { id: 'rules-invalid', text: '', facts: { value: 'line 3 lacks a comma' } },
    { id: `rule-doubtful:${job}`, text: '', facts: { value: 'its threshold can never be reached', rule: job } },
  ]);
  withNotices.update([], true, { monotonicMs: 0, wallMs: sinceMs });
  return [
    ...[monitorAfter(1), monitorAfter(1, 0, 0), withNotices].flatMap((monitor) => findingsOfMonitor(names, monitor)),
    ...findingsOfMonitor(names, monitorAfter(20)).filter(({ cause }) => cause === 'more-conditions'),
  ];
}

function findingsOfMonitor(names: Names, monitor: ConditionMonitor, records: Scene['records'] = []): Finding[] {
  const { current } = monitor.save();
  const conditions = current.map(({ id, severity, text, metric, value, threshold }) => ({
    id,
    severity,
    text,
    metric,
    value,
    threshold,
    since,
  }));
  const view = viewOf(names, {
    machine: { conditions },
    records: [...records, published(conditionFactsKind, factsOf(current))],
  });
  return withServiceFacts(runFinders([conditionFindings], view), view);
}
