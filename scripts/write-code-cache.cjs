/** Runs a bundle with `--help`, which loads its modules, and saves the compiled code: `write-code-cache.cjs <bundle.cjs>`. */
const bundle = require(process.argv[2]);

process.argv.splice(2, 1, '--help');
bundle.writeCodeCacheAtExit();
// The servers run when they are loaded. The command has a function `main`.
void bundle.load().main?.(['--help']);
