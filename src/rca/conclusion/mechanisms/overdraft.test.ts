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

it('does not blame a deposit that raced with the debits', () => {
  const run = new ScriptedRun();
  const start = (from, to) => run.request('transfer', { from, to }).call('db', CHECK, '5', 42);
  const change = (transfer, amount) =>
    transfer.call('db', `UPDATE t SET n = n ${amount} WHERE id = 4`, 'UPDATE 1', 48).end();
  run.outsideWitness(() => {
    const [deposit, first, second] = [start(1, 4), start(4, 2), start(4, 3)];
    change(deposit, '+ 1');
    change(first, '- 3');
    change(second, '- 4');
  });
  run.request('read').call('db', 'SELECT n FROM t', '-1').end();
  const conclusion = explained(run);
  expect(conclusion).toMatch(/n - 3.*n - 4/s);
  expect(conclusion).not.toContain('n + 1');
});
