/** The section `jobs` of the policy, which says what the commands under `starling job` need. */
import { fieldsOf, InvalidValue } from '../document.ts';
import { type DeclaredNeed, needsSchema, readNeeds } from '../needs.ts';
import type { PolicySection } from '../section.ts';

export interface DeclaredJob {
  readonly name: string;
  readonly needs: readonly DeclaredNeed[];
}

const maxJobs = 100;

export const jobsSection: PolicySection<readonly DeclaredJob[]> = {
  empty: [],
  schema: {
    type: ['object', 'null'],
    description: 'What the jobs of `starling job` need, by the name of the job.',
    maxProperties: maxJobs,
    additionalProperties: {
      type: 'object',
      required: ['needs'],
      additionalProperties: false,
      properties: { needs: needsSchema },
    },
  },
  read(section, report) {
    const jobs: DeclaredJob[] = [];
    report.forEachItem('job', section, (name, node) => {
      if (jobs.length === maxJobs) throw new InvalidValue(`a policy has at most ${maxJobs} jobs`, node);
      const fields = node.type === 'object' ? fieldsOf(node) : undefined;
      if (fields?.size !== 1 || !fields.has('needs'))
        throw new InvalidValue('it must have the one field "needs", such as { "needs": "database" }', node);
      jobs.push({ name, needs: readNeeds(fields.get('needs')) });
    });
    return jobs;
  },
};
