import { describe, expect, it } from 'vitest';
import { type RevisionBug, RevisionStore } from './testing/revision-store.ts';
import { checkHistory, runAgainst } from './testing/run-workload.ts';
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
