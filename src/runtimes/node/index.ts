/** The runtime for Node programs, and for the package scripts and shell scripts that lead to them. */

import type { Obstacle, ProgramRuntime } from '../program-runtime.ts';
import { scriptProblem } from '../script-problem.ts';
import { checkCommand } from './launch/check.ts';
import { ForeignProgramError, NoProgramError, NotInProjectError } from './launch/launch.ts';
import { LaunchError, UnsupportedError } from './launch/node-command.ts';
import type { NodeRuntime } from './runtime.ts';

export const NODE_RUNTIME: ProgramRuntime<NodeRuntime> = {
  // Any name may be a script of the project, which only following the command shows.
  accepts: () => true,
  whyNot(words, { hasAllFiles, ...context }) {
    try {
      checkCommand(words, context);
    } catch (error) {
      if (!(error instanceof LaunchError)) throw error;
      if (error instanceof NoProgramError) return { reason: error.message, isInCommand: true };
      if (error instanceof ForeignProgramError) return foreignObstacle(error, words);
      if (hasAllFiles || !(error instanceof NotInProjectError))
        return { reason: error.message, mayRunNatively: error instanceof UnsupportedError };
    }
    return undefined;
  },
  async load() {
    const { NodeRuntime } = await import('./runtime.ts');
    return (kernel) => new NodeRuntime(kernel);
  },
};

function foreignObstacle(
  { message, program, context }: ForeignProgramError,
  words: readonly string[],
): Obstacle {
  const projects = [context.cwd, ...context.projects];
  const problem = scriptProblem(program, { words, PATH: context.environment.PATH, projects });
  if (problem?.toInstall === undefined) return { reason: message, mayRunNatively: true };
  // A dependency's program is usually a Node program, which needs no other runtime once it is installed.
  const mayRunNatively = problem.toInstall === program;
  return { toInstall: problem.toInstall, reason: `${message}; ${problem.reason}`, mayRunNatively };
}
