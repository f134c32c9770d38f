/** Copies the starter project of examples/starter into a user's project. Never overwrites a file. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BadInputError, FaultlineError, messageOf } from '../core/errors.ts';
import { createDirectory } from '../store/create-directory.ts';
import { schemaLine } from './schema-line.ts';

export const DEFAULT_DIRECTORY = 'chaos';
/** The directory appears unquoted in shell commands and in YAML. */
const PLAIN_PATH = /^[\w./-]+$/;

export interface Scaffold {
  /** The target's path as a command-line argument. */
  readonly target: string;
  readonly created: readonly string[];
  /** Files that already existed and were left unchanged. */
  readonly skipped: readonly string[];
}

/** `directory` is relative to the working directory. Throws `BadInputError` if it cannot be used. */
export function scaffold(directory: string, templateDirectory: string): Scaffold {
  const relative = path.relative('', directory).split(path.sep).join('/') || '.';
  if (relative.split('/')[0] === '..' || !PLAIN_PATH.test(relative))
    throw new BadInputError(
      'bad-argument',
      `the directory must be inside the current one and have only letters, digits and ._- in its name, not "${directory}"`,
    );
  const inside = (name: string) => path.posix.join(relative, name);
  const target = `./${inside('target.ts')}`;
  const templates = {
    [inside('target.ts')]: 'target.ts',
    [inside('workload.ts')]: 'workload.ts',
    [inside('server/server.mjs')]: 'server/server.mjs',
    [inside('chaos.test.ts')]: 'vitest-test.ts',
    [inside('suite.yaml')]: 'suite.yaml',
    '.github/workflows/faultline.yml': 'workflow.yml',
  };
  const created: string[] = [];
  const skipped: string[] = [];
  for (const [file, template] of Object.entries(templates)) {
    const text = readFileSync(path.join(templateDirectory, template), 'utf8')
      .replace(`./${DEFAULT_DIRECTORY}/target.ts`, target)
      .replace(`suite: ${DEFAULT_DIRECTORY}/suite.yaml`, `suite: ./${inside('suite.yaml')}`);
    const head = template === 'suite.yaml' ? `${schemaLine('suite', file)}\n` : '';
    (create(file, head + text) ? created : skipped).push(file);
  }
  return { target, created, skipped };
}

/** Returns false if the file exists. */
function create(file: string, text: string): boolean {
  try {
    createDirectory(path.dirname(file));
    writeFileSync(file, text, { flag: 'wx' });
    return true;
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' && syscall === 'open') return false;
    const message =
      error instanceof FaultlineError ? error.message : `cannot create ${file}: ${messageOf(error)}`;
    throw new BadInputError('cannot-write', message, error);
  }
}
