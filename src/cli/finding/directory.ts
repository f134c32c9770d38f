/** Writes the directory of a finding, and tests a copy of it. */
import { existsSync, lstatSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { type Failure, withoutCrash } from '../../core/reproduction.ts';
import { ROOT } from '../../deployments/linux/package-root.ts';
import type { Context } from '../../engine/context.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { containedPath } from '../../store/contained-file.ts';
import { createDirectory } from '../../store/create-directory.ts';
import { guarded } from '../../store/file-errors.ts';
import { FILES } from '../../store/run-directory.ts';
import { readRun } from '../../store/stored-run.ts';
import type { ProjectFile } from './project-files.ts';

/** By relative path. */
type Files = ReadonlyMap<string, ProjectFile>;

export function checkIsNew(dir: string): void {
  if (guarded({ verb: 'write', path: dir }, () => lstatSync(dir, { throwIfNoEntry: false })) !== undefined)
    throw new BadInputError('bad-option', `${dir} exists; give --finding a new directory`);
}

export function writeDirectory(dir: string, files: Files): void {
  createDirectory(path.dirname(dir));
  guarded({ verb: 'write', path: dir }, () => {
    mkdirSync(dir);
    for (const [name, { content, isExecutable }] of files) {
      const file = containedPath(dir, name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, content, { flag: 'wx', mode: isExecutable ? 0o755 : 0o644 });
    }
  });
}

export interface CopyTest {
  readonly files: Files;
  readonly failure: Failure;
  /** The copy borrows these directories of `base`, so that nothing is downloaded. */
  readonly installations: readonly string[];
  readonly base: string;
  readonly searchPath: Iterable<string>;
}

/** Runs the reader's command in a temporary copy. A new process has nothing cached of the original files. */
export async function copyReproduces(
  test: CopyTest,
  { observer, signal, onForcedExit }: Context,
): Promise<boolean> {
  observer.note('testing a copy of the exported files');
  const temporary = mkdtempSync(path.join(tmpdir(), 'faultline-finding-'));
  const remove = (): void => rmSync(temporary, { recursive: true, force: true });
  onForcedExit?.(remove);
  try {
    const cwd = path.join(temporary, 'finding');
    writeDirectory(cwd, test.files);
    for (const name of test.installations) {
      const link = path.join(cwd, name);
      createDirectory(path.dirname(link));
      if (!existsSync(link)) symlinkSync(path.join(test.base, name), link);
    }
    const args = [path.join(ROOT, 'dist/src/cli.js'), 'test', FILES.shrunk, '--no-report', '--json'];
    const env = { PATH: [...test.searchPath, process.env.PATH].join(path.delimiter) };
    const options = { cwd, env, reject: false, stdin: 'ignore', cancelSignal: signal } as const;
    const { stdout, stderr } = await execa(process.execPath, args, options);
    // The report must not say that the files fail to reproduce, if their test has not finished.
    if (signal.aborted) throw new FaultlineError('interrupted', 'interrupted before the finding was written');
    const { run, error }: { run?: string; error?: { message: string } } = JSON.parse(stdout || '{}');
    const result = run ? readRun(run).result : null;
    // The message of a crash may name a path or a credential, which differ in the copy.
    if (anomaliesLike(withoutCrash(test.failure), result?.results ?? []).length > 0) return true;
    observer.note(
      `in the copy: ${error?.message ?? (result ? (result.reasons[0] ?? 'the run is valid') : stderr)}`,
    );
    return false;
  } finally {
    remove();
  }
}
