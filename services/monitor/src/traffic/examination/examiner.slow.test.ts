import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { Graph } from '../../core/causes/graph.ts';
import { subjectId } from '../../core/causes/subject.ts';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { servedPortsKind } from '../../records/served-ports.ts';
import { reportLimits, type ServiceReport, serviceReportsKind } from '../common/service-reports.ts';
import { Examiner } from './examiner.ts';
import { LogJudge, maxLogBytes } from './log-judge.ts';
import { maxSubjects } from './services.ts';
import { publishingTo } from '../../../../telemetry/src/records/record-publisher.fixture.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';

/**
 * Starts an examiner below a thousand failed checks. Each check needs a unit of its own on this machine, and each unit needs
 * a hundred ports on other machines. Every fifth unit logs long new errors.
 */
function startBelowThousandChecks() {
  const host = new MemoryHost();
  const { time } = host;
  const startMs = time.now().wallMs;
  const work = { samples: 0, subjects: 0, logReads: 0, logBytes: 0, records: [] as (readonly ServiceReport[])[] };
  host.files.set('/proc/net/tcp', '  sl  local_address rem_address   st\n');
  host.programs.set('ss', (args) => {
    if (args[0] === '-tnHie') work.samples++;
    return '';
  });
  const findings = Array.from({ length: 1_000 }, (_, i) => ({
    cause: 'check-down',
    about: subjectId('check', '', `app${i}`),
    since: new Date(startMs).toISOString(),
  })) as Finding[];
  const graph = new Graph({ nodes: [] }, [
    {
      needsOf: ({ type, name }) => {
        work.subjects++;
        if (type === 'check') return [{ subject: subjectId('unit', 'self', `${name}.service`) }];
        const ports = Array.from({ length: type === 'unit' ? 100 : 0 }, (_, port) => String(port + 1));
        return ports.map((port) => ({ subject: subjectId('port', name, port) }));
      },
    },
  ]);
  const machine = host.open();
  const logs = new LogJudge(machine, (unit) => ({
    mark: async () => undefined,
    read: async (fromMs, untilMs, maxBytes) => {
      work.logReads++;
      work.logBytes += maxBytes;
      const isFailing = untilMs >= startMs && /[05]\./.test(unit);
      const lines = ['one', 'two', 'six', 'ten'].map((word) => `ERROR ${word} ${untilMs} ${'is wrong '.repeat(24)}\n`);
      return new Map([['journal', { text: isFailing ? lines.join('').repeat(3) : '', spanMs: untilMs - fromMs }]]);
    },
  }));
  const context = contextOf({
    machine,
    clock: time,
    scheduler: time.scheduler,
    network: { record: <Value>(kind: unknown) => (kind === servedPortsKind ? { ports: [] } : undefined) as Value },
    publish: publishingTo((_kind, reports) => work.records.push(reports)),
  });
  const examiner = new Examiner({ ...context, findings: () => findings, graph: () => graph }, logs, true);
  /** Wakes the examiner for each check in each second, and returns the work of that time. */
  return async (seconds: number) => {
    Object.assign(work, { samples: 0, subjects: 0, logReads: 0, logBytes: 0, records: [] });
    for (let second = 0; second < seconds; second++) {
      for (let i = 0; i < findings.length; i++) examiner.wake();
      await time.advance(1_000);
    }
    return { ...work };
  };
}

it('the time, rate and size of an examination stay bounded when a thousand checks fail at once', async () => {
  const pass = startBelowThousandChecks();
  const early = await pass(300);
  // There is a sample every 10 s, the regular sample of each minute, the second sample of the examination, and the
  // two first samples of the node.
  expect(early.samples).toBeGreaterThanOrEqual(30);
  expect(early.samples).toBeLessThanOrEqual(30 + 5 + 1 + 2);
  expect(early.subjects).toBeLessThan(1.1 * maxSubjects);
  expect(early.logReads).toBeLessThanOrEqual(reportLimits.services * (early.samples + 1));
  expect(early.logBytes).toBeLessThanOrEqual(
    reportLimits.services * (maxLogBytes.baseline + maxLogBytes.excerpt * early.samples),
  );
  expect(early.records.length).toBeGreaterThan(0);
  expect(early.records.length).toBeLessThanOrEqual(early.samples);
  for (const reports of early.records) {
    expect(serviceReportsKind.encode(reports).length).toBeLessThanOrEqual(serviceReportsKind.maxBytes);
    expect(reports[0]?.errors).toHaveLength(reportLimits.lines);
  }

  await pass(20);
  // After five minutes, only the five examined units with errors are read, and only once a minute.
  expect(await pass(180)).toMatchObject({ samples: 3, logReads: 3 * 5 });
});
