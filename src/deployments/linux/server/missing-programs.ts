/** Finds the programs of a server that the node's machine lacks. */

import path from 'node:path';
import { execProblem } from '../../../runtimes/exec-problem.ts';
import { findInPath, isFile } from '../../../runtimes/host-programs.ts';
import type { CommandLine } from '../../../target/server-target.ts';
import { StartError } from '../../server/start-error.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { environmentOf, type ServerSpec } from './spec.ts';

/** Throws a `StartError` if the command cannot be executed. A restart policy would only repeat its start. */
export function checkInstalled(spec: ServerSpec, [program = '']: CommandLine): void {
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
