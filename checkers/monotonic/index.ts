/**
 * Checks that monotonic values are never observed to decrease. Three kinds of history are supported, and may
 * be mixed:
 *
 * - Counters: `inc` (takes null, returns the new number or null) and `read` (returns a number), per key. The
 *   values that a process sees never decrease (monotonic reads, Terry et al., PDIS 1994), and its own `inc`
 *   returns more than it saw before. With `order: realtime`, what any process saw applies to all operations
 *   invoked afterwards.
 * - Maps of counters: `inc` returns {key: new value}, and `read` returns {key: value, …}. The operations must
 *   have an order in which no key decreases. This is Jepsen's `monotonic` test for TiDB.
 * - Rows: `add` (returns the inserted row, {value, timestamp}, or null) and `read` (returns a list of all
 *   rows). Each `add` inserts the current maximum plus one, so timestamp order matches value order, no value
 *   is duplicated, and the last read contains every row whose `add` completed before it. This is Jepsen's
 *   `monotonic` test for CockroachDB. A timestamp is a number or, if it needs more precision, a string of
 *   digits with an optional fraction.
 */

import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { oneOf, optional, parseOptions } from '../lib/options.ts';
import { counted } from '../lib/wording.ts';
import { Observations, type OrderScope } from './observations.ts';
import { isMalformed, scan } from './scan.ts';
import { Snapshots } from './snapshots.ts';
import { suggestedOrder } from './suggestion.ts';
import { Tables } from './tables.ts';

const NAME = 'monotonic';

const ANOMALY_TRAITS: AnomalyTable = {
  'nonmonotonic-read': TRAITS.inconsistent,
  'stale-read': TRAITS.stale,
  'nonmonotonic-cycle': TRAITS.inconsistent,
  'timestamp-inversion': TRAITS.inconsistent,
  'duplicate-row': TRAITS.duplicated,
  'lost-row': TRAITS.lost,
};

const ORDERS: readonly OrderScope[] = ['process', 'realtime'];

/** Selects the order in which counters must be monotonic. */
export interface MonotonicOptions {
  /** `process` (the default): within each process. `realtime`: across all processes. */
  readonly order?: OrderScope;
}

export function monotonic(options: MonotonicOptions = {}): Checker {
  const { order = 'process' } = options;
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: ['lost-row'],
    ...configurable(monotonic, options),
    check: skippingMalformed(isMalformed, (history, context, skipped) =>
      check(history, context, order, skipped),
    ),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'an increasing value is never seen to decrease, and rows are ordered by timestamp',
  anomalies: {
    'nonmonotonic-read': 'A process saw a smaller number than it had seen before.',
    'stale-read': 'An operation saw a smaller number than one that had completed before it began.',
    'nonmonotonic-cycle': 'Operations on several counters have no order in which every counter only grows.',
    'timestamp-inversion': 'A row with a later timestamp has a smaller value.',
    'duplicate-row': 'Two rows have the same value.',
    'lost-row': 'The last read lacks a row whose add had completed before it.',
  },
  create(options) {
    return monotonic(parseOptions(NAME, options, { order: optional(oneOf(ORDERS), 'process') }));
  },
  suggest: suggestedOrder,
};
export default plugin;

function check(
  history: History,
  { realtime = true }: CheckContext,
  order: OrderScope,
  skipped: Skipped,
): CheckResult {
  if (order === 'realtime' && !realtime) {
    return unknownResult(NAME, 'the history has no order across processes, which the option order requires');
  }
  const findings = new Findings(ANOMALY_TRAITS);
  const observations = new Observations({ history, findings, order });
  const tables = new Tables({ history, findings, realtime });
  const snapshots = new Snapshots({ history, findings, order });
  const inputError = scan(history, { observations, tables, snapshots });
  if (inputError !== undefined) return unknownResult(NAME, inputError);
  tables.check(skipped);
  snapshots.check();
  return conclusion(findings, observations, tables, snapshots);
}

function conclusion(
  findings: Findings,
  observations: Observations,
  tables: Tables,
  snapshots: Snapshots,
): CheckResult {
  const stats = {
    sightings: observations.count,
    keys: observations.keys,
    tableReads: tables.reads,
    rows: tables.rows,
  };
  const scope =
    snapshots.count > 0 ? `${counted(snapshots.count, 'map')} of counters` : scopeText(observations, tables);
  const examined: Examined = {
    count: observations.compared + tables.reads + (snapshots.count > 1 ? snapshots.count : 0),
    unit: 'observations',
    ...(observations.count > 0 && { isSituational: true }),
    ifNone:
      snapshots.count === 1
        ? 'only one operation returned a map, so there is nothing to compare'
        : observations.count > 0
          ? 'no number follows an earlier one, so there is nothing to compare'
          : 'no operation returned a number or a list of rows, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  return validResult({ checker: NAME, summary: `${scope}: nothing goes backwards`, stats, examined });
}

function scopeText(observations: Observations, tables: Tables): string {
  const counters = `${counted(observations.count, 'number')} of ${counted(observations.keys, 'counter')}`;
  const rows = `${counted(tables.reads, 'read')} with ${counted(tables.rows, 'row')}`;
  if (tables.reads === 0) return counters;
  return observations.count === 0 ? rows : `${counters}, ${rows}`;
}
