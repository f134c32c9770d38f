/**
 * The replicated, durable budgets of long-lived limits, such as monthly quotas. The ledger is the state
 * machine of a Raft group, and its clock is part of that state. The clock advances only by tick commands from
 * the leader, which counts only time during its own leadership, so no failure makes it run ahead of real
 * time. It may lag by one tick, so a charge is dated at the latest time at which it can have happened.
 */
import { type Capture, type Codec, Reader, Writer, wholeCapture, wire } from '../../../src/index.ts';
import type { StateMachine } from '../../raft/system.ts';
import type { Taken } from '../budget/budget.ts';
import { Budgets } from '../budget/budgets.ts';
import { type Limit, limit } from '../limits.ts';
import { type Claim, claim } from '../requests.ts';

import {
  type AcquireOp,
  type Hold,
  Holds,
  holdFields,
  holds,
  type ReleaseOp,
  releaseFields,
} from './holds.ts';

const { flag, float, list, record, text, uint, union } = wire;

/** The leader proposes a tick once this much time has passed, before it handles any further command. */
export const LEDGER_TICK_MS = 1000;
/** Approximate size of one budget. */
const BUDGET_BYTES = 64;

/** Charges the cost to all of its limits, or to none. */
export interface Charge {
  readonly kind: 'charge';
  readonly cost: number;
  readonly claims: readonly Claim[];
}

export interface OpResult {
  readonly isGranted: boolean;
  readonly retryMs: number;
}

export type LedgerOp = Charge | AcquireOp | ReleaseOp;

export const op: Codec<LedgerOp> = union<LedgerOp>({
  charge: record({ cost: uint, claims: list(claim) }),
  hold: record(holdFields),
  release: record(releaseFields),
});

export type LedgerCommand =
  | { readonly kind: 'tick'; readonly ms: number }
  | { readonly kind: 'ops'; readonly ops: readonly LedgerOp[] };

export const ledgerCommand: Codec<LedgerCommand> = union<LedgerCommand>({
  tick: record({ ms: float }),
  ops: record({ ops: list(op) }),
});

export const opResults: Codec<readonly OpResult[]> = list(
  record<OpResult>({ isGranted: flag, retryMs: float }),
);

interface LedgerSnapshot {
  readonly nowMs: number;
  readonly ticks: number;
  readonly budgets: readonly { key: string; limit: Limit; taken: readonly Taken[] }[];
  readonly holds: readonly Hold[];
}

const ledgerSnapshot: Codec<LedgerSnapshot> = record<LedgerSnapshot>({
  nowMs: float,
  ticks: uint,
  budgets: list(record({ key: text, limit, taken: list(record<Taken>({ untilMs: float, permits: uint })) })),
  holds,
});

export interface LedgerOptions {
  readonly driftRatio: number;
  readonly windowBuckets: number;
  /** Full budgets are evicted at this interval, so all replicas evict at the same tick. */
  readonly ledgerSweepTicks: number;
}

export class Ledger implements StateMachine {
  readonly #options: LedgerOptions;
  #budgets: Budgets;
  #nowMs = 0;
  #ticks = 0;
  protected readonly holds: Holds;
  readonly #writer = new Writer(64);

  constructor(options: LedgerOptions, held = new Holds()) {
    this.#options = options;
    this.holds = held;
    this.#budgets = this.#newBudgets();
  }

  /** All budgets start full. */
  #newBudgets(): Budgets {
    return new Budgets({ ...this.#options, emptyAtMs: Number.NEGATIVE_INFINITY });
  }

  /** Whether there are no budgets or holds, in which case ticks are unnecessary. */
  get isIdle(): boolean {
    return this.#budgets.size + this.holds.size === 0;
  }

  /** For invariants. */
  get nowMs(): number {
    return this.#nowMs;
  }

  get sizeBytes(): number {
    return (this.#budgets.size + this.holds.size) * BUDGET_BYTES;
  }

  apply(bytes: Uint8Array): Uint8Array {
    const command = ledgerCommand.decode(new Reader(bytes));
    if (command.kind === 'tick') this.#tick(command.ms);
    const ops = command.kind === 'ops' ? command.ops : [];
    opResults.encode(
      ops.map((each) => this.#execute(each)),
      this.#writer.clear(),
    );
    return this.#writer.bytesCopy();
  }

  #tick(ms: number): void {
    this.#nowMs += ms;
    if (++this.#ticks % this.#options.ledgerSweepTicks !== 0) return;
    this.#budgets.evictFull(this.#nowMs);
    this.holds.expireAll(this.#nowMs);
  }

  #execute(op: LedgerOp): OpResult {
    if (op.kind === 'charge') return this.#charge(op);
    if (op.kind === 'release') {
      this.holds.release(op);
      return { isGranted: true, retryMs: 0 };
    }
    const leaseMs = op.leaseMs * (1 + this.#options.driftRatio);
    const retryMs = this.holds.hold({ ...op, leaseMs }, this.#nowMs, this.#nowMs + LEDGER_TICK_MS);
    return { isGranted: retryMs === 0, retryMs };
  }

  #charge({ cost, claims }: Charge): OpResult {
    const nowMs = this.#nowMs;
    const budgets = claims.map(({ key, limit }) => this.#budgets.of(key, limit, nowMs));
    const retryMs = Math.max(0, ...budgets.map((budget) => budget.waitMs(cost, nowMs)));
    const isGranted = budgets.every((budget) => budget.available(nowMs) >= cost);
    if (isGranted) for (const budget of budgets) budget.take(cost, nowMs + LEDGER_TICK_MS);
    return { isGranted, retryMs };
  }

  /** Unused: every operation is a command. */
  query(): Uint8Array {
    return new Uint8Array(0);
  }

  capture(): Capture {
    const budgets = [...this.#budgets].map(([key, budget]) => ({
      key,
      limit: budget.limit,
      taken: budget.save(),
    }));
    const writer = new Writer();
    ledgerSnapshot.encode(
      { nowMs: this.#nowMs, ticks: this.#ticks, budgets, holds: this.holds.save() },
      writer,
    );
    return wholeCapture(writer.bytesCopy());
  }

  clear(): void {
    this.#budgets = this.#newBudgets();
    this.#nowMs = 0;
    this.#ticks = 0;
    this.holds.restore([]);
  }

  restore(part: Uint8Array): void {
    const { nowMs, ticks, budgets, holds: held } = ledgerSnapshot.decode(new Reader(part));
    this.clear();
    this.#nowMs = nowMs;
    this.#ticks = ticks;
    this.holds.restore(held);
    for (const { key, limit, taken } of budgets) this.#budgets.of(key, limit, nowMs).restore(taken);
  }
}
