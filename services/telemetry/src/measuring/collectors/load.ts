import type { Files } from '../../machine/files.ts';
import type { Collector } from '../collector.ts';
import { platform } from '../platform.ts';
import { parseNumber, type ReadText, words } from '../../machine/proc.ts';
import { gauge, rounding } from '../reading.ts';

const { hundredth, whole } = rounding;
const averages = [
  gauge('system.cpu.load_average.1m', '{thread}', hundredth),
  gauge('system.cpu.load_average.5m', '{thread}', hundredth),
  gauge('system.cpu.load_average.15m', '{thread}', hundredth),
];
const uptime = gauge('system.uptime', 's', whole);
const processCount = gauge('system.process.count', '{process}', whole);
const threadCount = gauge('starling.thread.count', '{thread}', whole);
const openFiles = gauge('starling.open_file.count', '{file}', whole);

export const load: Collector = {
  name: 'load',
  description: 'Load averages, uptime, and the numbers of processes, threads and open files',
  speed: 'slow',
  open:
    ({ read, list }) =>
    () => {
      const text = read('/proc/loadavg');
      const loads = text === '' ? platform.loadAverages() : words(text).slice(0, 3).map(parseNumber);
      return [
        ...averages.map((metric, i) => ({ metric, value: loads[i] })),
        { metric: uptime, value: parseNumber(words(read('/proc/uptime'))[0]) ?? platform.uptimeSeconds() },
        { metric: processCount, value: countProcesses(read, list) },
        { metric: threadCount, value: parseNumber(words(text)[3]?.split('/')[1]) },
        { metric: openFiles, value: parseNumber(words(read('/proc/sys/fs/file-nr'))[0]) },
      ];
    },
};

/** Undefined when this process may not see the processes of other users. */
function countProcesses(read: ReadText, list: Files['list']): number | undefined {
  const processes = list('/proc').filter((name) => /^\d+$/.test(name));
  if (processes.includes('1')) return processes.length;
  const isRestricted = / - proc \S+ \S*\bhidepid=(?:[24]|invisible|ptraceable)\b/.test(read('/proc/self/mountinfo'));
  return processes.length === 0 || isRestricted ? undefined : processes.length;
}
