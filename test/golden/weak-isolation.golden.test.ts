/**
 * Histories of AWDIT and IsoVista with known verdicts. Each AWDIT directory is named after the strongest
 * level that its files satisfy, so each file has a verdict for all three levels.
 */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { causal } from '../../checkers/causal/index.ts';
import { readAtomic } from '../../checkers/read-atomic/index.ts';
import { readCommitted } from '../../checkers/read-committed/index.ts';
import { readHistory } from '../../src/formats/read.ts';
import { corpusDirectory, describeCorpus } from './corpora.ts';

const LEVELS = { 'read-committed': readCommitted(), 'read-atomic': readAtomic(), causal: causal() };

function verdicts(file: string) {
  const { history, realtime } = readHistory(file);
  expect(realtime).toBe(false);
  const context = { faults: [], stepsMax: 1_000_000, realtime };
  return Object.values(LEVELS).map((checker) => checker.check(history, context).valid);
}

/** By directory: which levels hold, weakest first. */
const AWDIT: Readonly<Record<string, readonly boolean[]>> = {
  none: [false, false, false],
  'read-committed': [true, false, false],
  'read-atomic': [true, true, false],
  causal: [true, true, true],
};

const ISOVISTA: Readonly<Record<string, readonly boolean[]>> = {
  'pg_ser_bug.txt': [true, true, true],
  'dgraph_si.txt': [true, true, false],
  'yugabyte_tcc.txt': [true, false, false],
};

const awdit = corpusDirectory('awdit');
describeCorpus(awdit, "AWDIT's histories", () => {
  it.each(Object.entries(AWDIT))('satisfy %s and nothing stronger', (directory, expected) => {
    const all = readdirSync(path.join(awdit, directory), { recursive: true }).map(String);
    const files = all.filter((file) => file.endsWith('.txt')).sort();
    expect(files.length).toBeGreaterThan(0);
    const found = files.map((file) => [file, verdicts(path.join(awdit, directory, file))]);
    expect(found).toEqual(files.map((file) => [file, expected]));
  });
});

const isovista = corpusDirectory('isovista');
describeCorpus(isovista, "IsoVista's histories", () => {
  it.each(Object.entries(ISOVISTA))('%s', (file, expected) => {
    expect(verdicts(path.join(isovista, file))).toEqual(expected);
  });
});
