import { expect, it } from 'vitest';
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
  expect(explained(overdraft({ isConcurrent: true }))).toMatchSnapshot();
});

it('blames no race for transfers in turn, for a locking read, or for another account', () => {
  expect(explained(overdraft({ isConcurrent: false }))).toMatchSnapshot();
  expect(explained(overdraft({ isConcurrent: true, check: `${CHECK} FOR UPDATE` }))).not.toContain('atomic');
  expect(explained(overdraft({ isConcurrent: true }), 3)).not.toContain('atomic');
});
