/**
 * Checks each read against the invariants: the set of accounts, the total, and no negative balances. If no
 * total is configured, the first read sets it, and a violation is a conflict between two reads.
 */
import { type AnomalyTable, type History, type Key, type Mismatch, NONE, TRAITS } from '../../src/index.ts';
import type { ClientOp } from '../lib/client-ops.ts';
import { Findings, formatValue, malformed } from '../lib/findings.ts';
import { lacking, resultSubject, surplus, wrongValue } from '../lib/mismatch.ts';
import { TimeBuckets } from '../lib/time-buckets.ts';
import { counted, listed } from '../lib/wording.ts';
import {
  type Bank,
  balancesOf,
  isSameTotal,
  type Read,
  type Total,
  totalBalance,
  transferOf,
} from './balances.ts';
import { readText, wrongTotal } from './wrong-total.ts';

export const ANOMALY_TRAITS: AnomalyTable = {
  'wrong-total': { symptom: 'partial', severity: 'loss' },
  'negative-balance': { symptom: 'overdrawn', severity: 'inconsistency' },
  'missing-account': { symptom: 'partial', severity: 'loss' },
  'unexpected-account': TRAITS.unexpected,
};

/** What is known about the bank in advance. */
export interface BankOptions {
  /** Sum of all balances. Default: the first read's sum. */
  readonly total?: number;
  /** Default: the first read's accounts. */
  readonly accounts?: readonly string[];
  /** Accounts may be overdrawn. */
  readonly negativeBalances?: boolean;
}

const ACCOUNTS_SHOWN_MAX = 12;

export class ReadChecker {
  readonly findings = new Findings(ANOMALY_TRAITS);
  reads = 0;
  /** A read from which the total is inferred cannot contradict it. */
  comparedReads = 0;
  readonly #history: History;
  readonly #options: BankOptions;
  readonly #banks = new Map<Key | undefined, Bank>();
  readonly #totals: TimeBuckets;
  readonly #given: boolean;
  /** Invocations of the transfers that may have taken effect. */
  readonly #transfers: number[] = [];
  #lastTotal: number | null = null;
  #low = Number.POSITIVE_INFINITY;
  #high = Number.NEGATIVE_INFINITY;

  constructor(history: History, options: BankOptions) {
    this.#history = history;
    this.#options = options;
    this.#given = options.total !== undefined;
    this.#totals = new TimeBuckets(history);
  }

  /**
   * Takes every non-read before any read is checked. Returns an error message if the history cannot be
   * checked.
   */
  prepare({ index, outcome }: ClientOp): string | undefined {
    const f = this.#history.fAt(index);
    if (f === 'transfer') return this.#prepareTransfer(index, outcome === 'fail');
    if (f === 'read' || outcome === 'fail') return undefined;
    return malformed({ index, f }, 'is not a bank operation, and may change the total');
  }

  /** Takes the reads in invocation order. Returns an error message if the read cannot be checked. */
  check({ index, completion, outcome }: ClientOp): string | undefined {
    const f = this.#history.fAt(index);
    if (f !== 'read' || outcome !== 'ok') return undefined;
    const balances = balancesOf(this.#history.valueAt(completion));
    if (typeof balances === 'string') return malformed({ index, f }, balances);
    this.#checkRead({ index, balances, bank: this.#bankOf(index) });
    return undefined;
  }

  /** `41 reads of 8 accounts with a total of 80`. Valid only after a read. */
  summary(): string {
    const reads = counted(this.reads, 'read');
    if (this.#banks.size > 1) return `${reads} of ${this.#banks.size} banks`;
    const [bank] = this.#banks.values();
    const source = this.#given ? '' : ', which the first read shows';
    return `${reads} of ${counted(bank!.required.size, 'account')} with a total of ${bank!.total!.sum}${source}`;
  }

  get stats() {
    return {
      reads: this.reads,
      transfers: this.#transfers.length,
      banks: this.#banks.size,
      lowTotal: this.#low,
      highTotal: this.#high,
      lastTotal: this.#lastTotal,
      totals: this.#totals.list(),
    };
  }

  #prepareTransfer(index: number, failed: boolean): string | undefined {
    const value = this.#history.valueAt(index);
    const transfer = transferOf(value);
    if (transfer === undefined) {
      return malformed({ index, f: 'transfer' }, `takes ${formatValue(value)}, not {from, to, amount}`);
    }
    if (failed) return undefined;
    this.#transfers.push(index);
    if (this.#options.accounts === undefined) {
      this.#bankOf(index).allowed.add(transfer.from).add(transfer.to);
    }
    return undefined;
  }

  #bankOf(index: number): Bank {
    const key = this.#history.keyAt(index);
    let bank = this.#banks.get(key);
    if (bank === undefined) {
      const { accounts = [], total: given } = this.#options;
      const total = given === undefined ? undefined : totalBalance([given]);
      bank = { key, first: NONE, total, required: new Set(accounts), allowed: new Set(accounts) };
      this.#banks.set(key, bank);
    }
    return bank;
  }

