/**
 * The base of the workload clients. An operation maps to a store request, and each response maps to a
 * completion or a further request. Each workload's file supplies that mapping.
 */

import {
  assert,
  type ClientFactory,
  type ClientProgram,
  type Completion,
  type Env,
  type Invocation,
  type NodeId,
} from '../../../src/index.ts';
import { Batcher } from '../batcher.ts';
import { Caller } from '../caller.ts';
import type { Message } from '../messages.ts';
import type { Item, ReadOperation, Result, StoreResponse, Transaction } from '../store/protocol.ts';
import { reads, transaction } from '../store/requests.ts';
import { readResponse } from '../store/responses.ts';
import { LeaderMover } from './leader-mover.ts';

/** A request and its continuation. */
export interface Step {
  readonly f: 'command' | 'query';
  readonly body: Uint8Array;
  next(response: StoreResponse): Completion | Step;
}

/** Returns the first step of an operation, or null if it is not supported. See the setting `requests`. */
export type FirstStep = (op: Invocation, isVaried?: boolean) => Step | null;

/** A step that executes a transaction. */
export function commandStep(
  request: Transaction,
  next: (response: StoreResponse) => Completion | Step,
): Step {
  return { f: 'command', body: transaction(request), next };
}

/** A step that executes reads atomically. */
export function queryStep(
  operations: readonly ReadOperation[],
  next: (response: StoreResponse) => Completion | Step,
): Step {
  return { f: 'query', body: reads(operations), next };
}

/**
 * A step that reads all keys under `directory/`. The store limits the size of a response, so a large range is
 * read in pages, all at one revision. The scan restarts if that revision is compacted meanwhile.
 */
export function scanStep(
  directory: string,
  next: (items: readonly Item[], revision: number) => Completion | Step,
  limit = 0,
): Step {
  // '0' is the character after '/'.
  const [start, to] = [`${directory}/`, `${directory}0`];
  const page = (from: string, revision: number, before: readonly Item[]): Step =>
    queryStep([{ f: 'range', from, to, revision, limit }], (response) => {
      if (response.status === 'compacted') return page(start, 0, []);
      const { items, more } = response.results[0]!;
      const all = before.concat(items);
      const readAt = revision || response.revision;
      return more ? page(`${all.at(-1)!.key}\0`, readAt, all) : next(all, readAt);
    });
  return page(start, 0, []);
}

/** The items of a range that must fit in one response. Reporting a part of it would look like data loss. */
export function allItems({ items, more }: Result): readonly Item[] {
  assert(!more, `the range has more than the ${items.length} keys that fit in one response`);
  return items;
}

export const OK: Completion = { type: 'ok' };
export const PRECONDITION_FAILED: Completion = { type: 'fail', error: 'precondition-failed' };

export function ok(value: unknown): Completion {
  return { type: 'ok', value };
}

export function storeClient(first: FirstStep): ClientFactory<Message> {
  return (env, node) => new StoreClient(env, node, first);
}

class StoreClient implements ClientProgram<Message> {
  readonly #caller: Caller | Batcher;
  readonly #isVaried: boolean;
  readonly #leaderMover: LeaderMover | null;
  readonly #first: FirstStep;

  constructor(env: Env<Message>, node: NodeId, first: FirstStep) {
    this.#isVaried = env.settings.requests === 'varied';
    this.#caller = this.#isVaried ? new Batcher(env, node) : new Caller(env, node);
    this.#leaderMover = this.#isVaried ? new LeaderMover(env, node) : null;
    this.#first = first;
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    this.#leaderMover?.poll();
    const step = this.#first(op, this.#isVaried);
    if (step === null) done({ type: 'fail', error: 'not-supported' });
    else this.#run(step, done);
  }

  #run(step: Step, done: (completion: Completion) => void): void {
    this.#caller[step.f](step.body, (bytes) => {
      const next: Completion | Step =
        bytes === null ? { type: 'info', error: 'session-expired' } : step.next(readResponse(bytes));
      if ('type' in next) done(next);
      else this.#run(next, done);
    });
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind !== 'reply') return;
    this.#caller.onReply(from, message);
    this.#leaderMover?.onReply(from, message);
  }

  close(): void {
    this.#caller.cancel();
    this.#leaderMover?.cancel();
  }
}
