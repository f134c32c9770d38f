/**
 * Bank: transfers between a few accounts, and reads of all accounts, which must always show the same total.
 * Accounts are few and amounts small, so that transfers conflict. Half of the operations are reads, because
 * only reads can reveal an anomaly.
 */
import { bank } from '../checkers/bank/index.ts';
import {
  type Context,
  eachThread,
  type Invocation,
  limit,
  numbersAt,
  smallerAmounts,
  type Workload,
} from '../src/index.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

export const ACCOUNTS = 8;
export const BALANCE = 10;
const AMOUNT_MAX = 5;

const READ: Invocation = { f: 'read', value: null };

function operation({ random }: Context): Invocation {
  if (random.chance(0.5)) return READ;
  const from = random.int(ACCOUNTS);
  const to = (from + 1 + random.int(ACCOUNTS - 1)) % ACCOUNTS;
  return { f: 'transfer', value: { from, to, amount: 1 + random.int(AMOUNT_MAX) } };
}

const bankWorkload: Workload = {
  name: 'bank',
  summary: 'transfers between accounts preserve the total balance in every read',
  operations: [
    {
      f: 'transfer',
      access: 'write',
      takes: '{from, to, amount}: two of the accounts 0 to 7, and an integer',
      gives: 'the same',
      doc:
        'Moves the amount from one account to the other in one transaction. Each account starts with ' +
        '10. Fails with `precondition-failed` and changes nothing if the source has insufficient funds.',
    },
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives: 'an object that maps all eight accounts to their balances',
      doc: 'Reads all accounts in one transaction. The snapshot may be stale, but must be consistent.',
    },
  ],
  generator: () => operation,
  finalGenerator: () => eachThread(limit(1, () => READ)),
  simplifiers: [smallerAmounts(numbersAt('amount'))],
  checkers: (options) => [
    bank({
      total: ACCOUNTS * BALANCE,
      accounts: Array.from({ length: ACCOUNTS }, (_, account) => String(account)),
    }),
    ...standardCheckers(options),
  ],
};

export default bankWorkload;
