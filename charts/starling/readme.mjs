/** Generates README.md from readme.tpl.md and the comments in values.yaml. With `--verify`, exits with 1 if README.md is out of date. */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isMap, parseDocument } from 'yaml';

const beside = (name) => fileURLToPath(new URL(name, import.meta.url));

/** One row for each value with a "# -- " comment. Throws for a leaf without one. */
function rows(map, path) {
  return map.items.flatMap((pair, position) => {
    const name = [...path, pair.key.value];
    // The parser attaches the comment of the first key to the map.
    const comment = pair.key.commentBefore ?? (position === 0 ? map.commentBefore : undefined);
    const text = comment
      ?.split('\n')
      .map((line) => line.trim())
      .find((line) => line.startsWith('-- '))
      ?.slice(3);
    if (text === undefined && isMap(pair.value) && pair.value.items.length > 0) return rows(pair.value, name);
    if (text === undefined) throw new Error(`values.yaml: ${name.join('.')} has no "# -- " comment`);
    const standard = JSON.stringify(pair.value.toJSON());
    return [`| \`${name.join('.')}\` | \`${standard.replaceAll('|', '\\|')}\` | ${text.replaceAll('|', '\\|')} |`];
  });
}

/**
 * Returns the example of the common values, with which values.yaml begins.
 * @returns {string}
 */
function commonValues() {
  const [example = ''] = /(?:^# {3}.*\n)+/m.exec(readFileSync(beside('values.yaml'), 'utf8')) ?? [];
  return example.replaceAll(/^# {3}/gm, '').trimEnd();
}

export function readme() {
  const table = rows(parseDocument(readFileSync(beside('values.yaml'), 'utf8')).contents, []);
  const frame = readFileSync(beside('readme.tpl.md'), 'utf8').replace(
    '{{common}}',
    () => `\`\`\`yaml\n${commonValues()}\n\`\`\``,
  );
  return frame.replace('{{values}}', () =>
    ['| Value | Default | Meaning |', '| --- | --- | --- |', ...table].join('\n'),
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const wanted = readme();
  if (!process.argv.includes('--verify')) writeFileSync(beside('README.md'), wanted);
  else if (readFileSync(beside('README.md'), 'utf8') !== wanted) {
    process.stderr.write('charts/starling/README.md is out of date: node charts/starling/readme.mjs\n');
    process.exit(1);
  }
}
