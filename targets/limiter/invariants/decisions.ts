/** The coordinator and the fallbacks grant exactly what their limits allow: no more, and no less. */
import type { NodeId } from '../../../src/index.ts';
import { after, type Check } from '../../shared/invariants/calls.ts';
import type { Coordinator } from '../budget/coordinator.ts';
import type { Limit } from '../limits.ts';
import type { LimiterNode } from '../node.ts';
import { configOf } from '../settings.ts';
import { EPSILON, ReferenceBudgets } from './reference-budgets.ts';

interface Lease {
  readonly session: number;
  readonly held: Map<string, number>;
  report: number;
  renewedMs: number;
}

export function watchCoordinator(node: LimiterNode, check: Check): void {
  const { env, host } = node.inspect();
  const config = configOf(env);
  const expiryMs = (config.leaseMs * (1 + config.driftRatio)) / (1 - config.driftRatio);

  function watch(coordinator: Coordinator, startMs: number): void {
    const budgets = new ReferenceBudgets({ ...config, emptyAtMs: startMs + expiryMs });
    const leases = new Map<NodeId, Lease>();
    const { group } = node.server;
    const term = group.currentTerm;

    function reclaim(gate: NodeId, nowMs: number): void {
      for (const [key, permits] of leases.get(gate)?.held ?? [])
        budgets.byKey.get(key)?.settle(permits, 0, nowMs);
      leases.delete(gate);
    }

    after(coordinator, 'decide', ({ outcome, retryMs }, { cost, claims }, nowMs) =>
      budgets.replay({ cost, claims, isGranted: outcome === 'granted', retryMs }, { nowMs }, check),
    );

    after(coordinator, 'lease', (grant, ...[gate, { session, number, uses }, nowMs]) => {
      const old = leases.get(gate);
      const isOvertaken = old !== undefined && (nowMs - old.renewedMs || session - old.session) < 0;
      const isNext = old?.session === session ? number > old.report : number === session;
      check(
        (grant !== null) === (isNext && !isOvertaken),
        'a report is settled if it is the next of its session',
      );
      if (grant === null) return;
      if (old?.session !== session) reclaim(gate, nowMs);
      const held = leases.get(gate)?.held ?? new Map<string, number>();
      leases.set(gate, { session, held, report: number, renewedMs: nowMs });
      for (const [i, use] of uses.entries()) {
        const budget = budgets.of(use, nowMs);
        const left = (held.get(use.key) ?? 0) - use.spent - use.returned;
        check(left >= 0, () => `${gate} reported more permits of ${use.key} than it held`);
        budget.settle(use.spent, use.returned, nowMs);
        const share = budget.available(nowMs) / leases.size;
        const dueOf = (error: number) => Math.max(0, Math.min(use.wanted - left, Math.floor(share + error)));
        const granted = grant.granted[i]!;
        const isDue = dueOf(-EPSILON) <= granted && granted <= dueOf(EPSILON);
        check(isDue, () => `${gate} was leased ${granted} permits of ${use.key} instead of ${dueOf(0)}`);
        budget.lease(granted);
        if (left + granted === 0) held.delete(use.key);
        else held.set(use.key, left + granted);
      }
      check(coordinator.sessions.get(gate)?.held.size === held.size, 'a session keeps keys without permits');
    });

    after(coordinator, 'expire', (_, nowMs) => {
      // Its budgets would refill while the leader of another term grants the same permits.
      check(group.currentTerm === term, () => `the coordinator of term ${term} has outlived it`);
      for (const [gate, { renewedMs }] of leases) if (nowMs - renewedMs > expiryMs) reclaim(gate, nowMs);
      check(coordinator.sessions.size === leases.size, 'a session ends when its lease has certainly expired');
      budgets.followEvictions((key) => coordinator.hasBudget(key), nowMs, check);
    });
  }

  after(host.options, 'newCoordinator', watch);
}

export function watchFallback(node: LimiterNode, check: Check): void {
  const { env, gate } = node.inspect();
  const { fallback } = gate.inspect();
  const budgets = new ReferenceBudgets({ ...configOf(env), emptyAtMs: 0 });
  const nodes = env.nodes.length;
  const shareOf = (limit: Limit): Limit =>
    limit.kind === 'window'
      ? { kind: 'window', limit: limit.limit / nodes, windowMs: limit.windowMs }
      : { kind: 'bucket', ratePerS: limit.ratePerS / nodes, burst: limit.burst / nodes };

  after(fallback, 'decide', ({ outcome }, request, nowMs) => {
    const claims = request.claims.map(({ key, limit }) => ({ key, limit: shareOf(limit) }));
    budgets.replay({ cost: request.cost, claims, isGranted: outcome === 'granted' }, { nowMs }, check);
  });

  after(fallback, 'tick', (_, nowMs) =>
    budgets.followEvictions((key) => fallback.budgets.known(key) !== undefined, nowMs, check),
  );
}
