/** `npm start`: installs and builds what is missing, then starts a local cluster. Takes its options: `npm start -- --nodes 20`. */
import { requireBuild, requirePackages, requireNode } from './setup.mjs';

requireNode();
requirePackages();
requireBuild();
const { main } = await import('./dist/main.js');
process.exitCode = await main(['demo', ...process.argv.slice(2)]);
