/**
 * Transactions on PostgreSQL and MySQL. An error before COMMIT is a definite failure; a COMMIT without a
 * response is indefinite.
 */
import { messageOf } from '../../core/errors.ts';
import type { Completion } from '../../core/history/op.ts';
import type { Sql } from './connection.ts';

/** The code of an error other than a conflict that was thrown before COMMIT was sent. */
const NOT_COMMITTED = 'NOT_COMMITTED';

/** The codes with which a server rejects a statement because of a concurrent transaction. */
const CONFLICTS: readonly unknown[] = [
  // PostgreSQL: serialization failure, deadlock, lock timeout, and two inserts of one key.
  ...['40001', '40P01', '55P03', '23505'],
  // MariaDB, in the same order.
  ...['ER_CHECKREAD', 'ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT', 'ER_DUP_ENTRY'],
];

/** The definite errors of `transact`. A conflict counts as a served request, so an outage must not be one. */
export const SQL_ERRORS: Readonly<Record<string, string>> = {
  [NOT_COMMITTED]: 'unavailable',
  // At COMMIT, only these say that the transaction was rolled back.
  40001: 'txn-conflict',
  '40P01': 'txn-conflict',
  ER_LOCK_DEADLOCK: 'txn-conflict',
};

export function isConflict(error: unknown): boolean {
  return CONFLICTS.includes((error as { code?: unknown }).code);
}

/** Commits if the work is `ok`, and otherwise rolls back. `SQL_ERRORS` classifies what it throws. */
export async function transact(
  sql: Sql,
  work: () => Promise<Completion>,
  begin = 'BEGIN',
): Promise<Completion> {
  let completion: Completion;
  // BEGIN conflicts with nothing. Galera reports a lock timeout if it cannot catch up with the cluster.
  await sql.run(begin).catch(notCommitted);
  try {
    completion = await work();
  } catch (error) {
    // If this fails, the connection is gone, and the transaction with it.
    await sql.run('ROLLBACK').catch(() => notCommitted(error));
    if (isConflict(error)) return { type: 'fail', error: 'txn-conflict' };
    notCommitted(error);
  }
  if (completion.type === 'ok') await sql.run('COMMIT');
  else await sql.run('ROLLBACK').catch(notCommitted);
  return completion;
}

function notCommitted(cause: unknown): never {
  throw Object.assign(new Error(messageOf(cause), { cause }), { code: NOT_COMMITTED });
}
