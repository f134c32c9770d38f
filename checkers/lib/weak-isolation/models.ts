/**
 * The weakest consistency models that an anomaly rules out, named as in the consistency model graph. That
 * graph is defined over version orders (Adya) and, for most levels, ignores sessions, whereas the levels here
 * are axioms over a single commit order that extends session order (Biswas and Enea, OOPSLA 2019). Their
 * "read committed" therefore prohibits the same as Adya's PL-2L, *monotonic view*, and an anomaly that relies
 * on session order rules out only models with session guarantees.
 */
import { boundaryOf } from '../transactions/consistency-models.ts';

/** Ruled out by an anomaly that every model with a single, session-respecting commit order prohibits. */
export const IN_ORDER = ['sequential', 'strong-session-snapshot-isolation'] as const;

/** The model graph's anomaly name for each kind of invalid read. */
const FAULTS: Readonly<Record<string, string>> = {
  'thin-air-read': 'garbage-read',
  'aborted-read': 'G1a',
  'intermediate-read': 'G1b',
  'future-read': 'future-read',
  'not-my-own-write': 'internal',
  'not-my-last-write': 'internal',
  'non-repeatable-read': 'internal',
};

interface Ruled {
  readonly alone: readonly string[];
  /** Used if the proof relies on session order. */
  readonly withSessions: readonly string[];
}

const CYCLES: Readonly<Record<string, Ruled>> = {
  'causality-cycle': {
    alone: ['causal', 'read-committed'],
    withSessions: ['causal', 'strong-session-read-committed'],
  },
  'non-monotonic-read': { alone: ['monotonic-atomic-view', 'monotonic-view'], withSessions: IN_ORDER },
  'fractured-read': { alone: ['read-atomic'], withSessions: IN_ORDER },
  'causal-violation': { alone: ['causal', 'causal-cerone'], withSessions: ['causal'] },
  'conflict-cycle': { alone: ['causal-cerone'], withSessions: IN_ORDER },
  'happens-before-cycle': { alone: ['sequential'], withSessions: ['sequential'] },
};

export function modelsRuledOutBy(type: string, usesSessions: boolean): readonly string[] {
  const fault = FAULTS[type];
  if (fault !== undefined) return boundaryOf([fault]).not;
  const ruled = CYCLES[type]!;
  return usesSessions ? ruled.withSessions : ruled.alone;
}
