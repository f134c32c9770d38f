/** Chooses the conclusion with which the console, the report and an exported finding open. */
import type { Cause } from './report.ts';
import { isCited, type Step } from './steps.ts';

const ORIGIN_NOTE =
  'The cause of the shrunk run was not recognized. The run before shrinking had the same type of anomaly, ' +
  'possibly with other nodes, values and times, and it had the following cause.';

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
    conclusion: [ORIGIN_NOTE, ...originalConclusion, ...conclusion.slice(-1)],
    ...(steps && { steps: { ...steps, steps: steps.steps.map(uncited) } }),
  };
}
