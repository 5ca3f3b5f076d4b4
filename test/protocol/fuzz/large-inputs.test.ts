/**
 * No text freezes a program: the work of each reader and text helper grows only with the length of its input. The test finds
 * these functions in the sources, gives each large invalid texts, and counts steps (steps/step-counter.mjs).
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import * as fc from 'fast-check';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { filesIn } from '../../processes/compatibility/stored-files.ts';
import { repetitions } from '../../support/repetitions.ts';

const length = 12_000;
/** The YAML library takes about 100 steps for each character. Quadratic work takes thousands. */
const maxStepsPerCharacter = 300;

interface Reader {
  /** Valid texts, which are damaged to reach the inner parts of the reader. */
  readonly samples?: readonly string[];
  /** The arguments after the text. `{ returns: value }` stands for a function. */
  readonly args?: readonly unknown[];
}

/** A function with a text as its only required parameter needs no entry, but gets better inputs from one. */
const readers: Readonly<Record<string, Reader>> = {
  addressesInHostsFile: { samples: ['192.0.2.1 web web.example # a\n'], args: ['web'] },
  describeDoubtfulLines: { samples: ['A=1\nA=2\n'], args: ['file'] },
  excerptWithout: { samples: ['<p>535 no user</p>'], args: [['user']] },
  parseDuration: { samples: ['1.5h 30 minutes'] },
  parseHeaders: { samples: ['# a\nslack X-Token: abc\n'], args: [[]] },
  parseInvitation: {
    samples: ['-----BEGIN STARLING INVITATION-----\neyJ9\n-----END STARLING INVITATION-----'],
    args: ['f'],
  },
  parseMounts: { samples: ['22 1 8:1 / /a\\040b rw shared:1 - ext4 /dev/sda1 rw\n'] },
  parsePrometheusText: { samples: ['# TYPE a gauge\na{b="c\\n",d="e"} 1.5e3 17\n'], args: [{ returns: true }] },
  parseSettingsFile: { samples: ['export A="b c" # d\nB=\'c\'\n'], args: ['file'] },
  parseSize: { samples: ['1.5 GiB'] },
  parseTarget: { samples: ['https://shop.example:8443/a?b', 'dns://192.0.2.1/shop.example?type=MX'] },
  readSince: { samples: ['2h'], args: [30, 0] },
  readLabels: { samples: ['zone=a,rack=7'] },
  readPolicy: {
    samples: [
      'x-a: &a\n  every: 5s\nchecks:\n  shop: { <<: *a, url: "http://a", contains: \'b\', on: { zone: [a, b] } } # c\nrules:\n  cpu-busy:\n    - above: 1GB\nhistory: [a]\n',
      '{ "checks": { "a": "http://a" }, /* b */ "rules": { "c": { "metric": "d", "above": 1, "where": { "e": [1] } } } }',
    ],
  },
  readRules: {
    samples: ['{ "a": { "metric": "b", "above": "1GB", "over": "5m", "text": "{c}" }, // d\n"cpu-busy": false }'],
  },
  readSinks: { samples: ['slack:https://user:pw@chat.example/a, smtp://u:p@mail.example?to=a@b.example,c@d.example'] },
  readTime: { samples: ['2027-01-11 05:31 UTC', '2 hours ago'], args: [0] },
  suggestName: { args: [['filesystem-full', 'cpu-busy']] },
  truncateText: { args: [400] },
  updateSettingsFile: { samples: ['# a\nA=1\n'], args: [{ A: '2' }] },
};

/** Returns the exported functions that are listed above, or that take one text and return a value at once. */
function findReaders(): { name: string; url: string }[] {
  const services = join(import.meta.dirname, '..', '..', '..', 'services');
  const takesOneText = /^\s*(?:text|line|header|address): string[^,]*(?:,[^,]+ = [^,]+)*,?\s*$/;
  return [
    'cli',
    'contract',
    'gateway',
    'gossip',
    'http',
    'monitor',
    'node',
    'runtime',
    'telemetry',
    'verification',
  ].flatMap((service) =>
    filesIn(join(services, service, 'src'))
      .filter((path) => /(?<!\.test|\.fixture)\.ts$/.test(path))
      .flatMap((path) => {
        const source = readFileSync(join(services, service, 'src', path), 'utf8');
        const url = pathToFileURL(join(services, service, 'src', path)).href;
        return [...source.matchAll(/^export (?:async )?function\*? (\w+)\(([^]*?)\): (\S+)/gm)]
          .filter(
            ([, name = '', parameters = '', result = '']) =>
              name in readers || (takesOneText.test(parameters) && !/^(?:void|Promise)/.test(result)),
          )
          .map(([, name = '']) => ({ name, url }));
      }),
  );
}

