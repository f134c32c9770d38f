/**
 * The conclusion from a run's faults, operations and logs. Every report needs it, so it does not import the
 * analysis of recorded calls, which takes long to load.
 */
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import { isSimulated, nodesOfScenario, shrunkNodeCountOf } from '../../core/scenario.ts';
import { anomalyOrigin, leadingAnomaly } from '../../core/verdict/leading-anomaly.ts';
import { hasLostWitness } from '../../core/verdict/lost-witness.ts';
import type { RunResult } from '../../core/verdict/run-result.ts';
import { type ConclusionInput, fieldsOf, namesIn } from './facts.ts';
import { storyOf } from './story.ts';
import { outcomeSentence } from './wording/outcome.ts';
import { leadingSentences, withUnknownCause } from './wording/sentences.ts';

export function conclusionOfStory(given: ConclusionInput): readonly string[] {
  return storySentences(withCompleteFaults(given), false);
}

/**
 * The faults of `input` must be complete. `isExamined`: shrinking or a recording has looked for the cause,
 * and has found none.
 */
export function storySentences(input: ConclusionInput, isExamined: boolean): readonly string[] {
  const story = storyOf(input);
  // A violated assertion is a cause. Faults and operations are only a trigger.
  const isTrigger =
    isExamined &&
    !story.facts.some(({ kind }) => kind === 'violation') &&
    anomalyOrigin(input.anomaly) !== 'node';
  const leading = leadingSentences(story, input);
  return [...(isTrigger ? withUnknownCause(leading) : leading), outcomeSentence(story, input, undefined)];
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
  const run = { history, logs, faults, outages, leaderships, results, anomaly, nodes };
  const shrunkNodeCount = shrunkNodeCountOf(scenario);
  return conclusionOfStory({ ...run, shrunkNodeCount, isSimulated: isSimulated(scenario) });
}

export function withCompleteFaults(input: ConclusionInput): ConclusionInput {
  return { ...input, faults: input.faults.map(completed) };
}

/** A run directory that another tool wrote may lack these fields. */
function completed(fault: FaultRecord): FaultRecord {
  const { nodes, evidence, untilMs = null } = fault;
  return { ...fault, nodes: namesIn(nodes), evidence: fieldsOf(evidence), untilMs };
}
