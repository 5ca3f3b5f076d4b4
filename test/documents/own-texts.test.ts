/** Only the decoders take apart the name of a unit, or a sentence that Starling has written itself. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';

const root = join(import.meta.dirname, '..', '..');
const folders = [...readdirSync(join(root, 'services')).map((name) => `services/${name}/src`), 'ui/src'];
const files = folders
  .filter((folder) => existsSync(join(root, folder)))
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
  )
  .filter((file) => /(?<!\.test|\.fixture)\.(?:ts|vue)$/.test(file))
  .map((file) => ({ file, source: readFileSync(join(root, file), 'utf8').replaceAll(/^ *(?:\/?\*|\/\/).*/gm, '') }));

const prefix = '(?:container|pod|guest|workload|user)';
const unitName = new RegExp(
  [
    String.raw`\.(?:startsWith|includes|split|slice|replace)\(['\x60]${prefix} ['$]`,
    String.raw`(?:[/^]|\\/\(?|\|)${prefix} [/([.\\]`,
    String.raw`\b${prefix}\\b|\\b${prefix}\\b`,
  ].join('|'),
);
const search = String.raw`\??\.(?:startsWith|endsWith|includes|split|match)\(`;
const ownSentence = new RegExp(
  String.raw`\b(?:sentence|(?:finding|cause|victim|condition|saved)\??\.text|report\.reason|(?:describe|titleOf)\w*\(\w+\))${search}`,
);

describe.each([
  {
    what: 'the name of a unit',
    pattern: unitName,
    examples: ["unit.startsWith('container ')", 'unit.replace(/^pod /, "")', String.raw`/^unit\/\w+\/container (.+)/`],
    harmless: 'return `container ${name}`;',
    decoders: ['services/contract/src/units.ts'],
  },
  {
    what: 'a sentence of Starling',
    pattern: ownSentence,
    examples: [
      "finding.text.includes('was killed')",
      "describeTitle(cause).split(' ')",
      'report.reason.endsWith(mark)',
    ],
    harmless: 'const line = `${finding.text}.`;',
    decoders: ['services/contract/src/released-texts.ts', 'services/monitor/src/records/earlier-texts.ts'],
  },
  {
    what: 'the packages of a change, or the name of the heartbeat',
    pattern: /\bsubject\.split\(', '|startsWith\('heartbeat /,
    examples: ["change.subject.split(', ')", "sink.startsWith('heartbeat ')"],
    harmless: "const subject = names.join(', ');",
    decoders: ['services/contract/src/released-texts.ts'],
  },
  {
    what: 'the reason of a closed connection',
    pattern: /(?:\/\^[(?:]*|(?:startsWith|includes)\(')(?:closed by the other side|refused here|certificate refused)/,
    examples: ['/^closed by the other side: revoked/', "reason.startsWith('refused here')"],
    harmless: 'return `closed by the other side: ${code}`;',
    decoders: ['services/telemetry/src/members/refusals.ts'],
  },
])('the search for code that takes apart $what', ({ pattern, examples, harmless, decoders }) => {
  it('finds the usual ways, and accepts code that writes a text', () => {
    expect([...examples, harmless].filter((code) => pattern.test(code))).toEqual(examples);
  });

  it('finds only the decoders', () => {
    const found = files.filter(({ source }) => pattern.test(source)).map(({ file }) => file);
    expect(found.sort(), 'Use a typed field, or else add a function to a decoder').toEqual(decoders);
  });
});
