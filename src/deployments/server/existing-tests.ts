/**
 * The client of the workload `test-commands` for a team's existing tests, such as `npm test`. They were not
 * written for faults, so only their result after recovery counts.
 */
import type { AsyncClient } from '../../core/client.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Completion, Invocation } from '../../core/history/op.ts';
import type { NodeId } from '../../core/node.ts';
import type { CommandResult, TestCommand } from '../../core/test-command.ts';
import { type ControlClock, sleep } from './timeout.ts';

const OUTPUT_LINES = 40;
const LINE_CHARS_MAX = 300;
/** A test without timeouts may wait forever on a broken connection, which would end the load. */
const SLOWDOWN_MAX = 5;
const LOAD_LIMIT_MS_MIN = 10_000;
const REHEARSAL_LIMIT_MS = 60_000;

/** Resolves to the exit code, or to null if the command was killed. */
export type Execute = (
  argv: readonly string[],
  stop: AbortSignal,
  onLine: (line: string) => void,
) => Promise<number | null>;

export interface ExistingTestsOptions {
  /** Where the tests run, and their command as the user wrote it. */
  readonly tests: TestCommand & { readonly argv: readonly string[] };
  readonly execute: Execute;
  readonly clock: ControlClock;
  /** Whether the container of the tests can run a command. */
  isUp?(): boolean;
  onLog(node: NodeId, text: string): void;
}

export class ExistingTests {
  readonly #options: ExistingTestsOptions;
  readonly #closed = new AbortController();
  #running: Promise<unknown> = Promise.resolve();
  #loadLimitMs = LOAD_LIMIT_MS_MIN;

  constructor(options: ExistingTestsOptions) {
    this.#options = options;
  }

  /** Throws `BadInputError` unless the tests pass twice without faults. Only then can a failure count. */
  async rehearse(limitMs: number = REHEARSAL_LIMIT_MS, afterEach?: () => void): Promise<void> {
    const { clock, tests } = this.#options;
    const problems = [
      'fail before any fault; they must pass against the newly started system',
      'pass once, but fail when they run again without any fault; faultline repeats them on the same data, ' +
        'so give their records unique names, or select the tests that can be repeated',
    ];
    const tooSlow =
      `did not finish before any fault, within ${limitMs / 1000} s; ` +
      'turn off their watch mode, or raise --op-timeout';
    for (const problem of problems) {
      const startMs = clock.monotonicMs();
      const { exitCode, output = [] } = await this.#run(this.#closed.signal, limitMs);
      if (this.#closed.signal.aborted) return;
      this.#loadLimitMs = Math.max(LOAD_LIMIT_MS_MIN, SLOWDOWN_MAX * (clock.monotonicMs() - startMs));
      afterEach?.();
      if (exitCode === 0) continue;
      const predicate = exitCode === null ? tooSlow : `${problem} (exit code ${exitCode})`;
      const lines = [`the tests "${tests.command}" ${predicate}`, ...output.map((line) => `  ${line}`)];
      throw new BadInputError('bad-test-command', lines.join('\n'));
    }
  }

  /** Closing the client kills its tests. */
  client(): AsyncClient {
    const closed = new AbortController();
    return { invoke: (op) => this.#invoke(op, closed.signal), close: () => closed.abort() };
  }

  /** Resolves when the tests are not running or being killed. */
  async idle(): Promise<void> {
    await Promise.allSettled([this.#running]);
  }

  close(): void {
    this.#closed.abort();
  }

  async #invoke({ f, value }: Invocation, closed: AbortSignal): Promise<Completion> {
    const { service, command } = this.#options.tests;
    // A plan has only times. If an operation took none, a replay would start the next one before its end.
    await sleep(1, this.#options.clock);
    if (f !== 'run') {
      const commands = [{ service, command, phase: f === 'setup' ? 'load' : 'final' }];
      return { type: 'ok', value: { template: '', commands } };
    }
    // A shrunk plan may overlap two executions, which tests that share fixtures would not survive.
    const completion = this.idle().then(() => this.#complete(value as TestCommand, closed));
    this.#running = completion;
    return completion;
  }

  async #complete(invoked: TestCommand, closed: AbortSignal): Promise<Completion> {
    if (closed.aborted || this.#options.isUp?.() === false) return { type: 'fail', error: 'unavailable' };
    const isFinal = invoked.phase === 'final';
    let result = await this.#run(closed, isFinal ? undefined : this.#loadLimitMs);
    // An interrupted test may have left a fixture, which the teardown of this execution has now removed.
    if (isFinal && result.exitCode !== 0 && !closed.aborted) result = await this.#run(closed);
    const value = { ...invoked, ...result };
    return result.exitCode === null ? { type: 'info', value, error: 'killed' } : { type: 'ok', value };
  }

  async #run(closed: AbortSignal, limitMs?: number): Promise<Pick<CommandResult, 'exitCode' | 'output'>> {
    const { tests, execute, clock, onLog } = this.#options;
    const stop = new AbortController();
    const abort = (): void => stop.abort();
    const cancelLimit = limitMs === undefined ? undefined : clock.after(limitMs, abort);
    closed.addEventListener('abort', abort);
    const output: string[] = [];
    try {
      const exitCode = await execute(tests.argv, stop.signal, (line) => {
        if (line.trim() === '') return;
        if (output.push(line.slice(0, LINE_CHARS_MAX)) > OUTPUT_LINES) output.shift();
        onLog(tests.service, `tests: ${line}`);
      });
      return exitCode === 0 ? { exitCode } : { exitCode, output };
    } finally {
      cancelLimit?.();
      closed.removeEventListener('abort', abort);
    }
  }
}
