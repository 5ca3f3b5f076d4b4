/** The error responses that the monitor adds to the problems of the contract. */
import { ProblemError } from '@starling/contract';

export const monitorProblems = {
  'unknown-incident': { status: 404, title: 'Incident not found' },
  'unknown-check': { status: 404, title: 'Check not found' },
  'unknown-silence': { status: 404, title: 'Silence not found' },
  'unknown-expectation': { status: 404, title: 'Expectation not found' },
  'edit-conflict': { status: 409, title: 'Changed by somebody else' },
  'silence-rejected': { status: 409, title: 'Silence not accepted' },
  'note-rejected': { status: 409, title: 'Note not accepted' },
  'policy-rejected': { status: 409, title: 'Policy not accepted' },
  'retirement-rejected': { status: 409, title: 'Retirement not accepted' },
  'trial-rejected': { status: 409, title: 'Trial of a check not accepted' },
  'page-rejected': { status: 409, title: 'Address of the web UI not accepted' },
} as const;

/** Returns the error that refuses a request. `detail` states what is wrong and how to fix it. */
export function monitorProblem(name: keyof typeof monitorProblems, detail: string): ProblemError {
  return new ProblemError({ name, ...monitorProblems[name] }, detail);
}
