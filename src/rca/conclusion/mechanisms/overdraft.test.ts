import { expect, it } from 'vitest';
import { expectTrueMechanism } from '../../../../reports/testing/conclusion/mechanism/true-mechanism.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

const CHECK = 'SELECT n FROM t WHERE id = 4';

/** Each transfer locks the row before its debit, and ignores the balance that the lock returns. */
function overdraft({ isConcurrent, check = CHECK }) {
  const run = new ScriptedRun();
  const start = (to, balance) => run.request('transfer', { from: 4, to }).call('db', check, balance, 42);
  const finish = (transfer, balance) =>
    transfer
      .call('db', `${CHECK} FOR UPDATE`, balance, 46)
      .call('db', 'UPDATE t SET n = n - 3 WHERE id = 4', 'UPDATE 1', 48)
      .end();
  run.outsideWitness(() => {
    const early = isConcurrent ? start(2, '5') : undefined;
    finish(start(1, '5'), '5');
    finish(early ?? start(2, '2'), '2');
  });
  run.request('read').call('db', 'SELECT n FROM t', '-1').end();
  return run;
}

const explained = (run, account = 4) => run.explain('negative-balance', { accounts: [[account, -1]] });

it('names the balance that a transfer read before a concurrent debit', () => {
  expect(explained(overdraft({ isConcurrent: true }))).toBe(
    'For transfer {from: 4, to: 2}, api got 5 from `SELECT n FROM t WHERE id = 4` (app.js:42).\n' +
      'The concurrent transfer {from: 4, to: 1} made that result stale before ' +
      '`UPDATE t SET n = n - 3 WHERE id = 4` (app.js:48) took effect.',
  );
});

it('blames no race for transfers in turn, for a locking read, or for another account', () => {
  expect(explained(overdraft({ isConcurrent: false }))).toBe(
    'For transfer {from: 4, to: 2}, api got 2 from `SELECT n FROM t WHERE id = 4` (app.js:42).\n' +
      'api went on with `UPDATE t SET n = n - 3 WHERE id = 4` (app.js:48).',
  );
  expect(explained(overdraft({ isConcurrent: true, check: `${CHECK} FOR UPDATE` }))).not.toContain('stale');
  expect(explained(overdraft({ isConcurrent: true }), 3)).not.toContain('stale');
});

it('is rejected by the oracle if the other transfer came first', () => {
  const sentence = explained(overdraft({ isConcurrent: true })).replace('got 5', 'got 2');
  const record = overdraft({ isConcurrent: false }).record();
  expect(() => expectTrueMechanism(sentence.split('\n'), record)).toThrow('is false');
});
