import { expect, it } from 'vitest';
import type { Completion, Invocation } from '../src/index.ts';
import effects from './effects.ts';
import { checkHistory, OPTIONS, runAgainst } from './testing/run-workload.ts';

/** A ledger that deduplicates ids, and may be set to forget some. */
function ledger({ loses = 0, forgets = 0 } = {}) {
  const accepted: number[] = [];
  const known = new Set<number>();
  let count = 0;
  return ({ f, value }: Invocation): Completion => {
    if (f === 'effects') return { type: 'ok', value: accepted.slice() };
    const id = value as number;
    count++;
    const isAgain = known.has(id) && !(forgets > 0 && count % forgets === 0);
    if (!isAgain && !(loses > 0 && count % loses === 0)) accepted.push(id);
    known.add(id);
    return { type: 'ok', value };
  };
}

function verdictOf(bugs: { loses?: number; forgets?: number }) {
  const { valid, results } = checkHistory(effects, runAgainst(effects, ledger(bugs)));
  const { anomalies } = results['exactly-once']!;
  return { valid, types: [...new Set(anomalies.map(({ type }) => type))], results };
}

it('passes a ledger that deduplicates ids', () => {
  const { valid, results } = verdictOf({});
  expect(valid).toBe(true);
  expect(results['exactly-once']!.summary).toMatch(
    /^1\d\d\d submissions acknowledged: each took effect once/,
  );
});

it('finds effects that are lost', () => {
  expect(verdictOf({ loses: 50 })).toMatchObject({ valid: false, types: ['lost-effect'] });
});

it('finds retries that take effect again', () => {
  expect(verdictOf({ forgets: 10 })).toMatchObject({ valid: false, types: ['duplicated-effect'] });
});

it('finds a failed operation that took effect', () => {
  const correct = ledger();
  let count = 0;
  const faulty = (op: Invocation): Completion => {
    const completion = correct(op);
    return op.f === 'submit' && ++count % 40 === 0 ? { type: 'fail', error: 'unavailable' } : completion;
  };
  const { valid, results } = checkHistory(effects, runAgainst(effects, faulty));
  expect(valid).toBe(false);
  expect(results['exactly-once']!.anomalies[0]!.type).toBe('aborted-effect');
});

it('submits no id twice without repeats', () => {
  const submitted: unknown[] = [];
  const respond = ({ f, value }: Invocation): Completion => {
    if (f === 'submit') submitted.push(value);
    return { type: 'ok', value: f === 'submit' ? value : submitted.slice() };
  };
  const history = runAgainst(effects, respond, { ...OPTIONS, opCount: 200, repeats: false });
  expect(new Set(submitted).size).toBe(submitted.length);
  expect(checkHistory(effects, history).results['exactly-once']!.valid).toBe(true);
});

/** The ids that the system has received, in order, and the history. */
function runWith(respond: (op: Invocation) => Completion, opCount: number) {
  const ids: number[] = [];
  const observed = (op: Invocation): Completion => {
    if (op.f === 'submit') ids.push(op.value as number);
    return respond(op);
  };
  return { ids, history: runAgainst(effects, observed, { ...OPTIONS, opCount }) };
}

it('finds the loss of any one acknowledged job, although ids are sent again', () => {
  const { history, ids } = runWith(ledger(), 60);
  const firstOutcomes = [...history].filter(({ f, type }) => f === 'submit' && /^(ok|info)$/.test(type));
  const jobs = [...new Set(ids)].filter(
    (id) => id < 10_000 && firstOutcomes.find(({ value }) => value === id)!.type === 'ok',
  );
  expect(jobs.length).toBeGreaterThan(40);
  expect(ids.length).toBeGreaterThan(new Set(ids).size);
  for (const lost of jobs) {
    const correct = ledger();
    let hasLost = false;
    const lossy = (op: Invocation): Completion => {
      if (op.f !== 'submit' || op.value !== lost || hasLost) return correct(op);
      hasLost = true;
      return { type: 'ok', value: lost };
    };
    const { anomalies } = checkHistory(effects, runWith(lossy, 60).history).results['exactly-once']!;
    expect(
      anomalies.map(({ type }) => type),
      `job ${lost}`,
    ).toEqual(['lost-effect']);
  }
});

it('retries jobs without an acknowledgment, and other ids after one and during an attempt', () => {
  const latest = new Map<unknown, string>();
  const retries = new Set<string>();
  for (const { f, type, value } of runWith(ledger(), 2000).history) {
    if (f !== 'submit') continue;
    if (type === 'invoke' && latest.has(value))
      retries.add(`${(value as number) < 10_000 ? 'job' : 'other'} after ${latest.get(value)}`);
    latest.set(value, type);
  }
  expect([...retries].filter((each) => each.startsWith('job')).sort()).toEqual([
    'job after fail',
    'job after info',
  ]);
  expect([...retries]).toEqual(expect.arrayContaining(['other after ok', 'other after invoke']));
});
