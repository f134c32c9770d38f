/** The ledger agrees with a model of its quotas and slots, across snapshots, and its clock keeps time. */
import { type ObservedCluster, Reader } from '../../../src/index.ts';
import { after, around, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import {
  BUDGET_BYTES,
  LEDGER_TICK_MS,
  Ledger,
  type LedgerOp,
  ledgerCommand,
  type OpResult,
  opResults,
} from '../durable/ledger.ts';
import type { Message } from '../messages.ts';
import type { LimiterNode } from '../node.ts';
import { configOf } from '../settings.ts';
import { EPSILON, ReferenceBudgets } from './reference-budgets.ts';

/** Simulated clocks run at most 1% fast, but a fault can change their rate. */
const CLOCK_RATIO_MAX = 1.1;
/** Without faults, a tick is committed this soon after it is due. */
const COMMIT_MS_MAX = 2500;

interface LedgerState {
  readonly budgets: ReferenceBudgets;
  holds: readonly { readonly key: string; readonly hold: string; readonly untilMs: number }[];
  nowMs: number;
  ticks: number;
}

/** The model's state at each capture of a run, by the captured bytes. */
export type LedgerSnapshots = Map<string, LedgerState>;

export function watchLedger(
  node: LimiterNode,
  { cluster, snapshots }: { cluster: ObservedCluster<unknown>; snapshots: LedgerSnapshots },
  check: Check,
): ProcessMonitor<Message> {
  const { env, ledger } = node.inspect();
  const config = configOf(env);
  const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');
  let state = copyOf(null);
  /** When the leader last had no reason to propose a tick. */
  let levelMs = 0;

  function copyOf(from: LedgerState | null): LedgerState {
    const budgets = new ReferenceBudgets({ ...config, emptyAtMs: Number.NEGATIVE_INFINITY });
    for (const [key, budget] of from?.budgets.byKey ?? []) budgets.byKey.set(key, budget.copy());
    return { holds: [], nowMs: 0, ticks: 0, ...from, budgets };
  }

  function replayTick(ms: number): void {
    state.nowMs += ms;
    levelMs = cluster.timeMs;
    check(ms >= LEDGER_TICK_MS, () => `a tick of ${ms} ms was proposed early`);
    check(
      !cluster.isFaultFree || state.nowMs <= cluster.timeMs * CLOCK_RATIO_MAX,
      "the ledger's clock is ahead",
    );
    if (++state.ticks % config.ledgerSweepTicks > 0) return;
    const { budgets, holds, nowMs } = state;
    state.holds = holds.filter(({ untilMs }) => untilMs > nowMs);
    for (const [key, budget] of budgets.byKey)
      if (ledger.hasBudget(key) ? budget.isCertainlyFull(nowMs) : budget.isFull(nowMs))
        budgets.byKey.delete(key);
  }

  function replay(op: LedgerOp, result: OpResult): void {
    const { budgets, nowMs } = state;
    const chargedMs = nowMs + LEDGER_TICK_MS;
    if (op.kind === 'charge') {
      budgets.replay(
        { cost: op.cost, claims: op.claims, isGranted: result.isGranted, retryMs: result.retryMs },
        { nowMs, chargedMs },
        check,
      );
      return;
    }
    const { key, hold } = op;
    if (op.kind === 'release') {
      state.holds = state.holds.filter((each) => each.key !== key || each.hold !== hold);
      check(result.isGranted, 'a release was denied');
      return;
    }
    state.holds = state.holds.filter((each) => each.key !== key || each.untilMs > nowMs);
    const rivals = state.holds.filter((each) => each.key === key);
    const isHeld = rivals.some((each) => each.hold === hold);
    const isGranted = isHeld || rivals.length < op.slots;
    const retryMs = isGranted ? 0 : Math.min(...rivals.map(({ untilMs }) => untilMs - nowMs));
    const isSame = result.isGranted === isGranted && Math.abs(result.retryMs - retryMs) < EPSILON;
    check(isSame, () => `${rivals.length} of ${op.slots} slots are held, but got ${JSON.stringify(result)}`);
    const untilMs = chargedMs + op.leaseMs * (1 + config.driftRatio);
    if (isGranted && !isHeld) state.holds = [...state.holds, { key, hold, untilMs }];
  }

  after(ledger, 'apply', (response, bytes) => {
    const command = ledgerCommand.decode(new Reader(bytes));
    if (command.kind === 'tick') replayTick(command.ms);
    else {
      const results = opResults.decode(new Reader(response));
      for (const [i, op] of command.ops.entries()) replay(op, results[i]!);
    }
    const keys = state.budgets.byKey.size + new Set(state.holds.map(({ key }) => key)).size;
    check(ledger.isIdle === (keys === 0), 'only an empty ledger is idle');
    check(ledger.sizeBytes === keys * BUDGET_BYTES, () => `${keys} keys take ${ledger.sizeBytes} bytes`);
  });

  // A capture can be read only once, so this takes another.
  around(ledger, 'capture', (capture) => {
    const bytes = capture().next()!;
    if (!snapshots.has(textOf(bytes))) {
      snapshots.set(textOf(bytes), copyOf(state));
      const restored = new Ledger(config);
      restored.restore(bytes);
      check(
        textOf(restored.capture().next()!) === textOf(bytes),
        'a restored ledger differs from its snapshot',
      );
    }
    return capture();
  });

  after(ledger, 'clear', () => {
    state = copyOf(null);
  });

  after(ledger, 'restore', (_, part) => {
    const captured = snapshots.get(textOf(part));
    check(captured !== undefined, 'a snapshot was restored that no node has captured');
    state = copyOf(captured ?? null);
    check(textOf(Ledger.prototype.capture.call(ledger).next()!) === textOf(part), 'a restore kept old state');
  });

  return {
    afterTurn() {
      if (!cluster.isFaultFree) return;
      if (!node.server.group.isLeader || state.budgets.byKey.size + state.holds.length === 0)
        levelMs = cluster.timeMs;
      check(cluster.timeMs - levelMs < LEDGER_TICK_MS + COMMIT_MS_MAX, "the ledger's clock has stopped");
    },
  };
}
