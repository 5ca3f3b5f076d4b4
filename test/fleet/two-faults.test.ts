/** Two unrelated faults that begin together stay two incidents. */
import { it } from 'vitest';
import { runsEverything } from '../support/repetitions.ts';
import { expectOneMessageEach, firstSeed, otherFaults, shopFaults, wideFaults } from './shop-faults.ts';

/** The single faults in causes.test.ts have the seeds before this seed. */
const seedOfFirstPair = firstSeed + shopFaults.length + otherFaults.length + wideFaults.length;

const pairs = shopFaults.map((fault, i) => {
  const faults = [fault, ...otherFaults.slice((firstSeed + i) % 2).slice(0, 1)];
  return [faults.map(({ name }) => name).join(' and '), faults, seedOfFirstPair + i] as const;
});

// The gate has one pair for each of the other faults.
it.each(runsEverything ? pairs : pairs.slice(0, otherFaults.length))(
  'each fault is one message with its own victims if %s',
  (_title, faults, seed) => expectOneMessageEach(faults, seed),
);
