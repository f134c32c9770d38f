/** Reads a command line of npm, Yarn or pnpm that runs a package script. */
import path from 'node:path';
import { LaunchError, UnsupportedError } from './node-command.ts';

const PACKAGE_MANAGER = /^(npm(?=(-cli\.js)?$)|(yarn|pnpm)$)/;
const DIRECTORY_OPTION = /^(--prefix|--cwd|--dir|-C)(?:=(.*))?$/;
const QUIET_OPTION = /^(-s|--silent|-q|--quiet|--loglevel=\w+)$/;

export function packageManagerName(program: string): string | undefined {
  return PACKAGE_MANAGER.exec(path.basename(program))?.[1];
}

/** Whether the command runs a script of the nearest package in or above its working directory. */
export function runsNearestPackage([program = '', ...rest]: readonly string[]): boolean {
  const manager = packageManagerName(program);
  try {
    return manager !== undefined && parseRunArguments(manager, rest).prefix === undefined;
  } catch (error) {
    if (error instanceof LaunchError) return false;
    throw error;
  }
}

export function parseRunArguments(
  manager: string,
  words: readonly string[],
): { readonly prefix: string | undefined; readonly name: string; readonly args: readonly string[] } {
  const operands: string[] = [];
  let prefix: string | undefined;
  const nameAt = () => (/^run(-script)?$/.test(operands[0] ?? '') ? 1 : 0);
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    const [, option, inline] = DIRECTORY_OPTION.exec(word) ?? [];
    // Only npm takes options of its own after the script's name.
    if (word === '--' || (manager !== 'npm' && operands.length > nameAt())) {
      operands.push(...words.slice(word === '--' ? at + 1 : at));
      break;
    }
    if (option !== undefined) prefix = inline ?? words[++at];
    else if (!word.startsWith('-')) operands.push(word);
    else if (!QUIET_OPTION.test(word))
      throw new UnsupportedError(`the option ${word} of ${manager} is not simulated`);
  }
  const [name, ...args] = operands.slice(nameAt());
  if (name === undefined || (manager === 'npm' && nameAt() === 0 && !/^(start|test)$/.test(name)))
    throw new LaunchError(`"${[manager, ...words].join(' ')}" runs no package script`);
  return { prefix, name, args };
}
