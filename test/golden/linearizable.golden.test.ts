/**
 * Histories of Porcupine and Knossos with their verdicts, read like any user's file. In the etcd logs, a
 * failed cas observed a different value. In Knossos' histories, failures and reads of nil carry no
 * information.
 */
import path from 'node:path';
import { expect, it } from 'vitest';
import { type LinearizableOptions, linearizable } from '../../checkers/linearizable/index.ts';
import { readHistory } from '../../src/formats/read.ts';
import type { Verdict } from '../../src/index.ts';
import { corpusDirectory, describeCorpus, expectedIn, IS_FETCHED } from './corpora.ts';

/** Knossos initializes its multi-register with zeros. */
const ZEROS = { x: 0, y: 0 };

function verdictOf(file: string, options: LinearizableOptions): Verdict {
  const { history } = readHistory(file);
  const { valid } = linearizable(options).check(history, { faults: [], stepsMax: 10_000_000 });
  // Nothing succeeded: Knossos calls such a history valid, and faultline calls it unknown.
  const isEmpty = valid === 'unknown' && ![...history].some(({ type }) => type === 'ok');
  return isEmpty ? true : valid;
}

const porcupine = corpusDirectory('porcupine');

describeCorpus(porcupine, "Porcupine's histories", () => {
  const expected = expectedIn<boolean>(porcupine);

  it('are all present', () => expect(Object.keys(expected).length).toBe(IS_FETCHED ? 108 : 66));

  it.each(Object.entries(expected))('%s: %s', (file, valid) => {
    const isEtcd = file.startsWith('etcd');
    const options = isEtcd ? { model: 'cas-register', failObserves: true } : { model: 'kv' };
    expect(verdictOf(path.join(porcupine, file), options)).toBe(valid);
  });
});

const knossos = corpusDirectory('knossos');

describeCorpus(knossos, "Knossos' histories", () => {
  const expected = expectedIn<{ model: string; valid: boolean }>(knossos);

  it('are all present', () => expect(Object.keys(expected).length).toBe(IS_FETCHED ? 121 : 61));

  it.each(Object.entries(expected))('%s: %j', (file, { model, valid }) => {
    const init = model === 'multi-register' ? { init: ZEROS } : {};
    const options = { model, nilReads: 'unknown', ...init } as const;
    expect(verdictOf(path.join(knossos, file), options)).toBe(valid);
  });
});