/** A damaged text: a start of a sample, a piece that is repeated thousands of times, and an end. `§` in the piece is a counter. */
type Damage = readonly [start: string, piece: string, end: string];

function textOf([start, piece, end]: Damage): string {
  let text = start;
  for (let count = 0; text.length < length; count++) text += piece.replace('§', String(count));
  return text + end;
}

async function damagesOf(samples: readonly string[]): Promise<Damage[]> {
  const pieces = [...' \t\n\u00a0a0é"\'\\/.,:;=#%&*-_<>[{(', '\\"', 'a ', 'a,', 'a.', ' \n', 'a§\n', '"a§":1,'];
  const damages = fc.constantFrom(...samples).chain((sample) => {
    const cut = fc.nat(sample.length);
    return fc
      .tuple(cut, cut, fc.option(fc.constantFrom(...pieces), { freq: 2 }), fc.boolean())
      .map(([from, to, piece, isCut]): Damage => {
        const part = sample.slice(Math.min(from, to), Math.max(from, to) + 1).replace(/[a-z]\b/, '$&§');
        return [sample.slice(0, from), piece ?? (part || 'a'), isCut ? '\u0001' : sample.slice(from)];
      });
  });
  // A sample gets more damages than the default text, which reaches no inner part anyway.
  const seeded = await fc.sample(fc.noBias(damages), { numRuns: repetitions(samples === defaultSamples ? 12 : 60) });
  return [...[' ', 'a', '0', '\n'].map((piece): Damage => ['a', piece, '\u0001']), ...seeded];
}

const defaultSamples = ['a=1, https://user@b.example:80/c?d "e" [f]\n2 g\n'];
const worker = new Worker(join(import.meta.dirname, 'steps', 'step-counter.mjs'));
afterAll(() => void worker.terminate());

/** Returns the damages for which the function takes too many steps. */
async function findSlow(name: string, url: string, damages: readonly Damage[]): Promise<Damage[]> {
  const limit = maxStepsPerCharacter * length;
  worker.postMessage({ name, url, texts: damages.map(textOf), args: readers[name]?.args ?? [], limit });
  const { builtInSteps, blocks } = await new Promise<{ builtInSteps: number[]; blocks: number }>((resolve, reject) =>
    worker.removeAllListeners('error').once('error', reject).once('message', resolve),
  );
  // If all texts together are within the limit of blocks, then each text is.
  if (blocks <= limit) return damages.filter((_, index) => (builtInSteps[index] ?? 0) > limit);
  if (damages.length === 1) return [...damages];
  const middle = Math.ceil(damages.length / 2);
  return [
    ...(await findSlow(name, url, damages.slice(0, middle))),
    ...(await findSlow(name, url, damages.slice(middle))),
  ];
}

const found = findReaders();

it('every listed reader exists', () => {
  expect(Object.keys(readers).filter((name) => !found.some((reader) => reader.name === name))).toEqual([]);
});

it.each(found)('$name takes few steps for each character of a large invalid text', async ({ name, url }) => {
  const slow = await findSlow(name, url, await damagesOf(readers[name]?.samples ?? defaultSamples));
  expect(slow.map((damage) => JSON.stringify(damage))).toEqual([]);
});

it.each([
  ['a loop', 'for (let a = 0; a < text.length; a++) for (let b = 0; b < a; b += 8) if (text[a] === "x") return;'],
  ['a built-in function', 'while (text !== "") text = [...text].slice(0, -1).join("");'],
  ['a regular expression', 'text.replace(/ +$/, "");'],
])('the counter notices quadratic work in %s', async (_, body) => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-steps-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'slow.mjs'), `export function slow(text) { ${body} }`);
  expect(await findSlow('slow', pathToFileURL(join(folder, 'slow.mjs')).href, [['', ' ', 'a']])).toHaveLength(1);
});

// These inputs once took quadratic work.
it.each([
  ['readPolicy', '{"checks":{', '"site-§":"http://a",', '}}'],
  ['readPolicy', 'checks:\n', '  a§: b\n', ''],
  ['readPolicy', 'rules:\n', '  cpu-bus§: false\n', ''],
  ['readPolicy', '{"rules":{', '"§":{"metric":"a","above":1},', '}}'],
  ['readPolicy', 'checks', ':', ''],
  ['readPolicy', '{"', '\\"', ''],
  ['readPolicy', 'x-a: &a {}\nhistory: [', '*a,', ']'],
  ['readPolicy', 'x-a: [', '&a§ 1,*a0,', ']'],
  ['readSinks', 'https://', 'user:pw@', ''],
])('%s takes few steps for %j with thousands of %j', async (reader, ...damage) => {
  const url = found.find(({ name }) => name === reader)?.url ?? '';
  expect(await findSlow(reader, url, [damage])).toEqual([]);
});
