/** Moves a server's command from the Node runtime to the native one. */

import path from 'node:path';
import { isFile } from '../../runtimes/host-programs.ts';
import type { CommandLine, ServerCommand } from '../../target/server-target.ts';
import { requestedRuntime } from './fallback-obstacle.ts';

/** The option with which each package manager runs the scripts of another directory. */
const DIRECTORY_OPTIONS: ReadonlyMap<string, string> = new Map([
  ['npm', '--prefix'],
  ['pnpm', '--dir'],
  ['yarn', '--cwd'],
]);

/**
 * The Node runtime looks in the project for a script or a package that the data directory lacks. A real
 * program does not, so the command must name the project.
 */
export function nativeCommand(command: ServerCommand, project: string): ServerCommand {
  const { run, beside = [], prepare = [], files = {} } = command;
  if (requestedRuntime(command) !== undefined) return command;
  if (command.workingDirectory !== undefined) return { ...command, runtime: 'native' };
  const isInProject = (name: string): boolean =>
    !path.isAbsolute(name) && !(path.normalize(name) in files) && isFile(path.join(project, name));
  const located = (line: CommandLine): CommandLine => {
    const words = line.map(String);
    const option = DIRECTORY_OPTIONS.get(words[0]!);
    if (option !== undefined) {
      const isNeeded = isInProject('package.json') && !words.some((word) => word.startsWith(option));
      return isNeeded ? words.toSpliced(1, 0, option, project) : words;
    }
    const at = words.findIndex((word, i) => i > 0 && !word.startsWith('-'));
    return at > 0 && isInProject(words[at]!) ? words.with(at, path.join(project, words[at]!)) : words;
  };
  return {
    ...command,
    run: located(run),
    beside: beside.map(located),
    prepare: prepare.map(located),
    runtime: 'native',
  };
}
