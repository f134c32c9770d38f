/** Checks a stored run again, or a history that any tool has written. */

import { BadInputError } from '../../core/errors.ts';
import { type FaultRecord, faultsOf } from '../../core/faults/faults.ts';
import type { History } from '../../core/history/history.ts';
import { invalidBySeverity, withServingNodes } from '../../core/verdict/anomalies.ts';
import type { CheckContext } from '../../core/verdict/checker.ts';
import { asAuxiliary } from '../../core/verdict/examined.ts';
import type { Reason } from '../../core/verdict/reason.ts';
import { type CheckResult, mergeVerdicts, type Verdict } from '../../core/verdict/verdict.ts';
import { checkSafely, STEPS_MAX } from '../../run/analysis.ts';
import { verdictOfRun } from '../../run/verdict.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import type { Context } from '../context.ts';
import type { LoadedHistory } from '../history-source.ts';
import { nemesesOf, recheck } from '../recheck.ts';
import { evidenceOf } from '../stored-evidence.ts';
import { type CheckerRequest, type Choice, type Choices, choicesFor, clientFs } from './checker-selection.ts';
import { FAILED_READS, hasOnlyFailedReads } from './failed-reads.ts';
import { initialValueHint, isInvalidRegister } from './initial-value.ts';
import { noCheckerError } from './misfit.ts';
import { quotedNumberHint } from './quoted-numbers.ts';

export interface CheckVerdict {
  readonly valid: Verdict;
  readonly results: readonly CheckResult[];
  readonly reasons: readonly string[];
  /** For a stored run: why it is not valid, with codes. */
  readonly causes?: readonly Reason[];
  readonly faults: readonly FaultRecord[];
  /** The checkers with their options, unless they are those of a stored run. */
  readonly choices?: readonly Choice[];
  /** How the checkers were chosen, if the user did not name them. */
  readonly note?: string;
  /** An assumption on which an invalid verdict depends, and the option that changes it. */
  readonly hint?: string;
  /** If the verdict depends on options: the verdict with each. */
  readonly alternatives?: readonly { readonly valid: Verdict; readonly choice: string }[];
  /** The history is not linearizable as a register. */
  readonly isInvalidRegister?: boolean;
}

export async function check(
  subject: LoadedHistory,
  request: CheckerRequest,
  { catalog, observer }: Context,
  stepsMax = STEPS_MAX,
): Promise<CheckVerdict> {
  const { history, run, realtime, durations, finalReadsFrom, isOfSessions = false } = subject;
  if (run !== undefined && request.checkers === undefined) {
    if (request.model !== undefined) throw optionWithoutChecker('model');
    if (request.checkerOptions !== undefined) throw optionWithoutChecker('checker-option');
    if (request.consistencyModels !== undefined) throw optionWithoutChecker('consistency-models');
    for (const each of subject.notes) observer.note(each);
    return recheck(run, catalog);
  }
  const faults = run === undefined ? [] : faultsOf(history, await nemesesOf(run.scenario, catalog));
  const traits = { realtime, ...(finalReadsFrom === undefined ? {} : { finalReadsFrom }) };
  const choices = await choicesFor({ history, durations, isOfSessions, ...traits }, request, catalog);
  for (const each of subject.notes) observer.note(each);
  if (choices === undefined && hasOnlyFailedReads(history))
    return { valid: 'unknown', results: [], reasons: [FAILED_READS], faults };
  if (choices === undefined && clientFs(history).length > 0) throw await noCheckerError(subject, catalog);
  if (choices === undefined) return nothingToCheck(faults);
  if (choices.note !== undefined) observer.note(choices.note);
  if (run === undefined) return checkWith(choices, history, { faults, realtime, stepsMax });
  return asPartOf(run, checkWith(choices, history, { faults, realtime, stepsMax, logs: run.logs }));
}

/** Whichever checkers the user names, a run that is incomplete or tested nothing is not valid. */
function asPartOf(run: StoredRun, found: CheckVerdict): CheckVerdict {
  const { valid, causes, reasons } = verdictOfRun({ ...run, ...found, evidence: evidenceOf(run) });
  return { ...found, valid, causes, reasons: [...new Set([...reasons, ...found.reasons])] };
}

function optionWithoutChecker(name: string): BadInputError {
  const message = `--${name} needs --checker here: the checkers of a stored run have their options`;
  return new BadInputError('bad-option', message);
}

function nothingToCheck(faults: readonly FaultRecord[]): CheckVerdict {
  const reason = 'the history has no client operations, so there is nothing to check';
  return { valid: 'unknown', results: [], reasons: [reason], faults };
}

function checkWith(
  { choices, note, areSuggested }: Choices,
  history: History,
  context: CheckContext,
): CheckVerdict {
  const { faults } = context;
  const own = choices.map(({ checker }) =>
    checkSafely(checker, () => withServingNodes(checker.check(history, context), history)),
  );
  // The user has not asked for a suggested checker, so an idle one leaves the verdict to the others.
  const isOptional = areSuggested && own.some(({ valid }) => valid === true);
  const results = isOptional ? own.map((result) => asAuxiliary(result)) : own;
  const valid = mergeVerdicts(results.map(({ valid }) => valid));
  const at = choices.findIndex((choice, i) => isInvalidRegister(choice, results[i]!));
  const register = choices[at];
  const hint =
    register && (initialValueHint(register, history, context) ?? quotedNumberHint(register, history));
  return {
    valid,
    results,
    reasons: [...new Set([...invalidBySeverity(results), ...results])].map(reasonOf),
    faults,
    choices,
    ...(note && { note }),
    ...(hint && { hint }),
    isInvalidRegister: register !== undefined,
  };
}

function reasonOf({ checker, label = checker, summary, anomalies }: CheckResult): string {
  return `${label}: ${anomalies[0]?.message ?? summary}`;
}
