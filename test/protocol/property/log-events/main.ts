/** Prints the score of the reader of logs for a JSON file of events (score.ts). `--all` also prints each quotation. */
import { readFileSync } from 'node:fs';
import { judgeEvent, type LogEvent, scoreEvents } from './score.ts';

const [file, option] = process.argv.slice(2);
if (file === undefined) throw new Error('Name a JSON file with a list of events.');
const events = JSON.parse(readFileSync(file, 'utf8')) as LogEvent[];
for (const [index, event] of option === '--all' ? events.entries() : [])
  console.log(`${index} ${(await judgeEvent(event)).quotations.join(' ¦ ')}`);
const score = await scoreEvents(events);
console.log(`${score.misses.join('\n')}

${score.passedDetails} of ${score.details} private details pass.
${score.explained} of ${score.errors} errors are found, and their quotations explain the fault.
${score.harmlessAsErrors} of ${score.harmless} harmless records count as errors or warnings.
${score.harmlessIfNew} further harmless records have no level, and count if they are new and repeat.`);
