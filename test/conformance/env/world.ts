/** The abstract world of the conformance suite, and programs that its tests share. */
import { expect } from 'vitest';
import type { Link } from '../../../src/core/cluster.ts';
import type { MaybePromise } from '../../../src/core/maybe-promise.ts';
import type { NodeId } from '../../../src/core/node.ts';
import type { Env, LogEvent, NodeProgram } from '../../../src/env/env.ts';

export const NODES: readonly NodeId[] = ['n1', 'n2', 'n3'];

/** Messages are JSON values: the world's protocol is `valueCodec()`. */
export type TestFactory = (env: Env<unknown>) => NodeProgram<unknown>;

/**
 * Programs run in the test's process, as closures. The world may be slow, drop messages while connecting, and
 * use its own clock; the suite defines what it may not do. A program that throws ends only its own
 * incarnation.
 */
export interface ConformanceWorld {
  /** Receives every node's log events. */
  onLog: (event: LogEvent) => void;
  /** Starts a node with an empty disk; its program starts before or shortly after this resolves. */
  spawn(node: NodeId, factory: TestFactory): MaybePromise<void>;
  /** Kills the node like SIGKILL or a power failure: unsynced data may be lost. */
  kill(node: NodeId): MaybePromise<void>;
  /** Restarts a stopped node with the same factory and its existing disk. */
  restart(node: NodeId): MaybePromise<void>;
  /** Blocks these directions, in addition to those already blocked. */
  cut(links: readonly Link[]): MaybePromise<void>;
  /** Heals all partitions. */
  mend(): MaybePromise<void>;
  /** Advances time until the condition holds; rejects after a few seconds of the world's time. */
  runUntil(holds: () => boolean): Promise<void>;
  /** Advances the world's time by this duration. */
  runFor(ms: number): Promise<void>;
  /** Stops everything; called once, after each test. */
  close(): MaybePromise<void>;
}

/** Creates a world in which `env.nodes` is `nodes`; none of them is running yet. */
export type MakeWorld = (nodes: readonly NodeId[]) => MaybePromise<ConformanceWorld>;

/** The context of a group of tests. */
export interface Stage {
  /** A world with these programs running. */
  start(programs: Partial<Record<NodeId, TestFactory>>): Promise<ConformanceWorld>;
  /** Runs `use` as a node's startup code, and advances time until the condition holds. */
  onNode(use: (env: Env<unknown>) => void, holds: () => boolean): Promise<void>;
}

/** A program that implements only some methods. */
export function program(parts: Partial<NodeProgram<unknown>>): NodeProgram<unknown> {
  return { onStart: () => {}, onMessage: () => {}, ...parts };
}

/** Sends 0, 1, 2, … to `to` in batches, for as long as the incarnation lives. */
export function counting(to: NodeId): TestFactory {
  return (env) => {
    let next = 0;
    const burst = (): void => {
      for (let i = 0; i < 5; i++) env.send(to, next++);
      env.after(2, burst);
    };
    return program({ onStart: burst });
  };
}

/** Resends the same message to `to` until one copy must have arrived. */
export function repeating(to: NodeId, message: unknown): TestFactory {
  return (env) => {
    const again = (): void => {
      env.send(to, message);
      env.after(5, again);
    };
    return program({ onStart: again });
  };
}

/** The received messages, by sender. */
export class Inbox {
  readonly #bySender = new Map<NodeId, unknown[]>();

  readonly factory: TestFactory = () => program({ onMessage: (from, message) => this.add(from, message) });

  add(from: NodeId, message: unknown): void {
    const list = this.#bySender.get(from) ?? [];
    list.push(message);
    this.#bySender.set(from, list);
  }

  get senders(): NodeId[] {
    return [...this.#bySender.keys()].sort();
  }

  from(node: NodeId): readonly unknown[] {
    return this.#bySender.get(node) ?? [];
  }

  count(node: NodeId): number {
    return this.from(node).length;
  }
}

export function expectRising(numbers: readonly unknown[]): void {
  const wrong = numbers.findIndex((each, i) => i > 0 && !(Number(each) > Number(numbers[i - 1])));
  expect(wrong < 0 ? [] : numbers.slice(Math.max(0, wrong - 3), wrong + 3)).toEqual([]);
}

export function bytes(...values: number[]): Uint8Array {
  return Uint8Array.from(values);
}
