/** Parses the balances that reads return: an object from account to balance, or a list indexed by account. */
import type { Key } from '../../src/index.ts';
import { plus, representationError, type Sum } from '../lib/exact-sum.ts';
import { formatValue } from '../lib/findings.ts';

/** Null if the read names the account but has no balance for it. */
export type Balances = ReadonlyMap<string, number | null>;

/** Returns an error message for a malformed value. */
export function balancesOf(value: unknown): Balances | string {
  if (typeof value !== 'object' || value === null) {
    return `returned ${formatValue(value)}, not a map from account to balance`;
  }
  const balances = new Map<string, number | null>();
  for (const [account, balance] of Object.entries(value)) {
    if (balance !== null && !(typeof balance === 'number' && Number.isFinite(balance))) {
      return `returned ${formatValue(balance)} as the balance of account ${account}, which is not a number`;
    }
    balances.set(account, balance);
  }
  return balances.size === 0 ? 'returned no accounts' : balances;
}

export interface Total {
  readonly sum: Sum;
  /** The possible error of a sum of integers; undefined if a term is a fraction. */
  readonly error: number | undefined;
}

export function totalBalance(terms: Iterable<number | null>): Total {
  let sum: Sum = 0;
  let error: number | undefined = 0;
  for (const term of terms) {
    if (term === null) continue;
    sum = plus(sum, term);
    error = error !== undefined && Number.isInteger(term) ? error + representationError(term) : undefined;
  }
  return { sum, error };
}

export function distance(a: Total, b: Total): number {
  return Math.abs(Number(plus(a.sum, -b.sum)));
}

/** The relative tolerance for fractions, which the system rounds at each transfer. */
const ROUNDING = 1e-9;

export function isSameTotal(found: Total, expected: Total): boolean {
  const tolerance =
    found.error === undefined || expected.error === undefined
      ? ROUNDING * Math.max(1, Math.abs(Number(expected.sum)))
      : found.error + expected.error;
  return distance(found, expected) <= tolerance;
}

export interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** Undefined if the value is not a transfer. */
export function transferOf(value: unknown): Transfer | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const { from, to, amount } = value as Record<string, unknown>;
  if (!isName(from) || !isName(to) || typeof amount !== 'number') return undefined;
  return { from: String(from), to: String(to), amount };
}

function isName(account: unknown): account is string | number {
  return typeof account === 'string' || typeof account === 'number';
}

/** One bank per key of the history. */
export interface Bank {
  readonly key: Key | undefined;
  /** Invocation of the first read; NONE until then. */
  first: number;
  total: Total | undefined;
  /** Accounts that every read must contain. */
  required: ReadonlySet<string>;
  /** The only accounts that a read may contain. */
  readonly allowed: Set<string>;
}

/** A successful read. */
export interface Read {
  readonly index: number;
  readonly bank: Bank;
  readonly balances: Balances;
}
