/** Compares the checker of resources with brute force, on servers that are correct, weak or defective. */
import fc from 'fast-check';
import { WEAKER_PROMISES, type WeakerPromise } from '../../../src/index.ts';
import { type Fuzzer, fuzzer } from '../../testing/fuzzer.ts';
import { contextOf } from '../../testing/history.ts';
import { onlyOps } from '../../testing/witness.ts';
import { resources } from '../index.ts';
import { isValidByBruteForce } from './reference.ts';
import { type Simulation, simulatedHistory } from './simulated-history.ts';

interface Case extends Simulation {
  readonly accept: readonly WeakerPromise[];
}

const promises = fc.subarray([...WEAKER_PROMISES]);

function difference(sample: Case): string | undefined {
  const { accept, weaknesses, defectRatio } = sample;
  const history = simulatedHistory(sample);
  const { valid, summary, anomalies, examined } = resources({ accept }).check(history, contextOf());
  if (valid === 'unknown' && examined?.count !== 0) return summary;
  if (isValidByBruteForce(history, accept) === (valid === false)) return `the reference denies: ${summary}`;
  if (valid === false && defectRatio === 0 && weaknesses.every((each) => accept.includes(each)))
    return `the server keeps its promises, but: ${summary}`;
  const advised = /accept: \[(.*)\]/.exec(summary)?.[1]?.split(', ') as WeakerPromise[] | undefined;
  if (valid === false && advised && !isValidByBruteForce(history, advised)) return `wrong advice: ${summary}`;
  const unproven = anomalies.find(({ ops }) => isValidByBruteForce(onlyOps(history, ops), accept));
  return unproven && `the witness ${unproven.ops} is valid by itself: ${unproven.message}`;
}

export function resourcesFuzzer(accept: fc.Arbitrary<readonly WeakerPromise[]>): Fuzzer {
  return fuzzer<Case>({
    name: 'resources',
    about: 'The verdict, the witnesses and the advised promises, against every order of all operations.',
    cases: fc.record({
      seed: fc.noBias(fc.nat()),
      ops: fc.integer({ min: 3, max: 12 }),
      clients: fc.integer({ min: 1, max: 3 }),
      opsPerRecord: fc.constantFrom(3, 8),
      infoRatio: fc.constantFrom(0, 0.2),
      defectRatio: fc.constantFrom(0, 0.05, 0.12),
      weaknesses: promises,
      accept,
    }),
    history: simulatedHistory,
    disagreement(sample) {
      const found = difference(sample);
      return found && [found, ...[...simulatedHistory(sample)].map((op) => JSON.stringify(op))].join('\n');
    },
  });
}

export default resourcesFuzzer(promises);
