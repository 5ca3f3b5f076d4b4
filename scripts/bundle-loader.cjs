/**
 * Loads the chunks of a bundle. `bundle.ts` copies this file into the `dist` folder of each service, as `bundle.cjs`.
 *
 * A chunk is compiled from V8's code cache if the build has left a cache for the chunk, and from its source otherwise.
 * Only the build writes caches. With the compile cache of Node.js instead, a node takes 2 to 7 MB more memory.
 */
const { createHash } = require('node:crypto');
const { existsSync, mkdirSync, readFileSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { Script } = require('node:vm');

const cacheFolder = join(__dirname, 'code-cache');

/** @type {Map<string, { exports: object }>} */
const modules = new Map();

/**
 * Null unless a cache will be written, because a script keeps the cache from which it was compiled in memory.
 * @type {Map<string, Script> | null}
 */
let scriptsByCachePath = null;

/**
 * V8 would accept the cache of any source of equal length, so the file name contains a hash of the source.
 * V8 rejects the cache of another version or of other V8 flags, so the hash also contains the version and the one V8
 * flag with which Starling is started.
 * @param {Buffer} source
 */
function cachePathOf(source) {
  const v8Flags = process.execArgv.filter((flag) => flag.startsWith('--max-semi-space-size'));
  const hash = createHash('sha256').update([process.version, process.arch, ...v8Flags].join(' '));
  return join(cacheFolder, hash.update(source).digest('hex'));
}

/** @param {string} filename */
function compileChunk(filename) {
  const source = readFileSync(filename);
  const cachePath = cachePathOf(source);
  const cachedData = existsSync(cachePath) ? readFileSync(cachePath) : undefined;
  const script = new Script(source.toString(), { filename, cachedData });
  scriptsByCachePath?.set(cachePath, script);
  return script;
}

/**
 * The `require` function of the chunks. The build has wrapped each chunk in a function.
 * @param {string} id
 */
function requireFromChunk(id) {
  if (!id.startsWith('./bundle-')) return require(id);
  const loaded = modules.get(id);
  if (loaded !== undefined) return loaded.exports;
  const filename = join(__dirname, id);
  const runChunk = compileChunk(filename).runInThisContext();
  const chunk = { exports: {} };
  modules.set(id, chunk);
  try {
    runChunk(chunk.exports, requireFromChunk, chunk, filename, __dirname);
  } catch (error) {
    modules.delete(id);
    throw error;
  }
  return chunk.exports;
}

/** Runs the service's `main.ts` or a further entry, and returns its exports. */
exports.load = (entry = 'main') => requireFromChunk(`./bundle-${entry}.js`);

/** Writes a cache for each chunk that is loaded from now on. A cache contains the functions that have run by the exit. */
exports.writeCodeCacheAtExit = () => {
  const scripts = (scriptsByCachePath = new Map());
  process.on('exit', () => {
    mkdirSync(cacheFolder, { recursive: true });
    for (const [cachePath, script] of scripts) writeFileSync(cachePath, script.createCachedData());
  });
};
