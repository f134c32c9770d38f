/** Builds scripted transaction histories for tests, one transaction per line. */
import type { History } from '../../../../src/index.ts';
import { historyOf, type OpSpec } from '../../../testing/history.ts';
import { isRead } from '../txn-shape.ts';

/** `what` is `append x 1, r y [1 2], w z 3, r z null`; without `toMs` it never completed. */
export type TxnLine = readonly [
  process: number,
  what: string,
  fromMs: number,
  toMs?: number,
  outcome?: OpSpec['outcome'],
];

export function txnHistory(lines: readonly TxnLine[]): History {
  return historyOf(
    lines.map(([process, what, fromMs, toMs, outcome = 'ok']): OpSpec => {
      const output = what.split(', ').map(micro);
      const value = output.map(([f, key, given]) => [f, key, isRead(f) ? null : given]);
      const ends = toMs === undefined ? {} : { toMs, outcome };
      return { process, f: 'txn', value, output: outcome === 'ok' ? output : value, fromMs, ...ends };
    }),
  );
}

function micro(text: string): readonly [f: string, key: string, value: unknown] {
  const [f, key, ...rest] = text.split(' ') as [string, string, ...string[]];
  return [f, key, JSON.parse(rest.join(' ').replaceAll(/(?<=\d) (?=\d)/g, ','))];
}
