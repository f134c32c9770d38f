/**
 * A harness's report of an experiment, together with what the system under test observed: two independent
 * records of the same events.
 */
import type { NewOp, Verdict } from '../../src/index.ts';

/** An experiment's nemesis, which partitions a node from all clients. */
export const CUT = { begin: 'start-cut', end: 'stop-cut' } as const;

/** A request of a client, as the system under test saw it. */
export interface SeenRequest {
  readonly process: number;
  readonly f: string;
  readonly key: string | number;
  readonly value: unknown;
  readonly askedNs: number;
  /** Whether it took effect. A CAS that found a different value got a response but had no effect. */
  readonly isDone: boolean;
  /** The response. */
  readonly answer: unknown;
  /** When the response reached the client; null if it never did. */
  readonly answeredNs: number | null;
}

/** A fault, as the node observed it. */
export interface ObservedFault {
  readonly node: string;
  readonly fromNs: number;
  /** Null if it lasted until the end. */
  readonly untilNs: number | null;
  /** Number of messages that it dropped. */
  readonly lost: number;
}

/** An experiment, with its number on the node that stores it. */
export interface Report {
  readonly node: string;
  readonly number: number;
  /** The history that the harness recorded. */
  readonly history: readonly NewOp[];
  readonly verdict: Verdict;
  readonly requests: readonly SeenRequest[];
  readonly faults: readonly ObservedFault[];
}

/** The parameters of an experiment. */
export interface Experiment {
  readonly seed: number;
  /** Whether the system under test deliberately returns a stale response. */
  readonly lies: boolean;
}

const LISTS = ['history', 'requests', 'faults'] as const;

/** Validates as much of a report's shape as is needed to read it. */
export function isReport(value: unknown): value is Report {
  if (typeof value !== 'object' || value === null) return false;
  const fields = value as Readonly<Record<string, unknown>>;
  const isListOfObjects = (list: unknown) =>
    Array.isArray(list) && list.every((each) => typeof each === 'object' && each !== null);
  return typeof fields.number === 'number' && LISTS.every((name) => isListOfObjects(fields[name]));
}
