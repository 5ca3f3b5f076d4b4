/** The global setup of the tests that start programs: builds whatever has changed. */
import { requireBuild } from '../../scripts/build.ts';

export const setup = (): Promise<void> => requireBuild();
