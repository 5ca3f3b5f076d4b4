/** Groups the metrics of a node as an operator thinks of a machine. */
import { isOwnMetric } from '@starling/contract';

const groups: readonly { readonly title: string; readonly pattern: RegExp }[] = [
  { title: 'CPU', pattern: /^(system\.cpu|starling\.(pressure|process)\.cpu)\b/ },
  { title: 'Memory', pattern: /^(system\.(memory|paging)|starling\.(pressure\.memory|memory))\b/ },
  { title: 'Disks', pattern: /^(system\.(filesystem|disk)|starling\.(pressure\.io|filesystem|disk|raid))\b/ },
  { title: 'Network', pattern: /^(system|starling)\.network\b/ },
  { title: 'Sources', pattern: /^starling\.(source|series|user_series)\b/ },
  { title: 'System', pattern: /^(system|hw|starling)\./ },
];
const itself = 'Starling itself';
const own = 'Own metrics';

/** The groups that are not empty, in order. Metrics that users added come first: they were added for a reason. */
export function groupMetrics<Metric extends { readonly name: string }>(
  metrics: readonly Metric[],
): { readonly title: string; readonly metrics: readonly Metric[] }[] {
  const titleOf = ({ name }: Metric) =>
    isOwnMetric(name) ? own : (groups.find(({ pattern }) => pattern.test(name))?.title ?? itself);
  return [own, ...groups.map(({ title }) => title), itself].flatMap((title) => {
    const members = metrics.filter((metric) => titleOf(metric) === title);
    return members.length === 0 ? [] : [{ title, metrics: members }];
  });
}
