/** Shrinks a failing scenario, and prints it as a test. */
import { judge, type Property } from './judge.ts';
import { play, type PlayOptions, type Run, type Scenario } from './scenario.ts';
import { systemOf } from './system.ts';

/** Removes steps, repairs and parts of the system, one at a time, for as long as the property is still violated. */
export async function shrink(scenario: Scenario, property: Property, options?: PlayOptions): Promise<Scenario> {
  for (const candidate of simplerScenarios(scenario)) {
    const { violations } = judge(await play(candidate, options));
    if (violations.some((violation) => violation.property === property)) return shrink(candidate, property, options);
  }
  return scenario;
}

function* simplerScenarios(scenario: Scenario): Generator<Scenario> {
  const { steps, parts } = scenario;
  for (const step of steps) yield { ...scenario, steps: steps.filter((other) => other !== step) };
  // Some faults of a cluster can be noticed only by a check.
  const optional = parts.filter((part) => !['kubernetes', 'check', 'nginx', 'traefik'].includes(part));
  const withoutParts = optional.map((part) => ({ ...scenario, parts: parts.filter((other) => other !== part) }));
  yield* withoutParts.filter(hasAllTargets);
}

function hasAllTargets({ parts, steps }: Scenario): boolean {
  const { hosts, services } = systemOf(parts);
  const targets = ['all', 'latest', 'webhook.example', 'pager.example', ...hosts, ...services.map(({ id }) => id)];
  return steps.every(({ act, on }) => {
    if (act === 'failover' && !parts.includes('replica')) return false;
    if (act === 'switch-colour' && !parts.includes('blue-green')) return false;
    if (act === 'pause-namespace') return targets.some((id) => id.startsWith(`${on}/`));
    if (act === 'reject-requests' || act === 'roll-out-errors')
      return parts.includes('check') || parts.includes('deep-probes');
    return targets.includes(on.split(':')[0] ?? on);
  });
}

export function testOf({ seed, parts, steps, end, senders, circumstance }: Scenario): string {
  const literal = (value: unknown): string =>
    JSON.stringify(value, null, 1)
      .replaceAll(/"(\w+)":/g, '$1:')
      .replaceAll('"', "'")
      .replaceAll(/\s+/g, ' ');
  return [
    `it('the chat gets the truth about seed ${seed}', () =>`,
    '  expectRightAnswers({',
    `    seed: ${seed},`,
    `    parts: ${literal(parts)},`,
    '    steps: [',
    ...steps.map((step) => `      ${literal(step)},`),
    '    ],',
    `    end: ${end},`,
    ...(senders === undefined ? [] : [`    senders: ${senders},`]),
    ...(circumstance === undefined ? [] : [`    circumstance: '${circumstance}',`]),
    '  }));',
  ].join('\n');
}

/** Returns the steps that took place, the harm and the messages, in the order of time. */
export function describeRun({ system, deeds, harms, messages, startMs }: Run): string {
  const second = (atMs: number): number => Math.round((atMs - startMs) / 1_000);
  const events = [
    ...deeds.map(({ fromMs, step: { act, on, until } }) => ({
      atMs: fromMs,
      text: `step  ${act} ${on}${until === undefined ? '' : `, until ${until} s`}`,
    })),
    ...harms
      .filter(({ service }) => system.entrances.includes(service))
      .map(({ service, share, cutSets, fromMs, toMs }) => {
        const reasons = cutSets.map((cutSet) => cutSet.join(' and ')).join(', or ');
        return {
          atMs: fromMs,
          text: `harm  ${service} fails ${Math.round(100 * share)} % until ${second(toMs)} s, through ${reasons}`,
        };
      }),
    ...messages.map(({ atMs, text }) => ({ atMs, text: `chat  ${text.split('\n').slice(0, -1).join(' | ')}` })),
  ];
  events.sort((a, b) => a.atMs - b.atMs);
  return events.map(({ atMs, text }) => `${String(second(atMs)).padStart(5)} s  ${text}`).join('\n');
}
