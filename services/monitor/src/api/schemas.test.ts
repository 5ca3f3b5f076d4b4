import { compileValidator } from '@starling/runtime/basics';
import { expect, it } from 'vitest';
import { monitorSchemas } from './schemas.ts';

it('the validator supports every keyword in the schemas of a full node', () => {
  for (const schema of Object.values(monitorSchemas)) expect(() => compileValidator(schema)).not.toThrow();
});
