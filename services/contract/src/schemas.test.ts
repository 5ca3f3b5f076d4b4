import { expect, it } from 'vitest';
import { compileValidator, schemas } from './index.ts';

it('the validator supports every keyword in the schemas of the API', () => {
  for (const schema of Object.values(schemas)) expect(() => compileValidator(schema)).not.toThrow();
});
