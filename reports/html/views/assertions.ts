/** The table of all assertions that the system reported. */
import { assertionOutcome, type RunResult } from '../../../src/index.ts';
import { clip } from '../format.ts';
import { verdictLabel } from './hero.ts';

const TEXT_CHARS_MAX = 400;
const VERDICTS = { passed: true, failed: false, unmet: 'unknown' } as const;

/** Null if the run reported none. */
export function assertionsOf({ results }: RunResult) {
  const all = results.flatMap(({ assertions = [] }) => assertions);
  if (all.length === 0) return null;
  return {
    rows: all.map((assertion) => ({
      verdict: verdictLabel(VERDICTS[assertion.status]),
      outcome: assertionOutcome(assertion),
      kind: assertion.kind,
      message: clip(assertion.message, TEXT_CHARS_MAX),
      nodes: clip(assertion.nodes.join(', '), TEXT_CHARS_MAX),
    })),
    hasUnmet: all.some(({ status }) => status === 'unmet'),
  };
}
