/** Faults of hardware and hypervisor that the kernel tells everybody. A healthy machine publishes none of these series. */
import type { Files } from '../../machine/files.ts';
import type { Collector } from '../collector.ts';
import { Increase, sum } from '../counters.ts';
import { parseCpuSeconds, parseNumber, words } from '../../machine/proc.ts';
import { gauge, type Measurement, rounding } from '../reading.ts';

const uncorrected = gauge('starling.memory.uncorrected_errors', '{error}', rounding.whole);
const corrected = gauge('starling.memory.corrected_errors', '{error}', rounding.whole);
const controllerFolder = '/sys/devices/system/edac/mc';
/** Amazon EC2 states the instance type as the product name. Types such as `t3.micro` are throttled by design. */
const burstableProduct = /^t\d[a-z]?\.[a-z\d]+$/;

export const hardware: Collector = {
  name: 'hardware',
  description: 'CPU time that the hypervisor withheld, errors of ECC memory, and bonds that have lost a link',
  speed: 'slow',
  open: (files) => {
    const isBurstable = burstableProduct.test(files.read('/sys/class/dmi/id/product_name').trim());
    const steal = gauge('starling.cpu.steal_ratio', '1', rounding.thousandth, isBurstable ? { burstable: 'true' } : {});
    const stolen = new Increase();
    const elapsed = new Increase();
    return async (): Promise<Measurement[]> => {
      const seconds = parseCpuSeconds(files.read('/proc/stat'));
      const stolenSeconds = stolen.next(seconds.steal);
      const elapsedSeconds = elapsed.next(
        sum([seconds.user, seconds.system, seconds.idle, seconds.iowait, seconds.steal].map((mode) => mode ?? 0)),
      );
      const share = elapsedSeconds === 0 ? 0 : Math.min(1, stolenSeconds / elapsedSeconds);
      return [
        ...(seconds.steal === undefined ? [] : [{ metric: steal, value: share, rank: 'local' } as const]),
        ...readMemoryErrors(files),
        ...(await readBonds(files)),
      ];
    };
  },
};

function countOf(metric: Measurement['metric'], value: number): Measurement {
  return { metric, value, rank: value === 0 ? 'local' : 'machine' };
}

function readMemoryErrors({ list, read }: Files): Measurement[] {
  const controllers = list(controllerFolder).filter((name) => /^mc\d+$/.test(name));
  const total = (file: string): number =>
    sum(controllers.map((name) => parseNumber(read(`${controllerFolder}/${name}/${file}`)) ?? 0));
  return controllers.length === 0
    ? []
    : [countOf(uncorrected, total('ue_count')), countOf(corrected, total('ce_count'))];
}

async function readBonds({ read, readAsync }: Files): Promise<Measurement[]> {
  const measurements: Measurement[] = [];
  for (const bond of words(read('/sys/class/net/bonding_masters')).filter((name) => name !== '')) {
    const links = words(await readAsync(`/sys/class/net/${bond}/bonding/slaves`)).filter((name) => name !== '');
    const down: string[] = [];
    for (const link of links)
      if ((await readAsync(`/sys/class/net/${link}/bonding_slave/mii_status`)) === 'down') down.push(link);
    // The lowest flag is IFF_UP. Every link of a bond that somebody has switched off is down.
    const isSwitchedOff = Number(read(`/sys/class/net/${bond}/flags`) || 1) % 2 === 0;
    const metric = gauge('starling.bond.links_down', '{link}', rounding.whole, { bond });
    const reason = `${down.join(', ')}; ${links.length - down.length} of ${links.length} links are up`;
    measurements.push({ ...countOf(metric, isSwitchedOff ? 0 : down.length), reason });
  }
  return measurements;
}
