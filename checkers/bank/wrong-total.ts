/** Explains a read with a wrong total, and looks for the transfers that may have caused it. */
import type { Anomaly, History } from '../../src/index.ts';
import { describeOp, keyPrefix } from '../lib/describe-op.ts';
import { resultSubject, valueSide, wrongValue } from '../lib/mismatch.ts';
import { distance, type Read, type Total, transferOf } from './balances.ts';
import { type Overlap, otherReads, overlapOf } from './overlapping-transfers.ts';

const SUSPECTS_MAX = 4;

interface WrongTotal {
  readonly history: History;
  /** Invocations of all transfers that may have taken effect. */
  readonly transfers: readonly number[];
  readonly read: Read;
  readonly total: Total;
  /** True if the total was configured, not inferred from the first read. */
  readonly given: boolean;
}

/** `process 3's read (op 12) …`, with the key if there is one. */
export function readText(history: History, index: number, text: string): string {
  return `${keyPrefix(history.keyAt(index))}${describeOp(history, index)} ${text}`;
}

export function wrongTotal(wrong: WrongTotal): Omit<Anomaly, 'type'> {
  const { history, read, total, given } = wrong;
  const { bank, balances, index } = read;
  const expected = bank.total!.sum;
  const { suspects, overlap } = hintsOf(wrong, distance(total, bank.total!));
  const source = given ? `the total must be ${expected}` : `the first read shows ${expected}`;
  const first = `The first read, operation ${bank.first}, shows balances with the sum ${expected}.`;
  return {
    message: readText(history, index, `shows a total of ${total.sum}, but ${source}`),
    mismatch: wrongValue(
      `the total balance in ${resultSubject(history, index)}`,
      valueSide(expected),
      total.sum,
    ),
    steps: [
      ...(given ? [] : [first]),
      `Operation ${index} shows ${[...balances.values()].join(' + ')} = ${total.sum}.`,
      'A transfer debits one account and credits another, so it cannot change the sum.',
      ...(overlap === undefined ? [] : [lostUpdateHint(overlap)]),
      ...suspects.map((transfer) => partialTransferHint(history, transfer)),
    ],
    ops: given ? [index] : [bank.first, index],
    ...(bank.key === undefined ? {} : { key: bank.key }),
    // Snapshot isolation prohibits both possible causes: read skew and lost update.
    rulesOut: ['snapshot-isolation'],
    detail: {
      balances: Object.fromEntries(balances),
      total: Number(total.sum),
      expected: Number(expected),
      suspects,
      ...(overlap && { overlap }),
    },
  };
}

/** A torn read passes, whereas a lost update stays. The last read of the bank shows which has happened. */
function hintsOf(wrong: WrongTotal, amount: number): { suspects: number[]; overlap?: Overlap | undefined } {
  const { history, transfers, read } = wrong;
  const end = history.pairOf(read.index);
  const reads = otherReads(history, read);
  const last = reads.findLast(({ op }) => op > end);
  const suspects = suspectsOf(wrong, amount);
  if (last?.isRight) return { suspects };
  const since = reads.findLast(({ op, isRight }) => isRight && op < read.index)?.op ?? -1;
  const recent = transfers.filter(
    (op) => op < end && history.pairOf(op) > since && history.keyAt(op) === read.bank.key,
  );
  const isUnfinished = (op: number) =>
    history.outcomeOf(op) !== 'ok' || history.pairOf(op) > (last?.op ?? -1);
  const overlap = overlapOf(history, recent, amount);
  const mayBeTorn =
    last !== undefined &&
    transfers.some(
      (op) => op < history.pairOf(last.op) && history.outcomeOf(op) === 'ok' && isUnfinished(op),
    );
  return { suspects: mayBeTorn ? suspects : suspects.filter(isUnfinished), overlap };
}

function lostUpdateHint({ ops: [first, second], account }: Overlap): string {
  return (
    `Operations ${first} and ${second} were concurrent transfers that both changed account ${account}: ` +
    'if one overwrote the other (a lost update), that would explain the difference.'
  );
}

function partialTransferHint(history: History, transfer: number): string {
  const { from, to, amount } = transferOf(history.valueAt(transfer))!;
  return (
    `Operation ${transfer}, a transfer of ${amount} from account ${from} to ${to}, was concurrent with ` +
    'the read: seeing only its debit or its credit would explain the difference.'
  );
}

/**
 * Transfers of this amount concurrent with the read. Scans all transfers, so call it only for reported
 * anomalies.
 */
function suspectsOf({ history, transfers, read }: WrongTotal, amount: number): number[] {
  const end = history.pairOf(read.index);
  const suspects: number[] = [];
  for (const transfer of transfers) {
    if (transfer > end || suspects.length === SUSPECTS_MAX) break;
    const isOver = history.outcomeOf(transfer) === 'ok' && history.pairOf(transfer) < read.index;
    if (isOver || history.keyAt(transfer) !== read.bank.key) continue;
    if (transferOf(history.valueAt(transfer))!.amount === amount) suspects.push(transfer);
  }
  return suspects;
}
