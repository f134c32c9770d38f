/** Explains a failed start by the programs that the node's machine lacks. */
import path from 'node:path';
import type { CommandLine } from '../../../target/server-target.ts';
import { isFile, toInstallFor } from '../program-lookup.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { environmentOf, type ServerSpec } from './spec.ts';

/** What must be installed before these commands of a server can start, if anything. */
export function toInstallForCommands(spec: ServerSpec, commands: readonly CommandLine[]): string | undefined {
  const { PATH } = { ...inheritedEnvironment(spec), ...environmentOf(spec) };
  const missing = commands.flatMap(([program = '']) => {
    const own = path.resolve(spec.dataDirectory, program);
    return toInstallFor(program.includes('/') || isFile(own) ? own : program, PATH) ?? [];
  });
  return [...new Set(missing)].join(' and ') || undefined;
}
