/** Selects the few facts that tell how a run came to fail. */
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import type { ConclusionInput, Story } from './facts.ts';
import { faultFacts } from './fault-facts.ts';
import { Leadership } from './leadership.ts';
import { decisiveUpdate, lastResponse, overlapIn, withMessages } from './operation-facts.ts';
import { scopeOf } from './scope.ts';
import { earlierViolation, outageLogLine, rareLogLine } from './symptoms.ts';

/** More facts do not fit into two sentences. */
const FACTS_MAX = 4;

export function storyOf(input: ConclusionInput): Story {
  if (input.nodes.length === 0) return { facts: [], candidates: [], response: undefined };
  const scope = scopeOf(input);
  const leadership = new Leadership(input);
  const violation = earlierViolation(input, scope);
  const election = leadership.lastElection(scope);
  const response = lastResponse(input, scope);
  const { facts: faults, candidates } = faultFacts(input, scope, { leadership, election, violation });
  const first = faults.find(({ kind }) => kind === 'fault') ?? faults[0];
  const sinceMs = first?.kind === 'fault' ? first.atMs : scope.fromMs;
  const hasRival = election?.rival !== undefined;
  const followsFault =
    first?.kind === 'fault' && candidates.length === 0 && (election?.atMs ?? -1) >= sinceMs;
  const update = decisiveUpdate(input, scope);
  const traced = update && withMessages(update, hasRival ? undefined : response, input);
  const overlap = first?.kind === 'no-fault' && !traced?.missed ? overlapIn(input, scope) : undefined;
  // In all other cases, a clause about the update would only repeat the checker's message.
  const isUpdateRelevant =
    first?.kind === 'fault' ||
    anomalyTraits(input.anomaly).symptom === 'nonlinearizable' ||
    traced?.missed ||
    traced?.isRetried ||
    traced?.retry;
  const logLine =
    outageLogLine(input, scope) ??
    (first?.kind === 'faults' ? undefined : rareLogLine(input, sinceMs, scope));
  const byImportance = [
    ...faults,
    violation,
    hasRival ? election : undefined,
    overlap ?? (isUpdateRelevant ? traced : undefined),
    followsFault && !hasRival ? election : undefined,
    violation === undefined ? logLine : undefined,
  ];
  const facts = byImportance.filter((fact) => fact !== undefined).slice(0, FACTS_MAX);
  return { facts, candidates, response };
}
