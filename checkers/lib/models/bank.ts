/** Accounts with transfers between them. The balances are not known until the first read shows them. */
import { sameValue } from '../canonical.ts';
import { formatValue, type Model, type ModelOp } from './model.ts';

type Balances = Readonly<Record<string, number>>;

interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

function transferOf({ f, value }: ModelOp): Transfer | undefined {
  const { from, to, amount } = (value ?? {}) as Partial<Transfer>;
  if (f !== 'transfer' || from === undefined || to === undefined || !Number.isInteger(amount))
    return undefined;
  return { from: String(from), to: String(to), amount: amount! };
}

function isBalances(output: unknown): output is Balances {
  return typeof output === 'object' && output !== null && Object.values(output).every(Number.isInteger);
}

/** A read may omit an empty account, so states omit it too. */
function withoutEmpty(balances: Iterable<[string, number]>): Balances {
  return Object.fromEntries([...balances].filter(([, balance]) => balance !== 0));
}

function afterTransfer(state: Balances, { from, to, amount }: Transfer): Balances {
  const balances = new Map(Object.entries(state));
  balances.set(from, (balances.get(from) ?? 0) - amount);
  balances.set(to, (balances.get(to) ?? 0) + amount);
  return withoutEmpty(balances);
}

export const bank: Model = {
  name: 'bank',
  summary: 'accounts with transfers of whole amounts; the first read shows the balances',
  operations: [
    { f: 'transfer', takes: '{from, to, amount}', gives: 'anything', doc: 'Moves the amount.' },
    { f: 'read', takes: 'null', gives: 'a map from account to balance', doc: 'Returns all balances.' },
  ],
  init: null,
  kind(op) {
    if (op.f !== 'read') return transferOf(op) && 'blind';
    if (op.outcome !== 'ok') return 'pure';
    // The first read changes the state, since it reveals the balances.
    return isBalances(op.output) ? 'strict' : undefined;
  },
  step(state, op) {
    const transfer = transferOf(op);
    if (transfer !== undefined) return state === null ? null : afterTransfer(state as Balances, transfer);
    if (op.f !== 'read') return undefined;
    if (op.outcome !== 'ok') return state;
    const shown = isBalances(op.output) ? withoutEmpty(Object.entries(op.output)) : undefined;
    return state === null || sameValue(state, shown) ? shown : undefined;
  },
  describe(op) {
    const transfer = transferOf(op);
    if (transfer === undefined)
      return { noun: `read of ${formatValue(op.output)}`, did: `read ${formatValue(op.output)}` };
    const what = `${transfer.amount} from ${transfer.from} to ${transfer.to}`;
    return { noun: `transfer of ${what}`, did: `transferred ${what}` };
  },
  describeState: (state) => (state === null ? 'not known' : formatValue(state)),
};
