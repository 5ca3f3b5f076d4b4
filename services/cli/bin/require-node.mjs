/**
 * Exits with a message when this version of Node.js cannot run Starling. This file is JavaScript, because an older version
 * cannot read TypeScript. `engines` in package.json names the same version.
 */
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(
    `Node.js 26 or newer is needed; this is ${process.versions.node}. Install a newer Node.js and try again.\n`,
  );
  process.exit(1);
}
