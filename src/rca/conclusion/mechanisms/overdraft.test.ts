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

/** All transfers read the balance first. `amounts` are their changes of account 4, in the order of effect. */
function race(amounts, { creditsFirst = false } = {}) {
  const run = new ScriptedRun();
  const change = (transfer, id, amount) =>
    transfer.call('db', `UPDATE t SET n = n ${amount} WHERE id = ${id}`, 'UPDATE 1', 48);
  run.outsideWitness(() => {
    // The order of the requests is not that of their effects.
    const transfers = amounts.toReversed().map((amount) => {
      const value = amount.startsWith('-') ? { from: 4, to: 1 } : { from: 1, to: 4 };
      const request = run.request('transfer', { ...value, amount: Number(amount.slice(2)) });
      return request.call('db', CHECK, '10', 42);
    });
    for (const [i, transfer] of transfers.toReversed().entries()) {
      if (creditsFirst) change(transfer, 1, amounts[i].replace('-', '+'));
      change(transfer, 4, amounts[i]).end();
    }
  });
  run.request('read').call('db', 'SELECT n FROM t', '-2').end();
  return explained(run);
}

const citedChanges = (conclusion) => [...conclusion.matchAll(/n = n (. \d+)/g)].map((match) => match[1]);

it.each([[['- 4', '- 3', '- 5']], [['+ 1', '- 6', '- 7']], [['- 6', '+ 1', '- 7']]])(
  'cites every write that the last debit has missed, so that the amounts add up: %j',
  (amounts) => expect(citedChanges(race(amounts))).toEqual(amounts),
);

it('does not cite a deposit after the overdraft, or the credits of the debits', () => {
  expect(citedChanges(race(['- 6', '- 7', '+ 1']))).toEqual(['- 6', '- 7']);
  expect(citedChanges(race(['- 5', '- 7'], { creditsFirst: true }))).toEqual(['- 5', '- 7']);
});

it('counts the missed writes that it does not cite', () => {
  const conclusion = race(['- 1', '- 2', '- 3', '- 4', '- 5', '- 6', '- 7']);
  expect(citedChanges(conclusion)).toEqual(['- 1', '- 2', '- 3', '- 4', '- 7']);
  expect(conclusion).toContain('2 more writes to that data also came between the check and its write');
});

it('cites a debit whose rival had read the balance before an earlier debit', () => {
  const run = new ScriptedRun();
  const start = (to, balance) => run.request('transfer', { from: 4, to }).call('db', CHECK, balance, 42);
  const debit = (transfer, amount) =>
    transfer.call('db', `UPDATE t SET n = n - ${amount} WHERE id = 4`, 'UPDATE 1', 48).end();
  run.outsideWitness(() => {
    const [first, second] = [start(1, '10'), start(2, '10')];
    debit(first, 4);
    const third = start(3, '6');
    debit(second, 3);
    debit(third, 5);
  });
  run.request('read').call('db', 'SELECT n FROM t', '-2').end();
  expect(explained(run)).toMatch(/got 6 .*n - 3.*n - 5/s);
});
