/**
 * Runs the steps of one operation on a connection, and decides its outcome. The outcome is `fail` only if the
 * description says so of a response, or if no step so far can have had a lasting effect.
 */
import { messageOf } from '../core/errors.ts';
import type { Completion } from '../core/history/op.ts';
import { matches } from './condition.ts';
import type { ResultKind } from './contracts.ts';
import { type Connection, NotSent, type Request, type Response, type Step } from './protocol.ts';
import { initialResult, resultOf, single, Unexpected, valueAt } from './result.ts';
import { fillText, type Variables } from './template.ts';

export interface Exchange {
  readonly request: string;
  /** Absent while the request is in flight. */
  response?: Response;
  error?: string;
  /** The response matched `notFound`, and so stands for the result of a key that was never written. */
  isNotFound?: true;
}

export interface OperationOptions {
  readonly steps: readonly Step[];
  readonly result?: ResultKind | undefined;
  readonly connection: Connection;
  readonly variables: Variables;
  readonly signal: AbortSignal;
  /** Receives each request before it is sent. */
  readonly exchanges: Exchange[];
  /** An earlier part of the same transaction may have had an effect. */
  readonly mayHaveActed?: boolean;
}

/** The conditions with which a description says that an operation had no effect. */
export const REJECTIONS = {
  empty: 'empty',
  preconditionFailed: 'precondition-failed',
  conflict: 'txn-conflict',
  unavailable: 'unavailable',
  notFound: 'key-does-not-exist',
} as const;

type Rejection = keyof typeof REJECTIONS;

const REJECTION_NAMES = Object.keys(REJECTIONS) as Rejection[];
const PAGES_MAX = 100_000;

export class Operation {
  readonly saved = new Map<string, unknown>();
  /** False if a response did not match its `until`. */
  isFinished = true;
  /** False if a later step was not sent. */
  hasRunAllSteps = false;
  readonly #options: OperationOptions;
  readonly #variables: Variables = (name) => this.saved.get(name) ?? this.#options.variables(name);
  #mayHaveActed: boolean;

  constructor(options: OperationOptions) {
    this.#options = options;
    this.#mayHaveActed = options.mayHaveActed ?? false;
  }

  /** Throws if the outcome is unknown. In a transaction, the caller must roll back unless it is `ok`. */
  async run(isTransaction: boolean): Promise<Completion> {
    const { steps, result } = this.#options;
    const declared = steps.findIndex((step) => (step.result ?? step.pattern ?? step.decode) !== undefined);
    // The later steps of a dequeue acknowledge the message.
    const resultAt = declared >= 0 ? declared : result === 'message' ? 0 : steps.length - 1;
    let value: unknown;
    for (const [i, step] of steps.entries()) {
      this.hasRunAllSteps = i === steps.length - 1;
      const hasResult = result !== undefined && i === resultAt;
      const canFail = this.#canFail(isTransaction);
      const outcome = await this.#runPages(step, hasResult, isTransaction);
      if (outcome.ended?.type === 'fail') return outcome.ended;
      if (hasResult) value = outcome.value;
      if (hasResult && result === 'message') {
        if (value === null) return defaultFailure('empty', canFail);
        // The step has taken a message, even if its request looks like a read.
        this.#mayHaveActed = true;
      }
      if (outcome.ended !== undefined) return { value, ...outcome.ended };
    }
    return result === undefined ? { type: 'ok' } : { type: 'ok', value };
  }

  /** Whether the operation has no lasting effect if the next request has none. */
  #canFail(isTransaction: boolean): boolean {
    return isTransaction || !this.#mayHaveActed;
  }

  async #runPages(
    step: Step,
    hasResult: boolean,
    isTransaction: boolean,
  ): Promise<{ readonly ended?: Completion; readonly value?: unknown }> {
    const pages: unknown[] = [];
    for (let cursor: unknown = ''; pages.length < PAGES_MAX; ) {
      if (step.next !== undefined) this.saved.set('next', cursor);
      const request = this.#options.connection.request(step, this.#variables);
      const response = await this.#send(request);
      const ended = this.#endingOf(step, response, isTransaction);
      if (ended !== undefined && (ended.type === 'fail' || 'value' in ended || !hasResult)) return { ended };
      this.#mayHaveActed ||= !request.isReadOnly;
      this.#save(step, response);
      if (!hasResult) return {};
      pages.push(resultOf(this.#options.result!, step, response, this.#variables));
      cursor = cursorOf(step, response);
      if (cursor === null)
        return { value: pages.length === 1 ? pages[0] : pages.flat(), ...(ended && { ended }) };
    }
    throw new Unexpected(`the result has more than ${PAGES_MAX} pages`);
  }

  async #send(request: Request): Promise<Response> {
    const { signal, exchanges } = this.#options;
    signal.throwIfAborted();
    const exchange: Exchange = { request: request.text };
    exchanges.push(exchange);
    try {
      exchange.response = await request.send();
      return exchange.response;
    } catch (error) {
      exchange.error = messageOf(error);
      throw error instanceof NotSent && this.#mayHaveActed ? new Error(error.message) : error;
    }
  }

  /** Undefined if the operation continues. */
  #endingOf(step: Step, response: Response, isTransaction: boolean): Completion | undefined {
    const { result } = this.#options;
    const is = (name: Rejection | 'ok' | 'expect') => matches(step[name], response, this.#variables);
    if (is('ok')) return { type: 'ok' };
    if (result !== undefined && result !== 'balances' && is('notFound')) {
      this.#options.exchanges.at(-1)!.isNotFound = true;
      return result === 'message'
        ? { type: 'fail', error: 'empty' }
        : { type: 'ok', value: initialResult(result) };
    }
    const declared = REJECTION_NAMES.find(is);
    if (declared !== undefined) return { type: 'fail', error: REJECTIONS[declared] };
    const canFail = this.#canFail(isTransaction);
    const implied = REJECTION_NAMES.find(
      (name) =>
        (step.expect ?? step[name]) === undefined &&
        matches(step.defaults?.[name], response, this.#variables),
    );
    if (implied !== undefined) return defaultFailure(implied, canFail);
    if (step.expect === undefined ? response.isSuccess : is('expect')) return undefined;
    if (response.definite !== undefined && canFail) return { type: 'fail', error: response.definite };
    if (response.isSuccess) throw new Unexpected('the response does not match "expect"');
    const { status } = response;
    const message = status === undefined ? 'the server returned an error' : `the status is ${status}`;
    throw new Unexpected(message, { status });
  }

  #save({ save = {}, until }: Step, response: Response): void {
    for (const [name, path] of Object.entries(save)) {
      const value = single(valueAt(fillText(path, this.#variables), response));
      if (value !== null) this.saved.set(name, value);
    }
    if (until !== undefined && !matches(until, response, this.#variables)) this.isFinished = false;
  }
}

/** Throws if an earlier step may have acted, since only the description can promise that it has not. */
function defaultFailure(name: Rejection, canFail: boolean): Completion {
  if (canFail) return { type: 'fail', error: REJECTIONS[name] };
  throw new Unexpected(
    `the response looks like "${name}", but an earlier step may have taken effect; ` +
      `if it cannot have, list the response under "${name}"`,
  );
}

/** Null on the last page, which may also lack the field. */
function cursorOf({ next }: Step, response: Response): unknown {
  if (next === undefined) return null;
  try {
    return single(valueAt(next, response)) || null;
  } catch (error) {
    if (error instanceof Unexpected) return null;
    throw error;
  }
}
