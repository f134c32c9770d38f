/**
 * A short run deletes only a few pods, because each takes long to replace. If it has missed the database, a
 * valid verdict says nothing about the data, so the run gets a warning.
 */
import type { FaultRecord } from '../core/faults/faults.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import type { Parts } from './assemble.ts';
import { NODE_HEALTH } from './cluster-results.ts';

type Setup = Pick<Parts, 'nemeses' | 'layout' | 'eligibleNodes'>;

/** Adds a warning to the nodes' health if pods were to be replaced, and those of some role never were. */
export function withMissedRoles(
  results: readonly CheckResult[],
  faults: readonly FaultRecord[],
  { nemeses, layout, eligibleNodes }: Setup,
): readonly CheckResult[] {
  const names = nemeses.flatMap(({ name, needs }) =>
    needs.some((need) => need.startsWith('pod.')) ? name : [],
  );
  const replaced = faults.flatMap(({ nemesis, evidence: { oldPods } }) =>
    names.includes(nemesis) ? Object.keys(oldPods ?? {}) : [],
  );
  const hit = layout.flatMap(({ id, role }) => (replaced.includes(id) ? role : []));
  const missed = layout.flatMap(({ id, role }) =>
    role === undefined || hit.includes(role) || eligibleNodes?.includes(id) === false ? [] : role,
  );
  if (names.length === 0 || missed.length === 0) return results;
  const roles = [...new Set(missed)];
  const singleRunWarning =
    `no pod of ${roles.join(' or ')} was replaced, so the run does not show what that does; ` +
    `raise --time-limit, or pass --nemesis-targets ${roles.join(',')}`;
  return results.map((each) =>
    each.checker === NODE_HEALTH ? { ...each, stats: { ...each.stats, singleRunWarning } } : each,
  );
}
