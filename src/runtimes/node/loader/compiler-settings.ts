/** How a program's command and environment configure the compilation of TypeScript. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../../core/errors.ts';
import { nearestFile } from './tsconfig.ts';

export interface CompilerSettings {
  /** What the command compiles TypeScript with. esbuild emits no decorator metadata. */
  readonly compiler: 'esbuild' | 'ts-node' | 'other';
  /** Absolute. It replaces the nearest tsconfig.json. */
  readonly tsconfig?: string | undefined;
  /** They override those of the tsconfig.json. */
  readonly compilerOptions?: object | undefined;
  /** Relative to the tsconfig.json. */
  readonly baseUrl?: string | undefined;
}

/** The variables that select a tsconfig.json, by the hook that reads them. */
const PROJECT_VARIABLES: Readonly<Record<string, readonly string[]>> = {
  tsx: ['TSX_TSCONFIG_PATH'],
  '@swc-node/register': ['SWC_NODE_PROJECT', 'TS_NODE_PROJECT'],
  'ts-node': ['TS_NODE_PROJECT'],
  'tsconfig-paths': ['TS_NODE_PROJECT'],
};

/** `option` is the tsconfig.json on the command line. Paths are looked up in the real `directories`. */
export function compilerSettings(
  hooks: ReadonlySet<string>,
  environment: NodeJS.ProcessEnv,
  option: string | undefined,
  directories: readonly string[],
): CompilerSettings {
  const usesEsbuild = hooks.has('tsx') || hooks.has('esbuild-register');
  const compiler = usesEsbuild ? 'esbuild' : hooks.has('ts-node') ? 'ts-node' : 'other';
  const variables = Object.entries(PROJECT_VARIABLES).flatMap(([hook, names]) =>
    hooks.has(hook) ? names : [],
  );
  const project = option ?? variables.map((name) => environment[name]).find(Boolean);
  const options = compiler === 'ts-node' && environment.TS_NODE_COMPILER_OPTIONS;
  return {
    compiler,
    tsconfig: project === undefined ? undefined : located(project, directories),
    compilerOptions: options ? parsed(options) : undefined,
    baseUrl: (hooks.has('tsconfig-paths') && environment.TS_NODE_BASEURL) || undefined,
  };
}

/** The configuration that applies to a file. */
export function tsconfigOf(file: string, { tsconfig }: CompilerSettings): string | undefined {
  return tsconfig ?? nearestFile('tsconfig.json', file);
}

function located(project: string, directories: readonly string[]): string {
  const statsOf = (file: string) => statSync(file, { throwIfNoEntry: false });
  const found = directories
    .map((each) => path.resolve(each, project))
    .map((each) => (statsOf(each)?.isDirectory() ? path.join(each, 'tsconfig.json') : each))
    .find((each) => statsOf(each)?.isFile());
  if (found !== undefined) return found;
  throw new BadInputError('not-simulated', `there is no TypeScript configuration ${project} in the project`);
}

function parsed(options: string): object {
  try {
    return Object(JSON.parse(options));
  } catch (error) {
    throw new BadInputError(
      'not-simulated',
      `TS_NODE_COMPILER_OPTIONS is not JSON: ${(error as Error).message}`,
    );
  }
}
