/**
 * The procedure shared by all levels: check individually invalid reads, then causality, which every level
 * requires, then the level's commit-order constraints. A history with no anomalies is valid only if something
 * was checked and every read could be traced.
 */

import {
  type Anomaly,
  type CheckContext,
  type CheckResult,
  type Examined,
  type History,
  NONE,
} from '../../../src/index.ts';
import { Findings, unknownResult, validResult } from '../findings.ts';
import { skippingMalformed } from '../malformed-responses.ts';
import type { CycleStep } from '../transactions/cycle-kinds.ts';
import { findCycles } from '../transactions/cycles.ts';
import { counted } from '../wording.ts';
import { type CausalOrder, causalOrderOf } from './causal-order.ts';
import type { CommitEdge, CommitOrder } from './commit-order.ts';
import { cycleAnomaly, initialReadAnomaly, type Step, type VisibilityOf } from './cycle-evidence.ts';
import { type Chosen, dependenciesOf, STEP_TYPE } from './dependencies.ts';
import { readFaultAnomaly } from './read-faults.ts';
import { type Recorded, recordedOf } from './recorded.ts';
import { isMalformed } from './transactions.ts';

export const CAUSALITY_CYCLE_DOC = 'Session order and write-read dependencies form a cycle.';

/** A commit order and its parameters for the cycle search. */
export interface OrderSearch {
  readonly order: CommitOrder;
  readonly visibilityOf: VisibilityOf;
  /** Names a cycle from its commit-order edges. */
  readonly typeOf: (edges: readonly CommitEdge[]) => string;
  /** Edges to include. Default: all. */
  readonly chosen?: Chosen;
}

export class Analysis {
  readonly history: History;
  readonly recorded: Recorded;
  readonly findings = new Findings();
  readonly stepsMax: number;
  /** Level-specific metrics for `stats`. */
  readonly stats: Record<string, number> = {};
  /** Reason for an unknown verdict if no anomaly is found. */
  unknownReason: string | undefined;

  constructor(history: History, recorded: Recorded, { stepsMax }: CheckContext) {
    this.history = history;
    this.recorded = recorded;
    this.stepsMax = stepsMax;
  }

  faults(): void {
    const { history, recorded } = this;
    for (const fault of recorded.seen.faults) {
      this.findings.add(fault.type, () => readFaultAnomaly(history, recorded, fault));
    }
  }

  /** Returns undefined, and reports the cycle, if the causal order is cyclic. */
  causality(): CausalOrder | undefined {
    const causal = causalOrderOf(this.recorded);
    if (causal !== undefined) return causal;
    const { history, recorded, stepsMax } = this;
    for (const { steps } of findCycles(dependenciesOf(recorded), { stepsMax }).cycles) {
      this.findings.add('causality-cycle', () =>
        cycleAnomaly({
          history,
          recorded,
          type: 'causality-cycle',
          steps: steps.map(plainStep),
          visibilityOf: () => ({ clause: '', steps: [] }),
        }),
      );
    }
    return undefined;
  }

  /** Reports commit-order cycles, and edges that lead to the initial state. */
  commitOrder(search: OrderSearch): void {
    this.initialReads(search);
    for (const steps of this.#cycles(search)) {
      const type = typeOf(search, steps);
      this.findings.add(type, () => this.#cycleAnomaly(search, steps));
    }
  }

  /** Reports reads of the initial state of a key that had been written. */
  initialReads(search: OrderSearch): void {
    for (const edge of search.order.initialConflicts()) this.initialRead(edge, search);
  }

  initialRead(edge: CommitEdge, search: OrderSearch): void {
    const { history, recorded } = this;
    const type = search.typeOf([edge]);
    this.findings.add(type, () =>
      initialReadAnomaly({ history, recorded, type, visibilityOf: search.visibilityOf }, edge),
    );
  }

  /** Finds a cycle that is known to exist. */
  shortestCycle(search: OrderSearch): Omit<Anomaly, 'type'> {
    return this.#cycleAnomaly(search, this.#cycles(search)[0]!);
  }

  #cycles({ order, chosen }: OrderSearch): Step[][] {
    // The causal order alone is acyclic, or this would not be called.
    if (order.length === 0) return [];
    const graph = dependenciesOf(this.recorded, order, chosen);
    const { cycles } = findCycles(graph, { stepsMax: this.stepsMax });
    const edgeOf = edgesOfSteps(
      order,
      cycles.flatMap(({ steps }) => steps),
      chosen,
    );
    return cycles.map(({ steps }) =>
      steps.map((step): Step => {
        if (step.type !== STEP_TYPE.co) return plainStep(step);
        return { type: 'co', from: step.from, to: step.to, edge: order.at(edgeOf(step)) };
      }),
    );
  }

