/** `npm start`: installs and builds what is missing, then starts the demo. Takes its options: `npm start -- --nodes 20`. */
import { requireBuild } from './build.ts';
import { requirePackages } from './setup.ts';

requirePackages();
await requireBuild();
const bundle = new URL('../services/cli/dist/bundle.js', import.meta.url);
const { main } = (await import(bundle.href)) as typeof import('../services/cli/src/main.ts');
process.exitCode = await main(['demo', ...process.argv.slice(2)]);
