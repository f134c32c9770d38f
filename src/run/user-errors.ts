/**
 * Errors in the user's own code: a target, a workload, or a client library. They are neither faultline's bugs
 * nor evidence against the system under test, so the history is still checked, but the run cannot be valid.
 */
import { runTrapped } from '../catalog/error-trap.ts';
import { describeUserError, hasUserFrame, userStack } from '../catalog/user-stack.ts';
import { BadInputError, FaultlineError, messageOf } from '../core/errors.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';

/** Codes with which the interpreter and the simulator report a plug-in that broke its contract. */
const CONTRACT_VIOLATIONS: readonly string[] = ['generator-broken', 'client-broken', 'nondeterminism'];
const DISTINCT_ERRORS_MAX = 10;
export const USER_CODE = 'user-code';

interface RecordedError {
  readonly summary: string;
  readonly stack: readonly string[];
  count: number;
}

/** Collects the user errors of one run. */
export class UserErrors {
  readonly #hasUserCode: boolean;
  readonly #errors = new Map<string, RecordedError>();
  #count = 0;

  constructor(hasUserCode: boolean) {
    this.#hasUserCode = hasUserCode;
  }

  /** Runs `body` and records the uncaught errors it causes. A user error that aborts it is bad input. */
  async watch<T>(body: () => Promise<T>): Promise<T> {
    // Tracking async context slows down every promise and timer, which bundled programs need not pay for.
    if (!this.#hasUserCode) return body();
    try {
      return await runTrapped((thrown) => this.recordUncaught(thrown), body);
    } catch (thrown) {
      throw attributed(thrown);
    }
  }

  recordUncaught(thrown: unknown): void {
    this.#record('uncaught error', thrown);
  }

  /** Records an error that ended the load early. Returns false if it is not the user's. */
  accept(thrown: unknown): boolean {
    const isViolation = thrown instanceof FaultlineError && CONTRACT_VIOLATIONS.includes(thrown.code);
    if (!this.#hasUserCode || !(isViolation || isUserThrow(thrown))) return false;
    this.#record('the run was stopped by an error', thrown);
    return true;
  }

  /** An unknown result, if any error was recorded. */
  async results(): Promise<CheckResult[]> {
    if (!this.#hasUserCode) return [];
    // Node reports unhandled rejections between macrotasks, and a simulated run may not have yielded yet.
    await new Promise((resolve) => setImmediate(resolve));
    const errors = [...this.#errors.values()];
    const [first] = errors;
    if (first === undefined) return [];
    const summary = first.summary + (this.#count === 1 ? '' : ` (${this.#count} errors in total)`);
    return [{ checker: USER_CODE, valid: 'unknown', summary, anomalies: [], stats: { errors } }];
  }

  #record(what: string, thrown: unknown): void {
    // The interpreter wraps what a generator threw; the user's frames are in the cause.
    const origin = thrown instanceof FaultlineError && thrown.cause !== undefined ? thrown.cause : thrown;
    const summary = `${what} in your code or a library it uses: ${describeUserError(origin)}${hint(origin)}`;
    this.#count++;
    const known = this.#errors.get(summary);
    if (known !== undefined) known.count++;
    else if (this.#errors.size < DISTINCT_ERRORS_MAX)
      this.#errors.set(summary, { summary, stack: [messageOf(origin), ...userStack(origin)], count: 1 });
  }
}

/** Turns an error thrown by a user's plug-in into a `BadInputError` that says where. Others pass through. */
export function attributed(thrown: unknown): unknown {
  if (!isUserThrow(thrown)) return thrown;
  return new BadInputError('user-code-failed', `error in your code: ${describeUserError(thrown)}`, thrown);
}

function isUserThrow(thrown: unknown): boolean {
  return !(thrown instanceof FaultlineError) && hasUserFrame(thrown);
}

function hint(thrown: unknown): string {
  const isConnectionError = !hasUserFrame(thrown) && /connection|socket|ECONN|EPIPE/i.test(messageOf(thrown));
  return isConnectionError ? "; faults break connections, so each one needs an 'error' listener" : '';
}