  #cycleAnomaly(search: OrderSearch, steps: readonly Step[]): Omit<Anomaly, 'type'> {
    const { history, recorded } = this;
    return cycleAnomaly({
      history,
      recorded,
      type: typeOf(search, steps),
      steps,
      visibilityOf: search.visibilityOf,
    });
  }
}

function typeOf(search: OrderSearch, steps: readonly Step[]): string {
  return search.typeOf(steps.flatMap(({ edge }) => edge ?? []));
}

function plainStep({ from, to, type }: { from: number; to: number; type: number }): Step {
  return { from, to, type: type === STEP_TYPE.so ? 'so' : 'wr' };
}

/** Finds the first commit-order edge between the endpoints of each step, in one pass for all steps. */
function edgesOfSteps(
  order: CommitOrder,
  steps: readonly CycleStep[],
  chosen: Chosen = () => true,
): (step: CycleStep) => number {
  const { before, after } = order;
  const wanted = new Map<number, Map<number, number>>();
  for (const { from, to, type } of steps) {
    if (type !== STEP_TYPE.co) continue;
    const ends = wanted.get(from) ?? new Map<number, number>();
    wanted.set(from, ends.set(to, NONE));
  }
  for (let edge = 0; edge < before.length; edge++) {
    const ends = wanted.get(before[edge]!);
    if (ends?.get(after[edge]!) === NONE && chosen(edge)) ends.set(after[edge]!, edge);
  }
  return ({ from, to }) => wanted.get(from)!.get(to)!;
}

export interface AnalysisInput {
  readonly checker: string;
  /** The guarantee that holds if no anomaly is found. */
  readonly promise: string;
  readonly history: History;
  readonly context: CheckContext;
  /** Checks the commit order, after invalid reads and causality have been checked. */
  readonly check: (analysis: Analysis, causal: CausalOrder) => void;
}

export function analyze(input: AnalysisInput): CheckResult {
  const check = skippingMalformed(isMalformed, (history) => analyzeWellFormed({ ...input, history }));
  return check(input.history, input.context);
}

function analyzeWellFormed({ checker, promise, history, context, check }: AnalysisInput): CheckResult {
  const recorded = recordedOf(history);
  if ('rejection' in recorded) return unknownResult(checker, recorded.rejection);
  const analysis = new Analysis(history, recorded, context);
  analysis.faults();
  const causal = analysis.causality();
  if (causal !== undefined) check(analysis, causal);
  const { findings, unknownReason } = analysis;
  const { txns, sessions, seen } = recorded;
  const scopeText = `${counted(txns.count, 'transaction')} of ${counted(sessions.count, 'session')}`;
  const stats = {
    transactions: txns.count,
    sessions: sessions.count,
    reads: seen.reads.length,
    ...analysis.stats,
  };
  const examined = examinedReads(recorded);
  if (findings.count > 0) return findings.result({ checker, scope: scopeText, stats, examined });
  const unknown = uncheckedReason(recorded) ?? unknownReason;
  if (unknown !== undefined) return unknownResult(checker, unknown);
  return validResult({ checker, summary: `${scopeText}: ${promise}`, stats, examined });
}

export function uncheckedReason({ txns, seen }: Recorded): string | undefined {
  if (seen.ambiguous !== undefined) {
    const { txn, version } = seen.ambiguous;
    return (
      `operation ${txns.op[txn]} read ${txns.versions.text(version)}, which two transactions wrote: ` +
      'each value of a key must be written once'
    );
  }
  return undefined;
}

export function examinedReads({ seen }: Recorded): Examined {
  return {
    count: seen.reads.length,
    unit: 'reads',
    ifNone:
      'no transaction that succeeded read what another one could have written, so there is nothing to check',
  };
}
