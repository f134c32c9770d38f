/**
 * Candidates that keep only the client operations that are related to the witness. One that fails saves the
 * dozens of replays in which delta debugging would remove the others. Faults and times stay as they are.
 */
import { type Accesses, operationAccess } from '../core/history/access.ts';
import type { PlanOp } from '../core/plan.ts';
import type { Reproduction, Trial } from '../core/reproduction.ts';

type Proof = Pick<Trial, 'witness' | 'provenNs'>;

/** Seconds of operations to keep before the witness, the most aggressive first. */
const BEFORE_WITNESS_S = [0, 0.3, 1, 3];
/** Seconds of operations to keep at both ends of a gap between two operations of the witness. */
const GAP_MARGINS_S = [0.1, 1];
/** Emptying the gaps is worth a replay if at most this share of the operations remains. */
const REMAINING_MAX = 0.75;

export function onlyWitness(run: Reproduction, proof: Proof): Reproduction {
  return keeping(run, proof, () => false);
}

/** Keeps the operations on the witness's keys, or those of its threads. */
export function sharingWithWitness(run: Reproduction, proof: Proof, field: 'key' | 'thread'): Reproduction[] {
  const shared = new Set(proof.witness.map((index) => run.plan.ops[index]![field]));
  return keepingIfSmaller(run, proof, (op) => op[field] === undefined || shared.has(op[field]));
}

/**
 * A failure may need a certain number of writes. Every large chunk of its run then contains a necessary
 * operation, so delta debugging would have to remove the reads one by one.
 */
export function withoutReads(run: Reproduction, proof: Proof, accesses: Accesses = {}): Reproduction[] {
  return keepingIfSmaller(run, proof, ({ f, value }) => operationAccess(accesses, f, () => value) !== 'read');
}

/** Most failures need little of what was done long before. */
export function nearWitness(run: Reproduction, proof: Proof): Reproduction[] {
  const firstNs = Math.min(...timesOf(run, proof));
  const recent = BEFORE_WITNESS_S.map((s) =>
    keeping(run, proof, ({ timeNs }) => timeNs >= firstNs - s * 1e9),
  );
  return [onlyWitness(run, proof), ...recent];
}

/**
 * A write is often lost long before a read shows it. These candidates drop the load in between. They keep the
 * run up to the write as it is, so they also suit a failure that needs its exact timing.
 */
export function withoutLoadInGaps(run: Reproduction, proof: Proof): Reproduction[] {
  const times = timesOf(run, proof);
  const firstNs = Math.min(...times);
  return GAP_MARGINS_S.map((s) =>
    keeping(
      run,
      proof,
      ({ timeNs }) => timeNs < firstNs || times.some((ns) => Math.abs(timeNs - ns) <= s * 1e9),
    ),
  ).filter(({ plan }) => plan.ops.length <= REMAINING_MAX * run.plan.ops.length);
}

function timesOf({ plan }: Reproduction, { witness, provenNs }: Proof): number[] {
  return [...witness.map((index) => plan.ops[index]!.timeNs), provenNs];
}

function keeping(run: Reproduction, { witness }: Proof, isRelated: (op: PlanOp) => boolean): Reproduction {
  const indices = new Set(witness);
  const ops = run.plan.ops.filter((op, index) => op.thread < 0 || indices.has(index) || isRelated(op));
  return { ...run, plan: { ...run.plan, ops } };
}

function keepingIfSmaller(
  run: Reproduction,
  proof: Proof,
  isRelated: (op: PlanOp) => boolean,
): Reproduction[] {
  const smaller = keeping(run, proof, isRelated);
  return smaller.plan.ops.length < run.plan.ops.length ? [smaller] : [];
}
