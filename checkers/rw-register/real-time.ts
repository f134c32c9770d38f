/**
 * Version order of a linearizable key: v precedes w if a transaction that left the key at v committed before
 * another that observed w was invoked. This is either an assumption (Elle's `linearizable-keys?`) or a
 * consequence of strict serializability, if that is the model under test.
 *
 * Two timestamps per version suffice, as with the zones of Gibbons and Korach ("Testing Shared Memories",
 * SIAM J. Comput. 1997): v precedes w if the first completion that left v precedes the last invocation that
 * observed w. With a key's versions sorted by those invocations, the successors of v are a suffix of the
 * list. Omitting transitive successors leaves a span whose length is the number of concurrent transactions.
 */
import { NONE, TYPE } from '../../src/index.ts';
import type { TxnTable } from '../lib/transactions/txn-table.ts';
import { type Accesses, ROLE } from './accesses.ts';
import { type Lists, listsOf } from './lists.ts';
import type { Registers } from './registers.ts';

/** No transaction that left the key at this version completed. */
const NEVER = 0x7fffffff;

export interface RealTime {
  /** By key: 1 if it is linearizable. Versions of other keys are in no list. */
  readonly isOn: Uint8Array;
  /** By key: its versions, sorted by the last invocation that observed each. Unobserved ones are omitted. */
  readonly found: Lists;
  /** By version: the span of the list that it precedes, not counting itself. */
  readonly from: Int32Array;
  readonly to: Int32Array;
  /** By version: index of the first completion that left it, and of the last invocation that observed it. */
  readonly firstLeft: Int32Array;
  readonly lastFound: Int32Array;
}

export function realTimeOf({ table, accesses, writes }: Registers, isOn: Uint8Array): RealTime {
  const { versionCount, firstInitial, role, version } = accesses;
  const moments = momentsOf(table, accesses);
  const { lastFound } = moments;
  const found = listsOf(table.keyCount, (visit) => {
    for (let row = 0; row < table.rowCount; row++) {
      for (let micro = table.first[row]!; micro < table.first[row + 1]!; micro++) {
        if (role[micro] === ROLE.none || isOn[table.key[micro]!] === 0) continue;
        const v = version[micro]!;
        if (v !== NONE && lastFound[v] === table.invoke[row]) visit(table.key[micro]!, v);
      }
    }
  });
  const spans = spansOf(found, moments, { versionCount, isOn, writes, firstInitial });
  return { isOn, found, ...moments, ...spans };
}

type Moments = Pick<RealTime, 'firstLeft' | 'lastFound'>;

function momentsOf(table: TxnTable, { role, version, versionCount }: Accesses): Moments {
  const { rowCount, first, key, outcome, invoke, complete, keyCount } = table;
  const firstLeft = new Int32Array(versionCount).fill(NEVER);
  const lastFound = new Int32Array(versionCount).fill(NONE);
  const reader = new Int32Array(keyCount).fill(NONE);
  const writer = new Int32Array(keyCount).fill(NONE);
  for (let row = 0; row < rowCount; row++) {
    for (let micro = first[row]!; micro < first[row + 1]!; micro++) {
      if (role[micro] === ROLE.none) continue;
      const isFirst = role[micro] === ROLE.read || reader[key[micro]!] !== row;
      if (role[micro] === ROLE.read) reader[key[micro]!] = row;
      else writer[key[micro]!] = row;
      // Rows are in invocation order, so the last one visited is the latest.
      if (isFirst && version[micro] !== NONE) lastFound[version[micro]!] = invoke[row]!;
    }
    if (outcome[row] !== TYPE.ok) continue;
    for (let micro = first[row]!; micro < first[row + 1]!; micro++) {
      const v = version[micro]!;
      if (role[micro] === ROLE.none || v === NONE) continue;
      const isLast = role[micro] === ROLE.write || writer[key[micro]!] !== row;
      if (isLast && complete[row]! < firstLeft[v]!) firstLeft[v] = complete[row]!;
    }
  }
  return { firstLeft, lastFound };
}

interface SpanInput {
  readonly versionCount: number;
  readonly firstInitial: number;
  readonly isOn: Uint8Array;
  readonly writes: Registers['writes'];
}

function spansOf(found: Lists, moments: Moments, input: SpanInput): Pick<RealTime, 'from' | 'to'> {
  const { versionCount, firstInitial, isOn, writes } = input;
  const { firstLeft, lastFound } = moments;
  const least = leastCovers(found, moments, firstInitial);
  const from = new Int32Array(versionCount);
  const to = new Int32Array(versionCount);
  for (let v = 0; v < firstInitial; v++) {
    const key = writes.keyOf[v]!;
    if (key === NONE || isOn[key] === 0 || firstLeft[v] === NEVER) continue;
    const end = found.start[key + 1]!;
    const start = firstAfter(found, lastFound, { from: found.start[key]!, to: end, bound: firstLeft[v]! });
    if (start === end) continue;
    const bound = least.version[start] === v ? least.second[start]! : least.cover[start]!;
    from[v] = start;
    to[v] = firstAfter(found, lastFound, { from: start, to: end, bound });
  }
  return { from, to };
}

/**
 * An observed version covers its own successors: everything observed after `cover`, the later of its two
 * timestamps. Returns, by index, the minimum cover from there to the end of the list, its version, and the
 * second smallest cover.
 */
function leastCovers(found: Lists, { firstLeft, lastFound }: Moments, firstInitial: number) {
  const count = found.items.length;
  const cover = new Int32Array(count);
  const version = new Int32Array(count);
  const second = new Int32Array(count);
  for (let key = 0; key < found.start.length - 1; key++) {
    let best = { cover: NEVER, version: NONE, second: NEVER };
    for (let i = found.start[key + 1]! - 1; i >= found.start[key]!; i--) {
      const v = found.items[i]!;
      // The initial version has no writer, so no dependency continues from it.
      const own = v < firstInitial ? Math.max(firstLeft[v]!, lastFound[v]!) : NEVER;
      if (own < best.cover) best = { cover: own, version: v, second: best.cover };
      else if (own < best.second) best = { ...best, second: own };
      cover[i] = best.cover;
      version[i] = best.version;
      second[i] = best.second;
    }
  }
  return { cover, version, second };
}

interface SearchRange {
  readonly from: number;
  readonly to: number;
  readonly bound: number;
}

/** The first index at or after `from` whose version was last observed after the bound; otherwise `to`. */
function firstAfter({ items }: Lists, lastFound: Int32Array, { from, to, bound }: SearchRange): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (lastFound[items[middle]!]! > bound) high = middle;
    else low = middle + 1;
  }
  return low;
}
