/** The transactional histories of elle-cli, with the verdicts that its own tests expect of Elle. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { listAppend } from '../../checkers/list-append/index.ts';
import { rwRegister } from '../../checkers/rw-register/index.ts';
import { readHistory } from '../../src/formats/read.ts';
import { corpusDirectory, describeCorpus, expectedIn } from './corpora.ts';

const CHECKERS = { 'list-append': listAppend, 'rw-register': rwRegister };

/** Elle accepts these histories, although they read 3 from a register to which only 2 was written. */
const GARBAGE_READS = ['rw-register.edn', 'rw-register.json'];

const directory = corpusDirectory('elle-cli');

describeCorpus(directory, "elle-cli's histories", () => {
  const expected = Object.entries(expectedIn(directory));

  it('are all present', () => expect(expected.length).toBe(5));

  it.each(expected)('%s: %j', (file, { kind, model, valid }) => {
    const { history } = readHistory(path.join(directory, file));
    const checker = CHECKERS[kind]({ consistencyModels: [model] });
    expect(checker.check(history, { faults: [], stepsMax: 1_000_000 })).toMatchObject(
      GARBAGE_READS.includes(file) ? { valid: false, anomalies: [{ type: 'garbage-read' }] } : { valid },
    );
  });
});
