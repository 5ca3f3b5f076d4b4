/** The global setup of the tests that start only nodes. The other bundles would delay `npm test`. */
import { requireBuild } from '../../scripts/build.ts';

export const setup = (): Promise<void> => requireBuild(['services/node']);
