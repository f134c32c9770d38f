/** Selects the few facts that tell how a run came to fail. */
import type { ConclusionInput, Story } from './facts.ts';
import { faultFacts } from './fault-facts.ts';
import { Leadership } from './leadership.ts';
import { decisiveUpdate, lastResponse, overlapIn } from './operation-facts.ts';
import { scopeOf } from './scope.ts';
import { earlierViolation, rareLogLine } from './symptoms.ts';

/** Two sentences hold no more. */
const FACTS_MAX = 4;

export function storyOf(input: ConclusionInput): Story {
  if (input.nodes.length === 0) return { facts: [], otherFaults: [], response: undefined };
  const scope = scopeOf(input);
  const leadership = new Leadership(input);
  const { facts: faults, otherFaults } = faultFacts(input, scope, leadership);
  const [first] = faults;
  const sinceMs = first?.kind === 'fault' ? first.atMs : scope.fromMs;
  const violation = earlierViolation(input, scope);
  const election = leadership.lastElection(scope);
  const byImportance = [
    ...faults,
    violation,
    election?.rival === undefined ? undefined : election,
    (first?.kind === 'no-fault' ? overlapIn(input, scope) : undefined) ?? decisiveUpdate(input, scope),
    election !== undefined && election.rival === undefined && election.atMs >= sinceMs ? election : undefined,
    violation === undefined ? rareLogLine(input, sinceMs, scope) : undefined,
  ];
  const facts = byImportance.filter((fact) => fact !== undefined).slice(0, FACTS_MAX);
  return { facts, otherFaults, response: lastResponse(input, scope) };
}
