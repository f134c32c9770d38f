/** Parses the planned schedules and the runs that the scheduler reports. */

import { type History, NONE } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import type { Response } from '../lib/malformed-responses.ts';

/** The argument of `plan`. With `everyS: null` the schedule runs only once. */
export interface Plan {
  readonly id: string;
  readonly everyS: number | null;
}

/** The result of `plan`, in Unix seconds: the time of the request and of the first due run. */
export interface Planned {
  readonly atS: number;
  readonly firstS: number;
}

/** The result of `runs`: everything due up to `untilS` has run, at these times. */
export interface Runs {
  readonly untilS: number;
  readonly runs: readonly number[];
}

export interface PlanOp {
  readonly plan: Plan;
  readonly op: number;
  /** Null if the outcome of `plan` is indeterminate. */
  readonly planned: Planned | null;
}

export interface RunsOp {
  readonly id: string;
  readonly op: number;
  readonly output: Runs;
}

export interface Parsed {
  readonly plans: ReadonlyMap<string, PlanOp>;
  readonly reads: readonly RunsOp[];
}

/** Returns an error message if the history cannot be checked. */
export function parse(history: History): Parsed | string {
  const plans = new Map<string, PlanOp>();
  const reads: RunsOp[] = [];
  let inputError: string | undefined;
  eachClientOp(history, ({ index, completion, outcome }) => {
    const f = history.fAt(index);
    if (inputError !== undefined || (f !== 'plan' && f !== 'runs') || outcome === 'fail') return;
    const value = history.valueAt(index);
    const output = completion === NONE || outcome !== 'ok' ? null : history.valueAt(completion);
    const reject = (what: unknown, noun: string) => {
      inputError = malformed({ index, f }, `has ${formatValue(what)}, which is not a ${noun}`);
    };
    if (f === 'plan') {
      if (!isPlan(value)) reject(value, 'schedule');
      else if (output !== null && !hasNumbers(output, ['atS', 'firstS'])) reject(output, 'pair of times');
      else plans.set(value.id, { plan: value, op: index, planned: output as Planned | null });
    } else if (typeof value !== 'string') reject(value, 'name of a schedule');
    else if (outcome === 'ok' && !isRuns(output)) reject(output, 'list of runs');
    else if (outcome === 'ok') reads.push({ id: value, op: index, output: output as Runs });
  });
  return inputError ?? { plans, reads };
}

function isPlan(value: unknown): value is Plan {
  if (typeof value !== 'object' || value === null) return false;
  const { id, everyS } = value as Partial<Plan>;
  return typeof id === 'string' && (everyS === null || (Number.isInteger(everyS) && Number(everyS) > 0));
}

function isRuns(value: unknown): value is Runs {
  const { runs } = (value ?? {}) as Partial<Runs>;
  return hasNumbers(value, ['untilS']) && Array.isArray(runs) && runs.every(Number.isInteger);
}

function hasNumbers(value: unknown, names: readonly string[]): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return names.every((name) => Number.isInteger((value as Readonly<Record<string, unknown>>)[name]));
}

export function isMalformed({ f, value }: Response): boolean {
  return f === 'plan' ? !hasNumbers(value, ['atS', 'firstS']) : f === 'runs' && !isRuns(value);
}
