/** Says why a shell script or a package script finds no program of some name, and what to install. */

import fs from 'node:fs';
import path from 'node:path';
import type { ExecProblem } from '../core/install-advice.ts';
import { execProblem } from './exec-problem.ts';
import { findInPath, SYSTEM_DIRECTORIES } from './host-programs.ts';
import { manifestFields, nearest } from './package-manifest.ts';

/** POSIX gives this status to a command that was not found, and package managers pass it on. */
export const NOT_FOUND_STATUS = 127;
/** The wording of dash, ash and bash, and that of `env`. Only this line has the program's name. */
const NOT_FOUND_LINE = /: ([^:]+): (?:(?:command )?not found|No such file or directory)$/;
const PROGRAM_NAME = /^\w[\w.+-]*$/;
/** One shell may lack what another has built in, and no package provides these commands. */
const SHELL_BUILTINS: ReadonlySet<string> = new Set(
  `alias bg break builtin cd command continue coproc declare dirs disown eval exec export fg function getopts
  hash jobs let local mapfile popd pushd read readarray readonly return select shopt source times trap type
  typeset ulimit umask unalias wait`.split(/\s+/),
);

export interface ScriptContext {
  /** The command that starts the script. */
  readonly words: readonly string[];
  readonly PATH: string | undefined;
  /** The directories of the user's own files. */
  readonly projects: readonly string[];
}

/** The problem of a command that has exited, if its status and its log show that a program was not found. */
export function exitProblem(
  code: number | null,
  lines: readonly string[],
  context: ScriptContext,
): ExecProblem | undefined {
  if (code !== NOT_FOUND_STATUS) return undefined;
  const name = lines.flatMap((line) => NOT_FOUND_LINE.exec(line)?.[1] ?? []).at(-1);
  return name === undefined ? undefined : scriptProblem(name.replace(/^['‘](.*)['’]$/, '$1'), context);
}

/** The problem of a script that did not find `program`. Call this on the machine that runs the script. */
export function scriptProblem(program: string, context: ScriptContext): ExecProblem | undefined {
  if (!PROGRAM_NAME.test(program) || SHELL_BUILTINS.has(program)) return undefined;
  const { words, PATH, projects } = context;
  // An argument may name a package below the project, as in `npm --prefix {dir}/api start`.
  const places = [...words.slice(1), ...projects, ...words.slice(0, 1)].filter(path.isAbsolute);
  const searched = [PATH, process.env.PATH, ...SYSTEM_DIRECTORIES].filter(Boolean).join(path.delimiter);
  const find = (name: string): string | undefined => findInPath(name, searched);
  const file =
    nearest(path.join('node_modules/.bin', program), places, fs) ??
    find(program) ??
    projects.map((project) => findInPath(program, project)).find(Boolean);
  if (file === undefined) return uninstalledProblem(program, nearest('package.json', places, fs));
  const reason = `${file} is not in the script's PATH; give its path, or set PATH in "environment"`;
  // A shell also says "not found" of a program whose interpreter is missing.
  return execProblem(file, find) ?? { reason };
}

function uninstalledProblem(program: string, manifest: string | undefined): ExecProblem {
  const plain = { toInstall: program, reason: `${program} is not installed` };
  if (manifest === undefined) return plain;
  const directory = path.dirname(manifest);
  const { dependencies, devDependencies } = manifestFields(manifest);
  const absent = [dependencies, devDependencies]
    .flatMap((each) => Object.keys(each ?? {}))
    .filter((name) => nearest(path.join('node_modules', name), [directory], fs) === undefined);
  if (absent.length === 0) return plain;
  const locked = Object(manifestFields(path.join(directory, 'package-lock.json')).packages);
  const owner = absent.find((name) => name === program || locked[`node_modules/${name}`]?.bin?.[program]);
  const advice = `run "npm install" in ${directory}`;
  return owner === undefined
    ? { toInstall: program, reason: `if a dependency provides ${program}, ${advice}` }
    : { toInstall: `the dependencies of ${manifest}`, reason: `${owner} is not installed; ${advice}` };
}
