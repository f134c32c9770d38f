/** Seeded random sequences of calls have the same results on real Linux and in the simulator. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { scaled } from '../../../tiers.ts';
import { CAN_RUN_GUESTS, Scratch, simulate, withGuests } from '../guest.ts';
import { ALL_KINDS, generate, type Kind } from './sequences.ts';

const BATCH_SIZE = scaled(40, 250);
/** More batches search for new differences, as after a change of the simulated kernel. */
const BATCH_COUNT = Number(process.env.FAULTLINE_CALL_BATCHES ?? 1);
const scratch = new Scratch();
afterAll(() => scratch.remove());

const source = readFileSync(new URL('interpreter.c', import.meta.url), 'utf8');
const program = CAN_RUN_GUESTS ? scratch.compile('interpreter', source) : '';
const lacksNamespace = CAN_RUN_GUESTS && scratch.run([program, 'real']).stderr.startsWith('unshare:');

/** The lines of each sequence. */
function resultsOf({ stdout, stderr, exit }): string[][] {
  expect({ stderr, exit }).toEqual({ stderr: '', exit: { code: 0, signal: null } });
  return stdout
    .trim()
    .split('\n\n')
    .map((text: string) => text.split('\n'));
}

/** For each sequence that differs, its calls up to the first difference. */
function differences(kind: Kind, firstSeed: number): string[] {
  const sequences = Array.from({ length: BATCH_SIZE }, (_, i) => generate(kind, firstSeed + i));
  const file = path.join(scratch.directory, 'sequences');
  writeFileSync(file, sequences.map((calls) => `\n${calls.join('\n')}\n`).join(''));
  const real = resultsOf(scratch.run([program, 'real', file]));
  const simulated = resultsOf(simulate([program, 'simulated', file]));
  expect(real.map(({ length }) => length)).toEqual(sequences.map(({ length }) => length));
  return sequences.flatMap((calls, i) => {
    const at = real[i].findIndex((result, j) => result !== simulated[i][j]);
    if (at === -1) return [];
    const lines = calls.slice(0, at + 1).map((call, j) => `${call} = ${real[i][j]}`);
    return `seed ${firstSeed + i}:\n${lines.join('\n')}, but simulated ${simulated[i][at]}`;
  });
}

const title = `random calls${lacksNamespace ? ': NOT TESTED, the host allows no network namespace' : ''}`;

describe.runIf(CAN_RUN_GUESTS && !lacksNamespace)(withGuests(title), () => {
  const firstSeeds = Array.from({ length: BATCH_COUNT }, (_, i) => 1 + i * BATCH_SIZE);
  it.each(ALL_KINDS.flatMap((kind) => firstSeeds.map((seed) => [kind, seed] as const)))(
    'have the results that they have on Linux: %s, from seed %i',
    (kind, seed) => {
      const [shortest] = differences(kind, seed).sort((a, b) => a.length - b.length);
      expect(shortest).toBeUndefined();
    },
  );
});
