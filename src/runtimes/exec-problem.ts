/** Says why this machine cannot execute the first word of a command, and what the user can do about it. */

import { quoted } from '../core/escaping/shell-word.ts';
import type { ExecProblem } from '../core/install-advice.ts';
import { findInPath, isFile } from './host-programs.ts';
import { shebangOf } from './shebang.ts';

/** Returns the executable file that a name or a path stands for. */
type Lookup = (program: string) => string | undefined;

export function execProblem(program: string, find: Lookup = findInPath): ExecProblem | undefined {
  const file = find(program);
  if (file === undefined) return whyNotFound(program);
  const { interpreter, envArgs, mistake } = shebangOf(file);
  if (mistake !== undefined) return { reason: mistake };
  const [name] = interpreter;
  // The arguments of `env` may change where it looks.
  if (name === undefined || envArgs.length > 0 || find(name) !== undefined) return undefined;
  return { toInstall: name, reason: `the #! line of ${file} names ${name}, which is not installed` };
}

/** The problem of a program that a look-up did not find. */
export function whyNotFound(program: string): ExecProblem {
  const absent = `there is no program ${quoted(program)}`;
  if (/^\w+=/.test(program))
    return { reason: `${absent}; no shell runs the command, so put "env" before its variables` };
  if (program.includes('/') && isFile(program))
    return { reason: `${quoted(program)} is not executable; run chmod +x ${quoted(program)}` };
  if (/\s/.test(program)) return { reason: `${absent}; give its arguments as separate words after it` };
  if (program.includes('/')) return { reason: absent };
  return { toInstall: program, reason: `${absent} in PATH; if it is your own file, give its path instead` };
}
