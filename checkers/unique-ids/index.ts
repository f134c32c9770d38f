/**
 * Jepsen's `unique-ids`: no two successful operations may return the same id. An id is any non-null value,
 * compared by deep equality. Each key has its own id space.
 *
 * Ids are interned as they arrive (see `ElementCodes`), so one pass suffices.
 */

import {
  type Anomaly,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type Examined,
  type History,
  type Key,
  NONE,
  TRAITS,
} from '../../src/index.ts';
import { clientFs, eachClientOp } from '../lib/client-ops.ts';
import { describeOp, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { ElementCodes } from '../lib/element-codes.ts';
import { Findings, formatValue, malformed, unknownResult, validResult } from '../lib/findings.ts';
import { isIncrement } from '../lib/increments.ts';
import { type Response, skippingMalformed } from '../lib/malformed-responses.ts';
import { resultSubject, wrongValue } from '../lib/mismatch.ts';
import { parseOptions } from '../lib/options.ts';
import { counted, listed } from '../lib/wording.ts';

const NAME = 'unique-ids';

export function uniqueIds(): Checker {
  return {
    name: NAME,
    anomalyTraits: { 'duplicate-id': TRAITS.inconsistent },
    curableByWaiting: [],
    check: skippingMalformed(isMalformed, check),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'generated ids are unique',
  anomalies: { 'duplicate-id': 'Two or more operations returned the same id.' },
  create(options) {
    parseOptions(NAME, options, {});
    return uniqueIds();
  },
  suggest(history) {
    const fs = clientFs(history);
    return fs.size === 1 && fs.has('generate') ? {} : undefined;
  },
};
export default plugin;

/** The ids of one key. */
class Ids {
  readonly codes = new ElementCodes();
  /** By code: the invocation of the first operation that returned it. */
  readonly first: number[] = [];
  /** By code: all operations that returned it, if there are several. */
  readonly shared = new Map<number, number[]>();

  take(id: unknown, index: number): void {
    const code = this.codes.code(id);
    if (code === this.first.length) {
      this.first.push(index);
      return;
    }
    const producers = this.shared.get(code);
    if (producers === undefined) this.shared.set(code, [this.first[code]!, index]);
    else producers.push(index);
  }
}

/** An id that several operations returned. */
interface Duplicate {
  readonly key: Key | undefined;
  readonly id: unknown;
  /** Their invocations, in order. */
  readonly producers: readonly number[];
}

interface Scanned {
  readonly byKey: ReadonlyMap<Key | undefined, Ids>;
  readonly attempted: number;
  readonly acknowledged: number;
}

function check(history: History): CheckResult {
  const scanned = scan(history);
  if (typeof scanned === 'string') return unknownResult(NAME, scanned);
  const { byKey, attempted, acknowledged } = scanned;
  const duplicates = [...byKey].flatMap(([key, ids]) => duplicatesOf(key, ids));
  duplicates.sort((a, b) => b.producers.length - a.producers.length || a.producers[0]! - b.producers[0]!);
  const findings = new Findings();
  for (const each of duplicates) findings.add('duplicate-id', () => explain(history, each));
  const distinct = [...byKey.values()].reduce((sum, ids) => sum + ids.first.length, 0);
  const range = rangeOf([...byKey.values()].map(({ codes }) => codes.values));
  const stats = { attempted, acknowledged, distinct, range };
  const scope = counted(acknowledged, 'id');
  const alone = [...byKey.values()].filter(({ first, shared }) => first.length + shared.size === 1).length;
  const examined: Examined = {
    count: acknowledged - alone,
    unit: 'ids',
    ifNone: `${acknowledged === 0 ? 'no id was generated' : 'no id has another to be compared with'}, so there is nothing to check`,
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const summary = `${scope}: all are different`;
  return validResult({ checker: NAME, summary, stats, examined });
}

/** Returns an error message if the history cannot be checked. */
function scan(history: History): Scanned | string {
  const byKey = new Map<Key | undefined, Ids>();
  let attempted = 0;
  let acknowledged = 0;
  let inputError: string | undefined;
  // A counter that hands out ids has increments instead.
  const givesId = history.fs.includes('generate') ? (f: string) => f === 'generate' : isIncrement;
  eachClientOp(history, ({ index, completion, outcome }) => {
    const f = history.fAt(index);
    // An increment with an amount may return that amount.
    if (inputError !== undefined || !givesId(f) || (isIncrement(f) && history.valueAt(index) !== null))
      return;
    attempted++;
    if (outcome !== 'ok') return;
    const id = history.valueAt(completion) ?? null;
    if (id === null) {
      inputError = malformed({ index, f }, 'returned no id');
      return;
    }
    acknowledged++;
    idsOf(byKey, history.keyAt(index)).take(id, index);
  });
  return inputError ?? { byKey, attempted, acknowledged };
}

function idsOf(byKey: Map<Key | undefined, Ids>, key: Key | undefined): Ids {
  let ids = byKey.get(key);
  if (ids === undefined) {
    ids = new Ids();
    byKey.set(key, ids);
  }
  return ids;
}

function duplicatesOf(key: Key | undefined, { codes, shared }: Ids): Duplicate[] {
  return [...shared].map(([code, producers]) => ({ key, id: codes.values[code], producers }));
}

/** Maximum operations named in a message. */
const NAMED_MAX = 8;

function explain(history: History, { key, id, producers }: Duplicate): Omit<Anomaly, 'type'> {
  const [first = NONE, second = NONE] = producers;
  const named = producers.slice(0, NAMED_MAX).map(String);
  if (producers.length > NAMED_MAX) named.push(`${producers.length - NAMED_MAX} more`);
  const ends = [first, second].map((index) => history.pairOf(index));
  const at = timesOf(history, ends);
  const output = (position: number) =>
    `${describeOp(history, producers[position]!)} returned ${formatValue(id)} at ${at(ends[position]!)}`;
  const all = producers.length === 2 ? [] : [`Operations ${listed(named)} all returned it.`];
  return {
    message: `${keyPrefix(key)}${output(0)}, and ${output(1)} as well`,
    mismatch: wrongValue(
      resultSubject(history, second),
      `an id other than ${formatValue(id)}, which op ${first} returned`,
      id,
    ),
    steps: [
      `Ids must be unique, and ${formatValue(id)} was returned ${counted(producers.length, 'time')}.`,
      ...all,
    ],
    ops: [first, second],
    ...(key === undefined ? {} : { key }),
    detail: { id, times: producers.length },
  };
}

/** The lowest and highest id, which show at a glance what part of the id space was used. */
interface IdRange {
  readonly low: number | string;
  readonly high: number | string;
}

/** Null if there is no range: ids of mixed types, and objects, are unordered. */
function rangeOf(lists: readonly (readonly unknown[])[]): IdRange | null {
  let low: number | string | undefined;
  let high: number | string | undefined;
  for (const list of lists) {
    for (const id of list) {
      if (typeof id !== 'number' && typeof id !== 'string') return null;
      if (low !== undefined && typeof id !== typeof low) return null;
      if (low === undefined || id < low) low = id;
      if (high === undefined || id > high) high = id;
    }
  }
  return low === undefined || high === undefined ? null : { low, high };
}

function isMalformed({ f, value }: Response): boolean {
  return f === 'generate' && (value ?? null) === null;
}
