/**
 * Register histories with Elle's verdicts, under each consistency model and each assumption on keys. Every
 * difference is listed here with its reason.
 */
import path from 'node:path';
import { expect, it } from 'vitest';
import { boundaryOf } from '../../checkers/lib/transactions/consistency-models.ts';
import { type RwRegisterOptions, rwRegister } from '../../checkers/rw-register/index.ts';
import { readHistory } from '../../src/formats/read.ts';
import type { CheckResult } from '../../src/index.ts';
import { corpusDirectory, describeCorpus, expectedIn } from './corpora.ts';

interface Verdict {
  readonly valid: boolean | 'unknown' | 'throws';
  readonly anomalies: readonly string[];
}

interface Expected extends Verdict {
  readonly kind: string;
  readonly not: readonly string[];
  readonly byModel: Readonly<Record<string, Verdict['valid']>>;
  readonly byKeyOption: Readonly<Record<string, Verdict>>;
}

/** Elle's default assumptions. */
const ELLES: RwRegisterOptions = { wfrKeys: false, orderedKeys: false };
const KEY_OPTIONS: Readonly<Record<string, RwRegisterOptions>> = {
  none: {},
  wfr: { wfrKeys: true },
  sequential: { sequentialKeys: true },
  linearizable: { linearizableKeys: true },
  all: { wfrKeys: true, sequentialKeys: true, linearizableKeys: true },
};

/** Elle silently accepts reads of unwritten values; they are invalid in every model. */
const GARBAGE = 'reads values that nobody wrote';
/** No transaction read another's write, but Elle reports `true` because there are real-time edges. */
const UNTESTED = 'no transaction reads what another one wrote';

const DIFFERENCES: Readonly<Record<string, string>> = {
  'rw-register--elle-.jsonl': GARBAGE,
  'rw-register--elle-internal-cases-test-good.jsonl': GARBAGE,
  'rw-register--elle-internal-cases-test-nil-read.jsonl': GARBAGE,
  'rw-register--elle-internal-cases-test-stale.jsonl': GARBAGE,
  'rw-register--elle-type-sanity.jsonl': GARBAGE,
  'rw-register--elle--2.jsonl': GARBAGE,
  'rw-register--elle--3.jsonl': GARBAGE,
  'rw-register--elle--11.jsonl': GARBAGE,
  'rw-register--elle--12.jsonl': GARBAGE,
  'rw-register--elle--13.jsonl': GARBAGE,
  'rw-register--elle--15.jsonl': GARBAGE,
  'rw-register--fuzz-leaky-3.jsonl': UNTESTED,
  'rw-register--fuzz-stale-ro-84.jsonl': UNTESTED,
  // Elle infers nothing from indeterminate writes, even if they were read and so took effect.
  'rw-register--hand-info-write-observed.jsonl': 'a write of unknown outcome was read, and then overwritten',
};

/** The same for individual assumptions on keys. */
const KEY_DIFFERENCES: Readonly<Record<string, string>> = {
  'rw-register--fuzz-stale-ro-108.jsonl linearizable': 'a write of unknown outcome was read',
};

const directory = corpusDirectory('elle');
const all = expectedIn<Expected>(directory);
const histories = Object.entries(all).filter(([, { kind }]) => kind === 'rw-register');

function check(file: string, options: RwRegisterOptions): CheckResult {
  const { history } = readHistory(path.join(directory, file));
  return rwRegister(options).check(history, { faults: [], stepsMax: 10_000_000 });
}

/** Elle was not run with process order, so its name for a -process anomaly ends in -realtime. */
function typesOf({ stats }: CheckResult): string[] {
  const { anomalyCounts } = stats as { anomalyCounts: Record<string, number> };
  return [...new Set(Object.keys(anomalyCounts).map((type) => type.replace('-process', '-realtime')))];
}

function nameOf(model: string): string {
  return model === 'strong-serializable' ? 'strict-serializable' : model;
}

describeCorpus(directory, "Elle's histories of registers", () => {
  it('are all present', () => expect(histories.length).toBe(104));

  const alike = histories.filter(([file]) => DIFFERENCES[file] === undefined);

  it.each(alike)('%s: verdict, and the weakest models that it rules out', (file, { valid, not }) => {
    const result = check(file, ELLES);
    expect(result.valid).toBe(valid);
    expect(boundaryOf(typesOf(result)).not).toEqual(not.map(nameOf));
  });

  it.each(alike)('%s: verdict under each model', (file, { byModel }) => {
    // If Elle's verdict is unknown, it saw too little or found an anomaly that it was not searching for.
    const known = Object.entries(byModel).filter(([, valid]) => valid !== 'unknown');
    const found = known.map(([model]) => [
      model,
      check(file, { ...ELLES, consistencyModels: [model] }).valid,
    ]);
    expect(found).toEqual(known);
  });

  it.each(alike)('%s: verdict under each assumption on keys', (file, { byKeyOption }) => {
    for (const [name, { valid }] of Object.entries(byKeyOption)) {
      if (valid === 'throws' || KEY_DIFFERENCES[`${file} ${name}`] !== undefined) continue;
      expect(check(file, { ...ELLES, ...KEY_OPTIONS[name] }).valid, name).toBe(valid);
    }
  });

  it.each(Object.entries(DIFFERENCES))('%s differs: %s', (file, reason) => {
    const { valid, summary, anomalies } = check(file, ELLES);
    if (reason === GARBAGE) expect(summary).toMatch(/garbage-read/);
    else if (reason === UNTESTED) expect(valid).toBe('unknown');
    else expect(anomalies.map(({ type }) => type)).toEqual(['G-single-item-realtime']);
  });

  it('by default, everything that Elle rejects is invalid, and so are stale reads', () => {
    const wrong = histories.filter(([file, { valid }]) => valid !== false && check(file, {}).valid === false);
    const stale = wrong.filter(([file]) => DIFFERENCES[file] === undefined);
    for (const [file] of histories.filter(([, { valid }]) => valid === false)) {
      expect(check(file, {}).valid, file).toBe(false);
    }
    for (const [file, { byKeyOption }] of stale) {
      const bySome = Object.entries(byKeyOption).filter(([, { valid }]) => valid === false);
      expect(bySome, file).not.toEqual([]);
    }
    expect(stale.map(([file]) => file)).toContain('rw-register--hand-stale-after-overwrite.jsonl');
  });
});
