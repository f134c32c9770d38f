/** Checks a server's command on the node's machine, before its first start. */

import fs from 'node:fs';
import path from 'node:path';
import { execProblem } from '../../../runtimes/exec-problem.ts';
import { findInPath, isFile } from '../../../runtimes/host-programs.ts';
import { nearest, runsNearestPackage } from '../../../runtimes/node/launch/package-command.ts';
import type { CommandLine } from '../../../target/server-target.ts';
import { StartError } from '../../server/start-error.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { environmentOf, type ServerSpec } from './spec.ts';

/** Throws a `StartError` if the command is wrong. A restart policy would only repeat its start. */
export function checkCommand(spec: ServerSpec, command: CommandLine): void {
  checkExecutable(spec, command);
  if (runsNearestPackage(command)) checkPackage(spec, command);
}

/** The data directory is in the run's directory, above which a package manager may find any package. */
function checkPackage({ id, dataDirectory, projectDirectory }: ServerSpec, [manager]: CommandLine): void {
  if (projectDirectory === undefined || fs.existsSync(path.join(dataDirectory, 'package.json'))) return;
  const [found, meant] = [dataDirectory, projectDirectory].map((directory) => {
    const file = nearest('package.json', [directory], fs);
    return file && fs.realpathSync(file);
  });
  if (meant === undefined || found === meant) return;
  const predicate =
    `cannot start, because ${manager} would find ${found ?? 'no package'} from the node's data directory, ` +
    `and the target's package is ${meant}; name its directory, as in "npm --prefix {dir} start"`;
  throw new StartError('node-died', id, predicate);
}

function checkExecutable(spec: ServerSpec, [program = '']: CommandLine): void {
  const { PATH } = { ...inheritedEnvironment(spec), ...environmentOf(spec) };
  const resolved = (file: string): string => path.resolve(spec.dataDirectory, file);
  const directories = PATH?.split(path.delimiter).map(resolved).join(path.delimiter);
  const located = (name: string): string =>
    name.includes('/') && !name.includes('=') ? resolved(name) : name;
  const problem = execProblem(located(program), (name) => findInPath(located(name), directories));
  if (problem === undefined) return;
  const isWrongPath = located(program) !== program && !isFile(resolved(program));
  const hint = isWrongPath ? "; a node runs in its data directory, and {dir} is the target's directory" : '';
  const predicate = `cannot start, because ${problem.reason}${hint}`;
  throw new StartError('node-died', spec.id, predicate).advise(problem.toInstall);
}
