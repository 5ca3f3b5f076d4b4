import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { type ChangeFacts, noDetails } from '../../records/kubernetes/declared-change.ts';
import { fact, type WorkloadReport } from '../../records/kubernetes/workloads-record.ts';
import { changesOfObject } from './cluster-changes.ts';
import { GoodProbes } from './good-probes.ts';
import { quoteWord } from './shell-command.ts';
import { wayBackOf } from './way-back.ts';

const minuteMs = 60_000;
const probes = new GoodProbes([[{ firstMs: 0, lastMs: 10 * minuteMs + 5_000, maxPauseMs: minuteMs }]]);
const rollout = {
  ...noDetails,
  type: 'rollout',
  kind: 'Deployment',
  undo: 'rollout',
  argument: '',
  manager: 'kubectl-set',
} as const;
const image = {
  field: 'the image of app',
  container: 'app',
  edit: 'replaced',
  from: 'ghcr.io/us/blog:1',
  to: 'ghcr.io/us/blog:2',
  isMasked: false,
} as const;

function reportOf(state: WorkloadReport['state'], minute: number, change: Partial<ChangeFacts>): WorkloadReport {
  return { ...fact('blog/web', state, 'id', minute * minuteMs), facts: { change: { ...rollout, ...change } } };
}

function wayBackAfter(reports: readonly WorkloadReport[], known: GoodProbes = probes): ReturnType<typeof wayBackOf> {
  const changes = changesOfObject(reports, 'a');
  return wayBackOf(changes[0]!, changes, known);
}

it.each<[string, Partial<ChangeFacts>, string | undefined]>([
  ['is kept', { argument: '3' }, 'kubectl -n blog rollout undo deployment/web --to-revision 3'],
  ['is gone', {}, 'kubectl -n blog rollout history deployment/web'],
  [
    'is gone, and had another image',
    { fields: [image] },
    'kubectl -n blog set image deployment/web app=ghcr.io/us/blog:1',
  ],
  ['had a masked image', { fields: [{ ...image, isMasked: true }] }, 'kubectl -n blog rollout history deployment/web'],
  ['had a hidden image', { fields: [{ ...image, edit: 'hidden' }] }, 'kubectl -n blog rollout history deployment/web'],
  ['was replaced by Helm', { undo: 'helm', argument: 'apps/blog' }, 'helm -n apps history blog'],
  ['is in force again, or was replaced by a controller', { undo: '' }, undefined],
])('if the revision that worked %s, the command fits', (_case, difference, command) => {
  const reports = [
    reportOf('changed', 10, {}),
    fact('blog/web', 'ran', 'id', minuteMs),
    reportOf('replaced', 10, difference),
  ];
  expect(wayBackAfter(reports)?.command).toBe(command);
});

it('a history comes with the time of the last good probe, and says if that probe fell into a rollout', () => {
  const noteAfter = (minute: number, known?: GoodProbes): string | undefined =>
    wayBackAfter([reportOf('changed', minute, { undo: 'helm', argument: 'blog' })], known)?.note;
  expect([noteAfter(11), noteAfter(10), noteAfter(10, new GoodProbes([]))]).toEqual([
    'The last good probe was at 00:10:05 UTC.',
    'The last good probe was at 00:10:05 UTC, during the change of 00:10:00 UTC.',
    'No probe shows which state worked.',
  ]);
});

it('a history names the rollout of the last good probe, although a later rollout has replaced its report', () => {
  const ofHelm = { undo: 'helm', argument: 'blog' } as const;
  const reports = [
    reportOf('changed', 12, ofHelm),
    fact('blog/web', 'ran', 'id', minuteMs),
    reportOf('replaced', 10, ofHelm),
  ];
  expect(wayBackAfter(reports)?.note).toBe(
    'The last good probe was at 00:10:05 UTC, during the change of 00:10:00 UTC.',
  );
});

it('a scaling without a manager has an unknown author, and no way back once the workload has been scaled again', () => {
  const stop = reportOf('changed', 11, { type: 'stopped', undo: 'scale', argument: '2', manager: '' });
  expect(wayBackAfter([stop])?.note).toMatch(/^The author of the change is unknown/);
  expect(wayBackAfter([stop, fact('blog/web', 'scaled', 'from 0 to 5', 12 * minuteMs)])).toBeUndefined();
});

it('a change of a Service that has been undone has no way back', () => {
  const port = { ...image, field: 'the port', container: '', from: '80', to: '81' };
  const ofHelm = { type: 'reconfigured', kind: 'Service', undo: 'helm', argument: 'blog' } as const;
  const change = reportOf('changed', 11, { ...ofHelm, fields: [port] });
  const undo = reportOf('changed', 12, { ...ofHelm, fields: [{ ...port, from: '81', to: '80' }] });
  expect([wayBackAfter([change])?.isHistory, wayBackAfter([change, undo])]).toEqual([true, undefined]);
});

it('a state counts as good only if every failing site has passed a probe under it', () => {
  const port = [{ firstMs: 0, lastMs: 20 * minuteMs, maxPauseMs: minuteMs }];
  const site = [{ firstMs: 0, lastMs: 10 * minuteMs, maxPauseMs: minuteMs }];
  const both = new GoodProbes([port, site]);
  expect([both.passedBetween(0, 5 * minuteMs), both.passedBetween(12 * minuteMs, 15 * minuteMs)]).toEqual([
    true,
    false,
  ]);
});

it('a shell reads a quoted word as that word, and a word that cannot be quoted is rejected', () => {
  const words = ['a b', '$(echo x)', '*', '~', '=ls', 'a;b', '{a,b}', '!!', '"', '#a', 'größe', 'a=b'];
  const output = execFileSync('sh', ['-c', `printf '%s\\n' ${words.map(quoteWord).join(' ')}`], { encoding: 'utf8' });
  expect(output.trimEnd().split('\n')).toEqual(words);
  expect(['', '-rf', "a'b", 'a`b', 'a\\b', 'a\nb', 'a\u202eb'].flatMap((word) => quoteWord(word) ?? [])).toEqual([]);
});
