/** A fixed seed for all properties, so that runs are reproducible. STARLING_TEST_PROPERTY_SEED changes it. */
import * as fc from 'fast-check';
import { repetitions } from './repetitions.ts';

fc.configureGlobal({ seed: Number(process.env['STARLING_TEST_PROPERTY_SEED'] ?? 1), numRuns: repetitions(100) });
