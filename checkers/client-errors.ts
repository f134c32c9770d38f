/**
 * Groups the errors of operations that no fault can explain: those after the first success, and outside every
 * fault and its recovery period. The other checkers accept any error, so a service that fails half of its
 * requests would pass them all.
 *
 * An error is unexpected if the client threw it without declaring it, or gave it no known code. Such an error
 * that overlaps the first success may be the end of a warm-up, so it gives only a warning.
 */
import {
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  DEFAULT_BOUND_MS,
  type Examined,
  errorTemplate,
  type History,
  isFromState,
  Liveness,
  NONE,
  OPERATION_ERRORS,
  responseKind,
  seconds,
  TRAITS,
  TYPE,
  warning,
  withExamined,
  withWarnings,
} from '../src/index.ts';
import { eachClientOp } from './lib/client-ops.ts';
import { nothingExamined } from './lib/findings.ts';
import { FLAG, optional, POSITIVE, parseOptions } from './lib/options.ts';
import { counted } from './lib/wording.ts';

const NAME = 'client-errors';
/** Without `strict`, this many unexpected errors leave too little of the system tested. */
const TOLERATED = { count: 4, ratio: 0.1 } as const;
const UNEXPECTED_CODES: readonly string[] = ['client-error', 'response-too-large', 'unauthenticated'];
const GROUPS_MAX = 50;
const GROUPS_SHOWN_MAX = 3;
const OPS_SHOWN_MAX = 3;
const REMEDY =
  'If it is expected, return a known error code for it, or map it to one in `errors` of the target. ' +
  "For an error of unknown effect, such as HTTP 500, return { type: 'info', error: 'crash' }.";

/** Options of `clientErrors`. */
export interface ClientErrorsOptions {
  /** Any unexpected error is an anomaly. Otherwise many of them make the verdict unknown. Default: true. */
  readonly strict?: boolean;
  /** How long after its heal a fault still excuses errors. Default: 10,000. */
  readonly recoveryMs?: number;
}