  #checkRead(read: Read): void {
    const { bank, balances, index } = read;
    this.reads++;
    if (bank.total !== undefined) this.comparedReads++;
    if (bank.first === NONE) this.#setUp(read);
    const missing = [...bank.required].filter((account) => (balances.get(account) ?? null) === null);
    const unexpected = [...balances.keys()].filter((account) => !bank.allowed.has(account));
    if (missing.length > 0) this.#add(read, 'missing-account', this.#missing(read, missing));
    if (unexpected.length > 0) this.#add(read, 'unexpected-account', this.#unexpected(read, unexpected));
    const exact = totalBalance(balances.values());
    const total = Number(exact.sum);
    this.#totals.add(this.#history.timeNsAt(this.#history.pairOf(index)), total);
    this.#lastTotal = total;
    this.#low = Math.min(this.#low, total);
    this.#high = Math.max(this.#high, total);
    if (missing.length + unexpected.length === 0) this.#checkTotal(read, exact);
    if (!this.#options.negativeBalances) this.#checkNegativeBalances(read);
  }

  /** Infers the unconfigured parameters from the first read. */
  #setUp({ bank, balances, index }: Read): void {
    bank.first = index;
    bank.total ??= totalBalance(balances.values());
    if (this.#options.accounts !== undefined) return;
    bank.required = new Set([...balances.keys()].filter((account) => balances.get(account) !== null));
    for (const account of balances.keys()) bank.allowed.add(account);
  }

  #checkTotal(read: Read, total: Total): void {
    if (isSameTotal(total, read.bank.total!)) return;
    this.findings.add('wrong-total', () =>
      wrongTotal({ history: this.#history, transfers: this.#transfers, read, total, given: this.#given }),
    );
  }

  #checkNegativeBalances(read: Read): void {
    const overdrawn = [...read.balances].filter(([, balance]) => balance !== null && balance < 0);
    if (overdrawn.length === 0) return;
    const each = listed(overdrawn.map(([account, balance]) => `account ${account} is at ${balance}`));
    this.#add(read, 'negative-balance', {
      ops: [read.index],
      description: `shows negative balances: ${each}`,
      accounts: overdrawn,
      mismatch: (result: string) =>
        wrongValue(
          `the balance of account ${overdrawn[0]![0]} in ${result}`,
          { kind: 'range', min: 0 },
          overdrawn[0]![1],
        ),
    });
  }

  #missing({ bank, index }: Read, missing: readonly string[]) {
    const { ops, source } = this.#expectation(bank, index);
    const text = `lacks ${accountsText(missing)}, although ${source}`;
    const mismatch = (result: string): Mismatch => lacking(`the accounts in ${result}`, missing);
    return { ops, description: text, accounts: missing, mismatch };
  }

  #unexpected({ bank, index }: Read, unexpected: readonly string[]) {
    const { ops, source } = this.#expectation(bank, index);
    const text = `shows ${accountsText(unexpected)} too, although ${source}, and no transfer names it`;
    const mismatch = (result: string): Mismatch => surplus(`the accounts in ${result}`, unexpected);
    return { ops, description: text, accounts: unexpected, mismatch };
  }

  /** The source of the expected accounts. */
  #expectation(bank: Bank, index: number) {
    const all = accountsText([...bank.required]);
    if (this.#options.accounts !== undefined) return { ops: [index], source: `the bank has ${all}` };
    return { ops: [bank.first, index], source: `the first read, operation ${bank.first}, showed ${all}` };
  }

  #add(
    read: Read,
    type: string,
    found: {
      ops: readonly number[];
      description: string;
      accounts: unknown;
      mismatch: (result: string) => Mismatch;
    },
  ): void {
    this.findings.add(type, () => ({
      message: readText(this.#history, read.index, found.description),
      mismatch: found.mismatch(resultSubject(this.#history, read.index)),
      ops: found.ops,
      ...(read.bank.key === undefined ? {} : { key: read.bank.key }),
      detail: { balances: Object.fromEntries(read.balances), accounts: found.accounts },
    }));
  }
}

function accountsText(accounts: readonly string[]): string {
  return `${accounts.length === 1 ? 'account' : 'accounts'} ${listed(accounts.slice(0, ACCOUNTS_SHOWN_MAX))}${
    accounts.length > ACCOUNTS_SHOWN_MAX ? ` and ${accounts.length - ACCOUNTS_SHOWN_MAX} more` : ''
  }`;
}
