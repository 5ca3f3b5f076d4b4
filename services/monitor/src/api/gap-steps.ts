/** The commands that close a gap, which `starling doctor` and the web UI share. */
import type { EditInstructions } from '@starling/contract';
import { helmStep, instructionsFor, type PolicyPlace } from './edit-instructions.ts';
import { monitorStepsFor } from './printed-commands.ts';
import type { GapInfo } from './routes/coverage.ts';

const caddySteps: readonly EditInstructions[] = [
  {
    lead: 'Begin the Caddyfile with these lines, or merge them into its global options:',
    text: '{\n  metrics {\n    per_host\n  }\n}',
  },
  {
    lead: 'In a container, or with "admin off", also add this site, and do not publish its port:',
    text: ':9180 {\n  metrics\n}',
  },
];

/** Returns the commands or the lines that carry out the remedy of a gap in this installation. */
export function stepsOfGap({ reason, check }: GapInfo, place: PolicyPlace): readonly EditInstructions[] {
  const { installation = 'host' } = place;
  if (check !== undefined) return [stepOfCheck(check, place)];
  if (reason === 'no-receiver') return monitorStepsFor('changeReceivers', installation, place);
  if (reason === 'requests-need-logs') return monitorStepsFor('readLogs', installation, place);
  if (reason === 'pod-logs-off') return [helmStep(place.helmRelease, 'node.logs', true)];
  return reason === 'caddy-metrics' ? caddySteps : [];
}

export function stepOfCheck(check: NonNullable<GapInfo['check']>, place: PolicyPlace): EditInstructions {
  return instructionsFor({ action: 'add-check', name: check.name, url: check.url }, place, 'mutes');
}
