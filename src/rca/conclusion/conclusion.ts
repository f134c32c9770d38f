/**
 * The conclusion of a failure: a few sentences that tell what happened, in time order. They state
 * only what the run recorded and what experiments confirmed.
 */

import type { ConclusionInput } from './facts.ts';
import { diagnose, hasRecordedCalls } from './mechanisms/mechanism.ts';
import { storyOf } from './story.ts';
import { storySentences, withCompleteFaults } from './story-conclusion.ts';
import { diagnosisSentences } from './wording/diagnosis.ts';
import { outcomeSentence } from './wording/outcome.ts';
import { sentence } from './wording/phrases.ts';
import { remainingStallClauses } from './wording/stalls.ts';

export type { ConclusionInput };

/** `findings` are sentences from experiments, which support the diagnosis. */
export function conclusionOf(given: ConclusionInput, findings: readonly string[] = []): readonly string[] {
  const input = withCompleteFaults(given);
  const diagnosis = diagnose(input);
  if (diagnosis === undefined)
    return storySentences(input, hasRecordedCalls(input) || input.isShrunk === true);
  const stalls = remainingStallClauses(input).map((clause) => sentence(clause, input.nodes));
  const outcome = outcomeSentence(storyOf(input), input, diagnosis);
  return [...diagnosisSentences(diagnosis), ...stalls, ...findings, outcome];
}
