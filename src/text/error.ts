/** Describes an error for people and scripts: exit code, stable code, and a one-line message. */
import { BadInputError, FaultlineError, messageOf } from '../core/errors.ts';
import { EXIT } from '../core/verdict/verdict.ts';

export interface Diagnostic {
  readonly exitCode: number;
  /** Stable, for scripts; `internal-error` for a bug in faultline. */
  readonly code: string;
  readonly message: string;
}

export function diagnosticOf(thrown: unknown): Diagnostic {
  if (thrown instanceof FaultlineError) {
    const exitCode = thrown instanceof BadInputError ? EXIT.badArguments : EXIT.harnessFailed;
    return { exitCode, code: thrown.code, message: thrown.message };
  }
  const what = messageOf(thrown).split('\n')[0];
  const message = `${what}; this is a bug in faultline: please report it, with the output of the same command with --debug`;
  return { exitCode: EXIT.harnessFailed, code: 'internal-error', message };
}

/** The stack, followed by those of its causes. */
export function stackOf(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown);
  const own = thrown.stack ?? thrown.message;
  return thrown.cause === undefined ? own : `${own}\ncaused by: ${stackOf(thrown.cause)}`;
}
