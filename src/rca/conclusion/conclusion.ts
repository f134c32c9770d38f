/**
 * The conclusion of a failure: a few sentences that tell what happened, in time order. They state
 * only what the run recorded and what experiments confirmed.
 */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import { anomalyOrigin, leadingAnomaly } from '../../core/verdict/leading-anomaly.ts';
import { hasLostWitness } from '../../core/verdict/lost-witness.ts';
import type { RunResult } from '../../core/verdict/run-result.ts';
import { nodesOfScenario } from '../fewer-nodes.ts';
import { type ConclusionInput, fieldsOf, namesIn } from './facts.ts';
import { diagnose, hasRecordedCalls } from './mechanisms/mechanism.ts';
import { storyOf } from './story.ts';
import { diagnosisSentences } from './wording/diagnosis.ts';
import { outcomeSentence } from './wording/outcome.ts';
import { sentence } from './wording/phrases.ts';
import { leadingSentences, withUnknownCause } from './wording/sentences.ts';
import { remainingStallClauses } from './wording/stalls.ts';

export type { ConclusionInput };

/** `findings` are sentences from experiments, which support the diagnosis. */
export function conclusionOf(given: ConclusionInput, findings: readonly string[] = []): readonly string[] {
  const input = { ...given, faults: given.faults.map(completed) };
  const story = storyOf(input);
  const diagnosis = diagnose(input);
  const outcome = outcomeSentence(story, input, diagnosis);
  if (diagnosis !== undefined) {
    const stalls = remainingStallClauses(input).map((clause) => sentence(clause, input.nodes));
    return [...diagnosisSentences(diagnosis), ...stalls, ...findings, outcome];
  }
  // A violated assertion is a cause. Faults and operations are only a trigger.
  const isTrigger =
    (hasRecordedCalls(input) || input.isShrunk === true) &&
    !story.facts.some(({ kind }) => kind === 'violation') &&
    anomalyOrigin(input.anomaly) !== 'node';
  const leading = leadingSentences(story, input);
  return [...(isTrigger ? withUnknownCause(leading) : leading), outcome];
}

/** The conclusion for the leading anomaly of a stored run; empty if it has none. */
export function conclusionOfRun({
  result: { results, faults, outages, scenario, evidence, causes = [] },
  history,
  logs,
}: Pick<ConclusionInput, 'history' | 'logs'> & { readonly result: RunResult }): readonly string[] {
  const anomaly = leadingAnomaly(results)?.anomaly;
  if (anomaly === undefined) return [];
  // A history that has lost the witness may have lost its faults too, so the failure would seem to need none.
  const isIncomplete = causes.some(({ code }) => code === 'incomplete');
  if (isIncomplete && hasLostWitness(anomaly, history)) return [];
  const [nodes, leaderships] = [nodesOfScenario(scenario), evidence?.leaderships];
  return conclusionOf({ history, logs, faults, outages, leaderships, results, anomaly, nodes });
}

/** A run directory that another tool wrote may lack these fields. */
function completed(fault: FaultRecord): FaultRecord {
  const { nodes, evidence, untilMs = null } = fault;
  return { ...fault, nodes: namesIn(nodes), evidence: fieldsOf(evidence), untilMs };
}
