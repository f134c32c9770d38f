/**
 * Guards a user's workload, so that a mistake in one of its checkers is reported as that and nothing else.
 */

import * as v from 'valibot';
import { BadInputError } from '../core/errors.ts';
import { ACCESSES } from '../core/history/access.ts';
import { findProblem, listOf, text } from '../core/schema.ts';
import { SEVERITIES, SYMPTOMS } from '../core/verdict/anomaly-traits.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { Workload } from '../core/workload.ts';
import { declaration, pluginFields, withGuards } from './plugin-fields.ts';
import { describeUserError } from './user-stack.ts';

const fn = v.function();

const OPERATION = v.object({ access: declaration('access', ACCESSES) });

const FIELDS = {
  name: text,
  summary: v.optional(v.string()),
  transactional: v.optional(v.boolean()),
  usesKeyPool: v.optional(v.boolean()),
  recoversWithoutLoad: v.optional(v.boolean()),
  operations: v.optional(listOf(v.lazy((each) => (Object(each) === each ? OPERATION : v.unknown())))),
  generator: fn,
  finalGenerator: v.optional(fn),
  readBack: v.optional(fn),
  checkers: fn,
  isFair: v.optional(fn),
  simplifiers: v.optional(listOf(v.unknown())),
} satisfies Record<keyof Workload, v.GenericSchema>;

const ANOMALY_TRAITS = v.object({
  symptom: declaration('symptom', SYMPTOMS),
  severity: declaration('severity', SEVERITIES),
});

const CHECKERS = listOf(
  v.object(
    {
      name: text,
      check: fn,
      curableByWaiting: v.optional(listOf(text)),
      anomalyTraits: v.optional(v.record(text, ANOMALY_TRAITS)),
    },
    'a checker',
  ),
  'a list of checkers',
);

const RESULT = v.object({
  checker: v.string(),
  valid: v.union([v.boolean(), v.literal('unknown')], 'true, false or "unknown"'),
  summary: v.string(),
  anomalies: listOf(v.object({ type: v.string(), message: v.string(), ops: listOf(v.number()) })),
  examined: v.optional(
    v.object({ count: v.pipe(v.number(), v.finite(), v.minValue(0)), unit: text, ifNone: v.optional(text) }),
  ),
});

/** Throws `BadInputError` if it is not a workload. */
export function checkedWorkload(given: Workload, file: string): Workload {
  const reject = (problem: string | undefined) => {
    if (problem === undefined) return;
    throw new BadInputError('module-failed', `the workload "${given.name}" in ${file}: ${problem}`);
  };
  reject(findProblem(pluginFields(FIELDS, 'a workload'), given)?.message);
  return withGuards(given, {
    checkers(options) {
      const checkers = given.checkers(options);
      reject(findProblem(v.object({ 'checkers()': CHECKERS }), { 'checkers()': checkers })?.message);
      return checkers.map(guarded);
    },
  });
}

/** The caller turns an exception into an unknown verdict; this adds the position in the user's source. */
function guarded(checker: Checker): Checker {
  return {
    ...checker,
    name: checker.name,
    check(history, context) {
      try {
        const result = checker.check(history, context);
        const problem = findProblem(v.object({ result: RESULT }), { result });
        if (problem === undefined) return result;
        throw new TypeError(problem.message);
      } catch (error) {
        throw new Error(describeUserError(error), { cause: error });
      }
    },
  };
}
