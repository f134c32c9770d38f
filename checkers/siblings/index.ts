/**
 * Checks stores that keep concurrent writes as siblings until a client reads them and writes again (Dynamo,
 * Riak). A write supersedes exactly the values that its client had read, so each value's legitimate
 * successors are known. No acknowledged value may be lost, no superseded value may reappear, and no value may
 * be a sibling of one that superseded it.
 *
 * Each key is checked separately. `write` takes {value, over}, where `over` lists the values that the client
 * had read; `remove` takes {over}; `read` returns the list of values. `over` defaults to the process's last
 * read of the key. Values are unique per key.
 *
 * Replicas may lag: a change that was acknowledged or observed must be on every replica only `convergenceMs`
 * after both it and the last fault. With the `fresh` option it must be visible immediately, as when read and
 * write quorums overlap.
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
  type Key,
  NS_PER_MS,
  TRAITS,
} from '../../src/index.ts';
import type { Settling } from '../lib/facts.ts';
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { healingOf } from '../lib/healing.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { FLAG, optional, POSITIVE, parseOptions } from '../lib/options.ts';
import { counted } from '../lib/wording.ts';
import { changesOf, isMalformed } from './changes.ts';
import { Explainer } from './explain.ts';
import { type Read, ReadChecker } from './read-checker.ts';

const NAME = 'siblings';

const ANOMALY_TRAITS: AnomalyTable = {
  'unwritten-value': TRAITS.inconsistent,
  duplicated: TRAITS.duplicated,
  'false-sibling': TRAITS.inconsistent,
  'lost-update': TRAITS.lost,
  resurrected: TRAITS.inconsistent,
};

const CONVERGENCE_MS = 10_000;

/** Options of `siblings`. */
export interface SiblingsOptions {
  /**
   * Milliseconds after a change and the last fault within which every replica must have it. Default: 10000.
   */
  readonly convergenceMs?: number;
  /** Reads must reflect everything acknowledged or observed before their invocation. */
  readonly fresh?: boolean;
}

export function siblings(options: SiblingsOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: ['lost-update', 'resurrected'],
    ...configurable(siblings, options),
    check: skippingMalformed(isMalformed, (history, context, skipped) =>
      check(history, context, options, skipped),
    ),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'concurrent writes remain siblings until a write that has read them replaces them',
  anomalies: {
    'unwritten-value': 'A read shows a value that had not been written.',
    duplicated: 'A read shows a value more than once.',
    'false-sibling': 'A read shows a value beside one that had replaced it.',
    'lost-update': 'A read lacks a value that its replica must have had, and that was not replaced.',
    resurrected: 'A read shows a value that its replica must have seen replaced.',
  },
  measuresDurations: () => true,
  create(options) {
    const parsed = parseOptions(NAME, options, {
      convergenceMs: optional(POSITIVE, CONVERGENCE_MS),
      fresh: optional(FLAG, false),
    });
    return siblings(parsed);
  },
};
export default plugin;

function settlingOf(history: History, { faults }: CheckContext, options: SiblingsOptions): Settling {
  if (options.fresh === true) return { healedNs: Number.NEGATIVE_INFINITY, convergenceNs: 0 };
  const { convergenceMs = CONVERGENCE_MS } = options;
  return { healedNs: healingOf(history, faults).healedNs, convergenceNs: NS_PER_MS * convergenceMs };
}

function check(
  history: History,
  context: CheckContext,
  options: SiblingsOptions,
  skipped: Skipped,
): CheckResult {
  if (context.realtime === false) {
    return unknownResult(
      NAME,
      'the history has no real-time order, so the values that a read must show are unknown',
    );
  }
  const keys = changesOf(history);
  if (typeof keys === 'string') return unknownResult(NAME, keys);
  const findings = new Findings(ANOMALY_TRAITS);
  const report = { findings, explainer: new Explainer(history) };
  const settling = settlingOf(history, context, options);
  // After a malformed read, the values that such a change replaces are unknown.
  const known = [...keys].filter(([key, { dependsOnReads }]) => !(dependsOnReads && skipped.hasKey(key)));
  const checkers = new Map(known.map(([key, changes]) => [key, new ReadChecker(changes, settling, report)]));
  const counts = sweep(history, checkers);
  return conclusion(findings, { ...counts, keys: keys.size, settledReads: sum(checkers.values()) });
}

function sum(checkers: Iterable<ReadChecker>): number {
  let reads = 0;
  for (const { settledReads } of checkers) reads += settledReads;
  return reads;
}

/** Feeds the events, in order, to each key's checker. */
function sweep(history: History, checkers: ReadonlyMap<Key | undefined, ReadChecker>) {
  const counts = { reads: 0, changes: 0, siblingsMax: 0 };
  for (let i = 0; i < history.length; i++) {
    const checker = history.isClient(i) ? checkers.get(history.keyAt(i)) : undefined;
    const isBegin = history.typeAt(i) === 'invoke';
    const invocation = isBegin ? i : history.pairOf(i);
    if (checker === undefined || history.outcomeOf(invocation) !== 'ok') continue;
    const f = history.fAt(i);
    const timeNs = history.timeNsAt(i);
    if (f === 'read') {
      const read = readAt(history, invocation);
      if (isBegin) checker.check(read, timeNs);
      else checker.completed(read, timeNs);
      counts.reads += isBegin ? 1 : 0;
      counts.siblingsMax = Math.max(counts.siblingsMax, read.values.length);
    } else if (!isBegin && (f === 'write' || f === 'remove')) {
      checker.acknowledged(invocation, timeNs);
      counts.changes++;
    }
  }
  return counts;
}

function readAt(history: History, index: number): Read {
  const completion = history.pairOf(index);
  return { index, completion, values: history.valueAt(completion) as readonly unknown[] };
}

type Stats = Readonly<Record<'keys' | 'reads' | 'changes' | 'siblingsMax' | 'settledReads', number>>;

function conclusion(findings: Findings, stats: Stats): CheckResult {
  const { keys, reads, changes, settledReads, siblingsMax } = stats;
  const scope = `${counted(reads, 'read')} and ${counted(changes, 'change')} of ${counted(keys, 'key')}`;
  const examined: Examined = {
    count: changes > 0 ? settledReads : 0,
    unit: 'settled reads',
    ifNone:
      reads === 0 || changes === 0
        ? `${scope}: there is nothing to check`
        : 'no read began late enough to require convergence; add reads that begin at least convergenceMs ' +
          'after the last write and fault, or pass --checker-option fresh=true if replicas never lag',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const summary = `${scope}: no value was lost or resurrected; up to ${counted(siblingsMax, 'sibling')}`;
  return validResult({ checker: NAME, summary, stats, examined });
}
