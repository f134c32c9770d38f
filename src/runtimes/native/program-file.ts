/** Finds the program of a command on the real disk, and tells whether it leads to Node. */

import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { hostPrograms, SYSTEM_DIRECTORIES } from '../host-programs.ts';
import type { CommandContext } from '../program-runtime.ts';

const NODE_TOOL = /(?<![\w.$-])(node(js)?|npm|npx|yarn|pnpm|tsx|ts-node)(?![\w./=:-])/;
const WRAPPER = /^((ba|da|a)?sh|env|tini|dumb-init)$/;
const SCRIPT_BYTES_MAX = 64 * 1024;

/** A name is looked up in the command's PATH, and then in that of this process, as on `local`. */
export function programFile(
  program: string,
  { environment, projects = [] }: CommandContext,
): string | undefined {
  const paths = [environment.PATH, process.env.PATH].flatMap((each) => each?.split(path.delimiter) ?? []);
  const directories = program.includes('/') ? ['/', ...projects] : [...paths, ...SYSTEM_DIRECTORIES];
  const candidates = directories
    .filter((directory) => path.isAbsolute(directory) && (directory !== '/' || path.isAbsolute(program)))
    .map((directory) => path.resolve(directory, program));
  return hostPrograms.firstExecutable(candidates);
}

/** Such a command stays with the runtime for Node, which says what is in its way. */
export function mentionsNode([program = '', ...rest]: readonly string[], context: CommandContext): boolean {
  const name = path.basename(program);
  const operands = WRAPPER.test(name) ? rest : [];
  const scripts = operands.flatMap((word) =>
    (context.projects ?? []).map((each) => path.resolve(each, word)),
  );
  const texts = [programFile(program, context), ...operands, ...scripts].map(scriptText);
  return [name, ...operands, ...texts].some((text) => NODE_TOOL.test(text));
}

export function scriptText(file: string | undefined): string {
  try {
    if (file === undefined || !path.isAbsolute(file)) return '';
    const stats = statSync(file);
    const text = stats.isFile() && stats.size <= SCRIPT_BYTES_MAX ? readFileSync(file, 'utf8') : '';
    // In another language, `node` is a variable.
    const otherInterpreter = /^#!(?!.*\b(ba|da|a)?sh\b).*/.exec(text)?.[0];
    return text.includes('\0') ? '' : (otherInterpreter ?? text.replace(/(^|\s)#(?!!).*/g, ''));
  } catch {
    return '';
  }
}
