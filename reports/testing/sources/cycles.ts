/** Transactions that form a cycle of random dependencies. Random stores rarely produce the longer cycles. */
import { type TxnLine, txnHistory } from '../../../checkers/lib/transactions/testing/script.ts';
import type { CheckerOptions } from '../../../src/index.ts';
import { type Source, type Sources, times } from './source.ts';

/** The micro-operations that make one transaction precede another, on a key `k` of their own. */
interface Dependency {
  readonly from: string;
  readonly to: string;
  /** Of a transaction before the cycle, and of two after it, by one process. */
  readonly before?: string;
  readonly after?: string;
  readonly last?: string;
}

export const CYCLES: Sources = {
  'list-append': cycles([
    { from: 'append k 1', to: 'append k 2', after: 'r k [1 2]' },
    { from: 'append k 1', to: 'r k [1]' },
    { from: 'r k []', to: 'append k 1', after: 'r k [1]' },
  ]),
  'rw-register': cycles(
    [
      { from: 'w k 1', to: 'w k 2', after: 'r k 1', last: 'r k 2' },
      { from: 'w k 1', to: 'r k 1' },
      { from: 'r k null', to: 'w k 1' },
    ],
    { sequentialKeys: true },
  ),
  predicate: cycles([
    { from: 'i k 1', to: 'd k 1' },
    { from: 'i k 1', to: 'rp k [1]' },
    { from: 'rp k [1]', to: 'd k 1', before: 'i k 1' },
    { from: 'rp k []', to: 'i k 1' },
  ]),
};

/** The last transaction precedes the first by a dependency, by process order or in real time. */
function cycles(kinds: readonly Dependency[], options: CheckerOptions = {}): Source {
  return (random) => {
    const size = 2 + random.int(4);
    const order = random.pick(['none', 'process', 'realtime']);
    // The rare shapes have one kind of dependency, or alternate between two.
    const pattern = times(random.pick([1, 2, 2, size]), () => random.pick(kinds));
    const edges = times(order === 'none' ? size : size - 1, (i) => pattern[i % pattern.length]!);
    const partOf = (i: number, part: keyof Dependency) =>
      edges[i]?.[part]?.replaceAll(' k ', ` k${i} `) ?? [];
    const all = (part: keyof Dependency) => edges.flatMap((_, i) => partOf(i, part)).join(', ');
    const members = times(size, (i): TxnLine => {
      const what = random.shuffle([partOf((i + size - 1) % size, 'to'), partOf(i, 'from')].flat()).join(', ');
      if (order !== 'none' && i === 0) return [0, what, 50, 90];
      if (order !== 'none' && i === size - 1) return [order === 'process' ? 0 : i, what, 10, 40];
      return [i, what, 10 + random.int(20), 60 + random.int(20)];
    });
    const lines: TxnLine[] = [
      [8, all('before'), 0, 5],
      ...members,
      [9, all('after'), 100, 105],
      [9, all('last'), 110, 115],
    ];
    return { history: txnHistory(lines.filter(([, what]) => what !== '')), options };
  };
}
