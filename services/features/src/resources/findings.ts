/** Makes one failing disk one incident, and gives one filling disk one forecast. */
import type { Finding } from '@starling/contract';
import { type GraphPart, type Need, parseSubject, subjectId } from '../base/graph/subject.js';
import { causeOf } from '../causes.js';
import { completeFinding, type FinderView } from '../finder.js';
import { conditionFindings } from '../base/conditions/findings.js';
import { timeLeftIdOf } from './share-kinds.js';

const brokenFileSystem = ['filesystem-read-only', 'mount-failing'];

/**
 * Other nodes do not know which mount points lie on which device. So the fault of a device is assumed to belong to a file
 * system of the same machine that has broken at the same time. The wait for disks may also follow from a stalled disk.
 */
export function storageGraph(view: FinderView): GraphPart {
  return {
    needsOf: ({ type, node, name }): Need[] => {
      if (type !== 'disk' || name.startsWith('/')) return [];
      const causes = name === '' ? [...brokenFileSystem, 'disk-stalled'] : brokenFileSystem;
      return conditionFindings({ ...view, nodes: view.nodes.filter(({ id }) => id === node) })
        .filter(({ cause }) => causes.includes(cause))
        .map((draft) => ({ subject: completeFinding(draft, view).about ?? subjectId('disk', node), isAssumed: true }));
    },
  };
}

/**
 * With its default threshold, `filesystem-filling` is only an early notice, because a straight line through six hours also
 * alarms about a disk that is cleaned up every night. The notice ends when the disk has a time left.
 */
export function withOneForecast(findings: readonly Finding[]): readonly Finding[] {
  const defaultThreshold = causeOf('filesystem-filling').rule?.above;
  const isNotice = ({ cause, evidence }: Finding): boolean =>
    cause === 'filesystem-filling' && evidence['threshold'] === defaultThreshold;
  if (!findings.some(isNotice)) return findings;
  const forecasts = new Set(
    findings.map(({ node, evidence }) => `${node} ${String(evidence['metric']).replace('growth="may end",', '')}`),
  );
  return findings.flatMap((finding) => {
    if (!isNotice(finding)) return finding;
    const attributes = { 'system.filesystem.mountpoint': parseSubject(finding.about ?? '').name };
    const timeLeft = timeLeftIdOf({ name: 'system.filesystem.utilization', attributes });
    return forecasts.has(`${finding.node} ${timeLeft}`) ? [] : { ...finding, isQuiet: true };
  });
}
