import {
  describeIncidentSentence,
  describeIncidentTitle,
  describeLeads,
  type Finding,
  inState,
  type Lead,
} from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { completeFinding } from '../findings/finder.ts';
import { graphOf } from './graph.fixture.ts';
import { withHarmsAndLeads } from './leads.ts';

const graph = graphOf({ 'check//shop': ['check//api'], 'check//api': ['port/db/5432'] });

function findingOf(
  cause: string,
  about: string,
  subject: string,
  state: string,
  fields: Partial<Finding> = {},
): Finding {
  const statement = { subject, ...inState(state), end: 'works again' };
  const evidence = about.startsWith('check/') ? { check: subject } : {};
  const draft = {
    subject: 'db',
    id: subject,
    cause,
    severity: 'critical',
    text: state,
    about,
    statement,
    evidence,
  } as const;
  return { ...completeFinding(draft, { nameOf: String }), ...fields };
}

/** Returns the leading finding above which the checks `api` and `shop` are down. */
function incidentOf(leading: Finding, fields: Partial<Finding> = { certainty: 'certain' }): Finding {
  const victims = ['api', 'shop'].map((name) =>
    findingOf('check-down', `check//${name}`, name, 'down', { causeKey: leading.key, ...fields }),
  );
  return withHarmsAndLeads([leading, ...victims], graph)[0] ?? leading;
}

const leadOfType = (type: string): Lead => ({ type, title: type, text: type });
const closed = findingOf('port-closed', 'port/db/5432', 'postgresql', 'down');
const noisy = findingOf('service-errors', 'port/db/5432', 'postgresql', 'noisy');

it.each([
  ['shop is down, because postgresql is down', closed, { certainty: 'certain' }],
  ['shop is down, probably because postgresql is down', closed, { certainty: 'probable' }],
  ['shop is down; postgresql is noisy', noisy, { certainty: 'certain' }],
  ['shop is down; db is overloaded', findingOf('overloaded', 'machine/db/', 'db', 'overloaded'), {}],
  ['postgresql is down', closed, { isQuiet: true }],
] as const)('the title begins with the outermost alerting harm: %s', (title, leading, fields) => {
  expect(describeIncidentTitle(incidentOf(leading, fields))).toBe(title);
});

it('leads are ranked by their type, and a message always has the leading finding among its three', () => {
  const incident = incidentOf({
    ...noisy,
    leads: ['earlier-change', 'nearby', 'fault', 'wait', 'change'].map(leadOfType),
  });
  expect(incident.leads?.map(({ type }) => type).join(' ')).toBe('change wait errors fault nearby earlier-change');
  expect(describeLeads(incident)).toEqual(['1. change', '2. wait', '3. postgresql is noisy']);
  expect(describeIncidentTitle(incident)).toBe('shop is down; change');
});

it('a witnessed cause has no leads, and an earlier change is never in a title', () => {
  const leads = [leadOfType('earlier-change')];
  expect(incidentOf({ ...closed, leads })).not.toHaveProperty('leads');
  const outage = findingOf('check-down', 'check//shop', 'shop', 'down', { leads });
  expect(withHarmsAndLeads([outage], graph).map(describeIncidentTitle)).toEqual(['shop is down']);
});

it('a sentence says "because" only once', () => {
  const statement = { subject: 'db', ...inState('missing'), reason: 'it stopped answering', end: 'is back' };
  const missing = findingOf('missing', 'machine/db/', 'db', 'missing', { statement });
  expect([missing, incidentOf(missing)].map((finding) => describeIncidentSentence(finding, () => '14:20'))).toEqual([
    'db is missing because it stopped answering, since 14:20',
    'shop is down, because db is missing: it stopped answering, since 14:20',
  ]);
});

it.each([
  ['check//api', ['fault', 'wait']],
  ['port/db/6379', ['wait', 'fault']],
])('an unhealthy container ranks before a wait only if the waiting service needs it: %s', (about, types) => {
  const leads = [{ ...leadOfType('wait'), about }];
  const unhealthy = findingOf('container-unhealthy', 'port/db/5432', 'db', 'unhealthy', { leads });
  expect(incidentOf(unhealthy).leads?.map(({ type }) => type)).toEqual(types);
});
