/**
 * Finds operations that ended with an unclassified error: the client threw, or returned a code that is not a
 * known operation error. Such an operation is recorded as indeterminate, which is safe but weakens every
 * other checker, so look here first when testing a new system. Jepsen's `unhandled-exceptions`.
 *
 * By default the errors are only grouped and counted. With the `strict` option each group is an anomaly; a
 * finished client should have none.
 */
import {
  type Anomaly,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  NONE,
  OPERATION_ERRORS,
  TRAITS,
  TYPE,
} from '../src/index.ts';
import { eachClientOp } from './lib/client-ops.ts';
import { validResult } from './lib/findings.ts';
import { FLAG, optional, parseOptions } from './lib/options.ts';
import { counted } from './lib/wording.ts';

const NAME = 'unhandled-exceptions';
/** The error that the harness records when a client throws. */
const THROWN = 'client-error';
const GROUPS_MAX = 50;
const OPS_SHOWN_MAX = 3;

/** Options of `unhandledExceptions`. */
export interface UnhandledExceptionsOptions {
  /** Any unclassified error makes the history invalid. */
  readonly strict?: boolean;
}

export function unhandledExceptions(options: UnhandledExceptionsOptions = {}): Checker {
  const { strict = false } = options;
  return {
    name: NAME,
    anomalyTraits: { 'unhandled-exception': TRAITS.error },
    curableByWaiting: ['unhandled-exception'],
    ...configurable(unhandledExceptions, options),
    check: (history) => check(history, strict),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'errors of operations that no client has classified, grouped and counted',
  anomalies: {
    'unhandled-exception': 'Operations ended with an error that is not one of the known operation errors.',
  },
  create(options) {
    return unhandledExceptions(parseOptions(NAME, options, { strict: optional(FLAG, false) }));
  },
};
export default plugin;

/** Operations of one function that ended with the same error. */
interface Group {
  readonly f: string;
  readonly error: string;
  readonly message?: string;
  count: number;
  /** Invocations of the first few. */
  readonly ops: number[];
}

function check(history: History, strict: boolean): CheckResult {
  const groups = new Map<string, Group>();
  let operations = 0;
  let unhandled = 0;
  eachClientOp(history, ({ index, completion }) => {
    operations++;
    const error = completion === NONE ? undefined : history.errorAt(completion);
    if (error === undefined || (error !== THROWN && Object.hasOwn(OPERATION_ERRORS, error))) return;
    unhandled++;
    const f = history.fAt(index);
    const message = history.messageAt(completion);
    const name = JSON.stringify([f, error, message]);
    const group = groups.get(name) ?? { f, error, ...(message && { message }), count: 0, ops: [] };
    groups.set(name, group);
    group.count++;
    if (group.ops.length < OPS_SHOWN_MAX) group.ops.push(index);
  });
  const byCount = [...groups.values()].sort((a, b) => b.count - a.count);
  const stats = { operations, unhandled, kinds: byCount.length, groups: byCount.slice(0, GROUPS_MAX) };
  const summary = summaryOf(operations, byCount);
  if (strict && unhandled > 0) {
    const anomalies = byCount.slice(0, GROUPS_MAX).map((group) => anomalyOf(history, group));
    const anomalyCounts = { [anomalies[0]!.type]: byCount.length };
    const examined: Examined = { count: operations, unit: 'client operations' };
    return { checker: NAME, valid: false, summary, anomalies, stats: { ...stats, anomalyCounts }, examined };
  }
  const count = history.columns().type.includes(TYPE.ok) ? operations : 0;
  const examined: Examined = {
    count,
    unit: 'client operations',
    ...(operations > 0 && { ifNone: `no operation succeeded; ${summary}` }),
  };
  return validResult({ checker: NAME, summary, stats, examined });
}

function summaryOf(operations: number, groups: readonly Group[]): string {
  const all = counted(operations, 'operation');
  const [most] = groups;
  if (most === undefined) return `${all}: every error is a known one`;
  const total = groups.reduce((sum, group) => sum + group.count, 0);
  const kinds = counted(groups.length, 'kind');
  return `${all}: ${total} ended with errors that are not classified, of ${kinds}; most often ${text(most)}`;
}

function text({ f, error, message, count }: Group): string {
  return `${f} with "${message ?? error}" (${count})`;
}

function anomalyOf(history: History, group: Group): Anomaly {
  const { f, error, count, ops } = group;
  const isIndeterminate = ops.every((op) => history.outcomeOf(op) === 'info');
  const which = count === 1 ? 'ended' : 'operations ended';
  return {
    type: 'unhandled-exception',
    message: `${count === 1 ? `operation ${ops[0]}, ${f},` : `${count} ${f}`} ${which} with the error "${error}", which is not a known one`,
    steps: [
      error === THROWN
        ? `The client threw an error instead of completing the operation${group.message ? `: ${group.message}` : '.'}`
        : `The code "${error}" is not in the list of operation errors.`,
      ...(isIndeterminate
        ? ['Such an operation counts as indeterminate: it may take effect at any later time, or never.']
        : []),
    ],
    ops,
    detail: { f, error, count },
  };
}
