/** Evidence that a wrong total is stored, and not merely seen by one read: a lost update would cause that. */
import { type History, NONE } from '../../src/index.ts';
import { balancesOf, isSameTotal, type Read, totalBalance, transferOf } from './balances.ts';

/** Two concurrent transfers that change the same account. */
export interface Overlap {
  readonly ops: readonly [number, number];
  readonly account: string;
}

/** The other successful reads of the bank, each with whether its total is right. */
export function otherReads(history: History, { index, bank }: Read): { op: number; isRight: boolean }[] {
  const reads: { op: number; isRight: boolean }[] = [];
  for (let op = 0; op < history.length; op++) {
    if (op === index || !history.isClient(op) || history.typeAt(op) !== 'invoke') continue;
    if (history.fAt(op) !== 'read' || history.keyAt(op) !== bank.key) continue;
    if (history.outcomeOf(op) !== 'ok') continue;
    const balances = balancesOf(history.valueAt(history.pairOf(op)));
    if (typeof balances !== 'string')
      reads.push({ op, isRight: isSameTotal(totalBalance(balances.values()), bank.total!) });
  }
  return reads;
}

/** The first pair in which one transfer has this amount. `transfers` are in invocation order. */
export function overlapOf(
  history: History,
  transfers: readonly number[],
  amount: number,
): Overlap | undefined {
  let pending: number[] = [];
  for (const later of transfers) {
    pending = pending.filter((op) => history.pairOf(op) > later);
    const second = transferOf(history.valueAt(later))!;
    for (const earlier of pending) {
      const first = transferOf(history.valueAt(earlier))!;
      const account = [first.from, first.to].find((each) => each === second.from || each === second.to);
      if (account !== undefined && [first.amount, second.amount].includes(amount))
        return { ops: [earlier, later], account };
    }
    if (history.pairOf(later) !== NONE) pending.push(later);
  }
  return undefined;
}
