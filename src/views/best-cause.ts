/** Chooses the conclusion with which the console, the report and an exported finding open. */
import type { Cause } from './report.ts';
import { isCited, type Step } from './steps.ts';

const ORIGIN_NOTE =
  'That cause was recognized only in the run before shrinking. The rest of this report describes the ' +
  'shrunk run, which has the same type of anomaly, but may have other values and times.';

/** If only the original run has a known cause, that becomes the conclusion, and no step is cited. */
export function withKnownCauseFirst(cause: Cause): Cause {
  const { originalConclusion, ...rest } = cause;
  const { conclusion = [], diagnosis, steps } = cause;
  if (originalConclusion === undefined || (diagnosis !== undefined && diagnosis.stage !== 'unknown'))
    return cause;
  const uncited = (step: Step): Step => (isCited(step) ? { ...step, emphasis: 'related' } : step);
  return {
    ...rest,
    // The last sentence says what the clients saw.
    conclusion: [...originalConclusion, ORIGIN_NOTE, ...conclusion.slice(-1)],
    ...(steps && { steps: { ...steps, steps: steps.steps.map(uncited) } }),
  };
}