export function clientErrors(options: ClientErrorsOptions = {}): Checker {
  const { strict = true, recoveryMs = DEFAULT_BOUND_MS } = options;
  return {
    name: NAME,
    anomalyTraits: { 'unexpected-error': TRAITS.error },
    curableByWaiting: ['unexpected-error'],
    isAuxiliary: true,
    ...configurable(clientErrors, options),
    check: (history, context) =>
      withUnawaitedWrites(
        withPartialResponses(check(history, context, { strict, recoveryMs }), history),
        history,
      ),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'outside faults and their recovery, no operation ends with an unexpected error',
  anomalies: {
    'unexpected-error':
      'Without any fault, an operation ended with an error that its client does not declare.',
  },
  create(options) {
    const parsed = parseOptions(NAME, options, {
      strict: optional(FLAG, true),
      recoveryMs: optional(POSITIVE, DEFAULT_BOUND_MS),
    });
    return clientErrors(parsed);
  },
};
export default plugin;

/** Operations that ended with the same message, apart from its numbers and ids. */
interface Group {
  /** The text of the first one. */
  readonly message: string;
  readonly code: string | undefined;
  readonly isUnexpected: boolean;
  readonly fs: string[];
  count: number;
  /** Invocations of the first few. */
  readonly ops: number[];
}

function check(
  history: History,
  { faults }: CheckContext,
  options: Required<ClientErrorsOptions>,
): CheckResult {
  const { type, timeNs } = history.columns();
  const firstOk = type.findIndex((each, i) => each === TYPE.ok && history.isClient(i));
  if (firstOk < 0) return nothingExamined(NAME, 'operations outside faults', 'no operation succeeded');
  const isExcused = (fromMs: number, toMs: number): boolean =>
    faults.some(({ atMs, untilMs }) => atMs <= toMs && fromMs <= (untilMs ?? Infinity) + options.recoveryMs);
  const groups = new Map<string, Group>();
  const earlyGroups = new Map<string, Group>();
  const lockedOut = lockedOutOperations(history);
  let operations = 0;
  eachClientOp(history, ({ index, completion, outcome }) => {
    if (completion === NONE || completion < history.pairOf(firstOk)) return;
    if (isExcused(timeNs[index]! / 1e6, timeNs[completion]! / 1e6)) return;
    if (index > firstOk) operations++;
    if (lockedOut.has(index)) return;
    const response = responseKind(outcome, history.errorAt(completion));
    if (!isFromState(response) && response !== 'unsupported' && response !== 'abandoned')
      add(index > firstOk ? groups : earlyGroups, history, index);
  });
  const sorted = [...groups.values()].sort(
    (a, b) => Number(b.isUnexpected) - Number(a.isUnexpected) || b.count - a.count,
  );
  const examined: Examined = { count: operations, unit: 'operations outside faults', isSituational: true };
  const result = withEarlyErrors(resultOf(operations, sorted, options.strict), [...earlyGroups.values()]);
  if (lockedOut.size === 0 || result.valid === false) return withExamined(result, examined);
  const first = history.pairOf([...lockedOut][0]!);
  const summary =
    `from ${seconds(timeNs[first]!)} on, ${counted(lockedOut.size, 'operation')} tested nothing, ` +
    `because the credential was refused: ${history.messageAt(first) ?? 'the client must log in again'}`;
  const stats = { ...result.stats, errors: Number(result.stats?.errors) + lockedOut.size };
  return { ...result, valid: 'unknown', summary, stats };
}

/** The invocations of clients that stayed logged out. No fault excuses them, because no heal has helped. */
function lockedOutOperations(history: History): Set<number> {
  for (let i = 0; i < history.length; i++) {
    if (history.errorAt(i) !== 'unauthenticated') continue;
    const { requests } = new Liveness(history, []);
    return new Set(requests.filter(({ isLockedOut }) => isLockedOut).map(({ index }) => index));
  }
  return new Set();
}

function add(groups: Map<string, Group>, history: History, invocation: number): void {
  const completion = history.pairOf(invocation);
  const code = history.errorAt(completion);
  const message = history.messageAt(completion) ?? code ?? 'an error without a code';
  const isUnexpected =
    code === undefined || UNEXPECTED_CODES.includes(code) || !Object.hasOwn(OPERATION_ERRORS, code);
  const name = `${code} ${errorTemplate(message)}`;
  const group = groups.get(name) ?? { message, code, isUnexpected, fs: [], count: 0, ops: [] };
  groups.set(name, group);
  group.count++;
  if (!group.fs.includes(history.fAt(invocation))) group.fs.push(history.fAt(invocation));
  if (group.ops.length < OPS_SHOWN_MAX) group.ops.push(invocation);
}

function resultOf(operations: number, groups: readonly Group[], isStrict: boolean): CheckResult {
  const total = (some: readonly Group[]): number => some.reduce((sum, { count }) => sum + count, 0);
  const unexpectedGroups = groups.filter(({ isUnexpected }) => isUnexpected);
  const [errors, unexpected] = [total(groups), total(unexpectedGroups)];
  const stats = { operations, errors, unexpected, groups: groups.slice(0, GROUPS_MAX) };
  const scope = `${counted(operations, 'operation')} outside faults`;
  if (errors === 0)
    return { checker: NAME, valid: true, summary: `${scope}: no error`, anomalies: [], stats };
  const found = `${errors} of ${scope} ended with an error`;
  if (isStrict && unexpected > 0) {
    const anomalies = unexpectedGroups.slice(0, GROUPS_MAX).map(anomalyOf);
    const anomalyCounts = { 'unexpected-error': unexpectedGroups.length };
    return { checker: NAME, valid: false, summary: found, anomalies, stats: { ...stats, anomalyCounts } };
  }
  const isTolerated = unexpected <= Math.max(TOLERATED.count, TOLERATED.ratio * operations);
  const verdict = isTolerated ? toleranceText(errors, unexpected) : ', too many for a valid run';
  const summary = `${found}${verdict}: ${groupsText(groups)}`;
  const result: CheckResult = {
    checker: NAME,
    valid: isTolerated || 'unknown',
    summary,
    anomalies: [],
    stats,
  };
  const hasTestedLittle = isTolerated && errors > Math.max(TOLERATED.count, operations / 2);
  const isMisdirected = total(groups.filter(({ code }) => code === 'not-leader')) > errors / 2;
  const warnings = hasTestedLittle ? [warning(isMisdirected ? 'mostly-not-leader' : 'mostly-errors')] : [];
  if (isTolerated && unexpected > 0) {
    // Without their ids, the warnings of a soak's seeds merge.
    const subject = errorTemplate(unexpectedGroups[0]!.message);
    warnings.push(warning('unexpected-errors', { subject, count: unexpected, scope }));
  }
  return withWarnings(
    hasTestedLittle ? { ...result, stats: { ...stats, hasMostlyErrors: true } } : result,
    warnings,
  );
}

function groupsText(groups: readonly Group[]): string {
  const shown = groups.slice(0, GROUPS_SHOWN_MAX).map((group) => {
    // One response can give a read and a write different error codes, and thus make two groups.
    const hasTwin = groups.some((other) => other !== group && other.message === group.message);
    return `${group.count} × ${group.message}${hasTwin ? ` (${group.fs.join(', ')})` : ''}`;
  });
  if (groups.length > shown.length)
    shown.push(`and ${counted(groups.length - shown.length, 'other message')}`);
  return shown.join('; ');
}

function withEarlyErrors(result: CheckResult, groups: readonly Group[]): CheckResult {
  const unexpected = groups.filter(({ isUnexpected }) => isUnexpected).sort((a, b) => b.count - a.count);
  if (unexpected.length === 0) return result;
  const functions = [...new Set(unexpected.flatMap(({ fs }) => fs))].sort().join(', ');
  const early = warning('early-errors', { subject: functions, errors: groupsText(unexpected) });
  return withWarnings({ ...result, summary: `after the first success, ${result.summary}` }, [early]);
}

/** A result that the client fetches only in part is no error of the system, but it leaves data unchecked. */
function withPartialResponses(result: CheckResult, history: History): CheckResult {
  const partial: number[] = [];
  eachClientOp(history, ({ completion }) => {
    if (completion !== NONE && history.errorAt(completion) === 'partial-response') partial.push(completion);
  });
  if (partial.length === 0 || result.valid === false) return result;
  const cause = history.messageAt(partial[0]!) ?? 'the client must fetch all pages';
  const found = `the client does not fit the system, and got only a part of ${counted(partial.length, 'result')}`;
  const others = Number(result.stats?.errors ?? 0);
  const summary = `${found}: ${cause}${others > 0 ? `; ${result.summary}` : ''}`;
  return {
    ...result,
    valid: 'unknown',
    summary,
    stats: { ...result.stats, errors: others + partial.length },
  };
}

/** A write that the system only accepted is no error, but no checker can tell whether it was lost. */
function withUnawaitedWrites(result: CheckResult, history: History): CheckResult {
  const functions = new Set<string>();
  let cause: string | undefined;
  eachClientOp(history, ({ index, completion }) => {
    if (completion === NONE || history.errorAt(completion) !== 'accepted') return;
    functions.add(history.fAt(index));
    cause ??= history.messageAt(completion);
  });
  if (functions.size === 0) return result;
  const subject = [...functions].sort().join(', ');
  return withWarnings(result, [warning('unawaited-operations', { subject, cause })]);
}

function toleranceText(errors: number, unexpected: number): string {
  if (unexpected === errors) return ', too few to fail this check';
  const which = unexpected === 0 ? 'all of them' : `all but ${unexpected}`;
  return `; this check passes because the client reported ${which} with a known error code`;
}

function anomalyOf({ message, fs, count, ops }: Group): Anomaly {
  return {
    type: 'unexpected-error',
    message: `without any fault, ${counted(count, 'operation')} (${fs.join(', ')}) ended with: ${message}`,
    steps: [REMEDY],
    ops,
    detail: { message, count },
  };
}
