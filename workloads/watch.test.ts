import { describe, expect, it } from 'vitest';
import { type RevisionBug, RevisionStore } from './testing/revision-store.ts';
import { checkHistory, runAgainst, SHORT_RUN } from './testing/run-workload.ts';
import watch from './watch.ts';

function check(bug?: RevisionBug) {
  const store = new RevisionStore(bug);
  return checkHistory(
    watch,
    runAgainst(watch, (op, process) => store.respond(op, process)),
  );
}

describe('the workload watch', () => {
  it('passes a store with a correct feed, and observes most events several times', () => {
    const { valid, results } = check();
    expect(valid, results.watch!.summary).toBe(true);
    const { changes, events, compacted } = results.watch!.stats as Record<string, number>;
    expect(events).toBeGreaterThan(3 * changes!);
    expect(compacted).toBeGreaterThan(5);
  });

  it('asks a described store only for what it has, and lets every second thread of a node only watch', () => {
    const store = new RevisionStore();
    const feed = { hasTransactions: false };
    const options = { ...SHORT_RUN, nodeCount: 2, feed, omittedFunctions: ['delete', 'compact'] };
    const history = runAgainst(watch, (op, process) => store.respond(op, process), options);
    const ops = [...history].filter(({ type }) => type === 'invoke');
    expect(new Set(ops.map(({ f }) => f))).toEqual(new Set(['write', 'read', 'watch']));
    expect(ops.filter(({ f, value }) => f === 'write' && value.length > 1)).toEqual([]);
    const ofWatchers = ops.filter(({ process }) => [2, 3].includes(process % options.concurrency));
    expect(new Set(ofWatchers.map(({ f }) => f))).toEqual(new Set(['watch']));
  });

  it.each<[bug: RevisionBug, type: string]>([
    ['drops-events', 'lost-event'],
    ['repeats-events', 'duplicate-event'],
    ['hides-compaction', 'lost-event'],
  ])('finds a store that %s', (bug, type) => {
    const { valid, results } = check(bug);
    expect(valid).toBe(false);
    expect(results.watch!.anomalies.map((anomaly) => anomaly.type)).toContain(type);
  });
});
