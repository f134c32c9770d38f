/** Finds the programs of a server that the node's machine lacks. */

import path from 'node:path';
import type { CommandLine } from '../../../target/server-target.ts';
import { StartError } from '../../server/start-error.ts';
import { toInstallFor } from '../program-lookup.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { environmentOf, type ServerSpec } from './spec.ts';

/**
 * Throws a `StartError` that begins with what to install. A restart policy would only repeat such a start.
 */
export function checkInstalled(spec: ServerSpec, [program = '']: CommandLine): void {
  const { PATH } = { ...inheritedEnvironment(spec), ...environmentOf(spec) };
  const resolved = (file: string): string => path.resolve(spec.dataDirectory, file);
  const directories = PATH?.split(path.delimiter).map(resolved).join(path.delimiter);
  const toInstall = toInstallFor(program.includes('/') ? resolved(program) : program, directories);
  if (toInstall === undefined) return;
  const predicate =
    toInstall === program
      ? 'does not have it in PATH; if it is your own file, give its path instead, as in {dir}/FILE'
      : `needs it for the #! line of ${program}`;
  throw new StartError('node-died', spec.id, predicate).advise(toInstall);
}
