/**
 * A message about a missing program begins with what to install, because that is all that most readers need.
 */
export function withInstallAdvice(toInstall: string | undefined, problem: string): string {
  return toInstall === undefined ? problem : `install ${toInstall}: ${problem}`;
}

/** Why a machine cannot execute a command. */
export interface ExecProblem {
  readonly reason: string;
  /** The missing program. A mistake in the command has none. */
  readonly toInstall?: string | undefined;
}
