import { describe, expect, it } from 'vitest';
import backup from './backup.ts';
import { type RevisionBug, RevisionStore } from './testing/revision-store.ts';
import { checkHistory, runAgainst } from './testing/run-workload.ts';

function check(bug?: RevisionBug) {
  const store = new RevisionStore(bug);
  return checkHistory(
    backup,
    runAgainst(backup, (op, process) => store.respond(op, process)),
  );
}

describe('the workload backup', () => {
  it('passes a store with correct backups, and restores some at the end', () => {
    const { valid, results } = check();
    expect(valid, results.backup!.summary).toBe(true);
    const { backups, restores } = results.backup!.stats as Record<string, number>;
    expect(backups).toBeGreaterThan(30);
    expect(restores).toBe(2);
  });

  it.each<[bug: RevisionBug, type: string]>([
    ['backs-up-late', 'stale-state'],
    ['tears-backups', 'wrong-state'],
    ['restores-nothing', 'wrong-restore'],
  ])('finds a store that %s', (bug, type) => {
    const { valid, results } = check(bug);
    expect(valid).toBe(false);
    expect(results.backup!.anomalies.map((anomaly) => anomaly.type)).toContain(type);
  });
});
