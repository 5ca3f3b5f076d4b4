/** Makes one failing disk one incident, and gives one filling disk one forecast. */
import { diskOfResource, factsOf, type Finding } from '@starling/monitor/api';
import { type GraphPart, type Need, parseSubject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { completeFinding, type FinderView } from '../../core/findings/finder.ts';
import { conditionFindings } from '../../core/rules/findings.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';

const brokenFileSystem = ['filesystem-read-only', 'mount-failing'];
const forecasts = ['running-out', 'disk-growing'];

/**
 * Other nodes do not know which mount points lie on which device. So the fault of a device is assumed to belong to a file
 * system of the same machine that has broken at the same time. The wait for disks may also follow from a stalled disk.
 */
export function storageGraph(view: FinderView): GraphPart {
  return {
    needsOf: ({ type, node, name }): Need[] => {
      if (type !== 'disk' || name.startsWith('/')) return [];
      const causes = name === '' ? [...brokenFileSystem, 'disk-stalled'] : brokenFileSystem;
      const status = nodeById(view.nodes, node);
      if (status?.conditions === undefined) return [];
      return conditionFindings({ ...view, nodes: [status] })
        .filter(({ cause }) => causes.includes(cause))
        .map((draft) => ({ subject: completeFinding(draft, view).about ?? subjectId('disk', node), isAssumed: true }));
    },
  };
}

/**
 * Gives each forecast the subject of its resource, so that the forecast and the later shortage are one incident.
 *
 * With its default threshold, `filesystem-filling` is only an early notice, because a straight line through six hours also
 * alarms about a disk that is cleaned up every night. The notice alerts once another finding confirms it, because people
 * route its released alert name. A time left that does not alert replaces the notice.
 */
export function withOneForecast(all: readonly Finding[]): readonly Finding[] {
  const defaultThreshold = kindOf('filesystem-filling').rule?.above;
  const findings = all.map((finding) =>
    forecasts.includes(finding.cause) ? { ...finding, about: forecastSubjectOf(finding) } : finding,
  );
  const confirmed = new Set(
    findings.flatMap(({ cause, about }) => (kindOf(cause).covers?.includes('filesystem-filling') ? about : [])),
  );
  const growing = new Set(findings.flatMap(({ cause, about }) => (cause === 'disk-growing' ? about : [])));
  return findings.flatMap((finding) => {
    const { cause, about = '' } = finding;
    if (cause !== 'filesystem-filling' || factsOf(finding).threshold !== defaultThreshold || confirmed.has(about))
      return finding;
    return growing.has(about) ? [] : withQuietIf(finding, { 'default-threshold': true });
  });
}

/** The table of causes takes every resource for a limit. This function reads the names that share-kinds.ts gives. */
function forecastSubjectOf({ node, about = '' }: Finding): SubjectId {
  const resource = parseSubject(about).name;
  if (resource === 'memory' || resource === 'swap space') return subjectId('memory', node);
  const disk = diskOfResource(resource);
  return disk === undefined ? about : subjectId(disk.isInodes ? 'inodes' : 'disk', node, disk.name);
}
