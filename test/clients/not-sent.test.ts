/** An operation that the client chose not to send says nothing about the system. */
import { expect, it } from 'vitest';
import { answered } from '../../checkers/answered.ts';
import { contextOf, historyOf } from '../../checkers/testing/history.ts';
import { unbroken } from '../../checkers/unbroken.ts';
import { clientRequests } from '../../src/core/liveness/requests.ts';

const ops = (count, first, outcome, error) =>
  Array.from({ length: count }, (_, i) => first + i).map((n) => ({
    process: n,
    f: 'update',
    fromMs: n,
    toMs: n + 1,
    outcome,
    error,
  }));
const UNSENT = [...ops(1, 1, 'ok'), ...ops(100, 10, 'fail', 'not-sent')];

it('it does not count against the system', () => {
  expect(clientRequests(historyOf(UNSENT))).toHaveLength(1);
  expect(unbroken({ faults: [], graceMs: 0 }).check(historyOf(UNSENT), contextOf()).valid).toBe(true);
});

it('it does not dilute the share of timeouts', () => {
  const history = historyOf([...UNSENT, ...ops(10, 200, 'info', 'timeout')]);
  expect(answered().check(history, contextOf()).anomalies[0].message).toContain('10 of 11 operations');
});
